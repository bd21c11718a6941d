/** A pass over matching rows. Rows differ much in what they cost, so a step ends after a certain effort. */
import { searchError } from '../errors.ts';
import type { Snapshot } from '../index/snapshot.ts';
import { ROWS_PER_STEP, type Work } from '../work.ts';
import type { RowList } from '../index/visible-rows.ts';

type Visitor = (row: number, place: number) => void;

/** A row is read in one step, so a query is refused if it reads more positions than this in one document. */
const ROW_EFFORT_MAX = 2 ** 22;

export class Traversal {
  readonly snapshot: Snapshot;
  /** The rows, nodes and positions that this step has read. */
  effort = 0;

  constructor(snapshot: Snapshot) {
    this.snapshot = snapshot;
  }

  /** Adds effort and enforces the limit. Used for work that grows with query length × document length. */
  spend(effort: number): void {
    this.effort += effort;
    if (this.effort > ROW_EFFORT_MAX)
      throw searchError('LIMIT the words of the query occur too often in one document');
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
