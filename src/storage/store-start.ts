/**
 * Recovers a store at startup (I10, I11). The write-ahead log is kept in segment files, but earlier versions kept its
 * records in an LMDB tree. The migration replaces those records with markers (*signposts*), which keep earlier versions
 * from starting. So recovery depends on that tree:
 *
 *      the tree has signposts        the log is in the segments, and must be whole
 *      the tree has records          left by or for an earlier version: they are migrated to the segments
 *      the tree is empty             a new store, unless the segments have records
 */
import { StoreFailure } from '../common/store/ordered-store.ts';
import type { Lmdb } from './lmdb/lmdb.ts';
import type { LogRecovery } from './wal/log-recovery.ts';
import type { ResidentRecords } from './wal/records.ts';
import type { SegmentLog } from './wal/segment-log.ts';
import type { RecoveredStore } from './wal/segments.ts';

interface Parts {
  readonly lmdb: Lmdb;
  readonly log: SegmentLog;
}

/** Returns a description of damage with which the store can go on, if there is any. Throws for all other damage. */
export function startStore(parts: Parts, isSalvaging: boolean): string | undefined {
  const { lmdb, log } = parts;
  const { earlier } = lmdb;
  const records = earlier.records();
  const recovery = log.find();
  const marked = markedTransactionOf(log, recovery);
  const isBehind = records === undefined && lmdb.file.transaction < marked;
  if (records === undefined) {
    log.resume(recovery, (isSalvaging ? recovery.salvaged() : undefined) ?? recovery.whole());
    log.begin();
  } else {
    const isUntouched = marked > 0 && marked === lmdb.file.transaction && !earlier.hasJournals;
    bringOver(parts, recovery, (isUntouched ? wholeIn(recovery) : undefined) ?? records);
  }
  earlier.clear();
  log.marks.noteTransaction(isBehind ? marked : lmdb.file.transaction);
  return isBehind
    ? `data.mdb ends with transaction ${lmdb.file.transaction}, but ${marked} was on disk`
    : lmdb.damage;
}

/**
 * LMDB's last durable transaction according to the file `flushed`. Returns 0 if that file is outdated, because an
 * earlier version has since run and begun a newer segment.
 */
const markedTransactionOf = ({ marks: { found } }: SegmentLog, { lastNumber }: LogRecovery): number =>
  found?.log.number === lastNumber ? found.transaction : 0;

/**
 * The write-ahead log, if it is complete. It is preferred to the copy that was written to LMDB at shutdown, whose keys
 * have no checksums.
 */
function wholeIn(recovery: LogRecovery): RecoveredStore | undefined {
  try {
    return recovery.whole();
  } catch (error) {
    if (error instanceof StoreFailure) return undefined;
    throw error;
  }
}

function bringOver(
  { lmdb, log }: Parts,
  recovery: LogRecovery,
  source: RecoveredStore | ResidentRecords,
): void {
  if ('chain' in source) log.resume(recovery, source);
  else if (source.all().next().done === true && recovery.hasRecords)
    throw new StoreFailure('data.mdb is empty, but the write-ahead log is not');
  log.begin();
  if (!('chain' in source)) log.bringOver(source);
  lmdb.earlier.leave();
}
