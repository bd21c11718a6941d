/**
 * Shares a server's limit on *open* (unanswered) commands, or on their bytes, among its connections.
 *
 *     much is free       a connection may take all of it
 *     little is free     a connection with less than its share goes on, one with more waits for replies
 *
 * A new command waits for nearly everything that is open. So if every connection could use the whole limit, a few
 * clients that write without end would delay everybody else. A smaller fixed limit per connection would slow down a
 * client that is alone.
 */

/** The total of unanswered commands, or of their bytes, over all connections. */
export class SharedBudget {
  readonly max: number;
  /** The minimum share of a connection, however many connections there are. */
  readonly least: number;
  open = 0;
  /** The number of connections that have something open. */
  busy = 0;

  constructor(max: number, least: number) {
    this.max = max;
    this.least = Math.min(max, least);
  }
}

/** One connection's share of a pool. */
export class BudgetShare {
  readonly #pool: SharedBudget;
  #own = 0;

  constructor(pool: SharedBudget) {
    this.#pool = pool;
  }

  /** Updates the connection's unanswered amount. Call this whenever the amount changes. */
  note(own: number): void {
    this.#pool.open += own - this.#own;
    this.#pool.busy += Number(own > 0) - Number(this.#own > 0);
    this.#own = own;
  }

  /** The most that the connection may have open at the moment. */
  get most(): number {
    const { max, least, open, busy } = this.#pool;
    const sharers = busy + Number(this.#own === 0);
    return Math.max(least, this.#own + max - open, max / sharers);
  }
}
