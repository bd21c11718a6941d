/**
 * A compaction rule in a dump. Its last parts are the state of its open bucket, which depends on the aggregator:
 *
 *     destination │ duration │ alignment │ aggregator │ open bucket │ whether it has samples │ state
 *
 *     min, max, range    max │ min                          avg         sum, or mean │ count │ whether it is the mean
 *     sum, count…, last  the result so far                  std…, var…  sum │ squares │ count
 *     first              value │ whether there is none
 *     twa                area │ previous timestamp, value │ bucket's start, end │ area's start, end │
 *                        whether there is no previous sample │ count │ 0
 */
import { KEY_BYTES_MAX } from '../../../../common/limits.ts';
import type { DumpInput, Reading } from '../../../rdb/dump-input.ts';
import { nonsense } from '../../../rdb/strings.ts';
import {
  readCountPart,
  readDoublePart,
  readIntegerPart,
  readStringPart,
} from '../../../rdb/values/module.ts';
import { doublePart, stringPart, unsignedPart } from '../../../rdb/values/module-writer.ts';
import { Accumulator, type Aggregator, AGGREGATORS, isCounting } from '../aggregators.ts';
import { bucketOf, isRule, NO_TIME, type Rule } from '../rules/rule.ts';
import { ENCODING } from './encodings.ts';

type Form = 'extremes' | 'result' | 'moments' | 'avg' | 'first' | 'twa';

function formOf(aggregator: Aggregator): Form {
  if (aggregator === 'avg' || aggregator === 'first' || aggregator === 'twa') return aggregator;
  if (['min', 'max', 'range'].includes(aggregator)) return 'extremes';
  return aggregator.includes('.') ? 'moments' : 'result';
}

const WRITERS: Readonly<Record<Form, (gathered: Accumulator, rule: Rule) => readonly Buffer[]>> = {
  extremes: ({ min, max }) =>
    [Math.max(max, -Number.MAX_VALUE), Math.min(min, Number.MAX_VALUE)].map(doublePart),
  result: (gathered) => [doublePart(gathered.result())],
  moments: ({ sum, squares, count }) => [doublePart(sum), doublePart(squares), unsignedPart(count)],
  avg: ({ sum, mean, count }) => [
    doublePart(Number.isFinite(sum) ? sum : mean),
    doublePart(count),
    unsignedPart(!Number.isFinite(sum)),
  ],
  first: ({ first, count }) => [doublePart(first), unsignedPart(count === 0)],
  twa({ area, areaFrom, previous, count }, rule) {
    const { timestamp = 0n, value = 0 } = previous ?? {};
    const { start, end } = bucketOf(rule.open ?? 0n, rule);
    const numbers = [start, end, areaFrom, timestamp, previous === undefined, count, 0];
    return [doublePart(area), unsignedPart(timestamp), doublePart(value), ...numbers.map(unsignedPart)];
  },
};

export function rulePartsOf(rule: Rule, encoding: number): readonly Buffer[] {
  const { destination, duration, alignment, open = NO_TIME, gathered } = rule;
  const numbers = [duration, alignment, 1 + AGGREGATORS.indexOf(gathered.aggregator), open];
  const hasSamples = encoding >= ENCODING.nan ? [unsignedPart(gathered.count > 0)] : [];
  const state = WRITERS[formOf(gathered.aggregator)](gathered, rule);
  return [stringPart(destination), ...numbers.map(unsignedPart), ...hasSamples, ...state];
}

/** Each reader fills an accumulator whose `count` so far only says whether the bucket has samples. */
const READERS: Readonly<
  Record<Form, (bytes: DumpInput, into: Accumulator, encoding: number) => Reading<void>>
> = {
  *extremes(bytes, into, encoding) {
    into.max = yield* readDoublePart(bytes);
    into.min = yield* readDoublePart(bytes);
    if (encoding < ENCODING.alignment) yield* readStringPart(bytes, 0);
  },
  *result(bytes, into, encoding) {
    const value = yield* readDoublePart(bytes);
    if (isCounting(into.aggregator)) into.count = value;
    else if (into.aggregator === 'sum') into.sum = value;
    else into.previous = { timestamp: 0n, value };
    if (encoding >= ENCODING.policy && encoding < ENCODING.withoutResetFlag) yield* readIntegerPart(bytes);
  },
  *moments(bytes, into) {
    into.sum = yield* readDoublePart(bytes);
    into.squares = yield* readDoublePart(bytes);
    into.count = yield* readCountPart(bytes);
  },
  *avg(bytes, into, encoding) {
    const value = yield* readDoublePart(bytes);
    into.count = yield* readDoublePart(bytes);
    const isMean = encoding >= ENCODING.overflow && (yield* readIntegerPart(bytes)) !== 0n;
    into.sum = isMean ? Infinity : value;
    into.mean = isMean ? value : value / Math.max(1, into.count);
  },
  *first(bytes, into, encoding) {
    into.first = yield* readDoublePart(bytes);
    if (encoding >= ENCODING.policy) into.count = Number((yield* readIntegerPart(bytes)) === 0n);
  },
  *twa(bytes, into) {
    into.area = yield* readDoublePart(bytes);
    const previous = { timestamp: yield* readIntegerPart(bytes), value: yield* readDoublePart(bytes) };
    const numbers: bigint[] = [];
    while (numbers.length < 7) numbers.push(yield* readIntegerPart(bytes));
    const [, , areaFrom = 0n, , lacksPrevious, count] = numbers;
    into.areaFrom = areaFrom;
    into.count = Number(count);
    if (into.count > 0 || lacksPrevious === 0n) into.previous = previous;
  },
};

export function* readRule(bytes: DumpInput, encoding: number): Reading<Rule> {
  const destination = yield* readStringPart(bytes, KEY_BYTES_MAX);
  const duration = yield* readIntegerPart(bytes);
  const alignment = encoding >= ENCODING.alignment ? yield* readIntegerPart(bytes) : 0n;
  const aggregator = AGGREGATORS[(yield* readCountPart(bytes)) - 1];
  const open = yield* readIntegerPart(bytes);
  if (typeof destination === 'number' || aggregator === undefined) throw nonsense(bytes);
  const gathered = new Accumulator(aggregator);
  gathered.count = Number(encoding < ENCODING.nan || (yield* readIntegerPart(bytes)) !== 0n);
  yield* READERS[formOf(aggregator)](bytes, gathered, encoding);
  const state = open < 0n ? { open: undefined, gathered: new Accumulator(aggregator) } : { open, gathered };
  const rule = { destination, duration, alignment, ...state };
  if (!isRule(rule)) throw nonsense(bytes);
  return rule;
}
