/** Going back to a version before format 3 (`earlier-layout.ts`). */
import { SEGMENT_BYTES } from './disk-store.ts';
import { EarlierLayout } from '../lmdb/io/earlier-layout.ts';
import { FullDisk } from './full-disk.ts';
import { LmdbEnvironment } from '../lmdb/io/lmdb-environment.ts';
import { SegmentLog } from '../wal/io/segment-log.ts';
import { openingFailureOf } from './store-failures.ts';

/**
 * Leaves a directory that no store has open to versions that keep the log in LMDB. Throws a `StoreFailure` if that is not
 * possible. The directory can still be opened here.
 */
export async function leaveToEarlier(dir: string, letter: string | undefined): Promise<void> {
  try {
    const lmdb = new LmdbEnvironment(dir, new FullDisk(dir, () => undefined));
    try {
      const earlier = new EarlierLayout(dir, lmdb);
      if (earlier.isLeft) return;
      const log = new SegmentLog({ dir, letter, segmentBytes: SEGMENT_BYTES, isReserved: false });
      const finding = log.find();
      log.resume(finding, finding.whole());
      earlier.writeBack(log.records);
      log.close();
    } finally {
      await lmdb.close();
    }
  } catch (error) {
    throw openingFailureOf(error, dir);
  }
}
