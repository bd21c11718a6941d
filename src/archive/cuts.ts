/**
 * The cuts of a ring that an archiver has asked for, and which of them a dump restores (A13). A cut counts only once
 * the archive has the logs up to it:
 *
 *     asked ─► pending ─► every owner has confirmed its log since ─► written to the next segment
 *
 * Invariant: the last cut of a segment has every write that was acknowledged by the segment's time `complete`.
 */
import { completeOf, latestOf, type RingCut, type Track } from './objects.ts';

/** While the logs are not fetched, as with a full spool, this many cuts wait. No further ones are asked for. */
const PENDING_MAX = 4_096;

export interface HeardCut {
  readonly seqs: readonly number[];
  readonly askedAt: number;
  readonly heardAt: number;
}

export class Cuts {
  #pending: readonly HeardCut[] = [];
  /**
   * The cuts for the next segment. The first repeats the last of the segment before, so that a dump need not search.
   */
  #archived: RingCut[];
  #upTo: number | undefined;

  /** `before`: the last cut and the time `complete` of the segment that is continued. */
  constructor(before?: { readonly cut: RingCut | undefined; readonly complete: number }) {
    this.#archived = before?.cut === undefined ? [] : [before.cut];
    this.#upTo = before?.complete;
  }

  /** Whether the logs may have grown since the last cut. */
  isWanted(tracks: readonly Track[]): boolean {
    this.#settle(tracks);
    return this.#pending.length < PENDING_MAX && !this.#isAtLast(tracks);
  }

  /** The cut must have been asked for after the tracks were located, and after the cut before it was heard. */
  add(cut: HeardCut): void {
    this.#pending = [...this.#pending, cut];
  }

  /** Whether an archived cut has all these entries. */
  reaches(seqs: readonly number[], tracks: readonly Track[]): boolean {
    this.#settle(tracks);
    const last = this.#archived.at(-1);
    return last !== undefined && hasAll(last, seqs);
  }

  /** The time up to which all writes are in an archived cut. */
  upTo(tracks: readonly Track[]): number {
    this.#settle(tracks);
    const complete = completeOf(tracks);
    // The first segment of a log has no earlier writes to restore.
    this.#upTo = Math.max(this.#upTo ?? complete, this.#isAtLast(tracks) ? complete : 0);
    return this.#upTo;
  }

  /** The cuts of the segment that ends at these tracks. */
  take(tracks: readonly Track[]): readonly RingCut[] {
    this.#settle(tracks);
    const cuts = this.#archived;
    this.#archived = cuts.slice(-1);
    return cuts;
  }

  #isAtLast(tracks: readonly Track[]): boolean {
    const last = this.#archived.at(-1);
    return last !== undefined && tracks.every(({ seq }, partition) => seq === last.seqs[partition]);
  }

  /** Positions alone do not show that a cut is archived: after a forfeit they may be those of another log (A6). */
  #settle(tracks: readonly Track[]): void {
    const complete = completeOf(tracks);
    for (const { seqs, askedAt, heardAt } of this.#pending.filter((cut) => cut.heardAt < complete)) {
      this.#archived.push({ time: Math.min(heardAt, latestOf(tracks)), seqs });
      this.#upTo = Math.max(this.#upTo ?? 0, askedAt);
    }
    this.#pending = this.#pending.filter(({ heardAt }) => heardAt >= complete);
  }
}

const hasAll = (cut: RingCut, seqs: readonly number[]): boolean =>
  seqs.every((seq, partition) => seq <= (cut.seqs[partition] ?? 0));

/** The last cut without entries from after `at`. It must have all that the base backup reflects, up to `highest`. */
export const cutFor = (
  cuts: readonly RingCut[],
  at: number,
  highest: readonly number[],
): RingCut | undefined => cuts.findLast((cut) => cut.time <= at && hasAll(cut, highest));
