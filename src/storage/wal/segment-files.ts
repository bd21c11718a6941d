/**
 * The files of the write-ahead log: `log.0`, `log.1`, … Each holds a segment (`segments.ts`), or is free for reuse.
 *
 * Files are recycled by overwriting them from the start, and are never renamed. Overwriting existing blocks does not
 * touch the file system's own journal, so a flush is quick.
 */
import type { Task } from '../../common/task.ts';
import type { Files, OpenFile } from '../platform.ts';
import { writeAll } from '../whole-writes.ts';

/** Buffers in one writev. The kernel accepts 1,024. */
const PIECES_MAX = 512;

/** A file that has grown to more than this many times the usual size is shortened before it is reused. */
const GROWTH_MAX = 4;

const NAME = /^log\.(\d+)$/;

export class SegmentFiles {
  readonly #files: Files;
  readonly #usualBytes: number;
  readonly #all: OpenFile[] = [];
  #next = 0;

  constructor(files: Files, usualBytes: number) {
    this.#files = files;
    this.#usualBytes = usualBytes;
    for (const name of files.names()) {
      const number = NAME.exec(name)?.[1];
      if (number === undefined) continue;
      this.#open(name);
      this.#next = Math.max(this.#next, Number(number) + 1);
    }
  }

  get all(): readonly OpenFile[] {
    return this.#all;
  }

  get sizeBytes(): number {
    return this.#all.reduce((sum, file) => sum + file.size(), 0);
  }

  #open(name: string): OpenFile {
    const file = this.#files.open(name);
    this.#all.push(file);
    return file;
  }

  /**
   * Creates a segment file. With `isReserved` it gets its usual size at once, so that it can be written on a full disk.
   */
  make(isReserved: boolean): OpenFile {
    const file = this.#open(`log.${this.#next}`);
    this.#next += 1;
    if (isReserved) lengthen(file, this.#usualBytes);
    // Without this, a power failure could remove the file's name and so everything in it.
    this.#files.flushNames();
    return file;
  }

  /** Truncates an oversized file. Call before the file is reused. */
  shorten(file: OpenFile): void {
    if (file.size() > GROWTH_MAX * this.#usualBytes) file.truncate(this.#usualBytes);
  }

  /** Gives the space of a free file back to the disk, except for the usual size if it `isKept` for reuse. */
  release(file: OpenFile, isKept: boolean): void {
    const keptBytes = isKept ? this.#usualBytes : 0;
    if (file.size() > keptBytes) file.truncate(keptBytes);
  }

  close(): void {
    for (const file of this.#all) file.close();
  }
}

/** Returns the position after the pieces. Throws the system's error, in which case a part may have been written. */
export function writePieces(file: OpenFile, pieces: readonly Buffer[], position: number): number {
  let end = position;
  for (let at = 0; at < pieces.length; at += PIECES_MAX)
    end = writeAll(file, pieces.slice(at, at + PIECES_MAX), end);
  return end;
}

/** How appends reach the disk. */
export interface LogWriter {
  /** Behaves like `writePieces`. */
  write(file: OpenFile, pieces: readonly Buffer[], position: number): number;
  flush(file: OpenFile): Task;
  flushNow(file: OpenFile): void;
  close(): void;
}

/** Writes through the page cache. */
export const bufferedWriter: LogWriter = {
  write: writePieces,
  flush: (file) => file.flush(),
  flushNow: (file) => file.flushNow(),
  close: () => undefined,
};

/** The largest files come first, since overwriting them takes no more of the disk. */
export const largestFirst = (files: readonly OpenFile[]): OpenFile[] =>
  files
    .map((file) => ({ file, size: file.size() }))
    .sort((one, other) => other.size - one.size)
    .map(({ file }) => file);

/** Reads the whole file. */
export function bytesOf(file: OpenFile): Buffer {
  const bytes = Buffer.alloc(file.size());
  let at = 0;
  while (at < bytes.length) {
    const read = file.readNow(bytes.subarray(at), at);
    if (read === 0) break;
    at += read;
  }
  return bytes.subarray(0, at);
}

/**
 * Extends a file with real zeros, since a hole reserves no space. Some file systems allocate the space only at the
 * flush.
 */
function lengthen(file: OpenFile, bytes: number): void {
  const size = file.size();
  if (size >= bytes) return;
  try {
    writeAll(file, [Buffer.alloc(bytes - size)], size);
    file.flushNow();
  } catch (error) {
    // The next start tries again.
    file.truncate(size);
    throw error;
  }
}
