/**
 * Walks an evaluated query plan over rows in ascending order, and reports for each row which plan nodes match it, and
 * with which postings. Nothing is allocated per row. All kinds of nodes share one class, which keeps the loops over
 * them monomorphic.
 */
import { NO_ROWS, seek } from '../structures/row-lists.ts';
import type { ByField } from '../text/occurrences.ts';
import type { Work } from '../work.ts';
import { matchedBy, type Operator, type Plan } from './plan.ts';
import type { Traversal } from './traversal.ts';
import type { RowList } from '../index/visible-rows.ts';

/** A union with more children than this keeps them in a heap, to avoid checking, say, 10,000 tags for every row. */
const SCANNED_CHILDREN_MAX = 8;

/** A sentinel above all rows that is still a small integer for V8. */
const NO_ROW = 2 ** 31 - 1;

export class Cursor {
  readonly kind: Operator['kind'];
  readonly plan: Plan;
  /** The first `hitCount` elements are the children that match the current row, in plan order. */
  readonly hits: Cursor[];
  hitCount = 0;
  /** For a word: its posting in the current row, and the weight of an occurrence in each field. */
  posting = 0;
  readonly fieldWeights: ByField<number> = [];
  /**
   * The node's score. Stored rather than returned, because V8 heap-allocates a float that a recursive function returns.
   */
  score = NaN;

  readonly #children: Cursor[];
  readonly #traversal: Traversal;
  readonly #matched: RowList;
  #matchedAt = 0;
  readonly #termRows: RowList = NO_ROWS;
  readonly #postings: Uint32Array = NO_ROWS;
  #postingAt = 0;
  /**
   * The sort keys in the parent's heap: `#next` is a lower bound on the next matching row, and `#rank` the position
   * among the siblings.
   */
  #next = -1;
  readonly #rank: number;

  constructor(plan: Plan, children: Cursor[], traversal: Traversal, rank: number) {
    const { operator } = plan;
    this.kind = operator.kind;
    this.plan = plan;
    this.hits = children.slice();
    this.#children = children;
    this.#traversal = traversal;
    this.#matched = matchedBy(plan);
    this.#rank = rank;
    if (operator.kind !== 'word') return;
    const { text } = traversal.snapshot.fields;
    this.fieldWeights = text.weightsOf(operator.term);
    this.#termRows = operator.rows;
    this.#postings = text.postingsOf(operator.term);
  }

  /**
   * Advances to a row that this node must match. Returns this cursor, except that an optional node returns its child if
   * the child matches.
   */
  moveTo(row: number): Cursor {
    if (this.kind !== 'word') return this.#moveChildrenTo(row);
    const at = seek(this.#termRows, row, this.#postingAt);
    this.posting = this.#postings[at] ?? 0;
    this.#postingAt = at + 1;
    return this;
  }

  #moveChildrenTo(row: number): Cursor {
    const children = this.#children;
    const needsAll = this.kind === 'intersection';
    this.hitCount = 0;
    if (needsAll || children.length <= SCANNED_CHILDREN_MAX) {
      this.#traversal.effort += children.length;
      for (let index = 0; index < children.length; index++) {
        const child = children[index] ?? this;
        if (needsAll || child.#skipTo(row)) this.hits[this.hitCount++] = child.moveTo(row);
      }
    } else {
      this.#moveHeapTo(row);
    }
    return this.kind === 'optional' && this.hitCount > 0 ? (this.hits[0] ?? this) : this;
  }

  /** Returns whether the node matches the row. */
  #skipTo(row: number): boolean {
    if (this.#next < row) {
      const at = seek(this.#matched, row, this.#matchedAt);
      this.#next = at < this.#matched.length ? (this.#matched[at] ?? 0) : NO_ROW;
      this.#matchedAt = at + 1;
    }
    return this.#next === row;
  }

  #moveHeapTo(row: number): void {
    for (let top = this.#children[0]; top !== undefined && top.#next <= row; top = this.#children[0]) {
      const isHit = top.#next === row;
      if (isHit) this.hits[this.hitCount++] = top.moveTo(row);
      top.#skipTo(isHit ? row + 1 : row);
      this.#siftDown(top);
    }
  }

  #siftDown(top: Cursor): void {
    const heap = this.#children;
    let at = 0;
    for (let below = 1; below < heap.length; below = 2 * at + 1) {
      this.#traversal.effort++;
      if (below + 1 < heap.length && (heap[below + 1] ?? top).#precedes(heap[below] ?? top)) below++;
      const least = heap[below] ?? top;
      if (top.#precedes(least)) break;
      heap[at] = least;
      at = below;
    }
    heap[at] = top;
  }

  #precedes(other: Cursor): boolean {
    return this.#next === other.#next ? this.#rank < other.#rank : this.#next < other.#next;
  }
}

export function* cursorOf(plan: Plan, traversal: Traversal, rank = 0): Work<Cursor> {
  const children: Cursor[] = [];
  for (const child of plan.operator.kind === 'not' ? [] : plan.children) {
    if (matchedBy(child).length > 0) children.push(yield* cursorOf(child, traversal, children.length));
    yield;
  }
  return new Cursor(plan, children, traversal, rank);
}

/**
 * How many of the matching children are scored. In an expansion (the union of the terms that match a pattern), only the
 * first is.
 */
export const scoredCountOf = ({ kind, hitCount }: Cursor): number => (kind === 'expansion' ? 1 : hitCount);
