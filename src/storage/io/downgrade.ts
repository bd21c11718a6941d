/** Downgrades a data directory for versions of Piazza that predate format 3 (`earlier-layout.ts`). */
import { FullDisk } from '../full-disk.ts';
import { storageLimits } from '../limits.ts';
import { EarlierLayout } from '../lmdb/io/earlier-layout.ts';
import { LmdbEnvironment } from '../lmdb/io/lmdb-environment.ts';
import { openingFailureOf } from '../store-failures.ts';
import { SegmentLog } from '../wal/segment-log.ts';
import { platformIn } from './node-platform.ts';

/**
 * Converts a closed store's directory for versions that keep the log in LMDB. Throws a `StoreFailure` if that is not
 * possible. This version can still open the directory afterwards.
 */
export async function leaveToEarlier(dir: string, letter: string | undefined): Promise<void> {
  const platform = platformIn(dir);
  try {
    const lmdb = new LmdbEnvironment(dir, new FullDisk(platform));
    try {
      const earlier = new EarlierLayout(dir, lmdb);
      if (earlier.isLeft) return;
      const log = new SegmentLog({ platform, limits: storageLimits(), letter, isReserved: false });
      const recovery = log.find();
      log.resume(recovery, recovery.whole());
      earlier.writeBack(log.records);
      log.close();
    } finally {
      await lmdb.close();
    }
  } catch (error) {
    throw openingFailureOf(error, dir);
  }
}
