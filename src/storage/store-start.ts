/**
 * Recovers a store at startup (I10, I11). If LMDB has the *signposts*, the write-ahead log is in the segment files, and
 * must be whole. Otherwise the store is new or has an earlier layout (`migration/log-migration.ts`).
 */
import type { Lmdb } from './lmdb/lmdb.ts';
import { migrateLog } from './migration/log-migration.ts';
import type { LogRecovery } from './wal/log-recovery.ts';
import type { SegmentLog } from './wal/segment-log.ts';

interface Parts {
  readonly lmdb: Lmdb;
  readonly log: SegmentLog;
}

/** Returns a description of damage with which the store can go on, if there is any. Throws for all other damage. */
export function startStore({ lmdb, log }: Parts, isSalvaging: boolean): string | undefined {
  const records = lmdb.earlier.records();
  const recovery = log.find();
  const marked = markedTransactionOf(log, recovery);
  const isBehind = records === undefined && lmdb.file.transaction < marked;
  if (records === undefined) {
    log.resume(recovery, (isSalvaging ? recovery.salvaged() : undefined) ?? recovery.whole());
    log.begin();
  } else migrateLog(lmdb, log, { records, recovery, markedTransaction: marked });
  // Every start clears, since a crash may have come right after the signposts were written.
  lmdb.earlier.clear();
  log.marks.noteTransaction(isBehind ? marked : lmdb.file.transaction);
  return isBehind
    ? `data.mdb ends with transaction ${lmdb.file.transaction}, but ${marked} was on disk`
    : lmdb.damage;
}

/**
 * LMDB's last durable transaction according to the file `flushed`. Returns 0 if that file is outdated, because a newer
 * segment was begun since it was written.
 */
const markedTransactionOf = ({ marks: { found } }: SegmentLog, { lastNumber }: LogRecovery): number =>
  found?.log.number === lastNumber ? found.transaction : 0;
