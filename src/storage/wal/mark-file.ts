/**
 * The file `flushed`, which records how far a store's log and tables are known to be durable (I10).
 *
 *      u32 checksum │ flush mark (`flush-mark.ts`) │ f64 last transaction of LMDB
 *
 * The file is overwritten in place, and never fsynced. So an update costs one system call, and the file is current
 * unless the power fails. A missing or invalid file is ignored.
 */
import { checksum } from '../../common/util/checksum.ts';
import { saysFull } from '../full-disk.ts';
import type { Files, OpenFile } from '../platform.ts';
import { FLUSH_MARK_BYTES, type FlushMark, flushMarkAt, putFlushMark } from './flush-mark.ts';
import { bytesOf } from './segment-files.ts';

export const MARK_FILE = 'flushed';

const LOG_AT = 4;
const TRANSACTION_AT = LOG_AT + FLUSH_MARK_BYTES;
const BYTES = TRANSACTION_AT + 8;

export interface Marks {
  readonly log: FlushMark;
  readonly transaction: number;
}

export class MarkFile {
  /** The marks that the last process has left. */
  readonly found: Marks | undefined;
  readonly #files: Files;
  readonly #bytes = Buffer.alloc(BYTES);
  readonly #summed = this.#bytes.subarray(LOG_AT);
  #file: OpenFile | undefined;

  constructor(files: Files) {
    this.#files = files;
    this.found = marksIn(files);
  }

  noteLog(mark: FlushMark): void {
    putFlushMark(this.#bytes, LOG_AT, mark);
    this.#write();
  }

  noteTransaction(transaction: number): void {
    this.#bytes.writeDoubleBE(transaction, TRANSACTION_AT);
    this.#write();
  }

  /** Rewrites the file, and recreates it if it was deleted. */
  renew(): void {
    if (this.#file?.isLost() === true) this.close();
    this.#write();
  }

  close(): void {
    this.#file?.close();
    this.#file = undefined;
  }

  #write(): void {
    this.#bytes.writeUInt32BE(checksum(this.#summed), 0);
    try {
      this.#file ??= this.#files.open(MARK_FILE);
      this.#file.write([this.#bytes], 0);
    } catch (error) {
      // Ignore a full disk: the old mark is still a valid lower bound, and the next flush tries again.
      if (!saysFull(error)) throw error;
    }
  }
}

function marksIn(files: Files): Marks | undefined {
  if (!files.has(MARK_FILE)) return undefined;
  const file = files.open(MARK_FILE);
  try {
    const bytes = bytesOf(file).subarray(0, BYTES);
    if (bytes.length < BYTES || checksum(bytes.subarray(LOG_AT)) !== bytes.readUInt32BE(0)) return undefined;
    return { log: flushMarkAt(bytes, LOG_AT), transaction: bytes.readDoubleBE(TRANSACTION_AT) };
  } finally {
    file.close();
  }
}
