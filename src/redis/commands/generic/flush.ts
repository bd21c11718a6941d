/**
 * FLUSHDB and FLUSHALL inside a transaction or a script, when one partition has all keys. They must take effect
 * atomically with the other commands. So the partition gets no new table (`keyspace/flush-plan.ts`).
 *
 * In a ring these commands run at the conductor, and only pass on an order (`redis/rounds/databases.ts`). A lone flush
 * of a single partition, or at a slave, is in `flush-command.ts`.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { syntaxError } from '../../resp/errors.ts';
import { WRITTEN_BYTES_MAX } from '../../../common/limits.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { WriteSet, Write } from '../../keyspace/write-set.ts';
import { DATABASE_MAP_KEY } from '../../keyspace/database-map.ts';
import {
  flushedEntries,
  type FlushLimits,
  type FlushPlan,
  flushPlanOf,
  type FlushTarget,
  liveDatabases,
} from '../../keyspace/flush-plan.ts';
import { TOO_MANY_KEYS, TOO_MUCH } from '../../keyspace/command-error.ts';
import { writeMap } from './swap.ts';
import { flushCatalog } from '../../search/catalog.ts';

export const flushNotAllowed = new Failure(
  'ERR FLUSHALL and FLUSHDB are disabled: to allow them, start this server with --allow-flush yes',
);

/** Why `FLUSHALL [ASYNC | SYNC]` or FLUSHDB is refused; undefined if it may run. ASYNC and SYNC make no difference. */
export function flushRefusal([, arg, ...more]: readonly Buffer[], isAllowed: boolean): Failure | undefined {
  const isKnown =
    more.length === 0 && (arg === undefined || isKeyword(arg, 'async') || isKeyword(arg, 'sync'));
  if (!isKnown) return syntaxError;
  return isAllowed ? undefined : flushNotAllowed;
}

export const isFlush = ({ name }: { readonly name: string }): boolean =>
  name === 'flushall' || name === 'flushdb';

export const flushdb: Write = (args, writeSet) => flush(args, writeSet, 'selected');

export const flushall: Write = (args, writeSet) => flush(args, writeSet, 'all');

/**
 * The size limit for emptying a database key by key, which takes a few tenths of a second at worst. A larger database
 * is discarded instead. That has a lasting cost: it remaps database numbers, so reads of database 0 lose their fast
 * path.
 */
const DELETED_MAX = { records: 10_000, bytes: 32 << 20 };

const KEYS_BETWEEN_LOOKS = 256;

/** The maximum bytes that a deletion takes in the log, besides its key. */
const DELETION_BYTES = 8;

function flush(args: readonly Buffer[], writeSet: WriteSet, which: 'selected' | 'all'): Reply {
  const refusal = flushRefusal(args, writeSet.user?.mayFlush === true);
  if (refusal !== undefined) return refusal;
  if (writeSet.orderRing !== undefined) {
    tellOfFlush(writeSet);
    return writeSet.orderRing({ kind: 'flush', database: which === 'all' ? undefined : writeSet.database });
  }
  if (emptyDatabases(writeSet, which === 'all') !== undefined) return OK;
  // No database is spare, so the keys are deleted for as long as time and the log entry's size allow.
  const isLate = writeSet.timer();
  let count = 0;
  let bytes = 0;
  for (const [key] of flushedEntries(targetOf(writeSet, which === 'all'))) {
    noteWork();
    if (count % KEYS_BETWEEN_LOOKS === 0 && isLate()) throw TOO_MANY_KEYS;
    count += 1;
    bytes += DELETION_BYTES + key.length;
    if (bytes > WRITTEN_BYTES_MAX) throw TOO_MUCH;
    writeSet.delete(writeSet.databaseMap.nameFor(key));
  }
  tellOfFlush(writeSet);
  return OK;
}

/**
 * Empties the write set's database, or all databases, and drops their search indexes. Returns the way that it has chosen.
 * For `replace` it changes nothing, and the caller must replace the table. If there is no way, the keys stay.
 */
export function emptyDatabases(
  writeSet: WriteSet,
  isOfAll: boolean,
  limits: FlushLimits = {},
): FlushPlan['kind'] | undefined {
  const plan = flushPlanOf(targetOf(writeSet, isOfAll), { beforeDiscard: DELETED_MAX, ...limits });
  if (plan?.kind === 'replace') return plan.kind;
  flushCatalog(writeSet, isOfAll);
  if (plan === undefined) return undefined;
  if (plan.kind === 'discard') writeMap(writeSet, plan.map);
  else
    for (const key of plan.keys) {
      noteWork();
      writeSet.delete(writeSet.databaseMap.nameFor(key));
    }
  tellOfFlush(writeSet);
  return plan.kind;
}

function targetOf(writeSet: WriteSet, isOfAll: boolean): FlushTarget {
  const keys = writeSet.allKeys();
  const { databaseMap: map, databases: selectable } = writeSet;
  return { keys, map, selectable, databases: isOfAll ? liveDatabases(keys, map) : [keys.database] };
}

/** Emits a single flush event. As in Redis, the deleted keys get no keyspace events of their own. */
const tellOfFlush = (writeSet: WriteSet): void => writeSet.tell(DATABASE_MAP_KEY, ['flush']);
