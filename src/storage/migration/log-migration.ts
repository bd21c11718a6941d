/**
 * The storage engine's one migration, which runs at the start. It moves the log's records from a tree of LMDB
 * (`io/earlier-layout.ts`) into the segment files. Directories of formats 1 and 2 have that tree, and so has a metadata
 * log that a release up to 0.5.0 has closed. A new store has an empty tree, and takes the same steps.
 *
 *     the records are written to a segment ─► it is flushed ─► one transaction writes the signposts ─► the tree is cleared
 *
 * Invariant: until the signposts are on disk, the tree and its journal files are unchanged, and every start migrates
 * them anew. Afterwards the segments have every record. So a crash at any point loses nothing.
 */
import { StoreFailure } from '../../common/store/ordered-store.ts';
import type { Lmdb } from '../lmdb/lmdb.ts';
import type { LogRecovery } from '../wal/log-recovery.ts';
import type { ResidentRecords } from '../wal/records.ts';
import type { SegmentLog } from '../wal/segment-log.ts';
import type { RecoveredStore } from '../wal/segments.ts';

/** What a start has found in a directory without signposts. */
export interface Unmigrated {
  /** The records of the tree. */
  readonly records: ResidentRecords;
  /** The segment files, if there are any. */
  readonly recovery: LogRecovery;
  /** LMDB's last transaction when the segments were last in use, or 0 if that is not known. */
  readonly markedTransaction: number;
}

/** Begins the log with the tree's records, and writes the signposts. The caller then clears the tree. */
export function migrateLog(lmdb: Lmdb, log: SegmentLog, found: Unmigrated): void {
  const { records, recovery } = found;
  const original = originalOf(lmdb, found);
  if (original === undefined) {
    if (records.all().next().done === true && recovery.hasRecords)
      throw new StoreFailure('data.mdb is empty, but the write-ahead log is not');
    log.begin();
    log.fill(records);
  } else {
    log.resume(recovery, original);
    log.begin();
  }
  lmdb.earlier.writeSignposts();
}

/**
 * The log in the segments, if the tree is only an unchanged copy of it, and it is complete. It is preferred, because the
 * tree's keys have no checksums.
 */
function originalOf(lmdb: Lmdb, { recovery, markedTransaction }: Unmigrated): RecoveredStore | undefined {
  const isCopy =
    markedTransaction > 0 && markedTransaction === lmdb.file.transaction && !lmdb.earlier.hasJournals;
  if (!isCopy) return undefined;
  try {
    return recovery.whole();
  } catch (error) {
    if (error instanceof StoreFailure) return undefined;
    throw error;
  }
}
