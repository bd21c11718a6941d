/** The commands of one client that the state machine has not answered yet, by partition. */
import type { Partition } from '../../../common/ids.ts';

/** Tracks one client's pending commands for one partition. */
export interface Line {
  /** The number of unanswered commands. */
  length: number;
  /** The ticket of the last command given to the state machine, answered or not. */
  last: number;
}

/** The maximum number of empty `Line` objects kept for reuse when nothing is pending. */
const KEPT_MAX = 8;

export class PendingCommands {
  /** Empty lines stay in the map, since constantly deleting and re-adding entries is slow (`sequence-buffer.ts`). */
  #lines = new Map<Partition, Line>();
  #total = 0;

  get total(): number {
    return this.#total;
  }

  isFor(partition: Partition): boolean {
    return this.#total > 0 && (this.#lines.get(partition)?.length ?? 0) > 0;
  }

  add(partition: Partition, ticket: number): Line {
    let line = this.#lines.get(partition);
    if (line === undefined) this.#lines.set(partition, (line = { length: 0, last: 0 }));
    line.length += 1;
    line.last = ticket;
    this.#total += 1;
    return line;
  }

  remove(line: Line): void {
    line.length -= 1;
    this.#total -= 1;
    if (this.#total === 0 && this.#lines.size > KEPT_MAX) this.#lines = new Map();
  }
}
