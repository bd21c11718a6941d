/**
 * Scatter-gather commands: those that need several questions for a single reply. These are SCAN, KEYS and RANDOMKEY
 * (`key-listing.ts`), and FLUSHALL (`../types/generic/flush-command.ts`). This file has their questions.
 *
 *     SCAN 0 ─► keys of partition 0? ─► of partition 1? ─► … ─► [cursor, keys]
 *
 * A scatter-gather command is a generator. It yields questions, receives the replies in the same order, and returns the client's
 * reply. At the gateway, the slaves answer the questions; a slave answers them itself, for the partitions that it owns.
 * The scatter-gather command does not know who answers, or how long it takes, and it may be abandoned at any point.
 *
 * A command that speaks for the whole ring fails as soon as one partition cannot answer (protocol W6).
 */
import { addAll, addTo } from '../../common/util/add-to.ts';
import { type Key, key, type Partition } from '../../common/ids.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { partitionOf, slotOf, slotsOf } from '../../common/slot.ts';
import { type ScanPosition, slotOfCursor } from './scan-book.ts';

/**
 * `keys`: a page of a partition's keys, from a certain place on. `cursor`: the same from a cursor of the owner's book on, which also
 * gives the next one. `delete`: delete these keys, which are all in one partition.
 * `databases`: in which databases the partition has keys, and how many. `flush`: empty the partition at once, which it
 * does (1) unless another database than the named one has keys (0).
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
  | { readonly kind: 'databases'; readonly partition: Partition };

interface PageQuestion {
  readonly partition: Partition;
  readonly database: number;
  readonly count: number;
  readonly match: string;
  /** Only keys of this type, in the words of TYPE. */
  readonly type: string | undefined;
}

export interface KeysQuestion extends PageQuestion {
  readonly kind: 'keys';
  readonly place: ScanPosition;
  /** Also keys that have expired. */
  readonly hasExpired?: boolean | undefined;
}

export interface CursorQuestion extends PageQuestion {
  readonly kind: 'cursor';
  readonly cursor: number;
}

/** A part of such a command. */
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

/** `PIAZZA KEYSPACE`: so clients need not ask for each of thousands of databases. */
export function* databasesWithKeys(partitions: number): ScatterGather {
  const found = yield* populated(partitions);
  return found instanceof Failure ? found : found.map(({ database }) => database).sort((a, b) => a - b);
}

/** The databases that have keys, and the beginnings of the partitions where they are. For `only` one, nobody is asked. */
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
      if (!Array.isArray(reply)) return invalidReply;
      for (const one of reply as readonly Reply[]) addTo(found, databaseOf(one), place);
    }
  }
  return Array.from(found, ([database, places]) => ({ database, places }));
}

/** Of `[database, keys]`. Slaves of the version before name only the database. */
const databaseOf = (one: Reply): number => Number(Array.isArray(one) ? one[0] : one);

/** The beginning of each partition. */
export const startsOf = (partitions: number): ScanPosition[] =>
  Array.from({ length: partitions }, (_, index) => ({
    slot: slotsOf(index as Partition, partitions).first, // An index below the number of partitions is one.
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

interface Round {
  readonly keys: readonly Buffer[];
  /** The number of keys that were looked at, whether they match or not. */
  readonly seen: number;
  /** Where to go on in the partitions that are not finished. */
  readonly left: readonly ScanPosition[];
  readonly swaps: Page['swaps'];
}

/** Asks each of these partitions for one page. */
export function* look(
  places: readonly ScanPosition[],
  { partitions, database, count, match, type, hasExpired, isVisible = () => true }: KeysQuery,
): Asking<Round> {
  const questions = places.map((place) => ({
    ...({ kind: 'keys', partition: partitionOf(place.slot, partitions) } as const),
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
  for (const reply of yield questions) {
    if (reply instanceof Failure) return reply;
    const page = pageOf(reply);
    if (page === undefined) return invalidReply;
    addAll(
      keys,
      page.keys.filter((name) => isVisible(key(name))),
    );
    seen += page.seen;
    ({ swaps } = page);
    if (page.next !== undefined) left.push({ slot: slotOf(page.next), after: page.next });
  }
  return { keys, seen, left, swaps };
}

/** A page of SCAN. */
export interface Step {
  readonly keys: readonly Buffer[];
  readonly seen: number;
  /** Undefined: this was the last page of the partition. */
  readonly cursor: number | undefined;
}

/** Asks the owner for the page at one of its cursors. */
export function* lookFrom(
  cursor: number,
  { partitions, database, count, match, type, isVisible = () => true }: KeysQuery,
): Asking<Step> {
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
  /** That of the pages which were deleted before, or `NO_SWAPS`. If it has changed, the answer is `WAS_SWAPPED`. */
  readonly swaps?: number | undefined;
}

export const NO_SWAPS = -1;
export const WAS_SWAPPED = 2;

/** A page: the key after which the next one begins, the number of keys that were looked at, and those that match. */
export interface Page {
  /** Undefined: this was the last page of the partition. */
  readonly next: Key | undefined;
  /** In place of `next`, for a question with a cursor. */
  readonly cursor: number | undefined;
  readonly seen: number;
  readonly keys: readonly Buffer[];
  /** The checksum of the map of databases. Only for a flush, and if any are swapped. */
  readonly swaps: number | undefined;
}

function pageOf(reply: Reply): Page | undefined {
  const [next, seen, keys, sum] = Array.isArray(reply) ? (reply as readonly Reply[]) : [];
  if (typeof seen !== 'number' || !Array.isArray(keys) || !keys.every((name) => Buffer.isBuffer(name)))
    return undefined;
  const swaps = typeof sum === 'number' ? sum : undefined;
  const cursor = typeof next === 'number' ? next : undefined;
  return { next: Buffer.isBuffer(next) ? key(next) : undefined, cursor, seen, keys, swaps };
}
