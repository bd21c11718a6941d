/**
 * The bound on the memory of search (protocol, Q8). Each index, query and cursor has an account, and takes bytes from it before it
 * allocates them. Accounts share a pool, and give everything back when they are closed.
 */
import type { Refusal } from '../keyspace/refusal.ts';

export interface MemoryPool {
  bytes: number;
  readonly bytesMax: number;
  /** Is thrown when the pool is exhausted. */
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

  /** @throws Refusal if the pool has no room. The account's owner is dropped then, so it may be left half changed. */
  take(bytes: number): void {
    const pool = this.#pool;
    if (pool.bytes + bytes > pool.bytesMax) throw pool.refusal;
    pool.bytes += bytes;
    this.#bytes += bytes;
  }

  release(bytes: number): void {
    this.#pool.bytes -= bytes;
    this.#bytes -= bytes;
  }

  /** The account stays open until `close` is called once more. */
  retain(): void {
    this.#holders += 1;
  }

  /**
   * A paused query may still add rows to an index whose account is closed. That memory is bounded, but no longer
   * charged to the shared pool.
   */
  close(): void {
    this.#holders -= 1;
    if (this.#holders > 0) return;
    this.release(this.#bytes);
    this.#pool = { ...this.#pool, bytes: 0 };
  }
}
