/** ZADD and ZINCRBY. */
import { noteWork } from '../../../common/memory/drawing.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { doubleOf } from '../../resp/parse/double.ts';
import { notAFloat, syntaxError } from '../../resp/errors.ts';
import { type Row, write } from '../row.ts';
import type { WriteSet, Write } from '../../keyspace/write-set.ts';
import { scoreReply, setOf } from './replies.ts';
import type { Scored, SortedSet } from './sorted-set.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';

const OPTIONS = ['nx', 'xx', 'gt', 'lt', 'ch', 'incr'] as const;
type Option = (typeof OPTIONS)[number];

const newAndKnown = new Failure('ERR XX and NX options at the same time are not compatible');
const contradictory = new Failure('ERR GT, LT, and/or NX options at the same time are not compatible');
const onlyOne = new Failure('ERR INCR option supports a single increment-element pair');
const notANumber = new Failure('ERR resulting score is not a number (NaN)');

/** `ZADD key [NX | XX] [GT | LT] [CH] [INCR] score member …` */
const zadd: Write = (args, writeSet) => add(args, writeSet, false);

/** As in Redis, ZINCRBY also accepts the options of ZADD. */
const zincrby: Write = (args, writeSet) => add(args, writeSet, true);

function optionsOf(parser: ArgumentParser): Set<Option> {
  const options = new Set<Option>();
  for (let option = parser.takeOneOf(OPTIONS); option !== undefined; option = parser.takeOneOf(OPTIONS))
    options.add(option);
  return options;
}

function add(args: readonly Buffer[], writeSet: WriteSet, isIncrement: boolean): Reply {
  const parser = new ArgumentParser(args, 2);
  const options = optionsOf(parser);
  if (isIncrement) options.add('incr');
  const pairs = pairsIn(parser, options);
  if (pairs instanceof Failure) return pairs;
  const set = setOf(args, writeSet);
  if (set.size > 0 || !options.has('xx')) set.expect(pairs);
  return addTo(set, pairs, options);
}

function addTo(set: SortedSet, pairs: readonly Scored[], options: ReadonlySet<Option>): Reply {
  const { size } = set;
  let changed = 0;
  let latest: number | undefined;
  for (const { member, score: given } of pairs) {
    // Without options, the member's current score does not matter.
    const known = options.size === 0 ? undefined : set.scoreOf(member);
    const score = options.has('incr') && known !== undefined ? known + given : given;
    if (!isAllowed(options, known, score)) continue;
    // Only INCR can produce NaN, and it takes a single pair, so nothing has changed yet.
    if (Number.isNaN(score)) return notANumber;
    if (set.set(member, score)) changed += 1;
    latest = score;
  }
  if (options.has('incr')) return scoreReply(latest);
  return options.has('ch') ? changed : set.size - size;
}

function pairsIn(parser: ArgumentParser, options: ReadonlySet<Option>): readonly Scored[] | Failure {
  const { remaining } = parser;
  if (remaining === 0 || remaining % 2 === 1) return syntaxError;
  if (options.has('nx') && options.has('xx')) return newAndKnown;
  if (['nx', 'gt', 'lt'].filter((name) => options.has(name as Option)).length > 1) return contradictory;
  if (options.has('incr') && remaining > 2) return onlyOne;
  const pairs: Scored[] = [];
  while (parser.hasMore) {
    noteWork();
    const score = doubleOf(parser.bytes());
    if (score === undefined) return notAFloat;
    pairs.push({ score, member: parser.bytes() });
  }
  return pairs;
}

function isAllowed(options: ReadonlySet<Option>, known: number | undefined, score: number): boolean {
  if (known === undefined) return !options.has('xx');
  if (options.has('nx') || (options.has('gt') && score <= known)) return false;
  return !(options.has('lt') && score >= known);
}

export const sortedSetAdding: readonly Row[] = [
  write('zadd', zadd, 'Add members to a sorted set, or change their scores', {
    event: (args) => (optionsOf(new ArgumentParser(args, 2)).has('incr') ? 'zincr' : 'zadd'),
    shaped: true,
  }),
  write('zincrby', zincrby, 'Add to the score of a member', { event: 'zincr', shaped: true }),
];
