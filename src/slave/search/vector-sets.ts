/**
 * The indexes of a slave's large vector sets (protocol, Q26).
 *
 * A set gets an index at its first search, if that fits in what the search indexes leave of `--index-memory`. It loses
 * the index after an hour without a search, when the index is outdated, or when the memory is needed. After a
 * failure, no index is begun for a minute.
 */
import type { Key } from '../../common/ids.ts';
import type { MemoryPool } from '../../common/memory/account.ts';
import { apart } from '../../common/memory/drawing.ts';
import type { Header } from '../../redis/datatypes/vector-set/layout.ts';
import { CommandError } from '../../redis/keyspace/command-error.ts';
import { OVER_LIMIT } from '../../redis/search/index/index-manager.ts';
import { DIMENSIONS_MAX } from '../../redis/search/schema/vector-parser.ts';
import { expectedBytesOf, SetIndex } from '../../redis/search/vector-sets/set-index.ts';
import type { FieldGraphs } from '../../redis/search/vectors/field-graphs.ts';
import type { Table } from '../tables/tables.ts';

const IDLE_MS = 3_600_000;
const PAUSE_MS = 60_000;

export interface SetSource {
  readonly clock: () => number;
  /** The memory that the search indexes leave. */
  readonly bytesMax: () => number;
  readonly isCurrent: (table: Table) => boolean;
  /** Reads a committed record, without filling the read cache. */
  readonly read: (table: Table, key: Key) => Buffer | undefined;
  /** Called when graphs are dropped, whose files are left. */
  readonly onDrop: () => void;
  /** Called with an error that has broken an index. Rethrows errors that concern the whole slave. */
  readonly onError: (error: unknown) => void;
}

interface Use {
  readonly table: Table;
  searchedAt: number;
}

export class VectorSetIndexes {
  readonly #source: SetSource;
  readonly #pool: MemoryPool;
  readonly #uses = new Map<SetIndex, Use>();
  #pausedUntil = -Infinity;

  constructor(source: SetSource) {
    this.#source = source;
    this.#pool = {
      bytes: 0,
      get bytesMax() {
        return source.bytesMax();
      },
      refusal: OVER_LIMIT,
    };
  }

  get freeBytes(): number {
    return this.#pool.bytesMax - this.#pool.bytes;
  }

  get graphs(): readonly FieldGraphs[] {
    return [...this.#uses.keys()].filter(({ isEstablished }) => isEstablished).map(({ graphs }) => graphs);
  }

  get hasWork(): boolean {
    for (const index of this.#uses.keys()) if (index.hasWork) return true;
    return false;
  }

  /** The index of the set with this root page, which is begun if there is none. */
  indexOf(table: Table, root: Key, header: Header, memberCount: number): SetIndex | undefined {
    const searchedAt = this.#source.clock();
    const known = table.vectorPages?.get(root);
    const isWanted = searchedAt >= this.#pausedUntil && header.dimensions <= DIMENSIONS_MAX;
    if (known === undefined && (!isWanted || expectedBytesOf(header, memberCount) > this.freeBytes))
      return undefined;
    const index = known ?? new SetIndex(header, root, (table.vectorPages ??= new Map()), this.#pool);
    this.#uses.set(index, { table, searchedAt });
    return index;
  }

  /** Lets the index catch up, and then runs `more` on it. Returns whether it has all committed members. */
  update(index: SetIndex, isLate: () => boolean, more?: () => void): boolean {
    const { table } = this.#uses.get(index) as Use; // It has not been dropped.
    try {
      apart(false, () => {
        index.catchUp((key) => this.#source.read(table, key), isLate);
        if (index.isOutdated) this.#drop(index);
        else if (!index.hasWork) more?.();
      });
    } catch (error) {
      this.#drop(index);
      this.#pausedUntil = this.#source.clock() + PAUSE_MS;
      if (!(error instanceof CommandError)) this.#source.onError(error);
    }
    return this.#uses.has(index) && !index.hasWork;
  }

  /** The indexes that have stale pages, with their tables. Drops those that are no longer wanted. */
  review(): readonly (readonly [SetIndex, Table])[] {
    const nowMs = this.#source.clock();
    for (const [index, { table, searchedAt }] of this.#uses)
      if (!this.#source.isCurrent(table) || nowMs - searchedAt > IDLE_MS || this.freeBytes < 0)
        this.#drop(index);
    return [...this.#uses].filter(([index]) => index.hasWork).map(([index, { table }]) => [index, table]);
  }

  dropGraphs(): void {
    for (const graphs of this.graphs.filter(({ bytes }) => bytes > 0)) {
      graphs.drop();
      this.#source.onDrop();
    }
  }

  #drop(index: SetIndex): void {
    index.close();
    this.#uses.delete(index);
    this.#source.onDrop();
  }
}
