/** What a disk keeps through a power cut, from QEMU's log of its writes. The log has the format of Linux's `dm-log-writes`. */
import { closeSync, openSync, readSync, writeSync } from 'node:fs';

const MAGIC = 0x6a736677736872n;
const FLUSH = 1;
const DISCARD = 4;
const HEAD_BYTES = 32;

interface Entry {
  readonly diskOffset: number;
  readonly logOffset: number;
  /** 0 for an entry without data. */
  readonly bytes: number;
  readonly isFlush: boolean;
}

/** Applies the log up to its last flush to a disk that is as it was when the log began. Returns the number of writes that are dropped. */
export function applyFlushedWrites(logFile: string, diskFile: string): number {
  const [log, disk] = [openSync(logFile, 'r'), openSync(diskFile, 'r+')];
  let unflushed: Entry[] = [];
  for (const entry of entriesOf(log)) {
    if (entry.bytes > 0) unflushed.push(entry);
    if (!entry.isFlush) continue;
    for (const { diskOffset, logOffset, bytes } of unflushed)
      writeSync(disk, read(log, logOffset, bytes), 0, bytes, diskOffset);
    unflushed = [];
  }
  closeSync(log);
  closeSync(disk);
  return unflushed.length;
}

/** The first sector counts the entries only up to some flush. So the log ends at the first entry that QEMU has not written. */
function* entriesOf(log: number): Iterable<Entry> {
  const first = read(log, 0, HEAD_BYTES);
  if (first.readBigUInt64LE(0) !== MAGIC) throw new Error('this is no log of writes');
  const sectorBytes = first.readUInt32LE(24);
  for (let offset = sectorBytes; ;) {
    const head = read(log, offset, HEAD_BYTES);
    const [sector, sectors, flags] = [0, 8, 16].map((at) => Number(head.readBigUInt64LE(at)));
    if (sectors === 0 && flags === 0) return;
    const bytes = (flags & DISCARD) === 0 ? sectors * sectorBytes : 0;
    offset += sectorBytes;
    yield { diskOffset: sector * sectorBytes, logOffset: offset, bytes, isFlush: (flags & FLUSH) !== 0 };
    offset += bytes;
  }
}

/** What lies beyond the end of the file is read as zeros. */
function read(file: number, offset: number, bytes: number): Buffer {
  const buffer = Buffer.alloc(bytes);
  readSync(file, buffer, 0, bytes, offset);
  return buffer;
}
