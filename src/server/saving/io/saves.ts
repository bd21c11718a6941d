/**
 * The dumps of `piazza-server`, for its `Saver`: writes a dump and moves it into place. Dumps run in the same kind of child process as
 * `redis-cli --rdb`, to spare this thread and heap. Only the dump at shutdown runs here, since an upgrade may have
 * replaced the child's program by then. It is read from the cluster, or from the store of the stopped slave.
 */
import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';

import { RefusedError } from '../../../client/errors.ts';
import { idleClock, now } from '../../../common/io/clock.ts';
import type { Log } from '../../../common/io/log.ts';
import { TOO_MANY_BACKUPS } from '../../../common/message/snapshot.ts';
import { keepsExpired } from '../../../common/move.ts';
import type { Instant } from '../../../common/time.ts';
import { messageOf } from '../../../common/util/thrown.ts';
import { type BackupJob, type DumpFile, writeDumpFile } from '../../../gateway/io/backup-child.ts';
import { Publisher } from '../../../gateway/io/saving/publishing.ts';
import type { Places, SavedFiles } from '../../../gateway/io/saving/saved-files.ts';
import { Saver, type Targets } from '../../../redis/frontend/saving/saver.ts';
import { pointsIn } from '../../../redis/frontend/saving/schedule.ts';
import type { Live } from '../../../redis/settings/settings.ts';
import type { RunningSlave } from '../../../slave/io/running-slave.ts';
import type { WholeCopy } from '../../../slave/serving/backup/whole-copy.ts';
import type { RedisSettings } from '../../config/redis-settings.ts';
import type { OwnClient } from '../../io/own-client.ts';
import { hasContent } from '../../loading/io/later-files.ts';
import type { RedisFiles } from '../../loading/io/redis-files.ts';
import { writeStoreDump } from './store-dump.ts';

/** How long the cluster may be silent during the dump at shutdown: longer than a usual failover. */
const SILENCE_MS_MAX = 3_000;
const ASK_EVERY_MS = 250;

/** How long the dump at shutdown waits for other dumps and backups, since a slave serves only a few at once. */
const TURN_MS_MAX = 3_600_000;

/** How long a dump waits for the cluster to answer. This is longer than any failover. */
const READABLE_MS = 10_000;

/** The server components that dumps need. They are attached later, since they start after `Saves` is created. */
export interface SaveDeps {
  readonly clients: RunningSlave['clients'];
  readonly files: Pick<RedisFiles, 'unwritten' | 'findPutBack'>;
  readonly job: () => BackupJob;
  readonly client: (signal: AbortSignal) => OwnClient;
  /** Called before each dump from the cluster. */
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

/** Refuses an empty dump in the place of files that the next start loads. The stop needs no such dump. */
class WaitingFiles extends Error {
  override readonly name = 'WaitingFiles';
}

export class Saves {
  readonly saver: Saver;
  readonly #options: Options;
  readonly #publisher: Publisher;
  #source: SaveDeps | undefined;
  /** Ends all dumps from the cluster, once the stop has given that up. */
  readonly #unreadable = new AbortController();
  #ended: Promise<void> | undefined;
  /** While the shutdown dump is owed: the instant before which it must have every write. */
  #owedSince: Instant | undefined;
  /** Whether SHUTDOWN NOSAVE has left changes out of the dump, which is how a Redis is taken back to its dump. */
  #isDumpWanted = false;

  constructor(options: Options) {
    const { places, redis, machines, log } = options;
    this.#options = options;
    this.#publisher = new Publisher(places, () => this.#needed.clients.forDumps.storeId, log);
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
        const signal = AbortSignal.any([stopping.signal, this.#unreadable.signal]);
        this.#ended = this.#attempt(targets, isLast, signal).then(then);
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

  /** Ends the schedule. If `why` is a signal, its `shutdown-on-…` directive decides on the shutdown dump. */
  stop(why: string): void {
    const name = (['shutdown-on-sigint', 'shutdown-on-sigterm'] as const).find(
      (one) => one === `shutdown-on-${why.toLowerCase()}`,
    );
    const flags = name === undefined ? [] : this.#options.redis[name].split(' ');
    this.#source?.files.unwritten.update();
    this.#isDumpWanted = this.saver.isLeftUnsaved;
    this.saver.stop((['save', 'nosave'] as const).find((flag) => flags.includes(flag)));
  }

  get isLastDue(): boolean {
    return this.saver.needsLast;
  }

  /** Reads the shutdown dump from the cluster, if one is needed. Call this when the clients have been dismissed. */
  async beforeStop(): Promise<void> {
    if (!this.isLastDue) return;
    this.#needed.clients.forDumps.dropUnanswered();
    this.#owedSince = now();
    if (await this.#saveFromCluster()) this.#owedSince = undefined;
  }

  /**
   * Reads the shutdown dump from the store of the stopped slave, if the cluster has not given it. Resolves with a
   * message for the user unless that dump is written, and is sure to be complete.
   */
  async afterStop(hasSteppedDown: boolean): Promise<string | undefined> {
    const failure = await this.#saveOwed(hasSteppedDown);
    if (this.#isDumpWanted) await this.#disownDump();
    return failure;
  }

  /** The next start then copies the dump, and says how to restore it. */
  async #disownDump(): Promise<void> {
    await this.#ended;
    await this.#publisher
      .files()
      .disownDump()
      .catch((error: unknown) => {
        this.#options.log.warn(`the next dump may replace the last one without a copy: ${messageOf(error)}`);
      });
  }

  async #saveOwed(hasSteppedDown: boolean): Promise<string | undefined> {
    if (this.#owedSince === undefined) return undefined;
    const { dir } = this.#options.places;
    const { forDumps } = this.#needed.clients;
    const copy = hasSteppedDown ? undefined : forDumps.wholeCopy();
    const failure =
      copy === undefined ? 'this machine lacks a current replica' : await this.#saveFromStore(copy);
    if (failure !== undefined)
      return `no last dump was written to ${dir}: ${failure}. An earlier dump there may lack writes, which the cluster's stores have`;
    return forDumps.wasCurrent(this.#owedSince)
      ? undefined
      : `the last dump in ${dir} may lack writes: it is from this machine's replica, and the other machines were out of reach. If they were running, take the dump of one of them`;
  }

  /** Takes as long as it must, while the cluster answers. */
  async #saveFromCluster(): Promise<boolean> {
    const ended = new AbortController();
    const watch = untilUnreadable(this.#needed, ended.signal).then(() => this.#unreadable.abort());
    const isDone = await new Promise<boolean>((resolve) => this.saver.saveAtStop(resolve));
    ended.abort();
    await watch;
    return isDone;
  }

  /** Resolves with the reason for a failure, or undefined on success. */
  async #saveFromStore(copy: WholeCopy): Promise<string | undefined> {
    const { places, log } = this.#options;
    // A client's SAVE may still wait for the cluster, and has the same temporary file.
    this.#unreadable.abort();
    await this.#ended;
    try {
      await this.#publisher.publish(this.saver.lastTargets, async (file) => {
        const { redisVersion } = this.#needed.clients.settings;
        await writeStoreDump(file, { ...copy, home: places.home, redisVersion, log });
        await this.#admit(file);
      });
      log.info(`DB saved on disk, in ${places.dir}, from this machine's replica`);
      return undefined;
    } catch (error) {
      return error instanceof WaitingFiles ? undefined : messageOf(error);
    }
  }

  async #lookAround(isNew: boolean): ReturnType<SavedFiles['dump']> {
    const warn = (path: string, kept: string): void =>
      this.#options.log.warn(
        `${path} is not loaded over this machine's data, and is kept as ${kept}. It may be older than the cluster's data: if you want it back, run "piazza-client restore --merge replace ${kept}", after FLUSHALL if no other keys are to stay`,
      );
    const files = this.#publisher.files(isNew ? undefined : warn);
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

  /** Resolves with the reason for a failure, or undefined on success. */
  async #attempt(targets: Targets, isLast: boolean, signal: AbortSignal): Promise<string | undefined> {
    const seen = { isNeedless: false };
    const failure = await this.#publisher.attempt(targets, signal, (file) =>
      this.#write(file, isLast, signal).catch((error: unknown) => {
        seen.isNeedless = isLast && error instanceof WaitingFiles;
        throw error;
      }),
    );
    return seen.isNeedless ? undefined : failure;
  }

  async #write(file: DumpFile, isLast: boolean, signal: AbortSignal): Promise<void> {
    const source = this.#needed;
    if (this.#options.machines > 1) await untilReadable(source, signal, READABLE_MS);
    await untilAborted(source.onDump(), signal);
    await (isLast ? this.#saveInTurn(file, signal) : writeDumpFile({ file, ...source.job() }, signal));
    await this.#admit(file);
  }

  /** Call this before a complete dump gets its name. @throws WaitingFiles */
  async #admit(file: DumpFile): Promise<void> {
    const { unwritten, findPutBack } = this.#needed.files;
    unwritten.update();
    if (!unwritten.isSet) return;
    if (await hasContent(file.path, false)) return unwritten.remove();
    const path = await findPutBack();
    if (path !== undefined)
      throw new WaitingFiles(`${path} is loaded at the next start, since this store was never written to`);
  }

  /** Each attempt begins anew, since dumps that kept some snapshots while waiting could block each other. */
  async #saveInTurn(file: DumpFile, signal: AbortSignal): Promise<void> {
    const end = now() + TURN_MS_MAX;
    for (let tries = 1; ; tries += 1) {
      try {
        return await this.#needed.client(signal).save(file);
      } catch (error) {
        if (!(error instanceof RefusedError && error.message === TOO_MANY_BACKUPS) || now() > end)
          throw error;
      }
      if (tries === 1) this.#options.log.info('the last dump waits for other dumps or backups to finish');
      await pause(ASK_EVERY_MS * (1 + Math.random()), undefined, { signal });
    }
  }
}

/**
 * Fails early if the cluster does not answer. The dump itself would wait for minutes, which suits a failover but not a
 * lost quorum. DBSIZE would be a cut, which holds all writes and needs all partitions open at once.
 */
async function untilReadable({ client }: SaveDeps, signal: AbortSignal, withinMs: number): Promise<void> {
  const late = AbortSignal.timeout(withinMs);
  try {
    await client(AbortSignal.any([signal, late])).withContext(({ cluster, call }) =>
      cluster.command(['PIAZZA', 'KEYSPACE'], { ...call, purpose: 'read' }),
    );
  } catch (error) {
    if (!late.aborted) throw error;
    throw new Error(`the cluster has not answered for ${withinMs} ms: see piazza-client status`, {
      cause: error,
    });
  }
}

/** Resolves when the cluster does not answer, or `signal` is aborted. */
async function untilUnreadable(source: SaveDeps, signal: AbortSignal): Promise<void> {
  try {
    for (;;) {
      await untilReadable(source, signal, SILENCE_MS_MAX);
      await pause(ASK_EVERY_MS, undefined, { signal });
    }
  } catch {
    // Whatever has failed, the dump that waits for the cluster has its own outcome.
  }
}

async function untilAborted(work: Promise<void>, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  await Promise.race([work, once(signal, 'abort')]);
  signal.throwIfAborted();
}
