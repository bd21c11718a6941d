/**
 * Makes the root pages of an LMDB environment durable, after the transaction that has written one.
 *
 *      data.mdb   │ root of even transactions │ root of odd ones │ …
 *
 * LMDB can do this itself, through a descriptor of its own. But Linux tells each descriptor of a file once that something
 * could not be flushed (fsync(2), NOTES; `errseq_t`). So a full disk that LMDB has heard of with the pages, and has coped
 * with, would come up again with the next root. Then LMDB refuses everything until the process ends.
 *
 * A flush that has failed may have dropped what it was to write, and the next one says nothing of it. So a root is written
 * again before each flush. No transaction may begin before: with two roots lost, it would overwrite what the last durable
 * one refers to.
 */
import { closeSync, constants, fdatasync, fdatasyncSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';

import { invariant } from '../../../common/invariant.ts';
import { PAGE_SIZE_AT } from '../meta.ts';
import type { FullDisk } from '../../io/full-disk.ts';
import { writeAll } from '../../wal/io/whole-writes.ts';

/** What LMDB writes of a root page is in its first sector, so a power failure cannot leave half of it. */
const ROOT_BYTES = 512;

interface Root {
  readonly position: number;
  readonly bytes: Buffer;
}

export class LmdbRoots {
  readonly #fd: number;
  readonly #pageSize: number;

  /** Call it when LMDB has opened or made the file. */
  constructor(dir: string) {
    this.#fd = openSync(join(dir, 'data.mdb'), constants.O_RDWR);
    this.#pageSize = this.#rootAt(0).bytes.readUInt32LE(PAGE_SIZE_AT);
  }

  /** Resolves when both roots are on disk, which may be when a full disk has space again. */
  async settle(disk: FullDisk): Promise<void> {
    // Read only once: what was dropped may be gone from memory, too.
    const roots = this.#read();
    const write = async (): Promise<void> => {
      this.#write(roots);
      await this.#flush();
    };
    try {
      await write();
    } catch (error) {
      await disk.retry(error, write);
    }
  }

  /** The same, but blocks, and throws if the disk is full. */
  settleNow(): void {
    this.#write(this.#read());
    fdatasyncSync(this.#fd);
  }

  close(): void {
    closeSync(this.#fd);
  }

  #read(): readonly Root[] {
    return [this.#rootAt(0), this.#rootAt(this.#pageSize)];
  }

  #rootAt(position: number): Root {
    const bytes = Buffer.alloc(ROOT_BYTES);
    const read = readSync(this.#fd, bytes, 0, ROOT_BYTES, position);
    invariant(read === ROOT_BYTES, 'an environment has two root pages');
    return { position, bytes };
  }

  #flush(): Promise<void> {
    return new Promise((resolve, reject) => {
      fdatasync(this.#fd, (error) => {
        if (error === null) resolve();
        else reject(error);
      });
    });
  }

  #write(roots: readonly Root[]): void {
    for (const { position, bytes } of roots) writeAll(this.#fd, [bytes], position);
  }
}
