/** What an archive can restore, and from which objects. It goes by their names alone, and does not know whether they are intact. */
import { NO_PARENT, type Segment, SegmentTree } from './segment-tree.ts';

export interface Base {
  /** The earliest time that this base backup can restore. */
  readonly usableAt: number;
  readonly id: number;
  /** The id of the segment with which its log begins. */
  readonly first: number;
  readonly parts: number;
}

/** The parts of a base backup that are there, whether or not it was finished. */
export interface Parts {
  readonly begunAt: number;
  readonly id: number;
  readonly numbers: Set<number>;
}

export interface Interval {
  readonly from: number;
  readonly to: number;
}

/** A base backup that lacks nothing, and the times that it can restore. */
export interface Usable extends Interval {
  readonly base: Base;
  readonly parts: Parts;
  /** The index of its first segment. */
  readonly first: number;
}

/** Unless a partition is unavailable, a segment is complete up to shortly before its end. */
const LAG_MS_MAX = 2_000;

export class Catalog {
  readonly segments = new SegmentTree();
  readonly bases: Base[] = [];
  readonly parts = new Map<number, Parts>();
  /** How many objects are in a storage class that cannot be read at once, and one such class. */
  cold: { readonly count: number; readonly storageClass: string } | undefined;

  get isEmpty(): boolean {
    return this.segments.size + this.bases.length + this.parts.size === 0 && this.cold === undefined;
  }

  noteCold(storageClass: string): void {
    this.cold = { count: (this.cold?.count ?? 0) + 1, storageClass };
  }

  /** The usable base backups, oldest first. */
  usable(): readonly Usable[] {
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
    for (const { from, to } of this.usable()) {
      const last = merged.at(-1);
      if (last === undefined || from > last.to) merged.push({ from, to });
      else merged[merged.length - 1] = { from: last.from, to: Math.max(last.to, to) };
    }
    return merged;
  }

  /** Whether segments go on well beyond the latest time that can be restored. */
  endsEarly(end: number): boolean {
    return [...this.segments.leaves].some((leaf) => this.segments.at(leaf).cutAt > end + LAG_MS_MAX);
  }

  /** The log that a base backup needs for this time. */
  logOf({ first }: Usable, at: number): readonly Segment[] {
    const path: Segment[] = [];
    for (const index of this.segments.pathFrom(first)) {
      const segment = this.segments.at(index);
      path.push(segment);
      if (segment.complete >= at) break;
    }
    return path;
  }

  /** The newest base backup whose log leads to this segment. */
  baseBefore(id: number): Usable | undefined {
    const last = this.segments.indexOf(id);
    const byFirst = new Map(this.usable().map((one) => [one.first, one]));
    for (const index of last === undefined ? [] : this.segments.ancestorsOf(last))
      if (byFirst.has(index)) return byFirst.get(index);
    return undefined;
  }

  /** The segments that are needed and not there, each with a time shortly after its end. */
  missingSegments(): readonly { readonly id: number; readonly before: number }[] {
    const usable = this.usable();
    const oldest = Math.min(...this.bases.map(({ id, usableAt }) => this.parts.get(id)?.begunAt ?? usableAt));
    const isCovered = (at: number): boolean =>
      usable.some(({ parts, to }) => parts.begunAt <= at && at <= to);
    const found = new Map<number, number>();
    for (const [index, parent] of this.segments.roots) {
      const { cutAt, id } = this.segments.at(index);
      // Retention deletes what came before a base backup.
      const isPruned = cutAt < oldest || this.bases.some(({ first }) => first === id);
      if (parent !== NO_PARENT && !isPruned && !isCovered(cutAt)) found.set(parent, cutAt);
    }
    for (const { first, usableAt } of this.bases)
      if (this.segments.indexOf(first) === undefined) found.set(first, usableAt);
    return Array.from(found, ([id, before]) => ({ id, before }));
  }
}
