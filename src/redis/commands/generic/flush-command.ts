/**
 * A lone FLUSHALL or FLUSHDB of a single partition, or of a slave's own partitions, as a scatter-gather command. A
 * partition with few keys has them deleted; a partition with more gets a new, empty table.
 */
import { isUncertain, uncertain } from '../../../common/fault.ts';
import { type Partition, partition } from '../../../common/ids.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { partitionOf } from '../../../common/slot.ts';
import { addAll } from '../../../common/util/add-to.ts';
import type { View } from '../../../common/view.ts';
import {
  type Asking,
  type ScatterGather,
  look,
  NO_SWAPS,
  type ListedKeys,
  PAGE_KEYS,
  populated,
  type Question,
  startsOf,
  TOGETHER,
  type KeysQuery,
  WAS_SWAPPED,
  type Round,
} from '../scatter-gather.ts';
import { noView } from '../../resp/errors.ts';
import type { CommandSpec } from '../registry.ts';
import type { ScanPosition } from '../../keyspace/cursor-table.ts';
import { flushNotAllowed } from './flush.ts';

/**
 * The error if FLUSHALL or FLUSHDB cannot be part of a transaction. It is returned when the command is queued, so that
 * the rest of the transaction does not run without the flush.
 */
export function refusalToQueueFlush(
  { name }: CommandSpec,
  view: View | undefined,
  isAllowed: boolean,
): Failure | undefined {
  if (view === undefined) return noView;
  if (view.settings.partitions > 1)
    return new Failure(`ERR '${name}' cannot be part of a transaction at a ring's slave: use a gateway`);
  return isAllowed ? undefined : flushNotAllowed;
}

/** The database that a flush empties, or undefined for all databases. */
export const flushedBy = ({ name }: CommandSpec, selected: number): number | undefined =>
  name === 'flushall' ? undefined : selected;

/**
 * A partition with at most this many keys has them deleted, instead of getting a new table. The threshold is higher if
 * `PAGE_KEYS` divided by the number of partitions is higher.
 */
const FEW_KEYS = 32;

/**
 * The maximum number of passes that scan and delete keys. Clients may write meanwhile, so another pass follows while
 * more keys remain than can be deleted atomically. Each pass is usually shorter than the one before.
 */
const SCANS_MAX = 8;
const TOO_MANY = 0;

/**
 * Runs a flush. A single partition is emptied atomically. If that takes too many deletions, a scan first deletes most
 * keys. The final atomic step deletes what the scan has missed, such as a key that was renamed meanwhile.
 */
export function* flush(partitions: number, database: number | undefined): ScatterGather {
  if (partitions === 1) {
    const [reply] = yield [{ kind: 'flush', partition: partition(0), database }];
    if (reply !== TOO_MANY) return reply instanceof Failure ? reply : OK;
  }
  // Read the SWAPDB state once for all scans, so that a later scan does not empty a database that was swapped in.
  const swaps = yield* swapsNow(partitions);
  if (swaps instanceof Failure) return swaps;
  for (let left = SCANS_MAX; left > 0; left -= 1) {
    const reply = yield* flushByScan({ partitions, database, swaps });
    if (reply instanceof Failure && left < SCANS_MAX) break;
    if (reply !== TOO_MANY) return reply;
  }
  return uncertain('partial');
}

/**
 * The request to flush one partition. It carries `swaps`, because after a SWAPDB it would otherwise empty a different
 * database from the one that was scanned.
 */
const flushOf = ({ database, swaps = NO_SWAPS }: Flushing, index: Partition): Question => ({
  kind: 'flush',
  partition: index,
  database,
  swaps,
});

function* flushRest(flushing: Flushing): ScatterGather {
  const [reply] = yield [flushOf(flushing, partition(0))];
  if (reply === TOO_MANY) return reply;
  return reply instanceof Failure || reply === WAS_SWAPPED ? uncertain('partial') : OK;
}

/**
 * Deletes all keys that exist in a database when the scan begins, and perhaps some that are written while it runs. An
 * undefined `database` means all databases. If a SWAPDB intervenes, the reply says that the outcome is uncertain.
 */
function* flushByScan(wanted: Pick<Flushing, 'partitions' | 'database' | 'swaps'>): ScatterGather {
  const { partitions, database, swaps } = wanted;
  const left = yield* populated(partitions, database);
  if (left instanceof Failure) return left;
  const flushing = { partitions, swaps, database, hasDeleted: false };
  for (const { places, database: one } of left) {
    const rest = yield* flushAtOnce(flushing, one, places);
    const failure = rest instanceof Failure ? rest : yield* flushKeyByKey(flushing, one, rest);
    // A plain error would tell the client that nothing was done, which is untrue once keys have been deleted.
    if (failure !== undefined) return flushing.hasDeleted ? uncertain('partial') : failure;
  }
  return yield* partitions === 1 ? flushRest(flushing) : flushIndexes(flushing);
}

/** A ring's search indexes go last, so that a flush which is cut short leaves no document without them (Q2). */
function* flushIndexes({ database = 0, hasDeleted }: Flushing): ScatterGather {
  const [reply] = database === 0 ? yield [{ kind: 'indexes', partition: partition(0) }] : [];
  if (!(reply instanceof Failure)) return OK;
  return hasDeleted ? uncertain('partial') : reply;
}

interface Flushing {
  readonly partitions: number;
  readonly swaps: ListedKeys['swaps'];
  /** The database to empty, or undefined for all. */
  readonly database: number | undefined;
  hasDeleted: boolean;
}

/**
 * Deletes one page of keys per partition, and flushes the partitions that have more. Returns the positions where keys
 * remain.
 */
function* flushAtOnce(flushing: Flushing, database: number, places: ScanPosition[]): Asking<ScanPosition[]> {
  const { partitions } = flushing;
  const count = Math.max(FEW_KEYS, Math.floor(PAGE_KEYS / partitions));
  const left: ScanPosition[] = [];
  while (places.length > 0) {
    const large = yield* deletePages(flushing, { database, count }, places.splice(0, TOGETHER));
    if (large instanceof Failure) return large;
    if (large.length === 0) continue;
    const replies = yield large.map(({ slot }) => flushOf(flushing, partitionOf(slot, partitions)));
    const failure = failureAmong(replies, flushing);
    if (failure !== undefined) return failure;
    addAll(
      left,
      large.filter((_, index) => replies[index] !== 1),
    );
  }
  return left;
}

function* flushKeyByKey(flushing: Flushing, database: number, places: ScanPosition[]): Asking<undefined> {
  while (places.length > 0) {
    const left = yield* deletePages(flushing, { database, count: PAGE_KEYS }, places.splice(0, TOGETHER));
    if (left instanceof Failure) return left;
    addAll(places, left);
  }
  return undefined;
}

/** Deletes one page of keys from each scan position. Returns the positions where more keys follow. */
function* deletePages(
  flushing: Flushing,
  page: Pick<KeysQuery, 'database' | 'count'>,
  places: readonly ScanPosition[],
): Asking<readonly ScanPosition[]> {
  const deps = { partitions: flushing.partitions, hasExpired: true, match: '*', ...page };
  const round = yield* look(places, deps);
  if (round instanceof Failure) return round;
  if (flushing.partitions === 1 && round.swaps !== flushing.swaps) return uncertain('partial');
  const replies = yield round.pages.flatMap((listed) => deletionsOf(listed, page.database));
  return failureAmong(replies, flushing) ?? round.left;
}

function failureAmong(replies: readonly Reply[], flushing: Flushing): Failure | undefined {
  flushing.hasDeleted ||= replies.some(mayHaveDeleted);
  return replies.find((reply) => reply instanceof Failure);
}

const mayHaveDeleted = (reply: Reply): boolean => !(reply instanceof Failure) || isUncertain(reply);

/** Reads the current SWAPDB state. Each partition of a ring has a map of its own, which is not checked. */
function* swapsNow(partitions: number): Asking<ListedKeys['swaps']> {
  if (partitions > 1) return undefined;
  const round = yield* look(startsOf(1), { partitions, database: 0, count: 1, match: '', hasExpired: true });
  return round instanceof Failure ? round : round.swaps;
}

/** The request that deletes a page of keys. An empty page needs none. */
const deletionsOf = ({ partition, keys }: Round['pages'][number], database: number): readonly Question[] =>
  keys.length === 0 ? [] : [{ kind: 'delete', partition, database, keys }];
