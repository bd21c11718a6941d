/**
 * The segments (files of log entries) of an archive, as their file names describe them. Each name includes the id of
 * the preceding segment, its parent, so the segments form trees.
 *
 *     ○──○──○──○──○        ○──○──○      a gap begins another tree,
 *            ╲                          and a second archiver a branch (A8)
 *             ○──○
 *
 * A week has 600,000 segments, so they are stored in columns, and identified by their index in time order.
 */
import { ArchiveError } from './error.ts';

export interface ArchiveSegment {
  /** The segment's end time: later than its parent's, and no earlier than any of its entries. */
  readonly cutAt: number;
  /** The segment and its ancestors have every entry up to this time and, in a ring, a cut with all of them. */
  readonly complete: number;
  readonly id: number;
  readonly parent: number;
}

/** The parent of the first segment after a gap. */
export const NO_PARENT = 0;

const NONE = -1;

/**
 * A margin for clock skew between archivers. A tree has every entry after its root's time, but that time comes from the
 * clock of the archiver that wrote the tree.
 */
const CLOCKS_APART_MS = 2_000;

/**
 * When a replay switches branches, it enters the new branch this much earlier, since that branch may have recorded a
 * change of users or functions sooner.
 */
const OVERLAP_MS = 10_000;

export class SegmentTree {
  readonly #cutAts: number[] = [];
  readonly #completes: number[] = [];
  readonly #ids: number[] = [];
  readonly #parents: number[] = [];
  /** For each segment, the end time of its root. */
  readonly #begins: number[] = [];
  /** Maps each root's index to the parent id that it names. */
  readonly roots = new Map<number, number>();
  readonly leaves = new Set<number>();
  /** For each segment, the child that leads to the descendant with the latest `complete` time. */
  #heirs: Int32Array | undefined;

  get size(): number {
    return this.#ids.length;
  }

  add({ cutAt, complete, id, parent }: ArchiveSegment): void {
    if (cutAt < (this.#cutAts.at(-1) ?? 0))
      throw new ArchiveError('the bucket lists its objects out of order');
    const index = this.size;
    const above = this.indexOf(parent) ?? NONE;
    this.#cutAts.push(cutAt);
    this.#completes.push(complete);
    this.#ids.push(id);
    this.#parents.push(above);
    this.#begins.push(this.#begins[above] ?? cutAt);
    if (above === NONE) this.roots.set(index, parent);
    this.leaves.delete(above);
    this.leaves.add(index);
    this.#heirs = undefined;
  }

  indexOf(id: number): number | undefined {
    const index = id === NO_PARENT ? NONE : this.#ids.lastIndexOf(id);
    return index === NONE ? undefined : index;
  }

  at(index: number): ArchiveSegment {
    const parent = this.roots.get(index) ?? this.#ids[this.#parents[index] ?? NONE] ?? NO_PARENT;
    const cutAt = this.#cutAts[index] ?? 0;
    const complete = this.#completes[index] ?? 0;
    const id = this.#ids[index] ?? 0;
    return { cutAt, complete, id, parent };
  }

  parentOf(index: number): ArchiveSegment | undefined {
    return this.roots.has(index) ? undefined : this.at(this.#parents[index] ?? NONE);
  }

  /** Yields this segment and its ancestors, up to the root. */
  *ancestorsOf(index: number): Generator<number> {
    for (let at = index; at !== NONE; at = this.#parents[at] ?? NONE) yield at;
  }

  /**
   * Yields the segments to replay from `index` on. The path leads to the descendant with the latest `complete` time,
   * and then switches to any other branch that began before that time and reaches further. Entries around a switch
   * occur twice.
   */
  *pathFrom(index: number): Generator<number> {
    const heirs = (this.#heirs ??= this.#findHeirs());
    for (let at = index; at !== NONE;) {
      yield at;
      const heir = heirs[at] ?? NONE;
      at = heir === NONE ? this.#sequelOf(this.at(at).complete) : heir;
    }
  }

  /** The time up to which the path from this segment is complete. */
  reachOf(index: number): number {
    let last = index;
    for (last of this.pathFrom(index));
    return this.at(last).complete;
  }

  #sequelOf(reach: number): number {
    const goesOn = (leaf: number): boolean =>
      (this.#completes[leaf] ?? 0) > reach && (this.#begins[leaf] ?? Infinity) + CLOCKS_APART_MS <= reach;
    let sequel = NONE;
    for (sequel of this.ancestorsOf([...this.leaves].findLast(goesOn) ?? NONE))
      if (this.at(sequel).cutAt + OVERLAP_MS <= reach) break;
    return sequel;
  }

  #findHeirs(): Int32Array {
    const heirs = new Int32Array(this.size).fill(NONE);
    const reaches = Float64Array.from(this.#completes);
    for (let index = this.size - 1; index >= 0; index -= 1) {
      const parent = this.#parents[index] ?? NONE;
      const reach = reaches[index] ?? 0;
      if (parent === NONE || (heirs[parent] !== NONE && reach <= (reaches[parent] ?? 0))) continue;
      heirs[parent] = index;
      reaches[parent] = reach;
    }
    return heirs;
  }
}
