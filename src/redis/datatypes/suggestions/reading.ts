/** The commands that read a dictionary of suggestions. */
import { noteWork } from '../../../common/memory/drawing.ts';
import { Double, Failure, type Reply } from '../../../common/reply.ts';
import { argument, type Read } from '../../keyspace/data.ts';
import { ResultBudget } from '../../keyspace/result-budget.ts';
import { wrongArity } from '../../resp/errors.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';
import type { SortedRow } from '../sorted-rows.ts';
import { failureAbout, numberOf } from './arguments.ts';
import { charactersAt, foldedOf, suggestionIn } from './layout.ts';
import { bestIn, type Ranked } from './ranking.ts';
import { dictionaryAt } from './suggestion-dictionary.ts';

/** These limits are those of RediSearch. */
const GET_ARGS_MAX = 10;
export const PREFIX_BYTES_MAX = 199;
export const PREFIX_CHARACTERS_MAX = 99;

const COUNT_PRESET = 5;

/** TRIM drops the suggestions whose scores are this many times below the best. */
const TRIM_FACTOR = 10;

/** OPTIMIZE has no effect, as in RediSearch. */
const FLAGS = ['fuzzy', 'withscores', 'withpayloads', 'trim', 'optimize'] as const;

const longPrefix = new Failure('Invalid query length');
const invalidPrefix = new Failure('Invalid query');
const missingCount = new Failure('MAX: Expected an argument, but none provided');
const invalidCount = new Failure('MAX: Could not convert argument to expected type');
const countOutOfBounds = new Failure('MAX: Value is outside acceptable bounds');

interface Options {
  readonly flags: ReadonlySet<(typeof FLAGS)[number]>;
  readonly count: number;
}

export const length: Read = (args, data) => dictionaryAt(args, data).size;

/** `FT.SUGGET key prefix [FUZZY] [MAX count] [WITHSCORES] [WITHPAYLOADS] [TRIM]` */
export const get: Read = (args, data) => {
  if (args.length > GET_ARGS_MAX) return wrongArity('ft.sugget');
  const prefix = argument(args, 2);
  if (prefix.length > PREFIX_BYTES_MAX) return longPrefix;
  const options = optionsOf(new ArgumentParser(args, 3));
  if (options instanceof Failure) return options;
  const { flags, count } = options;
  const { rows } = dictionaryAt(args, data);
  if (rows.size === 0) return [];
  if (prefix.includes(0) || charactersAt(Buffer.from(foldedOf(prefix))) > PREFIX_CHARACTERS_MAX)
    return invalidPrefix;
  const best = bestIn(rows, { prefix, count, isFuzzy: flags.has('fuzzy') });
  const budget = new ResultBudget();
  const { items } = rows;
  return (flags.has('trim') ? trimmed(best) : best).flatMap(({ place, score }) => {
    noteWork();
    const { text, payload } = suggestionIn(items.at(place) as SortedRow); // In bounds.
    const replies: Reply[] = flags.has('withscores') ? [text, new Double(score)] : [text];
    if (flags.has('withpayloads')) replies.push(payload.length > 0 ? payload : undefined);
    budget.add(text.length + (flags.has('withpayloads') ? payload.length : 0), replies.length);
    return replies;
  });
};

function optionsOf(parser: ArgumentParser): Options | Failure {
  const flags = new Set<(typeof FLAGS)[number]>();
  let count = COUNT_PRESET;
  while (parser.hasMore) {
    const flag = parser.takeOneOf(FLAGS);
    if (flag !== undefined) flags.add(flag);
    else if (parser.take('max', 1)) count = parser.check(countOf(parser.bytes())) ?? count;
    else if (parser.take('max')) parser.fail(missingCount);
    else parser.fail(failureAbout(parser.bytes(), (arg) => `Unrecognized argument: ${arg}`));
  }
  return parser.finish({ flags, count });
}

function countOf(arg: Buffer): number | Failure {
  const count = numberOf(arg);
  if (count === undefined) return invalidCount;
  return count < 1 || count >= 2 ** 32 ? countOutOfBounds : Math.trunc(count);
}

function trimmed(best: readonly Ranked[]): readonly Ranked[] {
  const highest = best[0]?.score ?? 0;
  return highest > 0 ? best.filter(({ score }) => score >= highest / TRIM_FACTOR) : best;
}
