/**
 * The I/O layer of `saver.ts`: writes a dump and moves it into place. Dumps run in the same kind of child process as
 * `redis-cli --rdb`, to spare this thread and heap. Only the dump at shutdown runs here, since it cannot wait for a
 * process to start.
 */
import { once } from 'node:events';
import { stat, statfs } from 'node:fs/promises';

import { idleClock } from '../../../common/io/clock.ts';
import type { Log } from '../../../common/io/log.ts';
import { keepsExpired } from '../../../common/move.ts';
import { spaceOf } from '../../../common/disk-space.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { type BackupJob, type DumpFile, writeDumpFile } from '../../../gateway/io/backup-child.ts';
import type { Live } from '../../../redis/settings/settings.ts';
import { reserveOf } from '../../../slave/io/disk-space.ts';
import type { RunningSlave } from '../../../slave/io/running-slave.ts';
import type { RedisSettings } from '../../config/redis-settings.ts';
import type { OwnClient } from '../../io/own-client.ts';
import { Saver, type Targets } from '../saver.ts';
import { pointsIn } from '../schedule.ts';
import { checkRoom } from './dump-sink.ts';
import { type Places, SavedFiles } from './saved-files.ts';

/** The disk space that a dump leaves free, as a multiple of the reserve below which the slave refuses writes. */
const SPARE_RESERVES = 1.5;

/** The time limit for the dump at shutdown: half of the time allowed for stopping. */
const AT_STOP_MS = 4_000;

/** How long a dump waits for the cluster to answer. This is longer than any failover. */
const READABLE_MS = 10_000;

/** The server components that dumps need. They are attached later, since they start after `Saves` is created. */
export interface SaveDeps {
  readonly clients: RunningSlave['clients'];
  readonly job: () => BackupJob;
  readonly client: (signal: AbortSignal) => OwnClient;
  /** Called before each dump. */
  readonly onDump: () => Promise<void>;
}

interface Start {
  readonly isNew: boolean;
  /** Whether the cluster's data has just come from this machine's files. */
  readonly isLoaded: boolean;
  /** Whether this server had Redis data files waiting to be loaded when it started. */
  readonly wasPending: boolean;
  /** The change count before the first client write. */
  readonly changes: number;
}

interface Options {
  readonly places: Places;
  readonly redis: RedisSettings;
  readonly machines: number;
  readonly log: Log;
}

export class Saves {
  readonly saver: Saver;
  readonly #options: Options;
  #source: SaveDeps | undefined;
  #current: AbortController | undefined;
  #ended: Promise<void> | undefined;

  constructor(options: Options) {
    const { redis, machines } = options;
    this.#options = options;
    const settings = {
      points: pointsIn(redis.save),
      isAppendOnly: redis.appendonly === 'yes',
      hasName: redis.dbfilename !== '',
    };
    this.saver = new Saver(settings, {
      clock: idleClock,
      machines,
      changes: () => this.#source?.clients.forDumps.changes() ?? 0,
      isFilling: () => {
        const dataset = this.#source?.clients.dataset;
        return dataset === undefined || dataset.isLoading || keepsExpired(dataset.move);
      },
      write: (targets, isLast, then) => {
        const stopping = new AbortController();
        this.#current = stopping;
        this.#ended = this.#attempt(targets, isLast, stopping.signal).then(then);
        return () => stopping.abort();
      },
      pauseWrites: () => this.#source?.clients.forDumps.pauseWrites() ?? (() => undefined),
    });
  }

  /** The settings that CONFIG SET can change. */
  get live(): Readonly<Record<string, Live>> {
    const { saver } = this;
    return {
      save: { apply: (value) => void (saver.settings.points = pointsIn(value)) },
      appendonly: { apply: (value) => saver.setAppendOnly(value === 'yes') },
    };
  }

  attach(source: SaveDeps): void {
    this.#source = source;
  }

  /** Starts the schedule of dumps. Call this once the cluster serves commands. */
  async begin({ isNew, isLoaded, wasPending, changes }: Start): Promise<void> {
    const dump = await this.#lookAround(isNew).catch((error: unknown) => {
      this.#options.log.warn(`cannot read the dump in ${this.#options.places.dir}: ${messageOf(error)}`);
    });
    if (isLoaded) return this.saver.begin({ changes, savedAt: undefined, files: 'current' });
    const isForeign = wasPending || dump?.isOwn === false;
    const files = isForeign ? 'foreign' : isNew ? 'current' : 'behind';
    this.saver.begin({ changes, files, savedAt: dump?.savedAt });
  }

  /** Writes the shutdown dump, if one is needed and the cluster can still be read. Gives up after `AT_STOP_MS`. */
  async end(hasSteppedDown: boolean): Promise<void> {
    const isServing = hasSteppedDown || this.#options.machines === 1;
    const { saver } = this;
    if (!saver.needsLast) return;
    const isDone =
      isServing &&
      (await new Promise<boolean>((resolve) => {
        saver.saveAtStop(resolve);
        idleClock.after(AT_STOP_MS, () => resolve(false));
      }));
    this.#current?.abort();
    await this.#ended;
    if (!isDone)
      this.#options.log.warn(
        `the dump in ${this.#options.places.dir} lacks the latest writes, which only the store has: SHUTDOWN SAVE waits for a last dump`,
      );
  }

  async #lookAround(isNew: boolean): ReturnType<SavedFiles['dump']> {
    const warn = (path: string, kept: string): void =>
      this.#options.log.warn(
        `${path} is not loaded over this machine's data, and is kept as ${kept}. It may be older than the cluster's data: if it is a backup that you want back, see "piazza-client restore --help"`,
      );
    const files = this.#filesOf(this.#needed, isNew ? undefined : warn);
    await files.keepDump().catch((error: unknown) => {
      this.#options.log.warn(
        `cannot back up the existing dump now; it will be backed up when it is replaced: ${messageOf(error)}`,
      );
    });
    return files.dump();
  }

  get #needed(): SaveDeps {
    if (this.#source === undefined) throw new Error('the server has not started yet');
    return this.#source;
  }

  #filesOf({ clients }: SaveDeps, onKept?: (path: string, kept: string) => void): SavedFiles {
    const { places, log } = this.#options;
    return new SavedFiles(places, clients.forDumps.storeId, {
      onKept: onKept ?? ((path, kept) => log.info(`${path} is kept as ${kept}`)),
      checkRoom: async (bytes) => checkRoom(places.dir, bytes, await this.#spareBytes()),
    });
  }

  /** Resolves with the reason for a failure, or undefined on success. */
  async #attempt(targets: Targets, isLast: boolean, signal: AbortSignal): Promise<string | undefined> {
    const { places, log } = this.#options;
    try {
      await this.#write(targets, isLast, signal);
      log.info(`DB saved on disk, in ${places.dir}`);
      return undefined;
    } catch (error) {
      if (signal.aborted) return 'it was cancelled';
      log.warn(`no dump was written to ${places.dir}: ${messageOf(error)}`);
      return messageOf(error);
    }
  }

  async #write(targets: Targets, isLast: boolean, signal: AbortSignal): Promise<void> {
    const source = this.#needed;
    const files = this.#filesOf(source);
    // A crash may have left a temporary file.
    await files.removeTemporary();
    const file = {
      path: files.temporary,
      spareBytes: await this.#spareBytes(),
      family: await files.family(),
    };
    await checkRoom(this.#options.places.dir, 0, file.spareBytes);
    if (this.#options.machines > 1) await untilReadable(source, signal);
    await untilAborted(source.onDump(), signal);
    try {
      await (isLast ? source.client(signal).save(file) : writeDumpFile({ file, ...source.job() }, signal));
      signal.throwIfAborted();
      await files.publish(targets);
    } finally {
      await files.removeTemporary();
    }
  }

  async #spareBytes(): Promise<DumpFile['spareBytes']> {
    const { dir, home } = this.#options.places;
    if ((await stat(dir)).dev !== (await stat(home)).dev) return 0;
    return SPARE_RESERVES * reserveOf(spaceOf(await statfs(dir)).totalBytes);
  }
}

/**
 * Fails early if the cluster does not answer. The dump itself would wait for minutes, which suits a failover but not a
 * lost quorum.
 */
async function untilReadable({ client }: SaveDeps, signal: AbortSignal): Promise<void> {
  const late = AbortSignal.timeout(READABLE_MS);
  try {
    await client(AbortSignal.any([signal, late])).withContext(({ cluster, call }) =>
      cluster.command(['DBSIZE'], { ...call, purpose: 'read' }),
    );
  } catch (error) {
    if (!late.aborted) throw error;
    throw new Error(`the cluster has not answered for ${READABLE_MS} ms: see piazza-client status`, {
      cause: error,
    });
  }
}

async function untilAborted(work: Promise<void>, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  await Promise.race([work, once(signal, 'abort')]);
  signal.throwIfAborted();
}
