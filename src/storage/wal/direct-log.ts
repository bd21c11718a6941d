/**
 * Writes and flushes a short append to the log with one call that bypasses the page cache: `O_DIRECT | O_DSYNC`, see
 * open(2). That takes a third of the processor time of `write` and `fdatasync`.
 *
 *     write ─► staged in memory, after its block's earlier bytes ─► flush ─► whole blocks, padded with zeros
 *
 * Long appends, and file systems that refuse direct writes, fall back to the page cache. Use this only for a log whose
 * commits are acknowledged after their flush, since a staged write has not reached the operating system yet.
 *
 * Invariant: `#memory` holds the file's bytes from `#start` up to `#end`, as they will be after the next flush.
 */
import { invariant } from '../../common/invariant.ts';
import type { Task } from '../../common/task.ts';
import { totalLength } from '../../common/util/slices.ts';
import { codeOf } from '../../common/util/thrown.ts';
import type { DirectLimits } from '../limits.ts';
import type { DirectFile, Files, OpenFile } from '../platform.ts';
import { type LogWriter, writePieces } from './segment-files.ts';

const PASSING: readonly unknown[] = ['EMFILE', 'ENFILE', 'ENOMEM'];

const roundedUp = (bytes: number, unit: number): number => Math.ceil(bytes / unit) * unit;

/** Returns a system error, and rethrows any other. */
function asSystemError(error: unknown): Error {
  if (error instanceof Error && codeOf(error) !== undefined) return error;
  throw error;
}

interface WriteTarget {
  readonly file: OpenFile;
  readonly direct: DirectFile;
  /** A lower bound of the file's size. */
  size: number;
}

export class DirectLog implements LogWriter {
  readonly #memory: Buffer;
  readonly #limits: DirectLimits;
  /** The files with buffered writes that wait for `fdatasync`. */
  readonly #buffered = new Set<OpenFile>();
  #target: WriteTarget | undefined;
  #start = 0;
  #end = 0;
  #isStaged = false;
  #isFlushing = false;
  #isRefused = false;

  /** Returns undefined if the system has no aligned memory for direct writes. */
  static open(files: Files, limits: DirectLimits): DirectLog | undefined {
    const memory = files.alignedMemory(limits.stagedBytesMax + limits.growthBytes, limits.blockBytes);
    return memory && new DirectLog(memory, limits);
  }

  private constructor(memory: Buffer, limits: DirectLimits) {
    this.#memory = memory;
    this.#limits = limits;
  }

  write(file: OpenFile, pieces: readonly Buffer[], position: number): number {
    invariant(!this.#isFlushing, 'a log that is written directly is flushed after each append');
    const { stagedBytesMax, blockBytes } = this.#limits;
    const end = position + totalLength(pieces);
    const isNext = this.#target?.file === file && position === this.#end;
    const isShort = end - position <= stagedBytesMax - blockBytes;
    if (!isNext || !isShort || end - this.#start > stagedBytesMax) this.#spill();
    if (!isShort || this.#buffered.has(file) || !this.#aimAt(file, position)) {
      invariant(this.#target === undefined, 'no padding of a direct write covers an ordinary one');
      this.#buffered.add(file);
      return writePieces(file, pieces, position);
    }
    for (const piece of pieces) this.#end += piece.copy(this.#memory, this.#end - this.#start);
    this.#isStaged = true;
    return end;
  }

  *flush(file: OpenFile): Task {
    const target = this.#stagedFor(file);
    if (target !== undefined && this.#isWritten(target, yield* this.#write(target))) return;
    this.#buffered.delete(file);
    yield* file.flush();
  }

  flushNow(file: OpenFile): void {
    const target = this.#stagedFor(file);
    if (target !== undefined && this.#isWritten(target, this.#writeNow(target))) return;
    this.#buffered.delete(file);
    file.flushNow();
  }

  close(): void {
    const target = this.#target;
    this.#target = undefined;
    this.#isStaged = false;
    target?.direct.close();
  }

  #stagedFor(file: OpenFile): WriteTarget | undefined {
    return this.#isStaged && this.#target?.file === file ? this.#target : undefined;
  }

  *#write(target: WriteTarget): Task<number | Error> {
    this.#isFlushing = true;
    try {
      return yield* target.direct.write(this.#memory, this.#pad(target), this.#start);
    } catch (error) {
      return asSystemError(error);
    } finally {
      this.#isFlushing = false;
    }
  }

  #writeNow(target: WriteTarget): number | Error {
    try {
      return target.direct.writeNow(this.#memory, this.#pad(target), this.#start);
    } catch (error) {
      return asSystemError(error);
    }
  }

  /** Pads the staged bytes with zeros, and returns the length to write. */
  #pad({ size }: WriteTarget): number {
    const { growthBytes, blockBytes } = this.#limits;
    const length = roundedUp(this.#end, this.#end > size ? growthBytes : blockBytes) - this.#start;
    this.#memory.fill(0, this.#end - this.#start, length);
    return length;
  }

  /**
   * Whether a direct write has succeeded. If it was short or refused, the bytes are written through the page cache
   * instead, which also surfaces the error behind a short write.
   * @throws the system's error.
   */
  #isWritten(target: WriteTarget, written: number | Error): boolean {
    if (typeof written === 'number' && this.#start + written >= this.#end) {
      const start = this.#end - (this.#end % this.#limits.blockBytes);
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

  /** Writes the staged bytes through the page cache, and closes the direct descriptor. */
  #spill(): void {
    const file = this.#isStaged ? this.#target?.file : undefined;
    this.close();
    if (file === undefined) return;
    this.#buffered.add(file);
    writePieces(file, [this.#memory.subarray(0, this.#end - this.#start)], this.#start);
  }

  /** Prepares direct writes to `file` at `position`. Returns false if they are not possible. */
  #aimAt(file: OpenFile, position: number): boolean {
    if (this.#target !== undefined) return true;
    const kept = position % this.#limits.blockBytes;
    if (this.#isRefused || file.readNow(this.#memory.subarray(0, kept), position - kept) < kept) return false;
    const size = file.size();
    const direct = this.#opened(file);
    if (direct !== undefined) {
      this.#target = { file, direct, size };
      this.#start = position - kept;
      this.#end = position;
    }
    return direct !== undefined;
  }

  #opened(file: OpenFile): DirectFile | undefined {
    try {
      return file.openDirect();
    } catch (error) {
      if (codeOf(error) === undefined) throw error;
      this.#isRefused = !PASSING.includes(codeOf(error));
      return undefined;
    }
  }
}
