/**
 * The segments of an archive, as their names describe them. Each names its parent.
 *
 *     ○──○──○──○──○        ○──○──○      a gap begins another tree,
 *            ╲                          and a second archiver a branch (A8)
 *             ○──○
 *
 * A week has 600,000 of them, so they are kept in columns, and known by their index, which is their order in time.
 */
import { ArchiveError } from './error.ts';

export interface Segment {
  /** Its end: later than its parent's, and no earlier than any of its entries. */
  readonly cutAt: number;
  /** It and its ancestors have every entry up to this time. */
  readonly complete: number;
  readonly id: number;
  readonly parent: number;
}

/** The parent of the first segment after a gap. */
export const NO_PARENT = 0;

const NONE = -1;

/** A tree has every entry after its root, by its own archiver's clock. */
const CLOCKS_APART_MS = 2_000;

/** Where one branch takes over from another, so much is read from both: it may have read users and functions earlier. */
const OVERLAP_MS = 10_000;

export class SegmentTree {
  readonly #cutAts: number[] = [];
  readonly #completes: number[] = [];
  readonly #ids: number[] = [];
  readonly #parents: number[] = [];
  /** For each: the end of its root. */
  readonly #begins: number[] = [];
  /** The ids that roots name as their parents, by their index. */
  readonly roots = new Map<number, number>();
  readonly leaves = new Set<number>();
  /** For each: the child on the way to the latest complete time. */
  #heirs: Int32Array | undefined;

  get size(): number {
    return this.#ids.length;
  }

  add({ cutAt, complete, id, parent }: Segment): void {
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

  at(index: number): Segment {
    const parent = this.roots.get(index) ?? this.#ids[this.#parents[index] ?? NONE] ?? NO_PARENT;
    const cutAt = this.#cutAts[index] ?? 0;
    const complete = this.#completes[index] ?? 0;
    const id = this.#ids[index] ?? 0;
    return { cutAt, complete, id, parent };
  }

  parentOf(index: number): Segment | undefined {
    return this.roots.has(index) ? undefined : this.at(this.#parents[index] ?? NONE);
  }

  /** From this one to its root. */
  *ancestorsOf(index: number): Generator<number> {
    for (let at = index; at !== NONE; at = this.#parents[at] ?? NONE) yield at;
  }

  /**
   * From this one to the descendant that is complete up to the latest time, and on through each other branch that began before
   * and goes further. Such a branch repeats the last entries of the one before.
   */
  *pathFrom(index: number): Generator<number> {
    const heirs = (this.#heirs ??= this.#findHeirs());
    for (let at = index; at !== NONE;) {
      yield at;
      const heir = heirs[at] ?? NONE;
      at = heir === NONE ? this.#sequelOf(this.at(at).complete) : heir;
    }
  }

  /** That time. */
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
