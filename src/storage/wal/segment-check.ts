/** Rereads a WAL segment in the background, a piece at a time, to detect commits that are damaged on disk (I14). */
import { RecordCheck } from '../../common/store/commit-record.ts';
import type { Task } from '../../common/task.ts';
import { codeOf } from '../../common/util/thrown.ts';
import { type EventLoop, type OpenFile, pause } from '../platform.ts';

/** Checking a piece takes less than a millisecond, and a whole segment about two seconds. */
const PIECE_BYTES = 131_072;
const PAUSE_MS = 15;

export interface SegmentPart {
  readonly file: OpenFile;
  /** How many bytes of the segment are on disk. */
  readonly length: number;
  /** False once the file may be reused for another segment, or closed. */
  isNeeded(): boolean;
}

export class SegmentCheck {
  readonly #loop: EventLoop;
  #reads = 0;

  constructor(loop: EventLoop) {
    this.#loop = loop;
  }

  /** Waits until no read is in flight. */
  *idle(): Task {
    while (this.#reads > 0) yield* pause(this.#loop, 1);
  }

  *isDamaged(part: SegmentPart): Task<boolean> {
    const records = new RecordCheck();
    for (let at = 0; at < part.length && part.isNeeded();) {
      const piece = yield* this.#read(part.file, at, Math.min(PIECE_BYTES, part.length - at));
      if (piece.length === 0 || !records.take(piece)) return part.isNeeded();
      at += piece.length;
      yield* pause(this.#loop, PAUSE_MS, 'background');
    }
    return !records.isBetweenRecords && part.isNeeded();
  }

  *#read(file: OpenFile, position: number, length: number): Task<Buffer> {
    const bytes = Buffer.alloc(length);
    this.#reads += 1;
    try {
      return bytes.subarray(0, yield* file.read(bytes, position));
    } catch (error) {
      if (codeOf(error) === 'EIO') return Buffer.alloc(0);
      throw error;
    } finally {
      this.#reads -= 1;
    }
  }
}
