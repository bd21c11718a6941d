/**
 * The expiry times of an index's rows (documents). A row stays in the index until its key is deleted, so each query
 * must find and exclude the expired rows (protocol, Q13).
 */
import type { Entry } from '../../keyspace/entry.ts';
import { lifetimeOf } from '../../keyspace/field-times.ts';
import { NEVER } from '../../keyspace/time.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Column } from '../structures/column.ts';
import type { LiveRows } from './live-rows.ts';

const BLOCK_ROWS = 256;

export interface DueRows {
  /** The rows whose whole document has expired. */
  readonly gone: readonly number[];
  /** The rows of hashes in which some fields have expired. */
  readonly changed: readonly number[];
}

const NONE: DueRows = { gone: [], changed: [] };

const sooner = (one: number, other: number): number =>
  one === NEVER || other === NEVER ? one + other : Math.min(one, other);

/** The time at which the document disappears: when its key or its last field expires, whichever is sooner. */
export const endOf = (entry: Entry): number => sooner(entry.expiresAt, lifetimeOf(entry).last);

export class Expiries {
  /** For each row: the earliest expiry time of its key or fields, and the time when the whole document is gone. */
  readonly #firsts: Column<Float64Array>;
  readonly #ends: Column<Float64Array>;
  /** For each block, a lower bound on the expiry times of its live rows. `#next` is the bound over all blocks. */
  readonly #blocks: Column<Float64Array>;
  #next = NEVER;

  constructor(memory: MemoryAccount) {
    this.#firsts = new Column(Float64Array, memory);
    this.#ends = new Column(Float64Array, memory);
    this.#blocks = new Column(Float64Array, memory);
  }

  /** To be called when the row becomes live. */
  add(row: number, entry: Entry): void {
    const first = sooner(entry.expiresAt, lifetimeOf(entry).first);
    if (first === NEVER) return;
    const block = Math.floor(row / BLOCK_ROWS);
    this.#firsts.set(row, first);
    this.#ends.set(row, endOf(entry));
    this.#blocks.set(block, sooner(this.#blocks.at(block), first));
    this.#next = sooner(this.#next, first);
  }

  /** To be called before a number is used again. */
  delete(row: number): void {
    if (this.#firsts.at(row) !== NEVER) this.#firsts.set(row, NEVER);
  }

  endOf(row: number): number {
    return this.#ends.at(row);
  }

  dueAt(now: number, live: Pick<LiveRows, 'has'>): DueRows {
    const isDue = (time: number): boolean => time !== NEVER && time <= now;
    if (!isDue(this.#next)) return NONE;
    const gone: number[] = [];
    const changed: number[] = [];
    this.#next = NEVER;
    for (let block = 0; block < this.#blocks.length; block += 1) {
      if (isDue(this.#blocks.at(block)))
        this.#visit(block, live, (row) => {
          if (isDue(this.#firsts.at(row))) (isDue(this.#ends.at(row)) ? gone : changed).push(row);
        });
      this.#next = sooner(this.#next, this.#blocks.at(block));
    }
    return { gone, changed };
  }

  /** Visits the live rows of a block, and recomputes the block's earliest expiry time. */
  #visit(block: number, live: Pick<LiveRows, 'has'>, visit: (row: number) => void): void {
    let next = NEVER;
    for (let row = block * BLOCK_ROWS; row < (block + 1) * BLOCK_ROWS; row += 1) {
      if (!live.has(row)) continue;
      next = sooner(next, this.#firsts.at(row));
      visit(row);
    }
    this.#blocks.set(block, next);
  }
}
