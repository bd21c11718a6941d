/**
 * Scatter-gather commands need several subrequests ("questions") to partitions for one reply. They are SCAN, KEYS and
 * RANDOMKEY (`key-listing.ts`), and FLUSHALL (`generic/flush-command.ts`). This file defines the subrequests.
 *
 *     SCAN 0 ─► keys of partition 0? ─► of partition 1? ─► … ─► [cursor, keys]
 *
 * Such a command is a generator: it yields subrequests, receives their replies in the same order, and returns the
 * client's reply. A gateway sends the subrequests to slaves; a slave answers them itself, for the partitions that it
 * owns. The generator knows nothing of transport or timing, and may be abandoned at any point.
 *
 * A command that covers the whole cluster fails as soon as one partition cannot answer (protocol W6).
 */
import { addAll, addTo } from '../../common/util/add-to.ts';
import { type Key, key, type Partition, partition as partitionAt } from '../../common/ids.ts';
import { Failure, isList, type Reply } from '../../common/reply.ts';
import { partitionOf, slotsOf, nearestSlotIn } from '../../common/slot.ts';
import { type ScanPosition, slotOfCursor } from '../keyspace/cursor-table.ts';

/**
 * A request to one partition. `keys`: a page of its keys, from a given position. `cursor`: a page from one of the
 * owner's cursors, plus the next cursor. `delete`: delete these keys. `databases`: which databases have keys in the
 * partition, and how many. `flush`: empty the partition at once and reply 1, or reply 0 if a database other than the
 * named one has keys. `indexes`: drop a ring's search indexes.
 */
export type Question =
  | KeysQuestion
  | CursorQuestion
  | {
      readonly kind: 'delete';
      readonly partition: Partition;
      readonly database: number;
      readonly keys: readonly Buffer[];
    }
  | FlushQuestion
  | { readonly kind: 'indexes'; readonly partition: Partition }
  | { readonly kind: 'databases'; readonly partition: Partition };

interface PageQuestion {
  readonly partition: Partition;
  readonly database: number;
  readonly count: number;
  readonly match: string;
  /** Lists only keys of this type, as the TYPE command names it. */
  readonly type: string | undefined;
}

export interface KeysQuestion extends PageQuestion {
  readonly kind: 'keys';
  readonly place: ScanPosition;
  /** Whether expired keys are listed, too. */
  readonly hasExpired?: boolean | undefined;
}

export interface CursorQuestion extends PageQuestion {
  readonly kind: 'cursor';
  readonly cursor: number;
}

/** A subroutine of a scatter-gather command. */
export type Asking<Result> = Generator<readonly Question[], Result | Failure, readonly Reply[]>;

export type ScatterGather = Generator<readonly Question[], Reply, readonly Reply[]>;

export const invalidReply = new Failure('ERR a slave sent an invalid reply');

export const PAGE_KEYS = 2_000;

/** How many partitions are asked at once. This is enough to keep all slaves busy. */
export const TOGETHER = 32;

interface Populated {
  readonly database: number;
  readonly places: ScanPosition[];
}

/** DBSIZE at the gateway of a single partition. */
export function* keyCountOf(database: number): ScatterGather {
  const [reply] = yield [{ kind: 'databases', partition: partitionAt(0) }];
  if (reply instanceof Failure) return reply;
  if (!isList(reply) || !reply.every(isList)) return invalidReply;
  return reply.find(([number]) => number === database)?.[1] ?? 0;
}

/** `PIAZZA KEYSPACE`: lists the databases that have keys, so that clients need not query thousands of them. */
export function* databasesWithKeys(partitions: number): ScatterGather {
  const found = yield* populated(partitions);
  return found instanceof Failure ? found : found.map(({ database }) => database).sort((a, b) => a - b);
}

/**
 * The databases that have keys, each with the start positions of its partitions. If `only` is given, returns that
 * database with all partitions, without asking.
 */
export function* populated(partitions: number, only?: number): Asking<readonly Populated[]> {
  if (only !== undefined) return [{ database: only, places: startsOf(partitions) }];
  const found = new Map<number, ScanPosition[]>();
  for (const starts = startsOf(partitions); starts.length > 0;) {
    const places = starts.splice(0, TOGETHER);
    const replies = yield places.map(({ slot }) => ({
      kind: 'databases',
      partition: partitionOf(slot, partitions),
    }));
    for (const [index, place] of places.entries()) {
      const reply = replies[index];
      if (reply instanceof Failure) return reply;
      if (!isList(reply) || !reply.every(isList)) return invalidReply;
      for (const [database] of reply) addTo(found, Number(database), place);
    }
  }
  return Array.from(found, ([database, places]) => ({ database, places }));
}

/** The beginning of each partition. */
export const startsOf = (partitions: number): ScanPosition[] =>
  Array.from({ length: partitions }, (_, index) => ({
    slot: slotsOf(index as Partition, partitions).first, // The index is a valid partition.
    after: undefined,
  }));

export interface KeysQuery {
  readonly partitions: number;
  readonly database: number;
  readonly count: number;
  readonly match: string;
  readonly type?: string | undefined;
  readonly hasExpired?: boolean;
  readonly isVisible?: ((key: string) => boolean) | undefined;
}

export interface Round {
  readonly keys: readonly Buffer[];
  /** The same keys, by the partition that has listed them. */
  readonly pages: readonly { readonly partition: Partition; readonly keys: readonly Buffer[] }[];
  /** The number of keys that were looked at, whether they match or not. */
  readonly seen: number;
  /** Where to go on in the partitions that are not finished. */
  readonly left: readonly ScanPosition[];
  readonly swaps: ListedKeys['swaps'];
}

/** Asks each of these partitions for one page. */
export function* look(
  places: readonly ScanPosition[],
  { partitions, database, count, match, type, hasExpired, isVisible = () => true }: KeysQuery,
): Asking<Round> {
  const questions = places.map((place): KeysQuestion => ({
    kind: 'keys',
    partition: partitionOf(place.slot, partitions),
    database,
    place,
    count,
    match,
    type,
    hasExpired,
  }));
  const keys: Buffer[] = [];
  const left: ScanPosition[] = [];
  let seen = 0;
  let swaps: number | undefined;
  const pages: Round['pages'][number][] = [];
  const replies = yield questions;
  for (const [index, { partition }] of questions.entries()) {
    const reply = replies[index];
    if (reply instanceof Failure) return reply;
    const page = pageOf(reply);
    if (page === undefined) return invalidReply;
    const visible = page.keys.filter((name) => isVisible(key(name)));
    addAll(keys, visible);
    pages.push({ partition, keys: visible });
    seen += page.seen;
    ({ swaps } = page);
    if (page.next !== undefined)
      left.push({ slot: nearestSlotIn(partition, partitions, page.next), after: page.next });
  }
  return { keys, pages, seen, left, swaps };
}

/** A page of SCAN. */
export interface CursorPage {
  readonly keys: readonly Buffer[];
  readonly seen: number;
  /** The cursor of the next page; undefined after the partition's last page. */
  readonly cursor: number | undefined;
}

/** Asks the owner for the page at one of its cursors. */
export function* lookFrom(
  cursor: number,
  { partitions, database, count, match, type, isVisible = () => true }: KeysQuery,
): Asking<CursorPage> {
  const partition = partitionOf(slotOfCursor(cursor), partitions);
  const [reply] = yield [{ kind: 'cursor', partition, database, cursor, count, match, type }];
  if (reply instanceof Failure) return reply;
  const page = pageOf(reply);
  if (page === undefined) return invalidReply;
  return { keys: page.keys.filter((name) => isVisible(key(name))), seen: page.seen, cursor: page.cursor };
}

export interface FlushQuestion {
  readonly kind: 'flush';
  readonly partition: Partition;
  readonly database: number | undefined;
  /**
   * Detects a SWAPDB during a flush that lists and deletes keys page by page. This is `ListedKeys.swaps` from that
   * listing, or `NO_SWAPS`. If databases have been swapped since, the reply is `WAS_SWAPPED`.
   */
  readonly swaps?: number | undefined;
}

export const NO_SWAPS = -1;
export const WAS_SWAPPED = 2;

/** A page of keys: the key after which to continue, the number of keys examined, and the matching keys. */
export interface ListedKeys {
  /** Undefined after the partition's last page. */
  readonly next: Key | undefined;
  /** The next cursor. Set instead of `next` in the reply to a `CursorQuestion`. */
  readonly cursor: number | undefined;
  readonly seen: number;
  readonly keys: readonly Buffer[];
  /**
   * A checksum of the mapping from clients' database numbers to stored ones. Sent only for a flush, and only if SWAPDB
   * has changed that mapping.
   */
  readonly swaps: number | undefined;
}

function pageOf(reply: Reply): ListedKeys | undefined {
  const [next, seen, keys, sum] = Array.isArray(reply) ? (reply as readonly Reply[]) : [];
  if (typeof seen !== 'number' || !Array.isArray(keys) || !keys.every((name) => Buffer.isBuffer(name)))
    return undefined;
  const swaps = typeof sum === 'number' ? sum : undefined;
  const cursor = typeof next === 'number' ? next : undefined;
  return { next: Buffer.isBuffer(next) ? key(next) : undefined, cursor, seen, keys, swaps };
}
