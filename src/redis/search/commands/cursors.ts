/**
 * The cursors of FT.AGGREGATE (protocol, Q15). All of a cursor's rows are computed when it is opened, and kept in the
 * memory of the partition's owner, or of a ring's gateway. So a read either returns rows of that one snapshot, or fails with `Cursor not
 * found`.
 */
import { LRUCache } from 'lru-cache';

import { fault, shortage } from '../../../common/fault.ts';
import type { Reply } from '../../../common/reply.ts';
import { below, type Prng } from '../../../common/util/prng.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import type { AggregateResults } from '../aggregation/aggregate.ts';
import type { IndexSchema } from '../schema/index-schema.ts';
import { searchError } from '../errors.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { CURSORS_MAX } from '../options.ts';
import type { Work } from '../work.ts';

/** The number of recent reads whose page offsets a cursor remembers. */
const READS_KEPT = 64;

/** A cursor id consists of two random 23-bit halves. Lua still prints a 46-bit number as an integer. */
const ID_HALVES = 2 ** 23;

const TOO_MANY = searchError(`INDEX_CURSOR_LIMIT of ${CURSORS_MAX} has been reached for an index`);
const ROWS_LIMIT = 'the rows of all cursors may take 512 MiB (less on a small server)';
const TOO_LARGE = new CommandError(fault('LIMIT', `${ROWS_LIMIT}: LOAD fewer fields`));
const NO_ROOM = new CommandError(shortage(`${ROWS_LIMIT}: LOAD fewer fields, or close other cursors`));

interface Opening {
  readonly schema: IndexSchema;
  readonly rows: AggregateResults;
  /** The page size in rows. The first page has already been sent. */
  readonly count: number;
  readonly maxIdleMs: number;
}

interface Span {
  readonly from: number;
  readonly count: number;
}

interface Page {
  readonly span: Span;
  readonly page: Reply;
}

function* pageOf(rows: AggregateResults, span: Span): Work<Page> {
  return { span, page: yield* rows.page(span.from, Math.min(rows.length, span.from + span.count)) };
}

export interface Cursor extends Opening {
  readonly id: number;
  readonly memory: MemoryAccount;
  count: number;
  next: number;
  usedAt: number;
  /**
   * The rows of each recent read, by the token that identifies the request. A retried read must get the same
   * page again, rather than skip it.
   */
  readonly spans: LRUCache<string, Span>;
  /** The page that is being built. It outlives a read that is abandoned, so the next read skips nothing. */
  unfinished?: Work<Page> | undefined;
}

export class Cursors {
  readonly #clock: () => number;
  readonly #bytesMax: number;
  readonly #open = new Map<number, Cursor>();

  constructor(clock: () => number, bytesMax: number) {
    this.#clock = clock;
    this.#bytesMax = bytesMax;
  }

  get size(): number {
    return this.#open.size;
  }

  countOf(index: string): number {
    return [...this.#open.values()].filter(({ schema }) => schema.name === index).length;
  }

  /** The reply to FT.AGGREGATE. With WITHCURSOR, it opens a cursor unless the first page is the last. */
  *firstPage(
    results: Pick<Opening, 'schema' | 'rows'>,
    cursor: Pick<Opening, 'count' | 'maxIdleMs'> | undefined,
    memory: MemoryAccount,
    random: Prng,
  ): Work<Reply> {
    const { rows } = results;
    const page = yield* rows.page(0, Math.min(rows.length, cursor?.count ?? Infinity));
    if (cursor === undefined) return page;
    return [page, rows.length < cursor.count ? 0 : this.open({ ...results, ...cursor }, memory, random)];
  }

  /** Returns the cursor's id. The cursor takes over the memory of its query. */
  open(opening: Opening, memory: MemoryAccount, random: Prng): number {
    this.forgetIdle();
    if (this.countOf(opening.schema.name) >= CURSORS_MAX) throw TOO_MANY;
    if ([...this.#open.values()].reduce((sum, one) => sum + one.memory.bytes, memory.bytes) > this.#bytesMax)
      throw memory.bytes > this.#bytesMax ? TOO_LARGE : NO_ROOM;
    let id = 0;
    while (id === 0 || this.#open.has(id))
      id = below(random, ID_HALVES) * ID_HALVES + below(random, ID_HALVES);
    memory.retain();
    this.#open.set(id, {
      id,
      memory,
      next: opening.count,
      usedAt: this.#clock(),
      spans: new LRUCache({ max: READS_KEPT }),
      ...opening,
    });
    return id;
  }

  get(id: number): Cursor | undefined {
    const cursor = this.#open.get(id);
    return cursor !== undefined && this.#isIdle(cursor) ? undefined : cursor;
  }

  /** Returns the next page and the cursor id (0 at the end). A failure closes the cursor, so that no page is silently skipped. */
  *read(cursor: Cursor, token: string): Work<Reply> {
    let isOpen = false;
    try {
      const { page, span } = yield* this.#pageFor(cursor, token);
      // As in RediSearch, only a page that is not full is the last one.
      isOpen = span.from + span.count <= cursor.rows.length;
      return [page, isOpen ? cursor.id : 0];
    } finally {
      if (!isOpen) this.close(cursor);
    }
  }

  /** All readers of a cursor work on the same unfinished page, and the one that completes it takes it. */
  *#pageFor(cursor: Cursor, token: string): Work<Page> {
    const { spans, rows } = cursor;
    let repetition: Work<Page> | undefined;
    for (; this.#open.has(cursor.id); yield) {
      cursor.usedAt = this.#clock();
      const repeated = spans.get(token);
      const work =
        repeated === undefined
          ? (cursor.unfinished ??= pageOf(rows, { from: cursor.next, count: cursor.count }))
          : (repetition ??= pageOf(rows, repeated));
      const { done, value } = work.next();
      if (done !== true) continue;
      if (repeated !== undefined) return value;
      cursor.unfinished = undefined;
      cursor.next += value.span.count;
      spans.set(token, value.span);
      return value;
    }
    throw searchError('Cursor not found');
  }

  close({ id, memory }: Cursor): void {
    if (this.#open.delete(id)) memory.close();
  }

  /** Closes the cursors that have been idle too long, and returns their number. */
  forgetIdle(): number {
    const { size } = this;
    for (const cursor of this.#open.values()) if (this.#isIdle(cursor)) this.close(cursor);
    return size - this.size;
  }

  #isIdle({ usedAt, maxIdleMs }: Cursor): boolean {
    return this.#clock() - usedAt > maxIdleMs;
  }
}
