/**
 * A compaction rule, and how a series' rules are stored: as pairs of texts, each a destination's key and this state.
 *
 *     u8 aggregator │ u64 duration │ u64 alignment │ i64 open bucket │ i64 area from │ i64, f64 previous sample │
 *     f64 count │ sum │ squares │ mean │ min │ max │ first │ area
 *
 * The *open bucket* is that of the last sample. It is written to the destination when a later bucket begins, and its
 * samples may have left the retention by then, so the rule keeps their `Accumulator`. A time of -1 means none.
 */
import { KEY_BYTES_MAX } from '../../../../common/limits.ts';
import { roomFor } from '../../../../common/util/short-copy.ts';
import { Accumulator, AGGREGATORS, type Bucketing, bucketStartOf, higherOf } from '../aggregators.ts';
import { decodePairs, encodePairs } from '../layout.ts';

export interface Rule extends Bucketing {
  readonly destination: Buffer;
  /** The start of the open bucket. Undefined until the rule has seen a sample. */
  readonly open: bigint | undefined;
  readonly gathered: Accumulator;
}

/** Each new sample rewrites the state of all rules of its series. */
export const RULES_MAX = 128;

/** Adding 1 to this double leaves it as it is. */
const COUNT_MAX = 2 ** 53;

export const NO_TIME = -1n;

const REALS = ['count', 'sum', 'squares', 'mean', 'min', 'max', 'first', 'area'] as const;
const REALS_AT = 49;
const STATE_BYTES = REALS_AT + 8 * REALS.length;

/** The bucket that has this timestamp. `end` is exclusive. */
export function bucketOf(
  timestamp: bigint,
  rule: Bucketing,
): { readonly start: bigint; readonly end: bigint } {
  const start = bucketStartOf(timestamp, rule);
  return { start: higherOf(0n, start), end: start + rule.duration };
}

export const encodeRules = (rules: readonly Rule[]): Buffer =>
  encodePairs(rules.map((rule) => [rule.destination, stateOf(rule)]));

function stateOf({ duration, alignment, open = NO_TIME, gathered }: Rule): Buffer {
  const { aggregator, areaFrom, previous } = gathered;
  const bytes = roomFor(STATE_BYTES);
  let at = bytes.writeUInt8(1 + AGGREGATORS.indexOf(aggregator));
  for (const time of [duration, alignment, open, areaFrom, previous?.timestamp ?? NO_TIME])
    at = bytes.writeBigInt64BE(time, at);
  at = bytes.writeDoubleBE(previous?.value ?? 0, at);
  for (const name of REALS) at = bytes.writeDoubleBE(gathered[name], at);
  return bytes;
}

/** Returns undefined for bytes that are no valid rules. */
export function decodeRules(bytes: Buffer): readonly Rule[] | undefined {
  const rules = decodePairs(bytes).map(([destination, state]) => ruleOf(destination, state));
  return rules.length > 0 && rules.length <= RULES_MAX && rules.every((rule) => rule !== undefined)
    ? rules
    : undefined;
}

function ruleOf(destination: Buffer, state: Buffer): Rule | undefined {
  const aggregator = AGGREGATORS[(state[0] ?? 0) - 1];
  if (aggregator === undefined || state.length !== STATE_BYTES) return undefined;
  const timeAt = (index: number): bigint => state.readBigInt64BE(1 + 8 * index);
  const previous = timeAt(4) < 0n ? undefined : { timestamp: timeAt(4), value: state.readDoubleBE(41) };
  const gathered = new Accumulator(aggregator, previous);
  gathered.areaFrom = timeAt(3);
  for (const [index, name] of REALS.entries()) gathered[name] = state.readDoubleBE(REALS_AT + 8 * index);
  const open = timeAt(2) < 0n ? undefined : timeAt(2);
  const rule = { destination, duration: timeAt(0), alignment: timeAt(1), open, gathered };
  return isRule(rule) ? rule : undefined;
}

export const isRule = ({ destination, duration, alignment, gathered: { count } }: Rule): boolean =>
  destination.length <= KEY_BYTES_MAX &&
  duration > 0n &&
  alignment >= 0n &&
  count >= 0 &&
  count <= COUNT_MAX &&
  Number.isInteger(count);
