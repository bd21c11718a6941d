/**
 * The files of a store's log: `log.0`, `log.1`, … Each holds a segment (`segments.ts`), or waits for the next one.
 *
 * They are written from their start again and again, and never renamed. Overwriting existing blocks needs no changes in the
 * file system's own journal, so a flush is quick.
 */
import {
  closeSync,
  constants,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  fsyncSync,
  ftruncateSync,
  openSync,
  readdirSync,
  readSync,
  statSync,
} from 'node:fs';
import { join } from 'node:path';

import { writeAll } from './whole-writes.ts';

/** Buffers in one writev. The kernel accepts 1,024. */
const PIECES_MAX = 512;

/** A file that has become so many times longer than usual is shortened before it is written again. */
const GROWTH_MAX = 4;

const NAME = /^log\.(\d+)$/;

export interface SegmentFile {
  readonly fd: number;
}

export class SegmentFiles {
  readonly #dir: string;
  readonly #usualBytes: number;
  readonly #all: SegmentFile[] = [];
  readonly #names = new Map<SegmentFile, string>();
  #next = 0;

  constructor(dir: string, usualBytes: number) {
    this.#dir = dir;
    this.#usualBytes = usualBytes;
    for (const name of readdirSync(dir)) {
      const number = NAME.exec(name)?.[1];
      if (number === undefined) continue;
      this.#open(name);
      this.#next = Math.max(this.#next, Number(number) + 1);
    }
  }

  get all(): readonly SegmentFile[] {
    return this.#all;
  }

  get sizeBytes(): number {
    return this.#all.reduce((sum, { fd }) => sum + fstatSync(fd).size, 0);
  }

  #open(name: string): SegmentFile {
    const file = { fd: openSync(join(this.#dir, name), constants.O_RDWR | constants.O_CREAT, 0o600) };
    this.#all.push(file);
    this.#names.set(file, name);
    return file;
  }

  /** Whether it was deleted or replaced. The next start would not find what is written to it. */
  isLost(file: SegmentFile): boolean {
    const found = statSync(join(this.#dir, this.#names.get(file) ?? ''), { throwIfNoEntry: false });
    return found?.ino !== fstatSync(file.fd).ino;
  }

  /** A new one. `isReserved`: it has its usual size from the start, so that a full disk has room for it. */
  make(isReserved: boolean): SegmentFile {
    const file = this.#open(`log.${this.#next}`);
    this.#next += 1;
    if (isReserved) lengthen(file.fd, this.#usualBytes);
    // Without this, a power failure could remove the file's name and so everything in it.
    syncDirectory(this.#dir);
    return file;
  }

  /** To be called before a file is written from its start again. */
  shorten({ fd }: SegmentFile): void {
    if (fstatSync(fd).size > GROWTH_MAX * this.#usualBytes) ftruncateSync(fd, this.#usualBytes);
  }

  close(): void {
    for (const { fd } of this.#all) closeSync(fd);
  }
}

/** Returns where they end. Throws the system's error, and then a part may be there. */
export function writePieces({ fd }: SegmentFile, pieces: readonly Buffer[], position: number): number {
  let end = position;
  for (let at = 0; at < pieces.length; at += PIECES_MAX)
    end = writeAll(fd, pieces.slice(at, at + PIECES_MAX), end);
  return end;
}

/**
 * After an error, the system may have dropped anything since the last good flush, and it says so only once: the next flush
 * would succeed without it (fsync(2), NOTES).
 */
export const flushed = ({ fd }: SegmentFile): Promise<void> =>
  new Promise((resolve, reject) => {
    fdatasync(fd, (error) => {
      if (error === null) resolve();
      else reject(error);
    });
  });

export const flushNow = ({ fd }: SegmentFile): void => fdatasyncSync(fd);

/** How appends reach the disk. */
export interface LogWriter {
  /** As `writePieces`. */
  write(file: SegmentFile, pieces: readonly Buffer[], position: number): number;
  flush(file: SegmentFile): Promise<void>;
  flushNow(file: SegmentFile): void;
  close(): void;
}

/** Through the page cache. */
export const bufferedWriter: LogWriter = {
  write: writePieces,
  flush: flushed,
  flushNow,
  close: () => undefined,
};

/** The whole file, whatever the position of its descriptor. */
export function bytesOf({ fd }: SegmentFile): Buffer {
  const bytes = Buffer.alloc(fstatSync(fd).size);
  let at = 0;
  while (at < bytes.length) {
    const read = readSync(fd, bytes, at, bytes.length - at, at);
    if (read === 0) break;
    at += read;
  }
  return bytes.subarray(0, at);
}

/** With zeros, and not with a hole, which takes no space. Some file systems take it only when the file is flushed. */
function lengthen(fd: number, bytes: number): void {
  const { size } = fstatSync(fd);
  if (size >= bytes) return;
  try {
    writeAll(fd, [Buffer.alloc(bytes - size)], size);
    fsyncSync(fd);
  } catch (error) {
    // The next start tries again.
    ftruncateSync(fd, size);
    throw error;
  }
}

/** Makes the names in a directory durable. Syncing the files does not do that. Windows refuses it (EPERM). */
export function syncDirectory(dir: string): void {
  if (process.platform === 'win32') return;
  const fd = openSync(dir, 'r');
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}
