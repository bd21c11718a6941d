/** What a server has found with HOTKEYS: its form between machines, the sum of several, and the reply to HOTKEYS GET. */
import { SLOTS } from '../../../common/ids.ts';
import { KEY_BYTES_MAX } from '../../../common/limits.ts';
import { decoderOf } from '../../../common/message/json.ts';
import { Pairs, type Reply } from '../../../common/reply.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import {
  flag,
  integer,
  list,
  number,
  optional,
  record,
  text,
  type TypeOf,
} from '../../../common/wire/shape.ts';
import { COUNT_MAX, type HotKeysOptions } from './options.ts';
import { heaviestOf, type WeightedKey } from './sketch.ts';

/** The length of a result's lists. They exceed COUNT, since a key may lead the sum without leading at any machine. */
export const RESULT_KEYS_MAX = 4 * COUNT_MAX;

const figure = number(0, Number.MAX_VALUE);

/** What commands have cost. */
const cost = record({ micros: figure, bytes: figure });
export type Cost = TypeOf<typeof cost>;

const keys = list(record<WeightedKey>({ key: text(KEY_BYTES_MAX), weight: figure }), RESULT_KEYS_MAX);

const hotKeysResult = record({
  options: record<HotKeysOptions>({
    hasCpu: flag,
    hasNet: flag,
    count: integer(1, COUNT_MAX),
    seconds: optional(figure),
    sampleRatio: figure,
    slots: optional(list(integer(0, SLOTS - 1), SLOTS)),
  }),
  isActive: flag,
  /** Milliseconds since 1970. */
  startedAtMs: figure,
  tookMs: figure,
  /** The processor time of the whole process. */
  userMs: figure,
  systemMs: figure,
  /** The cost of all commands on keys, of those in the selected slots, and of the sampled ones among the latter. */
  all: cost,
  selected: cost,
  sampled: cost,
  byTime: keys,
  byBytes: keys,
});
export type HotKeysResult = TypeOf<typeof hotKeysResult>;

/** Decodes another machine's result from JSON; undefined if it is invalid. */
export const resultIn = decoderOf(hotKeysResult);

const sumOfCosts = (a: Cost, b: Cost): Cost => ({ micros: a.micros + b.micros, bytes: a.bytes + b.bytes });

function sumOfKeys(a: readonly WeightedKey[], b: readonly WeightedKey[]): readonly WeightedKey[] {
  const sums = new KeyMap<WeightedKey, string>();
  for (const { key, weight } of [...a, ...b])
    sums.set(key, { key, weight: weight + (sums.get(key)?.weight ?? 0) });
  return sums.list();
}

/** The sum of two machines' results. It has the options and the start of the one that has run longer. */
export const sumOfResults = (a: HotKeysResult, b: HotKeysResult): HotKeysResult => ({
  ...(a.tookMs >= b.tookMs ? a : b),
  isActive: a.isActive || b.isActive,
  userMs: a.userMs + b.userMs,
  systemMs: a.systemMs + b.systemMs,
  all: sumOfCosts(a.all, b.all),
  selected: sumOfCosts(a.selected, b.selected),
  sampled: sumOfCosts(a.sampled, b.sampled),
  byTime: sumOfKeys(a.byTime, b.byTime),
  byBytes: sumOfKeys(a.byBytes, b.byBytes),
});

/** Runs of neighbouring slots, each as `[first, last]` or `[slot]`. */
function rangesOf(slots: readonly number[] | undefined): Reply {
  if (slots === undefined) return [[0, SLOTS - 1]];
  const firsts = slots.filter((slot, at) => slots[at - 1] !== slot - 1);
  const lasts = slots.filter((slot, at) => slots[at + 1] !== slot + 1);
  return firsts.map((first, at) => (first === lasts[at] ? [first] : [first, lasts[at]]));
}

const listOf = (found: readonly WeightedKey[], count: number): Reply =>
  heaviestOf(found, count).flatMap(({ key, weight }) => [
    Buffer.from(key, 'latin1'),
    Math.max(1, Math.round(weight)),
  ]);

/** The reply to HOTKEYS GET. */
export function replyOfResult(result: HotKeysResult): readonly Reply[] {
  const { options, all, selected, sampled } = result;
  const { hasCpu, hasNet, count, sampleRatio, slots } = options;
  const hasSlots = slots !== undefined;
  const isSampled = hasSlots && sampleRatio > 1;
  const fields: readonly (readonly [name: string, value: Reply, isShown?: boolean])[] = [
    ['tracking-active', Number(result.isActive)],
    ['sample-ratio', sampleRatio],
    ['selected-slots', rangesOf(slots)],
    ['sampled-commands-selected-slots-us', sampled.micros, isSampled],
    ['all-commands-selected-slots-us', selected.micros, hasSlots],
    ['all-commands-all-slots-us', all.micros],
    ['net-bytes-sampled-commands-selected-slots', sampled.bytes, isSampled],
    ['net-bytes-all-commands-selected-slots', selected.bytes, hasSlots],
    ['net-bytes-all-commands-all-slots', all.bytes],
    ['collection-start-time-unix-ms', result.startedAtMs],
    ['collection-duration-ms', result.tookMs],
    ['total-cpu-time-user-ms', result.userMs, hasCpu],
    ['total-cpu-time-sys-ms', result.systemMs, hasCpu],
    ['total-net-bytes', sampled.bytes, hasNet],
    ['by-cpu-time-us', listOf(result.byTime, count), hasCpu],
    ['by-net-bytes', listOf(result.byBytes, count), hasNet],
  ];
  const shown = fields.filter(([, , isShown = true]) => isShown);
  return [
    new Pairs(shown.map(([name, value]) => [name, typeof value === 'number' ? Math.round(value) : value])),
  ];
}
