/**
 * Writes the storage layout of format 2, in which the log's records are in a tree of LMDB. Releases up to 0.5.0 leave a
 * metadata log in that layout after a clean stop, and a slave's directory after `--downgrade`.
 */
import { GENERATION_BYTES } from '../../src/common/store/commit-record.ts';
import { checksum } from '../../src/common/util/checksum.ts';
import { FullDisk } from '../../src/storage/full-disk.ts';
import type { DiskStore } from '../../src/storage/io/disk-store.ts';
import { platformIn } from '../../src/storage/io/node-platform.ts';
import { LmdbEnvironment } from '../../src/storage/lmdb/io/lmdb-environment.ts';
import type { Files } from '../../src/storage/platform.ts';
import { MarkFile } from '../../src/storage/wal/mark-file.ts';
import { EVERYTHING } from './damaged-stores.ts';

/** Closes the store, and converts its directory. A store with log records must not have written any since its start. */
export async function closeInFormat2(store: DiskStore, dir: string): Promise<void> {
  const records = store.range(...EVERYTHING);
  await store.close();
  const platform = platformIn(dir);
  const lmdb = new LmdbEnvironment(dir, new FullDisk(platform));
  const { data, meta } = lmdb.earlier;
  lmdb.writeNow(() => {
    for (const signpost of ['i', 'm']) data.remove(Buffer.from(signpost));
    for (const { key, value } of records) data.put(key, value);
    meta.put(Buffer.from('mark'), markOfEmptyMetadataLogs());
    meta.remove(Buffer.from('layout'));
  });
  noteTransaction(platform.files, lmdb.file.transaction);
  await lmdb.close();
}

/** Records LMDB's transaction in the file `flushed`, by which a start knows that the segments are still current. */
export function noteTransaction(files: Files, transaction: number): void {
  const marks = new MarkFile(files);
  marks.noteLog(marks.found.log);
  marks.noteTransaction(transaction);
  marks.close();
}

function markOfEmptyMetadataLogs(): Buffer {
  const bytes = Buffer.alloc(13 + GENERATION_BYTES);
  bytes[4] = 1;
  bytes.writeUInt32BE(checksum(bytes.subarray(4)), 0);
  return bytes;
}
