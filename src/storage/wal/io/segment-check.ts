/** Reads a segment file again while the store runs, a piece at a time, and checks its commits (I14). */
import { read } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';

import { codeOf } from '../../../common/util/thrown.ts';
import { RecordCheck } from '../../../common/store/commit-record.ts';
import type { SegmentFile } from './segment-files.ts';

/** Checking a piece takes less than a millisecond, and a whole segment about two seconds. */
const PIECE_BYTES = 131_072;
const PAUSE_MS = 15;

export interface Part {
  readonly file: SegmentFile;
  /** So much of it is on disk. */
  readonly length: number;
  /** False once the file may be written from its start again, or closed. */
  isNeeded(): boolean;
}

export class SegmentCheck {
  /** Resolves when no read is under way. */
  idle: Promise<unknown> = Promise.resolve();

  async isDamaged(part: Part): Promise<boolean> {
    const records = new RecordCheck();
    for (let at = 0; at < part.length && part.isNeeded();) {
      const piece = await this.#read(part.file, at, Math.min(PIECE_BYTES, part.length - at));
      if (piece.length === 0 || !records.take(piece)) return part.isNeeded();
      at += piece.length;
      await pause(PAUSE_MS, undefined, { ref: false });
    }
    return !records.isBetweenRecords && part.isNeeded();
  }

  async #read({ fd }: SegmentFile, position: number, length: number): Promise<Buffer> {
    const reading = promisify(read)(fd, Buffer.alloc(length), 0, length, position);
    this.idle = Promise.allSettled([reading]);
    try {
      const { buffer, bytesRead } = await reading;
      return buffer.subarray(0, bytesRead);
    } catch (error) {
      if (codeOf(error) === 'EIO') return Buffer.alloc(0);
      throw error;
    }
  }
}
