/** Writes a dump to its temporary file, and moves it into place. A dump never takes disk space that a store needs. */
import { stat, statfs } from 'node:fs/promises';

import { reserveOf, spaceOf } from '../../../common/disk-space.ts';
import type { Log } from '../../../common/io/log.ts';
import { bytesText } from '../../../common/text/amounts.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import type { DumpFile } from '../backup-child.ts';
import type { Targets } from '../../../redis/frontend/saving/saver.ts';
import { type Places, SavedFiles } from './saved-files.ts';

/** The disk space that a dump leaves free, as a multiple of the reserve below which a slave refuses writes. */
const SPARE_RESERVES = 1.5;

/** Rejects if writing `bytes` would leave less than `spareBytes` free. */
export async function checkRoom(dir: string, bytes: number, spareBytes: number): Promise<void> {
  const { freeBytes } = spaceOf(await statfs(dir));
  if (spareBytes > 0 && freeBytes - bytes < spareBytes)
    throw new Error(
      `only ${bytesText(freeBytes)} of the disk are free, and writes need ${bytesText(spareBytes)}`,
    );
}

export class Publisher {
  readonly #places: Places;
  readonly #store: () => string;
  readonly #log: Log;

  /** `store` returns the id under which this server lists its own dumps. */
  constructor(places: Places, store: () => string, log: Log) {
    this.#places = places;
    this.#store = store;
    this.#log = log;
  }

  files(
    onKept = (path: string, kept: string): void => this.#log.info(`${path} is kept as ${kept}`),
  ): SavedFiles {
    return new SavedFiles(this.#places, this.#store(), {
      onKept,
      checkRoom: async (bytes) => checkRoom(this.#places.dir, bytes, await this.#spareBytes()),
    });
  }

  /** Publishes a dump, and logs the outcome. Resolves with the reason for a failure, or undefined on success. */
  async attempt(
    targets: Targets,
    signal: AbortSignal,
    write: (file: DumpFile) => Promise<void>,
  ): Promise<string | undefined> {
    const { dir } = this.#places;
    try {
      signal.throwIfAborted();
      await this.publish(targets, async (file) => {
        signal.throwIfAborted();
        await write(file);
        signal.throwIfAborted();
      });
      this.#log.info(`DB saved on disk, in ${dir}`);
      return undefined;
    } catch (error) {
      if (signal.aborted) return 'it was cancelled';
      this.#log.warn(`no dump was written to ${dir}: ${messageOf(error)}`);
      return messageOf(error);
    }
  }

  /** Has `write` fill the temporary file, and moves that into place. */
  async publish(targets: Targets, write: (file: DumpFile) => Promise<void>): Promise<void> {
    const files = this.files();
    // A crash may have left a temporary file.
    await files.removeTemporary();
    const file = {
      path: files.temporary,
      isPrivate: this.#places.isPrivate === true,
      spareBytes: await this.#spareBytes(),
      family: await files.family(),
    };
    await checkRoom(this.#places.dir, 0, file.spareBytes);
    try {
      await write(file);
      await files.publish(targets);
    } finally {
      await files.removeTemporary();
    }
  }

  async #spareBytes(): Promise<DumpFile['spareBytes']> {
    const { dir, home } = this.#places;
    if ((await stat(dir)).dev !== (await stat(home)).dev) return 0;
    return SPARE_RESERVES * reserveOf(spaceOf(await statfs(dir)).totalBytes);
  }
}
