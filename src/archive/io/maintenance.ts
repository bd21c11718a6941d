/**
 * Periodic maintenance: lists the archive, and deletes expired objects. Takes a base backup if the last one is old, or
 * if no base backup has an unbroken log up to the newest segment. So the archive also recovers from objects being
 * deleted by hand.
 */
import type { ArchiveGap, ArchiveProgress } from '../../common/message/archive.ts';
import { counted } from '../../common/text/amounts.ts';
import { reportDone } from '../../transfer/snapshot/snapshot-commands.ts';
import type { Catalog, Interval } from '../catalog.ts';
import { ArchiveError, LostArchiveError } from '../error.ts';
import type { LogTailer } from '../log-tailer.ts';
import type { Settings } from '../objects.ts';
import { expiredIn } from '../retention.ts';
import type { ArchiveSegment } from '../segment-tree.ts';
import { BaseBackup, type BaseDeps } from './base-backup.ts';
import { Directory } from './directory.ts';
import { baseName, partName, segmentName } from './names.ts';
import { coldIn } from './restoring.ts';

const WAIT_MS = 100;

/** The interval between listings grows with the number of segments, since list requests cost money. */
const LOOK_MS_MIN = 30_000;
const LOOK_MS_EACH = 5;
const LOOK_MS_MAX = 3_600_000;

const DELETED_AT_ONCE = 16;

const RETENTION = 'retention';

/** The newest `keepMs / baseEveryMs` base backups are kept regardless of their age. This constant caps that number. */
const KEPT_BASES_MAX = 7;

/**
 * A gap in the archived log aborts a running base backup. Each consecutive abort delays the next attempt by this much
 * more.
 */
const BACK_OFF_MS = 10_000;
const BACK_OFF_MS_MAX = 600_000;

export interface Schedule {
  readonly keepMs: number;
  readonly baseEveryMs: number;
}

export interface UpkeepDeps extends Omit<BaseDeps, 'uploadedUpTo'>, Schedule {
  /** The last segment that was uploaded. */
  uploaded(): ArchiveSegment | undefined;
  /** The cluster's users and functions. Undefined until they have been read. */
  settings(): Settings | undefined;
}

export class Maintenance {
  readonly #deps: UpkeepDeps;
  /**
   * The reader of the cluster's logs (`LogTailer`) at the time of the last listing, and whether the log that it has
   * archived had a base backup. The reader is replaced after each gap, so a different reader means that the listing is
   * outdated.
   */
  #seen: { readonly tailer: LogTailer; readonly hasBase: boolean } | undefined;
  #intervals: readonly Interval[] = [];
  #upTo = 0;
  /** The highest value that `#upTo` has ever had. */
  #everUpTo = 0;
  #dueAt = 0;
  #doubts = 0;
  #abandoned = 0;
  #hasPruned = false;
  #roomDueAt = 0;
  #cold: readonly string[] = [];
  /** Why the bucket refused the last listing. */
  #refusal: string | undefined;
  /**
   * Set while `archive.json` is lost: whether the remaining objects lack the latest writes, and when to list them
   * again.
   */
  #remains: { readonly endsEarly: boolean; readonly dueAt: number } | undefined;

  constructor(deps: UpkeepDeps) {
    this.#deps = deps;
  }

  /** Called when a segment was lost before its upload, which breaks the log. Forces a new listing. */
  doubt(): void {
    this.#doubts += 1;
    this.#seen = undefined;
  }

  /** Problems with the bucket to report to the operator, the worst first. */
  get troubles(): readonly string[] {
    const failure = this.#deps.loops.failureOf(RETENTION);
    const ofRetention = failure === undefined ? undefined : `retention frees no space: ${failure}`;
    return [this.#refusal, ...this.#cold, ofRetention].filter((line) => line !== undefined);
  }

  report(): ArchiveProgress {
    const seen = this.#seen;
    const isRestorable = seen?.hasBase === true && seen.tailer === this.#deps.recorder.tailer;
    const before = this.#intervals.at(-2);
    const last = this.#intervals.at(-1);
    const upTo = this.#advance(last?.to, isRestorable ? this.#deps.uploaded()?.complete : undefined);
    if (isRestorable) return { upTo, gap: before && last && { from: before.to, to: last.from } };
    return { upTo, gap: this.#openGap() };
  }

  /** The gap that lasts up to now, if a listing of the objects has shown one. */
  #openGap(): ArchiveGap | undefined {
    const from = this.#upTo || this.#everUpTo;
    const isShown = this.#seen !== undefined || this.#remains?.endsEarly === true;
    return isShown && from > 0 ? { from } : undefined;
  }

  #advance(listedUpTo = 0, uploadedUpTo = 0): number {
    this.#upTo = Math.max(this.#upTo, listedUpTo, uploadedUpTo);
    this.#everUpTo = Math.max(this.#everUpTo, this.#upTo);
    return this.#upTo;
  }

  async step(): Promise<number> {
    const { recorder, gateways, baseEveryMs } = this.#deps;
    const { tailer, firstCutAt = Infinity } = recorder;
    const uploaded = this.#deps.uploaded();
    const settings = this.#deps.settings();
    if (uploaded === undefined || uploaded.cutAt < firstCutAt || settings === undefined)
      return this.#makeRoom();
    if (this.#seen?.tailer === tailer && gateways.now() < this.#dueAt) return WAIT_MS;
    const doubts = this.#doubts;
    const catalog = await this.#look();
    if (doubts !== this.#doubts) return WAIT_MS;
    const base = catalog.baseBefore(uploaded.id);
    this.#see(catalog, tailer, base !== undefined);
    await this.#prune(catalog);
    const baseDueAt = base === undefined ? 0 : base.from + baseEveryMs;
    this.#dueAt = Math.min(baseDueAt, this.#nextLookAt(catalog));
    if (baseDueAt <= gateways.now() && recorder.tailer === tailer) await this.#takeBase(settings);
    return 0;
  }

  #nextLookAt({ segments }: Catalog): number {
    const { gateways, keepMs } = this.#deps;
    return gateways.now() + Math.min(LOOK_MS_MAX, keepMs, LOOK_MS_MIN + LOOK_MS_EACH * segments.size);
  }

  #see(catalog: Catalog, tailer: LogTailer, hasBase: boolean): void {
    if (!hasBase && this.#seen?.tailer === tailer && this.#seen.hasBase)
      this.#deps.log.warn('the archive has a gap: objects were deleted, which "list" names');
    this.#seen = { tailer, hasBase };
    this.#noteContents(catalog);
  }

  #noteContents(catalog: Catalog): void {
    this.#intervals = catalog.intervals();
    this.#cold = coldIn(catalog);
    this.#upTo = 0;
  }

  /** Runs retention without waiting for an upload, since a full bucket takes no segment until something is deleted. */
  async #makeRoom(): Promise<number> {
    const { gateways } = this.#deps;
    if (this.#hasPruned || gateways.now() < this.#roomDueAt) return WAIT_MS;
    await this.#prune(await this.#look());
    this.#roomDueAt = gateways.now() + LOOK_MS_MIN;
    return WAIT_MS;
  }

  /** Lists the archive. If the listing fails, the archive is not reported as restorable. */
  async #look(): Promise<Catalog> {
    const { archive, recorder } = this.#deps;
    try {
      await archive.claim(recorder.tailer.cluster, false);
      const catalog = await archive.catalog({ onOther: (name) => this.#sweep(name) });
      this.#refusal = this.#remains = undefined;
      return catalog;
    } catch (error) {
      this.#seen = undefined;
      if (error instanceof ArchiveError && error.kind === 'refused') this.#refusal = error.message;
      if (error instanceof LostArchiveError) await this.#seeRemains();
      throw error;
    }
  }

  /** Lists what can still be restored after `archive.json` was lost. A restore does not need that file. */
  async #seeRemains(): Promise<void> {
    const { archive, gateways } = this.#deps;
    if (gateways.now() < (this.#remains?.dueAt ?? 0)) return;
    const catalog = await archive.catalog();
    this.#noteContents(catalog);
    const end = this.#intervals.at(-1)?.to;
    const endsEarly = end === undefined || catalog.endsEarly(end);
    this.#remains = { endsEarly, dueAt: this.#nextLookAt(catalog) };
    // If nothing is restorable and this run has never seen the archive's end, report the gap as starting now.
    if (end === undefined) this.#everUpTo ||= Math.floor(gateways.now());
  }

  async #sweep(name: string): Promise<void> {
    const { bucket } = this.#deps.archive;
    if (bucket instanceof Directory) await bucket.sweep(name, Date.now());
  }

  async #takeBase(before: Settings): Promise<void> {
    const deps = this.#deps;
    const uploadedUpTo = (): number => deps.uploaded()?.complete ?? 0;
    const backup = new BaseBackup({ ...deps, uploadedUpTo }, deps.settings() ?? before);
    if (await backup.take()) {
      this.#abandoned = 0;
      return deps.gateways.use('recording the backup', reportDone);
    }
    // A bucket with object lock refuses to delete the aborted backup's parts. Retention then deletes them later.
    await deps.loops.attempt(RETENTION, () => this.#removeAll(backup.orphans.values(), (name) => name));
    await deps.loops.sleep(Math.min(BACK_OFF_MS_MAX, BACK_OFF_MS * this.#abandoned));
    this.#abandoned += 1;
  }

  async #prune(catalog: Catalog): Promise<void> {
    const { archive, loops } = this.#deps;
    const prune = async (): Promise<void> =>
      this.#removeExpired(catalog.cold === undefined ? catalog : await archive.catalog({ withCold: true }));
    const isDone = catalog.segments.size === 0 || (await loops.attempt(RETENTION, prune)) !== undefined;
    this.#hasPruned ||= isDone;
  }

  async #removeExpired(catalog: Catalog): Promise<void> {
    const { keepMs, baseEveryMs } = this.#deps;
    const basesMin = Math.min(KEPT_BASES_MAX, Math.ceil(keepMs / baseEveryMs));
    const { bases, parts, segments } = expiredIn(catalog, keepMs, basesMin);
    let count = await this.#removeAll(bases.values(), baseName);
    for (const one of parts)
      count += await this.#removeAll(one.numbers.values(), (number) => partName(one, number));
    count += await this.#removeAll(segments[Symbol.iterator](), segmentName);
    if (count > 0) this.#deps.log.info(`${counted(count, 'object has', 'objects have')} expired`);
  }

  async #removeAll<Item>(items: Iterator<Item>, nameOf: (item: Item) => string): Promise<number> {
    const { archive, loops } = this.#deps;
    let count = 0;
    const removeSome = async (): Promise<void> => {
      for (let next = items.next(); next.done !== true && !loops.signal.aborted; next = items.next()) {
        await archive.bucket.remove(nameOf(next.value));
        count += 1;
      }
    };
    await Promise.all(Array.from({ length: DELETED_AT_ONCE }, removeSome));
    return count;
  }
}
