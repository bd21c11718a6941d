/**
 * Scatter-gather commands: those that need several questions for a single reply. These are SCAN, KEYS, RANDOMKEY
 * and FLUSHALL (`../types/generic/flush-command.ts`).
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
import { EMPTY } from '../../common/util/empty.ts';
import { type Key, key, type Partition, type Slot, SLOTS } from '../../common/ids.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { partitionOf, slotOf, slotsOf } from '../../common/slot.ts';
import type { ScanPosition, ScanBook } from './scan-book.ts';
import { type ScanOptions, scanOptionsOf } from './parse/scan-options.ts';

/**
 * `keys`: a page of a partition's keys, from a certain place on. `delete`: delete these keys, which are all in one
 * partition. `databases`: in which databases the partition has keys, and how many. `flush`: empty the partition at once, which it
 * does (1) unless another database than the named one has keys (0).
 */
export type Question =
  | {
      readonly kind: 'keys';
      readonly partition: Partition;
      readonly database: number;
      readonly place: ScanPosition;
      readonly count: number;
      readonly match: string;
      /** Only keys of this type, in the words of TYPE. */
      readonly type: string | undefined;
      /** Also keys that have expired. */
      readonly hasExpired?: boolean | undefined;
    }
  | {
      readonly kind: 'delete';
      readonly partition: Partition;
      readonly database: number;
      readonly keys: readonly Buffer[];
    }
  | FlushQuestion
  | { readonly kind: 'databases'; readonly partition: Partition };

export type ScatterGather = Generator<readonly Question[], Reply, readonly Reply[]>;

export interface ScatterGatherDeps {
  readonly partitions: number;
  readonly database: number;
  readonly book: ScanBook;
  /** Whether servers of the version before may hold the data. They know strings only, and no other type. */
  readonly hasStringsOnly: boolean;
  /** The most keys that KEYS returns. */
  readonly keysMax: number;
  /** A random number, 0 ≤ random < 1. */
  readonly random: number;
  /** Undefined if the client may see every key. */
  readonly isVisible?: ((key: string) => boolean) | undefined;
}

/** The scatter-gather command for SCAN, KEYS or RANDOMKEY; undefined for any other command. */
export function scatterGatherOf(
  name: string,
  args: readonly Buffer[],
  deps: ScatterGatherDeps,
): ScatterGather | Failure | undefined {
  if (name === 'keys') return keysOfRing((args[1] ?? EMPTY).toString('latin1'), deps);
  if (name === 'randomkey') return randomKey(deps);
  if (name !== 'scan') return undefined;
  const options = scanOptionsOf(args);
  return options instanceof Failure ? options : scan(options, deps);
}

export const invalidReply = new Failure('ERR a slave sent an invalid reply');
const tooMany = new Failure('ERR too many keys for one reply: use SCAN');

/** The largest number of partitions that one SCAN looks at, if they hold few keys. */
const PARTITIONS_A_SCAN = 64;

/** Returns `[cursor, keys]`. It looks at about `count` keys, and returns those of them that match, as in Redis. */
function* scan(
  { cursor, count, match, type: named }: ScanOptions,
  { book, ...deps }: ScatterGatherDeps,
): ScatterGather {
  const found: Buffer[] = [];
  const isForeign = deps.hasStringsOnly && named !== undefined && named !== 'string';
  const type = deps.hasStringsOnly ? undefined : named;
  let place = isForeign ? undefined : book.recall(cursor);
  let seen = 0;
  for (let visited = 0; place !== undefined && seen < count && visited < PARTITIONS_A_SCAN; visited += 1) {
    const round = yield* look([place], { count: count - seen, match, type, ...deps });
    if (round instanceof Failure) return round;
    addAll(found, round.keys);
    seen += round.seen;
    place = round.left[0] ?? nextPartition(place.slot, deps.partitions);
  }
  return [Buffer.from(book.note(place)), found];
}

/** Undefined after the last partition. */
function nextPartition(slot: Slot, partitions: number): ScanPosition | undefined {
  const next = slotsOf(partitionOf(slot, partitions), partitions).last + 1;
  return next < SLOTS ? { slot: next as Slot, after: undefined } : undefined; // It is below SLOTS, so it is a slot.
}

export const PAGE_KEYS = 2_000;

/** How many partitions are asked at once. This is enough to keep all slaves busy. */
export const TOGETHER = 32;

/** All keys that match, in no particular order. */
function* keysOfRing(match: string, { keysMax, ...deps }: ScatterGatherDeps): ScatterGather {
  const found: Buffer[] = [];
  for (const places = startsOf(deps.partitions); places.length > 0;) {
    const round = yield* look(places.splice(0, TOGETHER), { count: PAGE_KEYS, match, ...deps });
    if (round instanceof Failure) return round;
    addAll(found, round.keys);
    addAll(places, round.left);
    if (found.length > keysMax) return tooMany;
  }
  return found;
}

/** One of the first keys after a random slot. Every key can be chosen, but not each with the same probability. */
function* randomKey({ random, ...deps }: ScatterGatherDeps): ScatterGather {
  const { partitions } = deps;
  const drawn = Math.floor(random * SLOTS) as Slot; // It is below SLOTS, so it is a slot.
  const starts = startsOf(partitions);
  const behind = starts.splice(partitionOf(drawn, partitions));
  const places = [{ slot: drawn, after: undefined }, ...behind.slice(1), ...starts, ...behind.slice(0, 1)];
  for (let width = 1, count = 16; places.length > 0; width *= 2) {
    const asked = places.splice(0, Math.min(width, Math.floor((TOGETHER * PAGE_KEYS) / count)));
    const round = yield* look(asked, { count, match: '*', ...deps });
    if (round instanceof Failure) return round;
    // There may be more that have not expired, or that this client may see.
    addAll(places, round.left);
    if (round.left.length > 0) count = Math.min(4 * count, PAGE_KEYS);
    if (round.keys.length > 0) return round.keys[Math.floor(random * 1e9) % round.keys.length];
  }
  return undefined;
}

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
export function* populated(
  partitions: number,
  only?: number,
): Generator<readonly Question[], readonly Populated[] | Failure, readonly Reply[]> {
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
  readonly isVisible?: ScatterGatherDeps['isVisible'];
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
): Generator<readonly Question[], Round | Failure, readonly Reply[]> {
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
  return { next: Buffer.isBuffer(next) ? key(next) : undefined, seen, keys, swaps };
}
