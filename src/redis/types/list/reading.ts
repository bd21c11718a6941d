/** The commands that read lists. */
import { key } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { notAnInteger } from '../../commands/errors.ts';
import { integerOf } from '../../commands/parse/integer.ts';
import { read, type Row } from '../../commands/row.ts';
import { argument, type Data, type Read } from '../../keyspace/draft.ts';
import { boundsOf } from '../../keyspace/pages/items.ts';
import { listed } from '../answer-part.ts';
import { List } from './list.ts';
import { placesOf, type Search } from './search.ts';
import { ArgumentParser } from '../../commands/parse/argument-parser.ts';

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
  // Redis looks at the number only if there is a list.
  if (index === undefined) return texts.length === 0 ? undefined : notAnInteger;
  return texts.at(Number(index));
};

/** What LRANGE answers and LTRIM keeps, as the ends of a slice: `name key first last`. */
export function endsOf(args: readonly Buffer[]): readonly [from: number, to: number | undefined] | Failure {
  const [first, last] = [integerOf(argument(args, 2)), integerOf(argument(args, 3))];
  if (first === undefined || last === undefined) return notAnInteger;
  // The last one is included. Behind -1 is the end, which has no number.
  return [Number(first), Number(last) + 1 || undefined];
}

const lrange: Read = (args, data) => {
  const ends = endsOf(args);
  if (ends instanceof Failure) return ends;
  const { texts } = listOf(args, data);
  const [from, to] = boundsOf(texts.length, ...ends);
  return listed(texts, data.answerPart, { from, to });
};

/** `LPOS key element [RANK rank] [COUNT count] [MAXLEN length]` */
const lpos: Read = (args, data) => {
  const options = searchOf(args.slice(3));
  if (options instanceof Failure) return options;
  const { count = 1 } = options;
  const places = placesOf(argument(args, 2), listOf(args, data).pages, { ...options, count });
  return options.count === undefined ? places[0] : places;
};

/** Without a count, the answer is one place and no list. */
type PositionOptions = Omit<Search, 'count'> & { readonly count: number | undefined };

function searchOf(words: readonly Buffer[]): PositionOptions | Failure {
  let [rank, count, lengthMax]: [number, number | undefined, number] = [1, undefined, 0];
  const parser = new ArgumentParser(words);
  while (parser.hasMore) {
    if (parser.take('rank', 1)) rank = parser.integer();
    else if (parser.take('count', 1)) count = parser.atLeast(0, negativeCount);
    else if (parser.take('maxlen', 1)) lengthMax = parser.atLeast(0, negativeLength);
    else parser.fail();
    if (rank === 0) parser.fail(noRank);
  }
  return parser.finish({ rank, count, lengthMax });
}

export const listReading: readonly Row[] = [
  read('llen', llen, 'How many elements a list has'),
  read('lindex', lindex, 'Read the element at a place of a list'),
  read('lrange', lrange, 'Read a part of a list', { lists: true }),
  read('lpos', lpos, 'The places of an element in a list'),
];
