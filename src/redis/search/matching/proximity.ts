/**
 * Measures how close together the matched words are in a document. Each child of a query node contributes a
 * *run*: the sorted positions of all words in its subtree. The runs are concatenated in one array, which is reused for
 * every doc.
 */
import { Column } from '../structures/column.ts';
import type { Occurrences } from '../text/occurrences.ts';
import { type MatchIterator, scoredCountOf } from './match-iterator.ts';
import type { Traversal } from './traversal.ts';

/** Longer runs use the built-in sort, which requires allocating a subarray. */
const INSERTION_SORT_MAX = 48;

export class Proximity {
  readonly #traversal: Traversal;
  readonly #occurrences: Occurrences;
  readonly #hasOffsets: boolean;
  readonly #positions: Column<Uint32Array>;
  /** The read offset and the end offset of each run in `#positions`. */
  readonly #heads: number[] = [];
  readonly #ends: number[] = [];
  #runs = 0;

  constructor(traversal: Traversal) {
    const { schema, fields, memory } = traversal.snapshot;
    this.#traversal = traversal;
    this.#occurrences = fields.text.occurrences;
    this.#hasOffsets = !schema.options.has('NOOFFSETS');
    this.#positions = new Column(Uint32Array, memory);
  }

  /**
   * Whether at most `slop` other words lie between the words that the children match. Children without words are
   * ignored.
   */
  isWithin(node: MatchIterator, slop: number, isInOrder: boolean): boolean {
    this.#readRuns(node, false);
    if (this.#runs < 2) return true;
    return isInOrder ? this.#isWithinInOrder(slop) : this.#isWithinInAnyOrder(slop);
  }

  /** The divisor of TFIDF and BM25 scores: the Euclidean norm of the minimum distances between adjacent children. */
  penaltyOf(node: MatchIterator): number {
    if (scoredCountOf(node) < 2) return 1;
    this.#readRuns(node, true);
    let sum = 0;
    for (let run = 1; run < this.#runs; run++) {
      const distance = this.#distanceBefore(run);
      sum += distance * distance;
    }
    return sum === 0 ? node.hitCount - 1 : Math.floor(Math.sqrt(sum));
  }

  #readRuns({ hits, hitCount }: MatchIterator, isForScore: boolean): void {
    const positions = this.#positions;
    positions.length = 0;
    this.#runs = 0;
    for (let index = 0; index < hitCount; index++) {
      const hit = hits[index];
      if (hit === undefined) break;
      const from = positions.length;
      if (this.#hasOffsets) this.#readPositions(hit, isForScore);
      if (positions.length === from && !(isForScore && hasEmptyRun(hit))) continue;
      if (hit.kind !== 'word') sort(positions.values, from, positions.length);
      this.#heads[this.#runs] = from;
      this.#ends[this.#runs++] = positions.length;
    }
  }

  #readPositions(node: MatchIterator, isForScore: boolean): void {
    if (node.kind === 'word') return this.#readPosting(node.posting);
    const count = isForScore ? scoredCountOf(node) : node.hitCount;
    for (let index = 0; index < count; index++) this.#readPositions(node.hits[index] ?? node, isForScore);
  }

  #readPosting(posting: number): void {
    const positions = this.#positions;
    const count = this.#occurrences.countOf(posting);
    const from = positions.length;
    this.#traversal.spend(count);
    positions.length += count;
    if (positions.length > positions.values.length) positions.reserve(positions.length);
    this.#occurrences.copyPositions(posting, positions.values, from);
  }

  /** The current word position of a run, or -1 if the run is exhausted. */
  #headOf(run: number): number {
    const at = this.#heads[run] ?? 0;
    return at === this.#ends[run] ? -1 : (this.#positions.values[at] ?? 0);
  }

  #advance(run: number): number {
    this.#heads[run] = (this.#heads[run] ?? 0) + 1;
    return this.#headOf(run);
  }

  /** As in RediSearch, adjacent children may match the same occurrence of a word. */
  #isWithinInOrder(slop: number): boolean {
    for (let first = this.#headOf(0); first >= 0; first = this.#advance(0)) {
      let last = first;
      let run = 1;
      for (; run < this.#runs; run++) {
        let position = this.#headOf(run);
        while (position >= 0 && position < last) position = this.#advance(run);
        if (position < 0) return false;
        if (position - first - run > slop) break;
        last = position;
      }
      this.#traversal.spend(run);
      if (run === this.#runs) return true;
    }
    return false;
  }

  #isWithinInAnyOrder(slop: number): boolean {
    while (true) {
      this.#traversal.spend(this.#runs);
      let lowest = 0;
      let max = 0;
      for (let run = 0; run < this.#runs; run++) {
        if (this.#headOf(run) < this.#headOf(lowest)) lowest = run;
        max = Math.max(max, this.#headOf(run));
      }
      const width = max - this.#headOf(lowest);
      if (width > 0 && width - (this.#runs - 1) <= slop) return true;
      if (this.#advance(lowest) < 0) return false;
    }
  }

  /**
   * The minimum distance between a run and the previous run. The search stops at distance 1, even if it might later
   * find 0.
   */
  #distanceBefore(run: number): number {
    const { values } = this.#positions;
    const middle = this.#heads[run] ?? 0;
    const end = this.#ends[run] ?? 0;
    let left = this.#heads[run - 1] ?? 0;
    let right = middle;
    let least = Math.abs(this.#headOf(run) - this.#headOf(run - 1));
    while (least > 1 && left < middle && right < end) {
      const difference = (values[right] ?? 0) - (values[left] ?? 0);
      least = Math.min(least, Math.abs(difference));
      if (difference > 0) left++;
      else right++;
    }
    return least;
  }
}

/**
 * RediSearch scores a group without words, such as `@tag:{a|b}`, as if it were at position -1. The exception is a group
 * of only negations, `*` or other unscored nodes.
 */
function hasEmptyRun({ hits, hitCount }: MatchIterator): boolean {
  for (let index = 0; index < hitCount; index++) {
    const kind = hits[index]?.kind;
    if (kind !== 'not' && kind !== 'optional' && kind !== 'all' && kind !== 'unscored') return true;
  }
  return false;
}

function sort(values: Uint32Array, from: number, to: number): void {
  if (to - from > INSERTION_SORT_MAX) {
    values.subarray(from, to).sort();
    return;
  }
  for (let next = from + 1; next < to; next++) {
    const value = values[next] ?? 0;
    let at = next;
    for (; at > from && (values[at - 1] ?? 0) > value; at--) values[at] = values[at - 1] ?? 0;
    values[at] = value;
  }
}
