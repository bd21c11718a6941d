/** DEL, UNLINK, EXISTS, TYPE and TOUCH: the commands that look at keys, not at their values. */
import { key } from '../../../common/ids.ts';
import { Simple } from '../../../common/reply.ts';
import { read, type Row, write } from '../../datatypes/row.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { argument, type Read } from '../../keyspace/data.ts';
import { typeOf } from '../../datatypes/collection.ts';

const NONE = new Simple('none');

/** A key that is named twice counts twice, as in Redis. */
const exists: Read = (args, data) => {
  let count = 0;
  for (let index = 1; index < args.length; index += 1) {
    if (data.entry(key(argument(args, index))) !== undefined) count += 1;
  }
  return count;
};

const type: Read = (args, data) => {
  const found = data.entry(key(argument(args, 1)));
  return found === undefined ? NONE : new Simple(typeOf(found));
};

/** DEL and UNLINK do the same: the store always frees the space later. */
const del: Write = (args, writeSet) => {
  let count = 0;
  for (let index = 1; index < args.length; index += 1)
    if (writeSet.delete(key(argument(args, index)))) count += 1;
  return count;
};

export const keys: readonly Row[] = [
  write('del', del, 'Delete keys', { splits: 'sum' }),
  write('unlink', del, 'Delete keys; the space is reclaimed later', { splits: 'sum' }),
  read('exists', exists, 'How many of these keys exist', { splits: 'sum' }),
  read('type', type, 'The type of a key'),
  read('touch', exists, 'Count the keys that exist, as if they were used', { splits: 'sum' }),
];
