/** Writes a dump to its temporary file. Writing fails rather than use disk space that the store needs. */
import { open } from 'node:fs/promises';
import { dirname } from 'node:path';

import type { Sink } from '../../../transfer/context.ts';
import type { DumpFile } from '../../../gateway/io/backup-child.ts';
import { checkRoom } from '../../../gateway/io/saving/publishing.ts';

/** The number of bytes written between checks of the free space. */
const LOOK_BYTES = 4 << 20;

/**
 * The bytes between fsyncs. This bounds the dirty data that an fsync of a write-ahead log on the same disk waits for.
 */
const FLUSH_BYTES = 16 << 20;

/** After a failure, the caller must remove the file. */
export async function openDumpSink(wanted: DumpFile): Promise<Sink> {
  const file = await open(wanted.path, 'wx', wanted.isPrivate ? 0o600 : 0o666);
  let length = 0;
  let checked = 0;
  let flushed = 0;
  const writeAt = async (bytes: Buffer, place: number): Promise<void> => {
    for (let at = 0; at < bytes.length;)
      at += (await file.write(bytes, at, bytes.length - at, place + at)).bytesWritten;
  };
  return {
    write: async (bytes) => {
      if (length + bytes.length > checked) {
        await checkRoom(dirname(wanted.path), bytes.length + LOOK_BYTES, wanted.spareBytes);
        checked = length + bytes.length + LOOK_BYTES;
      }
      await writeAt(bytes, length);
      length += bytes.length;
      if (length - flushed < FLUSH_BYTES) return;
      await file.datasync();
      flushed = length;
    },
    truncate: async (bytes) => {
      await file.truncate(bytes);
      length = bytes;
      checked = bytes;
      flushed = bytes;
    },
    overwrite: (bytes) => writeAt(bytes, 0),
    finish: async () => {
      await file.sync();
      await file.close();
    },
    abandon: () => file.close(),
  };
}
