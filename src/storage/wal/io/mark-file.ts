/**
 * The file `flushed`: up to where the log and the tables of a store were on disk (I10).
 *
 *      u32 checksum │ flush mark (`flush-mark.ts`) │ f64 last transaction of LMDB
 *
 * It is overwritten in place, and never flushed. So it costs one system call, and is exact unless the power fails. A file
 * that is missing or invalid says nothing. Earlier versions leave it as it is.
 */
import { closeSync, constants, fstatSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';

import { checksum } from '../../../common/util/checksum.ts';
import { codeOf } from '../../../common/util/thrown.ts';
import { FLUSH_MARK_BYTES, type FlushMark, flushMarkAt, putFlushMark } from '../flush-mark.ts';
import { saysFull } from '../../io/full-disk.ts';

export const MARK_FILE = 'flushed';

const LOG_AT = 4;
const TRANSACTION_AT = LOG_AT + FLUSH_MARK_BYTES;
const BYTES = TRANSACTION_AT + 8;

export interface Marks {
  readonly log: FlushMark;
  readonly transaction: number;
}

export class MarkFile {
  /** What the last process has left. */
  readonly found: Marks | undefined;
  readonly #path: string;
  readonly #bytes = Buffer.alloc(BYTES);
  readonly #summed = this.#bytes.subarray(LOG_AT);
  #fd: number | undefined;

  constructor(dir: string) {
    this.#path = join(dir, MARK_FILE);
    this.found = marksIn(this.#path);
  }

  noteLog(mark: FlushMark): void {
    putFlushMark(this.#bytes, LOG_AT, mark);
    this.#write();
  }

  noteTransaction(transaction: number): void {
    this.#bytes.writeDoubleBE(transaction, TRANSACTION_AT);
    this.#write();
  }

  /** Writes the file again, also if somebody has deleted it. */
  renew(): void {
    if (this.#fd !== undefined && fstatSync(this.#fd).nlink === 0) this.close();
    this.#write();
  }

  close(): void {
    if (this.#fd !== undefined) closeSync(this.#fd);
    this.#fd = undefined;
  }

  #write(): void {
    this.#bytes.writeUInt32BE(checksum(this.#summed), 0);
    try {
      this.#fd ??= openSync(this.#path, constants.O_WRONLY | constants.O_CREAT, 0o600);
      writeSync(this.#fd, this.#bytes, 0, BYTES, 0);
    } catch (error) {
      // The old mark is still true, and the next flush tries again.
      if (!saysFull(error)) throw error;
    }
  }
}

function marksIn(path: string): Marks | undefined {
  try {
    const bytes = readFileSync(path).subarray(0, BYTES);
    if (bytes.length < BYTES || checksum(bytes.subarray(LOG_AT)) !== bytes.readUInt32BE(0)) return undefined;
    return { log: flushMarkAt(bytes, LOG_AT), transaction: bytes.readDoubleBE(TRANSACTION_AT) };
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return undefined;
    throw error;
  }
}
