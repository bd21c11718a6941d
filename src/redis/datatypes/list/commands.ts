/** The commands on lists. Those that pop or move elements are in `pops.ts`. */
import { wantedOf } from '../random-choice.ts';
import { key } from '../../../common/ids.ts';
import { Failure, OK } from '../../../common/reply.ts';
import { notAnInteger, syntaxError } from '../../resp/errors.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { read, type Row, write } from '../row.ts';
import type { Write } from '../../keyspace/write-set.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import { boundsOf } from '../../keyspace/pages/items.ts';
import { listing, namesBy } from '../listing.ts';
import { type End, List } from './list.ts';
import { placesOf, type Search } from './search.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { listTaking } from './pops.ts';

const noSuchKey = new Failure('ERR no such key');
const outOfRange = new Failure('ERR index out of range');
const noRank = new Failure(
  "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... " +
    'or use negative to start from the end of the list',
);
const negativeCount = new Failure("ERR COUNT can't be negative");
const negativeLength = new Failure("ERR MAXLEN can't be negative");

const listOf = (args: readonly Buffer[], data: Data): List => data.open(key(argument(args, 1)), List);

const llen: Read = (args, data) => listOf(args, data).size;

const lindex: Read = (args, data) => {
  const { texts } = listOf(args, data);
  const index = integerOf(argument(args, 2));
  // Redis validates the index only if the list exists.
  if (index === undefined) return texts.length === 0 ? undefined : notAnInteger;
  return texts.at(Number(index));
};

/** Parses the range of `LRANGE key first last` or LTRIM into arguments for `slice`. */
function endsOf(args: readonly Buffer[]): readonly [from: number, to: number | undefined] | Failure {
  const first = integerOf(argument(args, 2));
  const last = integerOf(argument(args, 3));
  if (first === undefined || last === undefined) return notAnInteger;
  // `last` is inclusive. For -1, the slice runs to the end of the list, which is written as undefined.
  return [Number(first), Number(last) + 1 || undefined];
}

const asTexts = namesBy<Buffer>((text) => text);

const lrange: Read = (args, data) => {
  const ends = endsOf(args);
  if (ends instanceof Failure) return ends;
  const { texts } = listOf(args, data);
  const [from, to] = boundsOf(texts.length, ...ends);
  return listing(texts, data.replyPart, asTexts, { from, to });
};

/** `LPOS key element [RANK rank] [COUNT count] [MAXLEN length]` */
const lpos: Read = (args, data) => {
  const options = searchOf(args.slice(3));
  if (options instanceof Failure) return options;
  const { count = 1 } = options;
  const places = placesOf(argument(args, 2), listOf(args, data).pages, { ...options, count });
  return options.count === undefined ? places[0] : places;
};

/** The options of LPOS. Without COUNT, the reply is a single index instead of a list. */
type PositionOptions = Omit<Search, 'count'> & { readonly count: number | undefined };

function searchOf(args: readonly Buffer[]): PositionOptions | Failure {
  let rank: number = 1;
  let count: number | undefined = undefined;
  let lengthMax: number = 0;
  const parser = new ArgumentParser(args);
  while (parser.hasMore) {
    if (parser.take('rank', 1)) rank = parser.check(wantedOf(parser.bytes())) ?? 1;
    else if (parser.take('count', 1)) count = parser.atLeast(0, negativeCount);
    else if (parser.take('maxlen', 1)) lengthMax = parser.atLeast(0, negativeLength);
    else parser.fail();
    if (rank === 0) parser.fail(noRank);
  }
  return parser.finish({ rank, count, lengthMax });
}

const pushTo =
  (end: End): Write =>
  (args, writeSet) => {
    const list = listOf(args, writeSet);
    list.push(end, args.slice(2));
    return list.size;
  };

/** LPUSHX and RPUSHX, which push only to an existing list. */
const pushMoreTo =
  (end: End): Write =>
  (args, writeSet) =>
    listOf(args, writeSet).size === 0 ? 0 : pushTo(end)(args, writeSet);

const lset: Write = (args, writeSet) => {
  const list = listOf(args, writeSet);
  if (list.size === 0) return noSuchKey;
  const index = integerOf(argument(args, 2));
  if (index === undefined) return notAnInteger;
  const place = index < 0 ? list.size + Number(index) : Number(index);
  if (place < 0 || place >= list.size) return outOfRange;
  list.replace(place, argument(args, 3));
  return OK;
};

/** `LINSERT key BEFORE|AFTER pivot element` */
const linsert: Write = (args, writeSet) => {
  const isAfter = isKeyword(argument(args, 2), 'after');
  if (!isAfter && !isKeyword(argument(args, 2), 'before')) return syntaxError;
  const list = listOf(args, writeSet);
  if (list.size === 0) return 0;
  const [place] = placesOf(argument(args, 3), list.pages, { rank: 1, count: 1 });
  if (place === undefined) return -1;
  list.insert(isAfter ? place + 1 : place, argument(args, 4));
  return list.size;
};

/** `LREM key count element`. A negative count searches from the right, and 0 removes all matches. */
const lrem: Write = (args, writeSet) => {
  const count = integerOf(argument(args, 2));
  if (count === undefined) return notAnInteger;
  const list = listOf(args, writeSet);
  const search = { rank: count < 0 ? -1 : 1, count: Math.abs(Number(count)) };
  const places = placesOf(argument(args, 3), list.pages, search);
  list.remove(count < 0 ? places : places.toReversed());
  return places.length;
};

const ltrim: Write = (args, writeSet) => {
  const kept = endsOf(args);
  if (kept instanceof Failure) return kept;
  listOf(args, writeSet).keep(...kept);
  return OK;
};

export const listCommands: readonly Row[] = [
  write('lpush', pushTo('left'), 'Add elements at the left end of a list', { event: 'lpush' }),
  write('rpush', pushTo('right'), 'Add elements at the right end of a list', { event: 'rpush' }),
  write('lpushx', pushMoreTo('left'), 'Add elements at the left end of a list that exists', {
    event: 'lpush',
  }),
  write('rpushx', pushMoreTo('right'), 'Add elements at the right end of a list that exists', {
    event: 'rpush',
  }),
  write('lset', lset, 'Replace the element at an index of a list', { event: 'lset' }),
  write('linsert', linsert, 'Add an element before or after another one', { event: 'linsert' }),
  write('lrem', lrem, 'Delete elements of a list that are equal to this one', { event: 'lrem' }),
  write('ltrim', ltrim, 'Keep only a part of a list', { event: 'ltrim' }),
  ...listTaking,
  read('llen', llen, 'How many elements a list has'),
  read('lindex', lindex, 'Read the element at an index of a list'),
  read('lrange', lrange, 'Read a part of a list', { lists: true }),
  read('lpos', lpos, 'The indexes of an element in a list'),
];
