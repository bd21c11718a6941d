/**
 * Shares out what may be open at a time, over all connections of a server: commands without an answer, or their bytes.
 *
 *     much is free       a connection may take all of it
 *     little is free     a connection with less than its share goes on, one with more waits for answers
 *
 * A new command waits for nearly everything that is open. So a few clients that send writes without end would delay
 * everybody else's, if each of them could have as much open as a client that is alone. A smaller limit for each connection
 * would slow down that one.
 */

/** What all connections have open together. */
export class Pool {
  readonly max: number;
  /** A connection may always have this much, however many there are. */
  readonly least: number;
  open = 0;
  /** The number of connections that have something open. */
  busy = 0;

  constructor(max: number, least: number) {
    this.max = max;
    this.least = Math.min(max, least);
  }
}

/** The part of one connection. */
export class Share {
  readonly #pool: Pool;
  #own = 0;

  constructor(pool: Pool) {
    this.#pool = pool;
  }

  /** To be called with what the connection has open, whenever that changes. */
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
