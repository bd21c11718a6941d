/**
 * The expiry times of an index's docs. A doc stays in the index until its key is deleted, so each query
 * must find and exclude the expired docs (protocol, Q13).
 */
import type { Entry } from '../../keyspace/entry.ts';
import { lifetimeOf } from '../../keyspace/field-times.ts';
import { NEVER } from '../../keyspace/time.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Column } from '../structures/column.ts';
import type { ImageReader, ImageWriter } from '../structures/image.ts';
import type { LiveDocs } from './live-docs.ts';

const BLOCK_DOCS = 256;

const NONE: readonly number[] = [];

const sooner = (one: number, other: number): number =>
  one === NEVER || other === NEVER ? one + other : Math.min(one, other);

/** The time at which the document disappears: when its key or its last field expires, whichever is sooner. */
export const endOf = (entry: Entry): number => sooner(entry.expiresAt, lifetimeOf(entry).last);

/** When the first field or the key of a document expires, and when the whole document is gone. */
export interface ExpiryTimes {
  readonly first: number;
  readonly end: number;
}

const NO_TIMES: ExpiryTimes = { first: NEVER, end: NEVER };

export function expiryTimesOf(entry: Entry): ExpiryTimes {
  const first = sooner(entry.expiresAt, lifetimeOf(entry).first);
  return first === NEVER ? NO_TIMES : { first, end: endOf(entry) };
}

export class Expiries {
  /** For each doc: the earliest expiry time of its key or fields, and the time when the whole document is gone. */
  readonly #firsts: Column<Float64Array>;
  readonly #ends: Column<Float64Array>;
  /** For each block, a lower bound on the expiry times of its live docs. `#next` is the bound over all blocks. */
  readonly #blocks: Column<Float64Array>;
  #next = NEVER;

  constructor(memory: MemoryAccount) {
    this.#firsts = new Column(Float64Array, memory);
    this.#ends = new Column(Float64Array, memory);
    this.#blocks = new Column(Float64Array, memory);
  }

  /** To be called when the doc becomes live, and when its times change. */
  set(docId: number, { first, end }: ExpiryTimes): void {
    if (first === NEVER) return this.delete(docId);
    const block = Math.floor(docId / BLOCK_DOCS);
    this.#firsts.set(docId, first);
    this.#ends.set(docId, end);
    this.#blocks.set(block, sooner(this.#blocks.at(block), first));
    this.#next = sooner(this.#next, first);
  }

  delete(docId: number): void {
    if (this.#firsts.at(docId) !== NEVER) this.#firsts.set(docId, NEVER);
  }

  timesOf(docId: number): ExpiryTimes {
    return { first: this.#firsts.at(docId), end: this.#ends.at(docId) };
  }

  /** The docs whose document, or some of whose fields, have expired. */
  dueAt(now: number, live: Pick<LiveDocs, 'has'>): readonly number[] {
    const isDue = (time: number): boolean => time !== NEVER && time <= now;
    if (!isDue(this.#next)) return NONE;
    const due: number[] = [];
    this.#next = NEVER;
    for (let block = 0; block < this.#blocks.length; block += 1) {
      if (isDue(this.#blocks.at(block)))
        this.#visit(block, live, (docId) => {
          if (isDue(this.#firsts.at(docId))) due.push(docId);
        });
      this.#next = sooner(this.#next, this.#blocks.at(block));
    }
    return due;
  }

  save(image: ImageWriter): void {
    image.number(this.#next);
    for (const column of [this.#firsts, this.#ends, this.#blocks]) column.copy(image);
  }

  load(image: ImageReader): void {
    this.#next = image.number();
    for (const column of [this.#firsts, this.#ends, this.#blocks]) column.load(image);
  }

  /** Visits the live docs of a block, and recomputes the block's earliest expiry time. */
  #visit(block: number, live: Pick<LiveDocs, 'has'>, visit: (docId: number) => void): void {
    let next = NEVER;
    for (let docId = block * BLOCK_DOCS; docId < (block + 1) * BLOCK_DOCS; docId += 1) {
      if (!live.has(docId)) continue;
      next = sooner(next, this.#firsts.at(docId));
      visit(docId);
    }
    this.#blocks.set(block, next);
  }
}
