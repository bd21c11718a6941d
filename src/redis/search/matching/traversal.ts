/**
 * A pausable pass over the matching rows (documents). Rows vary widely in cost, so the pass yields after a fixed amount
 * of work rather than a fixed number of rows.
 */
import { searchLimit } from '../errors.ts';
import type { Snapshot } from '../index/snapshot.ts';
import { ROWS_PER_STEP, type Work } from '../work.ts';
import type { RowList } from '../index/visible-rows.ts';

type Visitor = (row: number, place: number) => void;

/**
 * A query fails if it reads more word positions than this in one document, because it cannot yield within a document.
 */
const ROW_EFFORT_MAX = 2 ** 22;

export class Traversal {
  readonly snapshot: Snapshot;
  /** The number of rows, plan nodes and word positions read since the last yield. */
  effort = 0;

  constructor(snapshot: Snapshot) {
    this.snapshot = snapshot;
  }

  /** Adds effort and enforces the limit. Used for work that grows with query length × document length. */
  spend(effort: number): void {
    this.effort += effort;
    if (this.effort > ROW_EFFORT_MAX)
      throw searchLimit('the words of the query occur too often in one document');
  }

  *visit(rows: RowList, visitor: Visitor): Work {
    for (let place = 0; place < rows.length; place = this.#step(rows, place, visitor)) yield;
  }

  #step(rows: RowList, from: number, visitor: Visitor): number {
    let place = from;
    for (this.effort = 0; place < rows.length && this.effort++ < ROWS_PER_STEP; place++)
      visitor(rows[place] ?? 0, place);
    return place;
  }
}
