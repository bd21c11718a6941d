/**
 * Memory accounting for search (protocol, Q8). Each index, query and cursor has an account, which it charges before
 * allocating memory. Accounts draw on a shared, limited pool, and return all their bytes when they are closed.
 */
import type { Refusal } from '../keyspace/refusal.ts';

export interface MemoryPool {
  bytes: number;
  readonly bytesMax: number;
  /** The limit for each account, if it is lower than `bytesMax`. */
  readonly accountBytesMax?: number;
  /** The error to throw when the pool is exhausted. */
  readonly refusal: Refusal;
}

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
   * @throws Refusal if the pool is exhausted. The index or query is then discarded, so the caller need not undo partial
   * changes.
   */
  take(bytes: number): void {
    const pool = this.#pool;
    if (pool.bytes + bytes > pool.bytesMax) throw pool.refusal;
    if (this.#bytes + bytes > (pool.accountBytesMax ?? Infinity)) throw pool.refusal;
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
