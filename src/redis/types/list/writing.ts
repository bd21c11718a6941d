/** The commands that change lists in place. Those that take elements out of them are in `taking.ts`. */
import { key } from '../../../common/ids.ts';
import { Failure, OK } from '../../../common/reply.ts';
import { notAnInteger, syntaxError } from '../../commands/errors.ts';
import { integerOf } from '../../commands/parse/integer.ts';
import { type Row, write } from '../../commands/row.ts';
import { isWord } from '../../commands/parse/word.ts';
import { argument, type Draft, type Write } from '../../keyspace/draft.ts';
import { type End, List } from './list.ts';
import { endsOf } from './reading.ts';
import { placesOf } from './search.ts';

const noSuchKey = new Failure('ERR no such key');
const outOfRange = new Failure('ERR index out of range');

const listOf = (args: readonly Buffer[], draft: Draft): List => draft.open(key(argument(args, 1)), List);

const pushTo =
  (end: End): Write =>
  (args, draft) => {
    const list = listOf(args, draft);
    list.push(end, args.slice(2));
    return list.size;
  };

/** Only to a list that is there. */
const pushMoreTo =
  (end: End): Write =>
  (args, draft) =>
    listOf(args, draft).size === 0 ? 0 : pushTo(end)(args, draft);

const lset: Write = (args, draft) => {
  const list = listOf(args, draft);
  if (list.size === 0) return noSuchKey;
  const index = integerOf(argument(args, 2));
  if (index === undefined) return notAnInteger;
  const place = index < 0 ? list.size + Number(index) : Number(index);
  if (place < 0 || place >= list.size) return outOfRange;
  list.replace(place, argument(args, 3));
  return OK;
};

/** `LINSERT key BEFORE|AFTER pivot element` */
const linsert: Write = (args, draft) => {
  const isAfter = isWord(argument(args, 2), 'after');
  if (!isAfter && !isWord(argument(args, 2), 'before')) return syntaxError;
  const list = listOf(args, draft);
  if (list.size === 0) return 0;
  const [place] = placesOf(argument(args, 3), list.pages, { rank: 1, count: 1 });
  if (place === undefined) return -1;
  list.insert(isAfter ? place + 1 : place, argument(args, 4));
  return list.size;
};

/** `LREM key count element`: from the right if the count is below 0, and all if it is 0. */
const lrem: Write = (args, draft) => {
  const count = integerOf(argument(args, 2));
  if (count === undefined) return notAnInteger;
  const list = listOf(args, draft);
  const search = { rank: count < 0 ? -1 : 1, count: Math.abs(Number(count)) };
  const places = placesOf(argument(args, 3), list.pages, search);
  list.remove(count < 0 ? places : places.toReversed());
  return places.length;
};

const ltrim: Write = (args, draft) => {
  const kept = endsOf(args);
  if (kept instanceof Failure) return kept;
  listOf(args, draft).keep(...kept);
  return OK;
};

export const listWriting: readonly Row[] = [
  write('lpush', pushTo('left'), 'Add elements at the left end of a list', { event: 'lpush' }),
  write('rpush', pushTo('right'), 'Add elements at the right end of a list', { event: 'rpush' }),
  write('lpushx', pushMoreTo('left'), 'Add elements at the left end of a list that exists', {
    event: 'lpush',
  }),
  write('rpushx', pushMoreTo('right'), 'Add elements at the right end of a list that exists', {
    event: 'rpush',
  }),
  write('lset', lset, 'Replace the element at a place of a list', { event: 'lset' }),
  write('linsert', linsert, 'Add an element before or after another one', { event: 'linsert' }),
  write('lrem', lrem, 'Delete elements of a list that are equal to this one', { event: 'lrem' }),
  write('ltrim', ltrim, 'Keep only a part of a list', { event: 'ltrim' }),
];
