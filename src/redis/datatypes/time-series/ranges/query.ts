/** Parses what TS.RANGE, TS.MRANGE and their reversed forms ask of a series. Every function throws a `CommandError`. */
import { EMPTY } from '../../../../common/util/empty.ts';
import { argument } from '../../../keyspace/data.ts';
import { doubleOf } from '../../../resp/parse/double.ts';
import { isKeyword } from '../../../resp/parse/keyword.ts';
import { type Aggregator, aggregatorNamed, AGGREGATORS, type Bucketing } from '../aggregators.ts';
import { refusal } from '../opening.ts';
import { bigIntegerOf, Options, timestampOf } from '../options.ts';
import { ALL_TIME, type Interval } from '../series.ts';

export interface Aggregation extends Bucketing {
  readonly aggregators: readonly Aggregator[];
  /** Whether buckets without samples are reported. */
  readonly hasEmpty: boolean;
  /** The distance from a bucket's start to its reported timestamp. */
  readonly shift: bigint;
}

export interface RangeQuery extends Interval {
  readonly isReversed: boolean;
  readonly isLatest: boolean;
  readonly count: number;
  readonly aggregation: Aggregation | undefined;
  readonly values: { readonly min: number; readonly max: number } | undefined;
  /** The only timestamps to look at, sorted and distinct. */
  readonly timestamps: readonly bigint[] | undefined;
}

/** Whether FILTER_BY_VALUE, if it is given, keeps the value. */
export const keepsValue = ({ values }: RangeQuery, value: number): boolean =>
  values === undefined || (value >= values.min && value <= values.max);

const AGGREGATORS_MAX = AGGREGATORS.length + 1;
const AGGREGATORS_BYTES_MAX = 256;

/** As in Redis, further timestamps of FILTER_BY_TS are passed over. */
const TIMESTAMPS_MAX = 128;

const isOneOf = (arg: Buffer, ...words: readonly string[]): boolean =>
  words.some((word) => isKeyword(arg, word));

/** The interval whose start is argument `index`. */
export function intervalIn(args: readonly Buffer[], index: number): Interval {
  const from = isKeyword(argument(args, index), '-') ? ALL_TIME.from : timestampOf(args[index]);
  if (from === undefined) throw refusal('wrong fromTimestamp');
  const to = isKeyword(argument(args, index + 1), '+') ? ALL_TIME.to : timestampOf(args[index + 1]);
  if (to === undefined) throw refusal('wrong toTimestamp');
  return { from, to };
}

/** The query whose interval begins at argument `index`. */
export function rangeQueryIn(args: readonly Buffer[], index: number, isReversed: boolean): RangeQuery {
  const options = new Options(args, index + 2);
  return {
    isReversed,
    ...intervalIn(args, index),
    isLatest: options.has('latest'),
    count: countIn(options),
    aggregation: aggregationIn(options, index),
    values: valuesIn(options),
    timestamps: timestampsIn(options),
  };
}

function countIn(options: Options): number {
  const first = options.indexOf('count');
  const isAggregator = first === options.indexOf('aggregation') + 1;
  const at = isAggregator ? options.indexOf('count', first + 1) : first;
  if (at === -1) return Infinity;
  if (at + 1 === options.args.length) throw refusal('COUNT argument is missing');
  const count = bigIntegerOf(options.args[at + 1]);
  if (count === undefined) throw refusal("Couldn't parse COUNT");
  if (count < 1n) throw refusal('Invalid COUNT value');
  return Number(count);
}

/** `AGGREGATION aggregator[,aggregator …] duration` */
export function aggregatorsIn(options: Options): Pick<Aggregation, 'aggregators' | 'duration'> | undefined {
  const given = options.after('aggregation', 2);
  if (given === undefined) return undefined;
  const duration = bigIntegerOf(given[1]);
  if (duration === undefined) throw refusal("Couldn't parse AGGREGATION");
  const names = argument(given, 0).toString('latin1', 0, AGGREGATORS_BYTES_MAX).split(',');
  const aggregators = names.map((name, index) => {
    if (name === '' && names.length > 1) throw refusal('Empty aggregation type in list');
    if (index >= AGGREGATORS_MAX) throw refusal('Too many aggregation types');
    const aggregator = aggregatorNamed(name);
    if (aggregator === undefined) throw refusal('Unknown aggregation type');
    return aggregator;
  });
  if (duration <= 0n) throw refusal('bucketDuration must be greater than zero');
  return { aggregators, duration };
}

function aggregationIn(options: Options, index: number): Aggregation | undefined {
  const found = aggregatorsIn(options);
  const hasEmpty = found !== undefined && isPlaced(options, 'empty', 5);
  const shift = found !== undefined && isPlaced(options, 'buckettimestamp', 4) ? shiftIn(options, found) : 0n;
  const alignment = alignmentIn(options, index, found !== undefined);
  return found && { hasEmpty, shift, alignment, ...found };
}

/** Whether the option is given. It must be the third argument after AGGREGATION, or the one at `otherPlace`. */
function isPlaced(options: Options, option: string, otherPlace: number): boolean {
  if (!options.has(option)) return false;
  const place = options.indexOf(option) - options.indexOf('aggregation');
  if (place === 3 || place === otherPlace) return true;
  throw refusal(
    `${option.toUpperCase()} flag should be the 3rd or ${otherPlace}th flag after AGGREGATION flag`,
  );
}

function shiftIn(options: Options, { duration }: Pick<Bucketing, 'duration'>): bigint {
  const [arg] = options.after('buckettimestamp', 1) ?? [];
  if (arg === undefined) throw options.tooFew;
  if (isOneOf(arg, 'start', '-')) return 0n;
  if (isOneOf(arg, 'end', '+')) return duration;
  if (isOneOf(arg, 'mid', '~')) return duration / 2n;
  throw refusal('unknown BUCKETTIMESTAMP parameter');
}

function alignmentIn(options: Options, index: number, isAggregated: boolean): bigint {
  const given = options.after('align', 1);
  if (given === undefined) return 0n;
  const [arg] = given;
  if (arg === undefined) throw options.tooFew;
  const edge = isOneOf(arg, 'start', '-') ? 'start' : isOneOf(arg, 'end', '+') ? 'end' : undefined;
  const alignment = timestampOf(edge === undefined ? arg : options.args[index + Number(edge === 'end')]);
  if (edge === undefined && alignment === undefined) throw refusal('unknown ALIGN parameter');
  if (!isAggregated) throw refusal('ALIGN parameter can only be used with AGGREGATION');
  if (alignment === undefined)
    throw refusal(`${edge} alignment can only be used with explicit ${edge} timestamp`);
  return alignment;
}

function valuesIn(options: Options): RangeQuery['values'] {
  const given = options.after('filter_by_value', 2);
  if (given === undefined) return undefined;
  if (given.length < 2) throw refusal('FILTER_BY_VALUE one or more arguments are missing');
  const min = doubleOf(given[0] ?? EMPTY);
  if (min === undefined) throw refusal("Couldn't parse MIN");
  const max = doubleOf(given[1] ?? EMPTY);
  if (max === undefined) throw refusal("Couldn't parse MAX");
  return { min, max };
}

function timestampsIn(options: Options): RangeQuery['timestamps'] {
  const given = options.after('filter_by_ts', TIMESTAMPS_MAX);
  if (given === undefined) return undefined;
  const timestamps = new Set<bigint>();
  for (const timestamp of given.map(timestampOf)) {
    if (timestamp === undefined) break;
    timestamps.add(timestamp);
  }
  if (timestamps.size === 0) throw refusal('FILTER_BY_TS one or more arguments are missing');
  return [...timestamps].sort((one, other) => Number(one - other));
}
