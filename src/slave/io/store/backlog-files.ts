/** The files of the replication backlog (`log/backlog.ts`), in the directory of the store. */
import { existsSync, readdirSync, rm, rmSync, statfsSync } from 'node:fs';
import { join } from 'node:path';

import type { Log } from '../../../common/io/log.ts';
import { RateLimitedLog } from '../../../common/io/rate-limited-log.ts';
import { checkNotInUse } from '../../../storage/lmdb/io/directory-lock.ts';
import { writeAll } from '../../../storage/whole-writes.ts';
import { reserveOf, spaceOf } from '../../../common/disk-space.ts';
import { allocate } from '../../../common/util/large-buffers.ts';
import { slicesOf } from '../../../common/util/slices.ts';
import { codeOf, messageOf } from '../../../common/util/thrown.ts';
import type { BacklogFiles } from '../../log/backlog.ts';
import type { OpenFile } from '../../../storage/platform.ts';
import { openFile } from '../../../storage/io/node-files.ts';

const NAME = /^backlog\.\d+$/;

/**
 * The disk space that the backlog must leave free, as a multiple of the reserve (the free space below which client
 * writes are refused). The margin is needed because saving a dump is refused slightly above the reserve.
 */
const SPARE_RESERVES = 2;

/** Call before opening the store, which may need the space. */
export function removeEarlierBacklog(dir: string, log: Log): void {
  const names = existsSync(dir) ? readdirSync(dir).filter((name) => NAME.test(name)) : [];
  if (names.length > 0) checkNotInUse(dir);
  for (const name of names)
    try {
      rmSync(join(dir, name));
    } catch (error) {
      log.warn(`cannot delete an old replication backlog: ${messageOf(error)}`);
    }
}

export class BacklogOnDisk implements BacklogFiles {
  readonly #dir: string;
  readonly #lines: RateLimitedLog;

  constructor(dir: string, log: Log) {
    this.#dir = dir;
    this.#lines = new RateLimitedLog(log);
  }

  hasRoom(): boolean {
    const space = this.#attempt(() => spaceOf(statfsSync(this.#dir)));
    return space !== undefined && space.freeBytes > SPARE_RESERVES * reserveOf(space.totalBytes);
  }

  write(file: number, position: number, pieces: readonly Buffer[]): boolean {
    return (
      this.#with(file, position === 0 ? 'w' : 'r+', (open) => writeAll(open, pieces, position)) !== undefined
    );
  }

  read(file: number, position: number, length: number): Buffer | undefined {
    return this.#with(file, 'r', (open) => {
      const bytes = allocate(length);
      let done = 0;
      for (const slice of slicesOf(bytes)) done += open.readNow(slice, position + done);
      return done === length ? bytes : undefined;
    });
  }

  remove(file: number): void {
    rm(this.#pathOf(file), { force: true }, (error) => error && this.#warn(error));
  }

  #with<Result>(file: number, flags: string, use: (open: OpenFile) => Result): Result | undefined {
    return this.#attempt(() => {
      const open = openFile(this.#pathOf(file), flags);
      try {
        return use(open);
      } finally {
        open.close();
      }
    });
  }

  #attempt<Result>(work: () => Result): Result | undefined {
    try {
      return work();
    } catch (error) {
      if (codeOf(error) === undefined) throw error;
      this.#warn(error);
      return undefined;
    }
  }

  #warn(error: unknown): void {
    this.#lines.warn(`the replication backlog has failed, so a full sync may follow: ${messageOf(error)}`);
  }

  #pathOf(file: number): string {
    return join(this.#dir, `backlog.${file}`);
  }
}
