/**
 * Walks an evaluated query plan over docs in ascending order, and reports for each doc which plan nodes match it, and
 * with which postings. Nothing is allocated per doc. All kinds of nodes share one class, which keeps the loops over
 * them monomorphic.
 */
import { NO_DOC_IDS, seek } from '../structures/doc-id-lists.ts';
import type { ByField } from '../text/occurrences.ts';
import type { Work } from '../work.ts';
import { matchedBy, type Operator, type Plan } from './plan.ts';
import type { Traversal } from './traversal.ts';
import type { DocIdList } from '../index/visible-docs.ts';

/** A union with more children than this keeps them in a heap, to avoid checking, say, 10,000 tags for every doc. */
const SCANNED_CHILDREN_MAX = 8;

/** A sentinel above all doc ids that is still a small integer for V8. */
const NO_MORE_DOCS = 2 ** 31 - 1;

export class MatchIterator {
  readonly kind: Operator['kind'];
  readonly plan: Plan;
  /** The first `hitCount` elements are the children that match the current doc, in plan order. */
  readonly hits: MatchIterator[];
  hitCount = 0;
  /** For a word: its posting in the current doc, and the weight of an occurrence in each field. */
  posting = 0;
  readonly fieldWeights: ByField<number> = [];
  /**
   * The node's score. Stored rather than returned, because V8 heap-allocates a float that a recursive function returns.
   */
  score = NaN;

  readonly #children: MatchIterator[];
  readonly #traversal: Traversal;
  readonly #matched: DocIdList;
  #matchedAt = 0;
  readonly #termDocIds: DocIdList = NO_DOC_IDS;
  readonly #postings: Uint32Array = NO_DOC_IDS;
  #postingAt = 0;
  /**
   * The sort keys in the parent's heap: `#next` is a lower bound on the next matching doc, and `#rank` the position
   * among the siblings.
   */
  #next = -1;
  readonly #rank: number;

  constructor(plan: Plan, children: MatchIterator[], traversal: Traversal, rank: number) {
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
    this.#termDocIds = operator.docIds;
    this.#postings = text.postingsOf(operator.term);
  }

  /**
   * Advances to a doc that this node must match. Returns this iterator, except that an optional node returns its child
   * if the child matches.
   */
  moveTo(docId: number): MatchIterator {
    if (this.kind !== 'word') return this.#moveChildrenTo(docId);
    const at = seek(this.#termDocIds, docId, this.#postingAt);
    this.posting = this.#postings[at] ?? 0;
    this.#postingAt = at + 1;
    return this;
  }

  #moveChildrenTo(docId: number): MatchIterator {
    const children = this.#children;
    const needsAll = this.kind === 'intersection';
    this.hitCount = 0;
    if (needsAll || children.length <= SCANNED_CHILDREN_MAX) {
      this.#traversal.effort += children.length;
      for (let index = 0; index < children.length; index++) {
        const child = children[index] ?? this;
        if (needsAll || child.#skipTo(docId)) this.hits[this.hitCount++] = child.moveTo(docId);
      }
    } else {
      this.#moveHeapTo(docId);
    }
    return this.kind === 'optional' && this.hitCount > 0 ? (this.hits[0] ?? this) : this;
  }

  /** Returns whether the node matches the doc. */
  #skipTo(docId: number): boolean {
    if (this.#next < docId) {
      const at = seek(this.#matched, docId, this.#matchedAt);
      this.#next = at < this.#matched.length ? (this.#matched[at] ?? 0) : NO_MORE_DOCS;
      this.#matchedAt = at + 1;
    }
    return this.#next === docId;
  }

  #moveHeapTo(docId: number): void {
    for (let top = this.#children[0]; top !== undefined && top.#next <= docId; top = this.#children[0]) {
      const isHit = top.#next === docId;
      if (isHit) this.hits[this.hitCount++] = top.moveTo(docId);
      top.#skipTo(isHit ? docId + 1 : docId);
      this.#siftDown(top);
    }
  }

  #siftDown(top: MatchIterator): void {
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

  #precedes(other: MatchIterator): boolean {
    return this.#next === other.#next ? this.#rank < other.#rank : this.#next < other.#next;
  }
}

export function* iteratorOf(plan: Plan, traversal: Traversal, rank = 0): Work<MatchIterator> {
  const children: MatchIterator[] = [];
  for (const child of plan.operator.kind === 'not' ? [] : plan.children) {
    if (matchedBy(child).length > 0) children.push(yield* iteratorOf(child, traversal, children.length));
    yield;
  }
  return new MatchIterator(plan, children, traversal, rank);
}

/**
 * How many of the matching children are scored. In an expansion (the union of the terms that match a pattern), only the
 * first is.
 */
export const scoredCountOf = ({ kind, hitCount }: MatchIterator): number =>
  kind === 'expansion' ? 1 : hitCount;
