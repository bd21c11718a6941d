/**
 * Writes and flushes a short append to the log with one call, past the page cache: `O_DIRECT | O_DSYNC`, see open(2). That takes a
 * third of the processor time of `write` and `fdatasync`.
 *
 *     write ─► staged behind the beginning of its block ─► flush ─► whole blocks, padded with zeros
 *
 * Whatever it cannot do goes the usual way: long appends, and file systems that refuse it. Only for a log whose commits count after
 * their flush, since a staged write is not with the system yet.
 *
 * Invariant: the memory holds the file's bytes from `#start` up to `#end`, as they are after the next flush.
 */
import { closeSync, constants, fstatSync, openSync, readSync, write, writeSync } from 'node:fs';

import { invariant } from '../../../common/invariant.ts';
import { native } from '../../../common/io/native.ts';
import { codeOf } from '../../../common/util/thrown.ts';
import { flushed, flushNow, type LogWriter, type SegmentFile, writePieces } from './segment-files.ts';
import { bytesIn } from './whole-writes.ts';

/** Of memory, places and lengths. A disk with larger blocks answers `EINVAL`. */
const BLOCK_BYTES = 4_096;

/** A file grows by so much at once, since a flush that makes it longer waits for the file system's journal, too. */
const GROWTH_BYTES = 256 << 10;

const STAGED_BYTES_MAX = 1 << 20;

const PASSING: readonly unknown[] = ['EMFILE', 'ENFILE', 'ENOMEM'];

const roundedUp = (bytes: number, unit: number): number => Math.ceil(bytes / unit) * unit;

interface WriteTarget {
  readonly file: SegmentFile;
  readonly fd: number;
  /** At least. */
  size: number;
}

export class DirectLog implements LogWriter {
  readonly #memory: Buffer;
  /** Those with writes that wait for `fdatasync`. */
  readonly #buffered = new Set<SegmentFile>();
  #target: WriteTarget | undefined;
  #start = 0;
  #end = 0;
  #isStaged = false;
  #isFlushing = false;
  #isRefused = false;

  /** Undefined where the system cannot. */
  static open(): DirectLog | undefined {
    const koffi = native();
    if (koffi === undefined) return undefined;
    const bytes = Buffer.alloc(STAGED_BYTES_MAX + GROWTH_BYTES + BLOCK_BYTES);
    return new DirectLog(bytes.subarray(BLOCK_BYTES - Number(koffi.address(bytes) % BigInt(BLOCK_BYTES))));
  }

  private constructor(memory: Buffer) {
    this.#memory = memory;
  }

  write(file: SegmentFile, pieces: readonly Buffer[], position: number): number {
    invariant(!this.#isFlushing, 'a log that is written directly is flushed after each append');
    const end = position + bytesIn(pieces);
    const isNext = this.#target?.file === file && position === this.#end;
    const isShort = end - position <= STAGED_BYTES_MAX - BLOCK_BYTES;
    if (!isNext || !isShort || end - this.#start > STAGED_BYTES_MAX) this.#spill();
    if (!isShort || this.#buffered.has(file) || !this.#aimAt(file, position)) {
      invariant(this.#target === undefined, 'no padding of a direct write covers an ordinary one');
      this.#buffered.add(file);
      return writePieces(file, pieces, position);
    }
    for (const piece of pieces) this.#end += piece.copy(this.#memory, this.#end - this.#start);
    this.#isStaged = true;
    return end;
  }

  async flush(file: SegmentFile): Promise<void> {
    const target = this.#stagedFor(file);
    if (target !== undefined) {
      const length = this.#pad(target);
      this.#isFlushing = true;
      const written = await new Promise<number | Error>((resolve) =>
        write(target.fd, this.#memory, 0, length, this.#start, (error, bytes) => resolve(error ?? bytes)),
      );
      this.#isFlushing = false;
      if (this.#isWritten(target, written)) return;
    }
    this.#buffered.delete(file);
    await flushed(file);
  }

  flushNow(file: SegmentFile): void {
    const target = this.#stagedFor(file);
    if (target !== undefined && this.#isWritten(target, this.#writeNow(target))) return;
    this.#buffered.delete(file);
    flushNow(file);
  }

  close(): void {
    const target = this.#target;
    this.#target = undefined;
    this.#isStaged = false;
    if (target !== undefined) closeSync(target.fd);
  }

  #stagedFor(file: SegmentFile): WriteTarget | undefined {
    return this.#isStaged && this.#target?.file === file ? this.#target : undefined;
  }

  #writeNow(target: WriteTarget): number | Error {
    try {
      return writeSync(target.fd, this.#memory, 0, this.#pad(target), this.#start);
    } catch (error) {
      if (error instanceof Error && codeOf(error) !== undefined) return error;
      throw error;
    }
  }

  /** Returns how much is to be written. */
  #pad({ size }: WriteTarget): number {
    const length = roundedUp(this.#end, this.#end > size ? GROWTH_BYTES : BLOCK_BYTES) - this.#start;
    this.#memory.fill(0, this.#end - this.#start, length);
    return length;
  }

  /** False: it has gone the usual way, which also tells why a write was short. @throws the system's error. */
  #isWritten(target: WriteTarget, written: number | Error): boolean {
    if (typeof written === 'number' && this.#start + written >= this.#end) {
      const start = this.#end - (this.#end % BLOCK_BYTES);
      target.size = Math.max(target.size, this.#start + written);
      this.#memory.copyWithin(0, start - this.#start, this.#end - this.#start);
      this.#start = start;
      this.#isStaged = false;
      return true;
    }
    if (typeof written !== 'number' && codeOf(written) !== 'EINVAL') {
      this.close();
      throw written;
    }
    this.#isRefused ||= typeof written !== 'number';
    this.#spill();
    return false;
  }

  /** Hands what is staged to the system, and forgets the file. */
  #spill(): void {
    const file = this.#isStaged ? this.#target?.file : undefined;
    this.close();
    if (file === undefined) return;
    this.#buffered.add(file);
    writePieces(file, [this.#memory.subarray(0, this.#end - this.#start)], this.#start);
  }

  /** Returns whether the next write can be staged. */
  #aimAt(file: SegmentFile, position: number): boolean {
    if (this.#target !== undefined) return true;
    const kept = position % BLOCK_BYTES;
    if (this.#isRefused || readSync(file.fd, this.#memory, 0, kept, position - kept) < kept) return false;
    const { size } = fstatSync(file.fd);
    const fd = this.#opened(file);
    if (fd !== undefined) {
      this.#target = { file, fd, size };
      this.#start = position - kept;
      this.#end = position;
    }
    return fd !== undefined;
  }

  /** The same file, whatever has become of its name. */
  #opened({ fd }: SegmentFile): number | undefined {
    try {
      return openSync(`/proc/self/fd/${fd}`, constants.O_WRONLY | constants.O_DIRECT | constants.O_DSYNC);
    } catch (error) {
      if (codeOf(error) === undefined) throw error;
      this.#isRefused = !PASSING.includes(codeOf(error));
      return undefined;
    }
  }
}
