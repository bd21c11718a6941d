/**
 * Accounts for memory that outlives a command: an index, a query, a cursor, a reply that is being assembled. Each is
 * charged before memory is allocated, and returns all its bytes when it is closed. Accounts of one kind share a pool,
 * which has that kind's share of the memory, and all draw on the root (`drawing.ts`).
 */
import { draw } from './drawing.ts';

export interface MemoryPool {
  bytes: number;
  readonly bytesMax: number;
  /** The limit for each account, if it is lower than `bytesMax`. */
  readonly accountBytesMax?: number;
  /** The error to throw when the pool is exhausted. */
  readonly refusal: Error;
  /** The error to throw instead if other accounts hold a good part of the pool. */
  readonly shortage?: Error;
}

/** Whether a holder of `own` bytes might get `more` later: they fit in the pool, of which others hold over an eighth. */
export const isCrowded = (pool: Pick<MemoryPool, 'bytes' | 'bytesMax'>, own: number, more: number): boolean =>
  own + more <= pool.bytesMax && pool.bytes - own > pool.bytesMax / 8;

export class MemoryAccount {
  #pool: MemoryPool;
  #bytes = 0;
  #holders = 1;

  constructor(pool: MemoryPool) {
    this.#pool = pool;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Charges bytes to the account.
   * @throws The pool's refusal, or `OutOfMemory`. The index or query is then discarded, so the caller need not undo
   * partial changes.
   */
  take(bytes: number): void {
    const pool = this.#pool;
    if (pool.bytes + bytes > pool.bytesMax)
      throw isCrowded(pool, this.#bytes, bytes) ? (pool.shortage ?? pool.refusal) : pool.refusal;
    if (this.#bytes + bytes > (pool.accountBytesMax ?? Infinity)) throw pool.refusal;
    draw(bytes);
    pool.bytes += bytes;
    this.#bytes += bytes;
  }

  /**
   * Returns a function that is told the size of each of several things that exist one at a time, such as a query's open
   * document. The account is charged only for the largest.
   */
  peakMeter(): (bytes: number) => void {
    let peak = 0;
    return (bytes) => {
      if (bytes <= peak) return;
      this.take(bytes - peak);
      peak = bytes;
    };
  }

  release(bytes: number): void {
    this.#pool.bytes -= bytes;
    this.#bytes -= bytes;
  }

  /** Adds a reference, so that it takes one more `close` call to close the account. */
  retain(): void {
    this.#holders += 1;
  }

  /**
   * Drops a reference. The last call returns all bytes to the pool. A paused query may still add rows to the account's
   * index afterwards; that memory is bounded, but no longer charged to the shared pool.
   */
  close(): void {
    this.#holders -= 1;
    if (this.#holders > 0) return;
    this.release(this.#bytes);
    this.#pool = { ...this.#pool, bytes: 0 };
  }
}
