/**
 * `piazza-archive run`: finds where to resume, and runs all tasks until it is stopped. The *spool* is the local
 * directory in which log segments wait for upload.
 *
 *     recorder ─► spool ─► upload ─► bucket ◄─ base backups and retention (`maintenance.ts`) ─► a report to the cluster
 */
import type { Log } from '../../common/io/log.ts';
import type { ArchiveView } from '../../common/message/archive.ts';
import { durationText } from '../../common/text/amounts.ts';
import { RefusedError } from '../../client/errors.ts';
import { showsNoLibraries, textsOf } from '../../transfer/cluster/dumped-libraries.ts';
import { usersOf } from '../../transfer/cluster/dumped-users.ts';
import { redisVersionOf } from '../../transfer/cluster/redis-version.ts';
import type { Context } from '../../transfer/context.ts';
import { leftOut, type Omission, unverified } from '../../transfer/omission.ts';
import { ArchiveError } from '../error.ts';
import { CLOCK_ERROR_MS_MAX, segmentShape, type Settings } from '../objects.ts';
import type { ArchiveSegment } from '../segment-tree.ts';
import { troubleLineOf } from '../problems.ts';
import type { Archive } from './archive.ts';
import { isIntact, unseal } from './envelope.ts';
import type { Gateways } from './gateways.ts';
import { isPassing, type RetryLoops } from './loops.ts';
import { segmentName } from './names.ts';
import { Recorder, type Resumed } from './recorder.ts';
import type { Owner, UploadSpool } from './spool.ts';
import { type Schedule, Maintenance } from './maintenance.ts';

const UPLOAD_LOOK_MS = 50;
const REPORT_MS = 1_000;
const SETTINGS_MS = 5_000;
const BUCKET_RULES_MS = 300_000;

/**
 * The minimum interval at which unchanged ACL users and functions are archived again. Several archivers may share an
 * archive. A restore that starts in another archiver's segments, and continues in ours, would otherwise keep the
 * possibly outdated users and functions from there.
 */
const REPEAT_MS_MIN = 30_000;
const REPEAT_MS_PER_BYTE = 1;

/**
 * If the spool is empty at startup, only segments this recent are listed at first, since the full listing may be long.
 */
const RECENT_MS = 3_600_000;

/**
 * How long to wait for the bucket at startup before resuming from the spool alone. The upload task then reports the
 * bucket's errors.
 */
const BUCKET_MS = 2_000;

/** How long a shutdown waits for uploads. Remaining segments stay in the spool. */
const STOP_MS = 5_000;

const SETTINGS = 'reading users and functions';

export interface ArchiverDeps extends Schedule {
  readonly gateways: Gateways;
  readonly archive: Archive;
  readonly spool: UploadSpool;
  readonly spoolBytesMax: number;
  readonly loops: RetryLoops;
  readonly log: Log;
  readonly hasUsers: boolean;
  readonly hasFunctions: boolean;
}

export class Archiver {
  readonly #deps: ArchiverDeps;
  #recorder: Recorder | undefined;
  #maintenance: Maintenance | undefined;
  /** When the archiver was told to stop. */
  #stoppedAt = Infinity;
  #isClaimed = false;
  #isAhead = false;
  /** Whether segments that an earlier run left in the spool are still to be uploaded. */
  #isBehind = false;
  #uploaded: ArchiveSegment | undefined;
  #settings: Settings | undefined;
  /** A line for 'users' and for 'functions', while the archiver is not allowed to read them. */
  readonly #refused = new Map<string, string>();
  /** What is wrong with the bucket's settings. */
  #troubles: readonly string[] = [];
  #uploadMs = 0;

  constructor(deps: ArchiverDeps) {
    this.#deps = deps;
  }

  /** Rejects if the archiver cannot start. Later failures are reported by `RetryLoops.ended`. */
  async start(): Promise<void> {
    const { archive, spool, loops, log } = this.#deps;
    const before = await spool.open();
    if (
      before !== undefined &&
      (before.archive !== archive.bucket.place || before.key !== archive.key?.check)
    )
      throw new ArchiveError(`${spool.dir} is the spool for another archive or key: choose another --dir`);
    this.#isBehind = before !== undefined;
    const view = await this.#firstView(before);
    const resumed = await this.#resume(view, before !== undefined);
    const recorder = new Recorder(
      { ...this.#deps, key: archive.key, uploadMs: () => this.#uploadMs },
      view,
      resumed,
    );
    const maintenance = new Maintenance({
      ...this.#deps,
      recorder,
      uploaded: () => this.#uploaded,
      settings: () => this.#settings,
    });
    // Start uploading first, since the recorder waits for a majority of the slaves, which may be lost for good.
    loops.start('uploading the log', () => this.#upload(view.cluster, () => maintenance.doubt()));
    await recorder.start();
    this.#recorder = recorder;
    this.#maintenance = maintenance;
    loops.start(SETTINGS, () => this.#readSettings(recorder));
    loops.start('looking through the archive', () => maintenance.step());
    loops.start("reading the bucket's settings", () => this.#checkBucket());
    loops.start('reporting to the cluster', () => this.#report(view.cluster, maintenance));
    const from = resumed === undefined ? '' : `, from ${new Date(resumed.segment.complete).toISOString()} on`;
    const how = archive.key === undefined ? 'unencrypted' : 'encrypted';
    log.info(`archiving the cluster ${view.cluster} to ${archive.bucket.place}, ${how}${from}`);
  }

  /** Stops the archiver, after waiting up to `STOP_MS` until all writes so far can be restored. */
  async stop(): Promise<void> {
    const { gateways, spool, loops } = this.#deps;
    const recorder = this.#recorder;
    this.#stoppedAt = gateways.now();
    recorder?.hurry(this.#stoppedAt);
    const isDone = (): boolean =>
      recorder === undefined ? spool.waiting.length === 0 : this.#logOmission === undefined;
    for (let leftMs = STOP_MS; leftMs > 0 && !isDone(); leftMs -= UPLOAD_LOOK_MS)
      await loops.sleep(UPLOAD_LOOK_MS);
    loops.stop();
  }

  /** What the archive lacks of the cluster as it was at `stop`. */
  get omissions(): readonly Omission[] {
    const ofLog = this.#logOmission;
    return [...Array.from(this.#refused.values(), leftOut), ...(ofLog === undefined ? [] : [ofLog])];
  }

  get #logOmission(): Omission | undefined {
    if ((this.#maintenance?.report().upTo ?? 0) >= this.#stoppedAt) return undefined;
    if ((this.#uploaded?.complete ?? 0) >= this.#stoppedAt)
      return unverified('the last writes may not be restorable: no complete base backup was found for them');
    return this.#deps.spool.waiting.length > 0
      ? leftOut('the bucket lacks the last writes: a start with the same --dir uploads them')
      : unverified('the bucket may lack the last writes: the cluster has not confirmed the end of its log');
  }

  /**
   * Fetches the cluster's topology. If the cluster is unreachable or was replaced, uploads the spool before throwing,
   * since the spool may hold the only copy of the last writes.
   */
  async #firstView(before: Owner | undefined): Promise<ArchiveView> {
    const { archive, gateways, spool } = this.#deps;
    try {
      const view = await gateways.atAny((task) => gateways.view(task));
      if (before === undefined || before.cluster === view.cluster) return view;
      throw new ArchiveError(
        `${archive.bucket.place} is the archive of another cluster (${before.cluster}): choose a new place and --dir for this one`,
      );
    } catch (error) {
      if (before === undefined || !isPassing(error)) throw error;
      while (spool.waiting.length > 0) await this.#upload(before.cluster);
      throw error;
    }
  }

  /** Finds the segment to resume from: the spool's last, or the bucket's if that is newer (A7). */
  async #resume({ cluster }: ArchiveView, isKnown: boolean): Promise<Resumed | undefined> {
    const { archive, spool, loops, log } = this.#deps;
    const owner = { cluster, archive: archive.bucket.place, key: archive.key?.check };
    const spooled = await this.#lastSpooled();
    const silence = async (): Promise<never> => {
      await loops.sleep(BUCKET_MS);
      throw new ArchiveError(`${archive.bucket.place} does not answer`, 'transient');
    };
    try {
      await Promise.race([archive.claim(cluster, !isKnown), ...(spooled === undefined ? [] : [silence()])]);
      this.#isClaimed = true;
      await spool.adopt(owner);
      return (await this.#lastUploaded(cluster, spooled?.segment)) ?? spooled;
    } catch (error) {
      if (spooled === undefined || !(error instanceof ArchiveError) || error.kind === 'final') throw error;
      log.warn(`${error.message}: the spool takes the log meanwhile`);
      return spooled;
    }
  }

  async #lastSpooled(): Promise<Resumed | undefined> {
    const { spool, archive } = this.#deps;
    for (const { segment } of spool.waiting.toReversed()) {
      const name = segmentName(segment);
      const bytes = await spool.read(segment);
      if (bytes !== undefined && isIntact(name, bytes))
        return { segment, head: (await unseal(name, bytes, segmentShape, archive.key)).head };
    }
    return undefined;
  }

  /** The bucket's newest segment, if it is newer than `spooled`. */
  async #lastUploaded(cluster: string, spooled: ArchiveSegment | undefined): Promise<Resumed | undefined> {
    const { archive, gateways, log } = this.#deps;
    const segment =
      spooled === undefined
        ? ((await archive.newestSegment(gateways.now() - RECENT_MS)) ?? (await archive.newestSegment(0)))
        : await archive.newestSegment(spooled.cutAt + 1);
    if (segment === undefined) return undefined;
    const name = segmentName(segment);
    const bytes = (await archive.bucket.get(name)) ?? Buffer.alloc(0);
    try {
      const { head } = await unseal(name, bytes, segmentShape, archive.key);
      return head.cluster === cluster ? { segment, head } : undefined;
    } catch (error) {
      if (!(error instanceof ArchiveError)) throw error;
      log.warn(`the log cannot go on from the newest segment: ${error.message}`);
      return undefined;
    }
  }

  async #upload(cluster: string, onLoss?: () => void): Promise<number> {
    const { spool, archive, gateways, log } = this.#deps;
    const segment = spool.waiting[0]?.segment;
    if (segment === undefined) return UPLOAD_LOOK_MS;
    if (!this.#isClaimed) await archive.claim(cluster, false);
    this.#isClaimed = true;
    const name = segmentName(segment);
    const bytes = await spool.read(segment);
    if (bytes !== undefined && isIntact(name, bytes)) {
      const beganAt = gateways.monotonicMs();
      await archive.bucket.put(name, bytes);
      this.#uploadMs = gateways.monotonicMs() - beganAt;
      this.#uploaded = segment;
    } else {
      log.warn(`the spool has lost ${name}, so the archive may have a gap`);
      this.#uploaded = undefined;
      this.#isBehind = false;
      onLoss?.();
    }
    await spool.shift();
    if (this.#isBehind && spool.waiting.length === 0) {
      this.#isBehind = false;
      log.info('the archive now has all that was in the spool');
    }
    return 0;
  }

  async #report(cluster: string, maintenance: Maintenance): Promise<number> {
    const { gateways, log } = this.#deps;
    const { upTo, gap } = maintenance.report();
    const { aheadMs } = gateways;
    const isAhead = aheadMs > CLOCK_ERROR_MS_MAX;
    if (isAhead && !this.#isAhead)
      log.warn(
        `the clocks went back by ${durationText(aheadMs)}: for twice as long, times in the archive are ahead`,
      );
    this.#isAhead = isAhead;
    const trouble = troubleLineOf([...maintenance.troubles, ...this.#refused.values(), ...this.#troubles]);
    await gateways.say(
      'report',
      'REPORT',
      JSON.stringify({ cluster, upTo: Math.max(0, upTo - aheadMs), gap, trouble }),
    );
    return REPORT_MS;
  }

  async #checkBucket(): Promise<number> {
    const { archive, keepMs, baseEveryMs, log } = this.#deps;
    const troubles = (await archive.bucket.troubles?.(keepMs + baseEveryMs)) ?? [];
    for (const line of troubles) if (!this.#troubles.includes(line)) log.warn(line);
    this.#troubles = troubles;
    return Math.min(BUCKET_RULES_MS, keepMs);
  }

  async #readSettings(recorder: Recorder): Promise<number> {
    const { gateways, hasUsers, hasFunctions } = this.#deps;
    const found = await gateways.use(SETTINGS, async (context) => ({
      users: hasUsers
        ? (await this.#unlessRefused('users', usersOf(context)))?.toString('latin1')
        : undefined,
      libraries: hasFunctions ? await this.#unlessRefused('functions', librariesOf(context)) : undefined,
      redisVersion: await redisVersionOf(context),
    }));
    const { time, ...before } = this.#settings ?? { time: undefined };
    const text = JSON.stringify(found);
    const repeatAt = (time ?? 0) + Math.max(REPEAT_MS_MIN, REPEAT_MS_PER_BYTE * text.length);
    if (JSON.stringify(before) === text && (gateways.now() < repeatAt || recorder.hasNote))
      return SETTINGS_MS;
    this.#settings = { time: gateways.now(), ...found };
    recorder.note(this.#settings);
    return SETTINGS_MS;
  }

  async #unlessRefused<Result>(what: string, reading: Promise<Result>): Promise<Result | undefined> {
    try {
      const result = await reading;
      this.#refused.delete(what);
      return result;
    } catch (error) {
      const isRefused =
        error instanceof RefusedError && /^(NOPERM|ERR unknown)/.test(`${error.code} ${error.message}`);
      if (!isRefused) throw error;
      const line = `the archive is without ${what}: ${error.message}; --without-${what} accepts that`;
      if (!this.#refused.has(what)) this.#deps.log.warn(line);
      this.#refused.set(what, line);
      return undefined;
    }
  }
}

const librariesOf = (context: Context): Promise<readonly string[]> =>
  textsOf(context).catch(async (error: unknown) => {
    if (error instanceof RefusedError && (await showsNoLibraries(error, context))) return [];
    throw error;
  });
