/**
 * Makes LMDB's two meta pages (the *roots*) durable after each transaction.
 *
 *      data.mdb   │ root of even transactions │ root of odd ones │ …
 *
 * LMDB can sync them itself, but uses a second file descriptor for that. Linux reports a writeback error once to every
 * descriptor of a file (fsync(2), NOTES; `errseq_t`). So a full-disk error that LMDB has already handled for the data
 * pages would be reported again for the next root. LMDB would then panic, and reject all operations until the process
 * exits.
 *
 * A failed flush may discard the dirty pages, and the next flush then succeeds without them. So the roots are rewritten
 * before each flush. No transaction may begin until the flush succeeds: it could overwrite pages that the last durable
 * root still refers to.
 */
import { invariant } from '../../common/invariant.ts';
import type { Task } from '../../common/task.ts';
import type { FullDisk } from '../full-disk.ts';
import type { OpenFile } from '../platform.ts';
import { writeAll } from '../whole-writes.ts';
import { PAGE_SIZE_AT } from './meta.ts';

/** LMDB writes only within the first sector of a root page, so a power failure cannot tear the write. */
const ROOT_BYTES = 512;

interface Root {
  readonly position: number;
  readonly bytes: Buffer;
}

export class LmdbRoots {
  readonly #file: OpenFile;
  readonly #pageSize: number;

  /** LMDB must already have opened or created the file. */
  constructor(file: OpenFile) {
    this.#file = file;
    this.#pageSize = this.#rootAt(0).bytes.readUInt32LE(PAGE_SIZE_AT);
  }

  /** Returns when both roots are on disk. On a full disk, waits for space. */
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
