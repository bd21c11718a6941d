/**
 * RANDOMKEY: picks a random non-empty partition, samples a run of adjacent keys from it, and returns one of them.
 *
 * The store cannot seek to its n-th key without scanning all earlier keys. So each sample starts where the partition's
 * previous sample ended, wrapping around at the end. Over time all keys of a partition are sampled equally often, even
 * if they are all in one slot.
 */
import { key, type Slot, SLOTS } from '../../common/ids.ts';
import { Failure } from '../../common/reply.ts';
import { partitionOf, slotsOf } from '../../common/slot.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import type { CursorTable, ScanPosition } from '../keyspace/cursor-table.ts';
import {
  type Asking,
  type KeysQuery,
  look,
  PAGE_KEYS,
  type ScatterGather,
  startsOf,
  TOGETHER,
} from './scatter-gather.ts';

interface Sampling extends Pick<KeysQuery, 'partitions' | 'database' | 'isVisible'> {
  readonly cursorTable: CursorTable;
  /** 0 ≤ random < 1. */
  readonly random: number;
}

const SAMPLE_KEYS = 32;

export function* randomKey(sampling: Sampling): ScatterGather {
  const { partitions, random } = sampling;
  const drawn = Math.floor(random * SLOTS) as Slot; // Below SLOTS, so the cast is safe.
  const before = startsOf(partitions);
  const starts = [...before.splice(partitionOf(drawn, partitions)), ...before];
  for (let width = 1; starts.length > 0; width = Math.min(2 * width, TOGETHER)) {
    const asked = starts.splice(0, width);
    const glance = width === 1 ? undefined : yield* look(asked, { count: 1, match: '*', ...sampling });
    if (glance instanceof Failure) return glance;
    if (glance?.seen === 0 && glance.left.length === 0) continue;
    for (const start of asked) {
      const sample = yield* sampleOf(start, sampling);
      if (sample instanceof Failure) return sample;
      if (sample.length > 0) return sample[Math.floor(random * 1e9) % sample.length];
    }
  }
  return undefined;
}

/** Samples the partition that begins at `start`. The result is empty only if it has no key that the client may see. */
function* sampleOf(start: ScanPosition, sampling: Sampling): Asking<readonly Buffer[]> {
  const { partitions, database, cursorTable, random } = sampling;
  const name = database * SLOTS + start.slot;
  const { first, last } = slotsOf(partitionOf(start.slot, partitions), partitions);
  const slot = (first + (Math.floor(random * SLOTS) % (last - first + 1))) as Slot; // In the partition's range.
  const sample = new KeyMap<Buffer>();
  let place = cursorTable.sampled.get(name) ?? { slot, after: undefined };
  let hasGoneRound = false;
  for (let count = SAMPLE_KEYS; ;) {
    const round = yield* look([place], { count: count - sample.size, match: '*', ...sampling });
    if (round instanceof Failure) return round;
    for (const one of round.keys) sample.set(key(one), one);
    const [next] = round.left;
    place = next ?? start;
    const isOver = next === undefined ? hasGoneRound || sample.size >= SAMPLE_KEYS : sample.size > 0;
    if (isOver) break;
    // Ask for more keys next time: those seen so far may all be expired, or hidden from this client.
    count = next === undefined ? SAMPLE_KEYS : Math.min(4 * count, PAGE_KEYS);
    hasGoneRound ||= next === undefined;
  }
  cursorTable.sampled.set(name, place);
  return sample.list();
}
