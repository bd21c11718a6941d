/**
 * SAVE and BGSAVE at the gateway of a `coordination-server`. A dump has the whole ring at one instant, and goes to
 * `dump.rdb` in this server's `--dir`. Dumps are written only on request, and no start loads them.
 */
import { resolve } from 'node:path';

import { idleClock } from '../../common/io/clock.ts';
import type { Log } from '../../common/io/log.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { type BackupJob, writeDumpFile } from '../../gateway/io/backup-child.ts';
import { Publisher } from '../../gateway/io/saving/publishing.ts';
import { Saver } from '../../redis/frontend/saving/saver.ts';

/** The names of the files, which are Redis' defaults. */
export const DUMP_NAMES = {
  dbfilename: 'dump.rdb',
  appendfilename: 'appendonly.aof',
  appenddirname: 'appendonlydir',
} as const;

interface RingDumpsDeps {
  readonly dir: string;
  /** The id of this server's directory. */
  readonly store: string;
  readonly job: () => BackupJob;
  readonly isFilling: () => boolean;
  readonly changes: () => number;
  readonly log: Log;
}

export class RingDumps {
  readonly saver: Saver;
  readonly #publisher: Publisher;
  readonly #log: Log;
  readonly #closed = new AbortController();
  #ended = Promise.resolve();

  constructor({ dir, store, job, isFilling, changes, log }: RingDumpsDeps) {
    const home = resolve(dir);
    this.#log = log;
    this.#publisher = new Publisher({ home, dir: home, isPrivate: true, ...DUMP_NAMES }, () => store, log);
    this.saver = new Saver(
      { points: [], isAppendOnly: false, hasName: true },
      {
        clock: idleClock,
        isFilling,
        changes,
        // No dump is written at a stop, so writes never pause for one.
        machines: 1,
        pauseWrites: () => () => undefined,
        write: (targets, _, then) => {
          const stopping = new AbortController();
          const signal = AbortSignal.any([stopping.signal, this.#closed.signal]);
          this.#ended = this.#publisher
            .attempt(targets, signal, (file) => writeDumpFile({ file, ...job() }, signal))
            .then(then);
          return () => stopping.abort();
        },
      },
    );
  }

  /** Finds the last dump, whose time LASTSAVE reports. */
  async open(): Promise<void> {
    const dump = await this.#publisher
      .files()
      .dump()
      .catch((error: unknown) => this.#log.warn(`cannot read the last dump: ${messageOf(error)}`));
    this.saver.begin({ savedAt: dump?.savedAt, changes: 0, files: 'behind' });
  }

  /** Cancels a dump that is being written. The previous one stays. */
  async close(): Promise<void> {
    this.#closed.abort();
    await this.#ended;
  }
}
