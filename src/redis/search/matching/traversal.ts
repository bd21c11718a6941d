/**
 * A pausable pass over the matching docs. Docs vary widely in cost, so the pass yields after a fixed amount
 * of work rather than a fixed number of docs.
 */
import { searchLimit } from '../errors.ts';
import type { Snapshot } from '../index/snapshot.ts';
import { DOCS_PER_STEP, type Work } from '../work.ts';
import type { DocIdList } from '../index/visible-docs.ts';

type Visitor = (docId: number, place: number) => void;

/**
 * A query fails if it reads more word positions than this in one document, because it cannot yield within a document.
 */
export const DOC_EFFORT_MAX = 2 ** 22;

export class Traversal {
  readonly snapshot: Snapshot;
  /** The number of docs, plan nodes and word positions read since the last yield. */
  effort = 0;

  constructor(snapshot: Snapshot) {
    this.snapshot = snapshot;
  }

  /** Adds effort and enforces the limit. Used for work that grows with query length × document length. */
  spend(effort: number): void {
    this.effort += effort;
    if (this.effort > DOC_EFFORT_MAX)
      throw searchLimit('the words of the query occur too often in one document');
  }

  *visit(docIds: DocIdList, visitor: Visitor): Work {
    for (let place = 0; place < docIds.length; place = this.#step(docIds, place, visitor)) yield;
  }

  #step(docIds: DocIdList, from: number, visitor: Visitor): number {
    let place = from;
    for (this.effort = 0; place < docIds.length && this.effort++ < DOCS_PER_STEP; place++)
      visitor(docIds[place] ?? 0, place);
    return place;
  }
}
