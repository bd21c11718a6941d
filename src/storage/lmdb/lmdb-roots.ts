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
import { invariant } from '../../common/invariant.ts';
import type { FullDisk } from '../full-disk.ts';
import type { OpenFile } from '../platform.ts';
import type { Task } from '../task.ts';
import { writeAll } from '../whole-writes.ts';
import { PAGE_SIZE_AT } from './meta.ts';

/** What LMDB writes of a root page is in its first sector, so a power failure cannot leave half of it. */
const ROOT_BYTES = 512;

interface Root {
  readonly position: number;
  readonly bytes: Buffer;
}

export class LmdbRoots {
  readonly #file: OpenFile;
  readonly #pageSize: number;

  /** Call it when LMDB has opened or made the file. */
  constructor(file: OpenFile) {
    this.#file = file;
    this.#pageSize = this.#rootAt(0).bytes.readUInt32LE(PAGE_SIZE_AT);
  }

  /** Ends when both roots are on disk, which may be when a full disk has space again. */
  *settle(disk: FullDisk): Task {
    // Read the roots only once: a failed flush may drop them from the page cache, too.
    const roots = this.#read();
    yield* disk.attempt(() => {
      this.#write(roots);
      return this.#file.flush();
    });
  }

  /** Like `settle`, but blocks, and throws if the disk is full. */
  settleNow(): void {
    this.#write(this.#read());
    this.#file.flushNow();
  }

  close(): void {
    this.#file.close();
  }

  #read(): readonly Root[] {
    return [this.#rootAt(0), this.#rootAt(this.#pageSize)];
  }

  #rootAt(position: number): Root {
    const bytes = Buffer.alloc(ROOT_BYTES);
    const read = this.#file.readNow(bytes, position);
    invariant(read === ROOT_BYTES, 'an environment has two root pages');
    return { position, bytes };
  }

  #write(roots: readonly Root[]): void {
    for (const { position, bytes } of roots) writeAll(this.#file, [bytes], position);
  }
}
