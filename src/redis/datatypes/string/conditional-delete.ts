/** DELIFEQ and DELEX, which delete a key only if it has a certain value. A typical use is to release a lock. */
import { key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { wrongArity } from '../../resp/errors.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { type Row, write } from '../row.ts';
import { argument } from '../../keyspace/data.ts';
import { isPagedString } from '../../keyspace/strings/pieces.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { isMet, nextComparison } from './comparison.ts';

const notAString = new Failure('ERR Key should be of string type if conditions are specified');
const badCondition = new Failure('ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE');

const delifeq: Write = (args, writeSet) => {
  const name = key(argument(args, 1));
  if (writeSet.get(name)?.value.equals(argument(args, 2)) !== true) return 0;
  writeSet.delete(name);
  return 1;
};

/** `DELEX key [IFEQ value | IFNE value | IFDEQ digest | IFDNE digest]` */
const delex: Write = (args, writeSet) => {
  if (args.length !== 2 && args.length !== 4) return wrongArity('delex');
  const name = key(argument(args, 1));
  const found = writeSet.entry(name);
  if (found === undefined) return 0;
  if (args.length === 4) {
    if (found.isCollection && !isPagedString(found)) return notAString;
    const comparison = nextComparison(new ArgumentParser(args, 2));
    if (comparison === undefined) return badCondition;
    if (!isMet(comparison, writeSet.get(name)?.value)) return 0;
  }
  writeSet.delete(name);
  return 1;
};

export const conditionalDeletes: readonly Row[] = [
  write('delifeq', delifeq, 'Delete a key if it has this value'),
  write('delex', delex, 'Delete a key, optionally depending on its value or digest'),
];
