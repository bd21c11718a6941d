/**
 * Counts the keys written and deleted in each second, so that an operator can find when an accidental change happened.
 */
import { DATABASES_MAX, SWAPS } from '../common/ids.ts';
import { DatabaseMap, UNSWAPPED } from '../redis/keyspace/database-map.ts';
import { EffectReader, type Entry, isFlush } from '../slave/log/entry.ts';
import type { Interval } from './catalog.ts';
import { entriesIn, framesIn } from './entries.ts';
import { type SegmentHead, timeOfEntry } from './objects.ts';
import type { ArchiveSegment, SegmentTree } from './segment-tree.ts';

const SECOND_MS = 1_000;

/** The changes within one second. A dump as of `at` contains none of them. */
export interface SecondCounts {
  readonly at: number;
  written: number;
  /** Includes expired and evicted keys. */
  deleted: number;
  /** Partitions or databases that were emptied at once. Their keys are not counted. */
  flushed: number;
  /** The number of SWAPDBs. */
  swaps: number;
}

/** A segment (one file of archived log entries), and the period for which its entries are counted. */
export type Counted = readonly [ArchiveSegment, Interval];

/**
 * The segments that cover a period. Each segment names its predecessor (parent), so concurrent archivers create
 * separate branches with the same entries. Each moment is therefore counted only from the newest branch that covers it.
 */
export function segmentsWithin(tree: SegmentTree, { from, to }: Interval): readonly Counted[] {
  const found: Counted[] = [];
  let end = to;
  for (const leaf of [...tree.leaves].sort((a, b) => b - a)) {
    const within = { from, to: end };
    for (const index of tree.ancestorsOf(leaf)) {
      const segment = tree.at(index);
      const parent = tree.parentOf(index);
      if (segment.cutAt <= from) break;
      // The earlier segments hold every entry up to the parent's `complete` time, so this segment has only later
      // entries.
      const begin = parent?.complete ?? segment.complete;
      if (begin < within.to) found.push([segment, within]);
      end = Math.min(end, begin);
    }
    if (end <= from) break;
  }
  return found.reverse();
}

const emptyRow = (at: number): SecondCounts => ({ at, written: 0, deleted: 0, flushed: 0, swaps: 0 });

export class ChangeCounts {
  readonly #rows = new Map<number, SecondCounts>();
  /** Each partition's latest mapping of database numbers in the log, as changed by SWAPDB and flushes. */
  readonly #maps = new Map<number, DatabaseMap>();

  get rows(): readonly SecondCounts[] {
    const isAny = (row: SecondCounts): boolean => row.written + row.deleted + row.flushed + row.swaps > 0;
    return [...this.#rows.values()].filter(isAny).sort((a, b) => a.at - b.at);
  }

  take({ frames }: SegmentHead, payload: Buffer, { from, to }: Interval): void {
    for (const [frame, bytes] of framesIn(frames, payload)) {
      let time = 0;
      for (const entry of entriesIn(bytes)) {
        time = Math.max(time, timeOfEntry(entry, frame));
        // Entries before `from` may change the database map, so they are processed too, but into a throwaway row.
        if (time <= to) this.#count(time > from ? this.#rowOf(time) : emptyRow(0), entry);
      }
    }
  }

  #rowOf(time: number): SecondCounts {
    const at = Math.floor((time - 1) / SECOND_MS) * SECOND_MS;
    const row = this.#rows.get(at) ?? emptyRow(at);
    this.#rows.set(at, row);
    return row;
  }

  #count(row: SecondCounts, entry: Entry): void {
    const hasFlushed = isFlush(entry);
    if (hasFlushed) row.flushed += 1;
    for (const effect = new EffectReader(entry); effect.next();) {
      if (effect.database === SWAPS && !hasFlushed) this.#countMap(row, entry.partition, effect);
      if (
        effect.database >= DATABASES_MAX ||
        this.#maps.get(entry.partition)?.isDiscarded(effect.database) === true
      )
        continue;
      if (effect.isDeleted) row.deleted += 1;
      else row.written += 1;
    }
  }

  /**
   * Counts a change of the database map as a FLUSHDB or a SWAPDB. The map changes again when the keys of a flushed
   * database have been deleted in the background; that change is not counted.
   */
  #countMap(row: SecondCounts, partition: number, { isDeleted, buffer, from, to }: EffectReader): void {
    const before = this.#maps.get(partition) ?? UNSWAPPED;
    const map = isDeleted ? UNSWAPPED : new DatabaseMap(Buffer.from(buffer.subarray(from, to)));
    this.#maps.set(partition, map);
    const { discarded } = map;
    if (discarded.some((database) => !before.isDiscarded(database))) row.flushed += 1;
    else if (discarded.length === before.discarded.length) row.swaps += 1;
  }
}
