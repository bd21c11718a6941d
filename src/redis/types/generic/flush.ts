/**
 * FLUSHDB and FLUSHALL as parts of a transaction or a script, where one partition has all keys. They delete each key, so they take
 * effect together with the other parts. By themselves they are scatter-gather commands (`flush-command.ts`), between whose questions
 * others are served.
 */
import { databaseOf, isHidden, type Key } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import type { RangeLimit } from '../../../common/store/ordered-store.ts';
import { syntaxError } from '../../commands/errors.ts';
import { WRITTEN_BYTES_MAX } from '../../commands/limits.ts';
import { isWord } from '../../commands/parse/word.ts';
import type { WriteSet, Write } from '../../keyspace/write-set.ts';
import type { AllKeys, Entry } from '../../keyspace/entry.ts';
import { TOO_MANY_KEYS, TOO_MUCH } from '../../keyspace/refusal.ts';

export const flushNotAllowed = new Failure(
  'ERR this would delete every key of the cluster: to allow it, start this server with --allow-flush yes',
);

/** Why `FLUSHALL [ASYNC | SYNC]` or FLUSHDB is refused; undefined if it may run. ASYNC and SYNC make no difference. */
export function flushRefusal(
  [, word, ...more]: readonly Buffer[],
  isAllowed: boolean,
  notAllowed = flushNotAllowed,
): Failure | undefined {
  const isKnown = more.length === 0 && (word === undefined || isWord(word, 'async') || isWord(word, 'sync'));
  if (!isKnown) return syntaxError;
  return isAllowed ? undefined : notAllowed;
}

export const isFlush = ({ name }: { readonly name: string }): boolean =>
  name === 'flushall' || name === 'flushdb';

export const flushdb: Write = (args, writeSet) => flush(args, writeSet, 'selected');

export const flushall: Write = (args, writeSet) => flush(args, writeSet, 'all');

const KEYS_BETWEEN_LOOKS = 256;

/** What a deletion takes in the log besides its key, at most. */
const DELETION_BYTES = 8;

function flush(args: readonly Buffer[], writeSet: WriteSet, which: 'selected' | 'all'): Reply {
  const refusal = flushRefusal(args, writeSet.user?.mayFlush === true);
  if (refusal !== undefined) return refusal;
  const all = writeSet.allKeys();
  let count = 0;
  let bytes = 0;
  for (const [key] of entriesIn(all, which === 'all')) {
    noteProgress();
    if (count % KEYS_BETWEEN_LOOKS === 0 && all.isLate()) throw TOO_MANY_KEYS;
    count += 1;
    bytes += DELETION_BYTES + key.length;
    if (bytes > WRITTEN_BYTES_MAX) throw TOO_MUCH;
    writeSet.delete(writeSet.databaseMap.nameFor(key));
  }
  return OK;
}

/** Deletes the keys of the write set's database, or of all. Returns false, and deletes none, if it would have to read more than so much. */
export function deleteIfFew(writeSet: WriteSet, isOfAll: boolean, limit: RangeLimit): boolean {
  const keys: Key[] = [];
  let bytes = 0;
  for (const [key, { value }] of entriesIn(writeSet.allKeys(), isOfAll)) {
    bytes += key.length + value.length;
    if (keys.push(key) > limit.records || bytes > limit.bytes) return false;
  }
  for (const key of keys) {
    noteProgress();
    writeSet.delete(writeSet.databaseMap.nameFor(key));
  }
  return true;
}

/** Also those that have expired. */
function* entriesIn(
  { committed, changed, database: own }: AllKeys,
  isOfAll: boolean,
): Iterable<readonly [Key, Entry]> {
  for (const [key, entry] of changed)
    if (entry !== undefined && (isOfAll ? !isHidden(key) : databaseOf(key) === own)) yield [key, entry];
  for (const database of isOfAll ? committed.databases() : [own])
    for (const [key, entry] of committed.entriesIn(database, 0)) if (!changed.has(key)) yield [key, entry];
}
