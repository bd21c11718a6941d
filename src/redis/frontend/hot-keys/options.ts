/** Parses `HOTKEYS START METRICS count [CPU] [NET] [COUNT k] [DURATION seconds] [SAMPLE ratio] [SLOTS count slot …]`. */
import { SLOTS } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';

export interface HotKeysOptions {
  readonly hasCpu: boolean;
  readonly hasNet: boolean;
  /** How many keys each list of the result has. */
  readonly count: number;
  /** Undefined if tracking runs until it is stopped. */
  readonly seconds?: number | undefined;
  /** One command in this many is added to the sketches. */
  readonly sampleRatio: number;
  /** The selected slots in ascending order; undefined for all. */
  readonly slots?: readonly number[] | undefined;
}

export const COUNT_MAX = 64;

const METRICS = ['cpu', 'net'];
const FIRST_METRIC_AT = 4;

const error = (text: string): Failure => new Failure(`ERR ${text}`);

const NUMBERS = [
  { word: 'count', field: 'count', min: 1, max: COUNT_MAX, text: `COUNT must be between 1 and ${COUNT_MAX}` },
  {
    word: 'duration',
    field: 'seconds',
    min: 0,
    max: 1_000_000,
    text: 'DURATION must be between 0 and 1000000',
  },
  { word: 'sample', field: 'sampleRatio', min: 1, max: 2 ** 31 - 1, text: 'SAMPLE ratio must be positive' },
] as const;

function numberIn(arg: Buffer | undefined, min: number, max: number): number | undefined {
  const value = integerOf(arg ?? EMPTY);
  return typeof value === 'number' && value >= min && value <= max ? value : undefined;
}

/** `isCluster` says whether the server presents itself as a node of a cluster, and so takes SLOTS. */
export function optionsIn(args: readonly Buffer[], isCluster: boolean): HotKeysOptions | Failure {
  if (args.length < FIRST_METRIC_AT || !isKeyword(args[2] ?? EMPTY, 'metrics'))
    return error('METRICS parameter is required');
  const named = numberIn(args[3], 1, METRICS.length);
  if (named === undefined) return error(`METRICS count must be > 0 and <= ${METRICS.length}`);
  const metrics = metricsIn(args.slice(FIRST_METRIC_AT, FIRST_METRIC_AT + named), named);
  if (metrics instanceof Failure) return metrics;
  let options: HotKeysOptions = { count: 10, sampleRatio: 1, ...metrics };
  for (let at = FIRST_METRIC_AT + named; at < args.length;) {
    const option = optionAt(args, at, slotsRefusalOf(options, isCluster));
    if (option instanceof Failure) return option;
    options = { ...options, ...option };
    at += 2 + (option.slots?.length ?? 0);
  }
  return options;
}

/** As in Redis, an unknown metric is ignored if the other one is valid. */
function metricsIn(
  words: readonly Buffer[],
  count: number,
): Pick<HotKeysOptions, 'hasCpu' | 'hasNet'> | Failure {
  const known = words.flatMap((word) => METRICS.find((metric) => isKeyword(word, metric)) ?? []);
  const [first, second] = known;
  if (first !== undefined && first === second)
    return error(`METRICS ${first.toUpperCase()} defined more than once!`);
  if (words.length < count) return error('METRICS count does not match number of metric types provided');
  if (first === undefined) return error('METRICS no valid metrics passed. Supported: CPU|NET');
  return { hasCpu: known.includes('cpu'), hasNet: known.includes('net') };
}

const noCluster = error('SLOTS parameter cannot be used in non-cluster mode');
const slotsTwice = error('SLOTS parameter already specified');

function slotsRefusalOf({ slots }: HotKeysOptions, isCluster: boolean): Failure | undefined {
  if (!isCluster) return noCluster;
  return slots === undefined ? undefined : slotsTwice;
}

function optionAt(
  args: readonly Buffer[],
  at: number,
  slotsRefusal: Failure | undefined,
): Partial<HotKeysOptions> | Failure {
  const name = at + 1 < args.length ? (args[at] ?? EMPTY) : EMPTY;
  if (isKeyword(name, 'slots')) return slotsRefusal ?? slotsAt(args, at + 1);
  const option = NUMBERS.find(({ word }) => isKeyword(name, word));
  if (option === undefined) return error('syntax error');
  const value = numberIn(args[at + 1], option.min, option.max);
  // `DURATION 0` is the same as no duration.
  return value === undefined ? error(option.text) : { [option.field]: value || undefined };
}

function slotsAt(args: readonly Buffer[], at: number): Pick<HotKeysOptions, 'slots'> | Failure {
  const count = numberIn(args[at], 1, SLOTS);
  if (count === undefined) return error(`SLOTS count must be between 1 and ${SLOTS}`);
  if (at + count >= args.length) return error('not enough slot numbers provided');
  const slots = args.slice(at + 1, at + 1 + count).flatMap((arg) => numberIn(arg, 0, SLOTS - 1) ?? []);
  if (slots.length < count) return error('Invalid or out of range slot');
  return new Set(slots).size < count
    ? error('duplicate slot number')
    : { slots: slots.sort((a, b) => a - b) };
}
