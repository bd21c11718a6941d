/**
 * Buffers the parts of one large value until the last part arrives, since a dump stores a value's length before its
 * elements.
 *
 * The first parts stay in memory, and the others go to a temporary file. Backups are often piped in order to encrypt
 * them, so that file is unlinked, and encrypted with a key that only this process knows. If the file cannot be written,
 * the rest stays in memory, too.
 */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import type { FileHandle } from 'node:fs/promises';

import { UsageError } from '../../client/errors.ts';
import { orUsage } from './files.ts';
import { openTemporary, temporaryName } from './kept-source.ts';

const HELD_BYTES_MAX = 16 << 20;

const CIPHER = 'aes-256-ctr';

export class BufferedParts {
  /** For each part: its bytes if it is in memory, or its length if it is in the file. */
  readonly #parts: (Buffer | number)[] = [];
  readonly #secret = [randomBytes(32), randomBytes(16)] as const;
  readonly #cipher = createCipheriv(CIPHER, ...this.#secret);
  readonly #complain: (line: string) => void;
  #roomBytes: number;
  #file: FileHandle | undefined;

  constructor(complain: (line: string) => void, heldBytesMax = HELD_BYTES_MAX) {
    this.#complain = complain;
    this.#roomBytes = heldBytesMax;
  }

  async add(part: Buffer): Promise<void> {
    this.#roomBytes -= part.length;
    this.#parts.push(this.#roomBytes < 0 && (await this.#write(part)) ? part.length : part);
  }

  /** Yields the parts in the order in which they were added. */
  async *read(): AsyncGenerator<Buffer> {
    const decipher = createDecipheriv(CIPHER, ...this.#secret);
    let at = 0;
    for (const part of this.#parts) {
      yield typeof part === 'number' ? decipher.update(await this.#readAt(at, part)) : part;
      if (typeof part === 'number') at += part;
    }
  }

  async close(): Promise<void> {
    await this.#file?.close();
  }

  /** Returns whether the part could be written to the file. */
  async #write(part: Buffer): Promise<boolean> {
    try {
      this.#file ??= await openTemporary();
      await orUsage(temporaryName(), this.#file.appendFile(this.#cipher.update(part)));
      return true;
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      this.#complain(`a large value is held in memory: ${error.message}`);
      this.#roomBytes = Infinity;
      return false;
    }
  }

  async #readAt(at: number, length: number): Promise<Buffer> {
    const bytes = Buffer.allocUnsafe(length);
    const read = this.#file && (await orUsage(temporaryName(), this.#file.read(bytes, 0, length, at)));
    if (read?.bytesRead !== length) throw new UsageError(`${temporaryName()}: it has become shorter`);
    return bytes;
  }
}
