/**
 * FLUSHDB and FLUSHALL inside a transaction or a script, when one partition has all keys. They must take effect
 * atomically with the other commands. So they either delete each key, or *discard* the database: they swap it with an
 * empty one, and leave its keys to a background sweep.
 *
 * In a ring these commands run at the conductor, and only pass on an order (`redis/rounds/databases.ts`). A lone flush
 * of a single partition, or at a slave, is in `flush-command.ts`.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { databaseOf, isHidden, type Key } from '../../../common/ids.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import type { RangeLimit } from '../../../common/store/ordered-store.ts';
import { DATABASES_PRESET } from '../../keyspace/database.ts';
import { syntaxError } from '../../resp/errors.ts';
import { WRITTEN_BYTES_MAX } from '../../../common/limits.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { WriteSet, Write } from '../../keyspace/write-set.ts';
import { DATABASE_MAP_KEY } from '../../keyspace/database-map.ts';
import type { Entry } from '../../keyspace/entry.ts';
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
  flushCatalog(writeSet, which === 'all');
  if (emptyBesideOthers(writeSet, which === 'all')) return OK;
  const isLate = writeSet.timer();
  let count = 0;
  let bytes = 0;
  for (const [key] of entriesIn(writeSet, which === 'all')) {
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
 * Deletes the keys of the write set's database, or of all databases. Returns false, and deletes nothing, if they exceed
 * `limit`.
 */
export function deleteIfFew(writeSet: WriteSet, isOfAll: boolean, limit: RangeLimit): boolean {
  const keys: Key[] = [];
  let bytes = 0;
  for (const [key, { value }] of entriesIn(writeSet, isOfAll)) {
    bytes += key.length + value.length;
    if (keys.push(key) > limit.records || bytes > limit.bytes) return false;
  }
  for (const key of keys) {
    noteWork();
    writeSet.delete(writeSet.databaseMap.nameFor(key));
  }
  tellOfFlush(writeSet);
  return true;
}

/** Emits a single flush event. As in Redis, the deleted keys get no keyspace events of their own. */
const tellOfFlush = (writeSet: WriteSet): void => writeSet.tell(DATABASE_MAP_KEY, ['flush']);

/**
 * Empties the write set's database, or all databases, without replacing the partition's whole table as a plain FLUSHALL
 * does. Returns false, and changes nothing, if this cannot be done atomically.
 */
export const emptyBesideOthers = (writeSet: WriteSet, isOfAll: boolean): boolean =>
  deleteIfFew(writeSet, isOfAll, DELETED_MAX) || discard(writeSet, isOfAll);

function discard(writeSet: WriteSet, isOfAll: boolean): boolean {
  const { committed, changed, database } = writeSet.allKeys();
  const used = new Set(committed.databases());
  for (const [key] of changed) if (!isHidden(key)) used.add(databaseOf(key));
  let map = writeSet.databaseMap;
  for (const stored of isOfAll ? used : [database]) {
    if (map.isDiscarded(stored)) continue;
    const next = map.discarding(stored, writeSet.databases ?? DATABASES_PRESET, used);
    if (next === undefined) return false;
    map = next;
  }
  writeMap(writeSet, map);
  tellOfFlush(writeSet);
  return true;
}

/** The entries of the write set's database, or of all databases, including expired entries. */
function* entriesIn(writeSet: WriteSet, isOfAll: boolean): Iterable<readonly [Key, Entry]> {
  const { committed, changed, database: own } = writeSet.allKeys();
  const isWanted = (database: number): boolean =>
    isOfAll ? !writeSet.databaseMap.isDiscarded(database) : database === own;
  for (const [key, entry] of changed)
    if (entry !== undefined && !isHidden(key) && isWanted(databaseOf(key))) yield [key, entry];
  for (const database of isOfAll ? committed.databases().filter(isWanted) : [own])
    for (const [key, entry] of committed.entriesIn(database, 0)) if (!changed.has(key)) yield [key, entry];
}
