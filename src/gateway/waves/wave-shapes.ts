/** Finds where the next wave ends among a connection's waiting commands (protocol, Y1). */
import type { Deque } from '../../common/util/deque.ts';
import { isWrite } from '../routing.ts';
import { LARGE_BYTES } from '../state.ts';
import { ANY_LANE, type Item, type Lane, laneOf } from './work.ts';

/** A wave takes no further command beyond these sizes. */
export const WAVE_MAX = { commands: 1_024, bytes: 1 << 20 };

/** How many of the first commands can go into the lanes at once, behind others in `before`. */
export function laneRunOf(queue: Deque<Item>, before: Lane | undefined): number {
  let lane = before;
  for (let count = 0; count < queue.length; count += 1) {
    const item = queue.at(count) as Item; // In bounds.
    const own = laneOf(item);
    if (own === undefined) return count;
    const isSame = lane === undefined || (own === lane && own !== ANY_LANE);
    if (!isSame && !item.isUnordered) return count;
    lane = isSame ? own : ANY_LANE;
  }
  return queue.length;
}

/** A write that waits for a read (Y14) can add a commit to its wave, whereas a job takes two commits in all. */
const WAITS_MAX = 3;

/** Whether the first `count` commands change between reading and writing so often that a job is quicker than lanes. */
export function isAlternating(queue: Deque<Item>, count: number): boolean {
  if (count < 2 * WAITS_MAX) return false;
  let waits = 0;
  let read: Set<Lane | undefined> | undefined;
  for (let place = 0; place < count && waits <= WAITS_MAX; place += 1) {
    const item = queue.at(place) as Item; // In bounds.
    if (item.routed !== undefined && !isWrite(item.routed)) (read ??= new Set()).add(laneOf(item));
    else if (read !== undefined && (read.has(ANY_LANE) || read.has(laneOf(item)))) {
      waits += 1;
      read = undefined;
    }
  }
  return waits > WAITS_MAX;
}

/** A large command goes alone, since a job would log it twice. So does one that cannot be part of a job. */
const goesAlone = ({ routed, work }: Item): boolean =>
  work === undefined ||
  work.form === 'cut' ||
  (routed?.kind === 'single' && routed.bytes.length > LARGE_BYTES);

/** The first commands that can be one job. */
export function waveOf(queue: Deque<Item>): readonly Item[] {
  const first = queue.at(0);
  if (first === undefined) return [];
  const wave = [first];
  let bytes = 0;
  for (
    let next;
    wave.length < first.waveMax && !goesAlone(first) && (next = queue.at(wave.length)) !== undefined;
  ) {
    bytes += next.work?.raw.length ?? 0;
    if (goesAlone(next) || next.work?.name !== first.work?.name || bytes > WAVE_MAX.bytes) break;
    wave.push(next);
  }
  return wave;
}

/**
 * Divides a wave whose job has failed. A refused wave is halved. After an obstacle, commands go one by one, but those
 * that are jobs anyway then form waves that double in size, since most obstacles soon pass.
 */
export function divide(wave: readonly Item[], failure: 'refused' | 'obstructed'): void {
  for (const [place, item] of wave.entries()) {
    if (failure === 'refused') item.waveMax = Math.ceil(wave.length / 2);
    else item.waveMax = laneOf(item) === undefined ? Math.max(1, place) : 1;
    if (place > 0) item.since = item.obstructedAt = undefined;
  }
}
