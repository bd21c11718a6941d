/**
 * Works out which points in time an archive can restore, and from which objects. An archive is a bucket with base
 * backups (full copies, in numbered parts) and log segments (the later writes). Each segment names its predecessor, or
 * parent. Only the objects' names are used here, and their contents are not checked.
 */
import { NO_PARENT, type ArchiveSegment, SegmentTree } from './segment-tree.ts';

export interface Base {
  /** The earliest time that this base backup can restore. */
  readonly usableAt: number;
  readonly id: number;
  /** The id of the segment with which its log begins. */
  readonly first: number;
  readonly parts: number;
}

/** The parts of a base backup that exist in the bucket, whether or not the backup was finished. */
export interface Parts {
  readonly begunAt: number;
  readonly id: number;
  readonly numbers: Set<number>;
}

export interface Interval {
  readonly from: number;
  readonly to: number;
}

/** A base backup with all its parts, and the period that it can restore. */
export interface UsableBackup extends Interval {
  readonly base: Base;
  readonly parts: Parts;
  /** The index of its first segment. */
  readonly first: number;
}

/**
 * The normal maximum gap between the time up to which a segment has all writes (`complete`) and the time at which it
 * was closed (`cutAt`). In a ring it includes the wait for a cut. The gap is larger only while a partition is
 * unavailable.
 */
const LAG_MS_MAX = 3_000;

export class Catalog {
  readonly segments = new SegmentTree();
  readonly bases: Base[] = [];
  readonly parts = new Map<number, Parts>();
  /** The number of objects in cold storage, such as Glacier, and one of their storage classes. */
  cold: { readonly count: number; readonly storageClass: string } | undefined;

  get isEmpty(): boolean {
    return this.segments.size + this.bases.length + this.parts.size === 0 && this.cold === undefined;
  }

  noteCold(storageClass: string): void {
    this.cold = { count: (this.cold?.count ?? 0) + 1, storageClass };
  }

  /** The usable base backups, oldest first. */
  usableBackups(): readonly UsableBackup[] {
    const found = this.bases.flatMap((base) => {
      const parts = this.parts.get(base.id);
      const first = this.segments.indexOf(base.first);
      if (parts === undefined || first === undefined || this.lackedPartOf(base) !== undefined) return [];
      const to = this.segments.reachOf(first);
      return to < base.usableAt ? [] : [{ base, parts, first, from: base.usableAt, to }];
    });
    return found.sort((a, b) => a.from - b.from);
  }

  lackedPartOf({ id, parts }: Base): number | undefined {
    const numbers = this.parts.get(id)?.numbers;
    for (let number = 0; number < parts; number += 1) if (numbers?.has(number) !== true) return number;
    return undefined;
  }

  /** The periods that can be restored, oldest first, separated by gaps. */
  intervals(): readonly Interval[] {
    const merged: Interval[] = [];
    for (const { from, to } of this.usableBackups()) {
      const last = merged.at(-1);
      if (last === undefined || from > last.to) merged.push({ from, to });
      else merged[merged.length - 1] = { from: last.from, to: Math.max(last.to, to) };
    }
    return merged;
  }

  /** Whether the log continues well beyond `end`, the latest restorable time. */
  endsEarly(end: number): boolean {
    return [...this.segments.leaves].some((leaf) => this.segments.at(leaf).cutAt > end + LAG_MS_MAX);
  }

  /** The segments to replay on top of a base backup to reach the time `at`. */
  logOf({ first }: UsableBackup, at: number): readonly ArchiveSegment[] {
    const path: ArchiveSegment[] = [];
    for (const index of this.segments.pathFrom(first)) {
      const segment = this.segments.at(index);
      path.push(segment);
      if (segment.complete >= at) break;
    }
    return path;
  }

  /** The newest base backup whose log leads to this segment. */
  baseBefore(id: number): UsableBackup | undefined {
    const last = this.segments.indexOf(id);
    const byFirst = new Map(this.usableBackups().map((one) => [one.first, one]));
    for (const index of last === undefined ? [] : this.segments.ancestorsOf(last))
      if (byFirst.has(index)) return byFirst.get(index);
    return undefined;
  }

  /** The segments that are needed but missing. `before` is a time shortly after the missing segment's end. */
  missingSegments(): readonly { readonly id: number; readonly before: number }[] {
    const usable = this.usableBackups();
    const oldest = Math.min(...this.bases.map(({ id, usableAt }) => this.parts.get(id)?.begunAt ?? usableAt));
    const isCovered = (at: number): boolean =>
      usable.some(({ parts, to }) => parts.begunAt <= at && at <= to);
    const found = new Map<number, number>();
    for (const [index, parent] of this.segments.roots) {
      const { cutAt, id } = this.segments.at(index);
      // A parent that predates a base backup is not missing: retention has deleted it.
      const isPruned = cutAt < oldest || this.bases.some(({ first }) => first === id);
      if (parent !== NO_PARENT && !isPruned && !isCovered(cutAt)) found.set(parent, cutAt);
    }
    for (const { first, usableAt } of this.bases)
      if (this.segments.indexOf(first) === undefined) found.set(first, usableAt);
    return Array.from(found, ([id, before]) => ({ id, before }));
  }
}
