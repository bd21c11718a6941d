/**
 * Tails the cluster's logs, cuts them into segments, and writes these to the spool: a local directory of pending
 * uploads. The `LogTailer` collects the fetched entries. Sealing encodes a segment, and encrypts it if there is a key.
 *
 *     a task for each slave ─► the follower ─► a segment, each second or 8 MiB ─► sealed ─► the spool
 *
 * In a ring, another task asks for cuts, which the segments record (`cuts.ts`).
 *
 * While uploads are backed up, segments are cut less often and grow larger. Otherwise a bucket that takes over a second
 * per upload would never catch up.
 *
 * While the spool is full, no entries are fetched. The slaves retain their logs as long as they can; after that, the
 * archive has a gap (A6).
 */
import type { Log } from '../../common/io/log.ts';
import { aliveIn, type ArchiveView } from '../../common/message/archive.ts';
import { bytesText } from '../../common/text/amounts.ts';
import { askForCut } from '../../transfer/snapshot/cut.ts';
import { Cuts } from '../cuts.ts';
import { ArchiveError } from '../error.ts';
import { LogTailer, positionsOf } from '../log-tailer.ts';
import {
  CLOCK_ERROR_MS_MAX,
  completeOf,
  type Head,
  latestOf,
  type SegmentHead,
  type Settings,
  spanning,
  type Track,
} from '../objects.ts';
import { NO_PARENT, type ArchiveSegment } from '../segment-tree.ts';
import { type ArchiveKey, headFor, seal } from './envelope.ts';
import type { Gateways } from './gateways.ts';
import type { RetryLoops } from './loops.ts';
import { newId, segmentName } from './names.ts';
import type { UploadSpool } from './spool.ts';

const POLL_MS = 200;
const LOOK_MS = 50;

/**
 * How often the view (the cluster's topology) is fetched, and each slave is told how much of its log is in the spool.
 */
const VIEW_MS = 1_000;

/**
 * If the logs lag by this much, the view is fetched from another gateway, since an isolated gateway has a stale view.
 */
const STALLED_MS = 3_000;

/** How often a ring whose logs grow is asked for a cut. A dump may lack the writes of one second before its time. */
const RING_CUT_MS = 700;

const SEGMENT_MS = 1_000;
const IDLE_SEGMENT_MS = 10_000;
const SEGMENT_BYTES = 8 << 20;

/** While segments wait for upload, the next may grow to this multiple of `SEGMENT_BYTES`. */
const GROWTH_MAX = 4;

/** The maximum number of segments that wait in memory for the spool. */
const UNWRITTEN_MAX = 2;

/**
 * The maximum number of segments in the spool. More could exhaust a small volume's inodes, and a restart needs a free
 * inode for its lock.
 */
const SPOOLED_MAX = 100_000;

/**
 * The maximum number of changes to users and functions that wait for a segment. Beyond that, the latest is replaced.
 */
const NOTES_MAX = 100;

const VIEW = 'asking for the view';
const RING_CUT = 'asking for a cut';

export interface RecorderDeps {
  readonly gateways: Gateways;
  readonly spool: UploadSpool;
  readonly spoolBytesMax: number;
  readonly key: ArchiveKey | undefined;
  readonly loops: RetryLoops;
  readonly log: Log;
  /** How long the last upload of a segment has taken. */
  uploadMs(): number;
}

/** The last segment of an earlier run, from which recording resumes. */
export interface Resumed {
  readonly segment: ArchiveSegment;
  readonly head: Pick<SegmentHead, 'tracks' | 'cuts'>;
}

interface Unwritten {
  readonly segment: ArchiveSegment;
  readonly head: SegmentHead;
  readonly payload: readonly Buffer[];
}

export class Recorder {
  /** Replaced by a new follower after a gap, that is, when no slave has the next log entries any more. */
  tailer: LogTailer;
  /** The end time of the current follower's first segment, once it is cut. */
  firstCutAt: number | undefined;
  /** The id of the next segment. */
  nextId = newId();
  /** Segments are cut at the normal rate, even without writes, until they cover this time. */
  wantedUpTo = 0;
  readonly #deps: RecorderDeps;
  /** The cuts of the current follower's logs. Undefined with one partition, where every log position is an instant. */
  #cuts: Cuts | undefined;
  #ringCutAskedAt = -Infinity;
  #isHurried = false;
  #view: ArchiveView;
  #last: ArchiveSegment | undefined;
  #lastCutMs = 0;
  /** The archive's time minus the monotonic one, at the last cut. */
  #offsetMs: number | undefined;
  #parent: number;
  /**
   * Changes of ACL users and functions that wait for a segment, oldest first. Each is written to every segment up to
   * the first that ends after the time of the change. Several archivers may share an archive, and a restore that
   * switches to our segments at that time must still find the change.
   */
  #notes: readonly Settings[] = [];
  #stored: readonly Track[];
  readonly #unwritten: Unwritten[] = [];
  readonly #polled = new Set<string>();

  constructor(deps: RecorderDeps, view: ArchiveView, resumed: Resumed | undefined) {
    this.#deps = deps;
    this.#view = view;
    this.tailer = new LogTailer(view, resumed?.head.tracks);
    if (view.members.length > 1)
      this.#cuts = new Cuts(
        resumed && { cut: resumed.head.cuts?.at(-1), complete: resumed.segment.complete },
      );
    this.#last = resumed?.segment;
    this.#parent = resumed?.segment.id ?? NO_PARENT;
    this.#stored = resumed?.head.tracks ?? [];
  }

  get head(): Head {
    return headFor(this.#view.cluster);
  }

  async start(): Promise<void> {
    const { loops } = this.#deps;
    while (
      !loops.signal.aborted &&
      (await loops.attempt('reading the clocks', () => this.#hearClocks())) === undefined
    )
      await loops.attempt(VIEW, () => this.#askForView());
    this.#deps.gateways.beginAt(this.#last?.cutAt ?? 0);
    loops.start(VIEW, () => this.#refreshView());
    loops.start('writing the spool', () => this.#write());
    if (this.#cuts !== undefined) loops.start(RING_CUT, () => this.#askForRingCut());
  }

  /** Whether the archived logs can be restored to an instant that has all these entries. */
  hasInstantWith(seqs: readonly number[]): boolean {
    return this.#cuts?.reaches(seqs, this.tailer.tracks) ?? true;
  }

  /** Called when the archiver stops, to get everything up to this time into the spool without delay. */
  hurry(upTo: number): void {
    this.wantedUpTo = upTo;
    this.#isHurried = true;
  }

  /** Whether changes of users or functions wait for a segment. */
  get hasNote(): boolean {
    return this.#notes.length > 0;
  }

  /** Queues the settings for the next segment. */
  note(settings: Settings): void {
    this.#notes = [...this.#notes.slice(0, NOTES_MAX - 1), settings];
    this.wantedUpTo = Math.max(this.wantedUpTo, settings.time);
  }

  /** Ends a segment now. */
  cut(): void {
    const { frames, payload, tracks, misdated: found } = this.tailer.cut();
    const complete = this.#restorableUpTo;
    const cuts = this.#cuts?.take(tracks);
    const latest = latestOf(tracks);
    const cutAt = Math.max(completeOf(tracks), latest, this.tailer.locatedAt, (this.#last?.cutAt ?? 0) + 1);
    const segment = { cutAt, complete, id: this.nextId, parent: this.#parent };
    const covered = { from: this.#last?.complete ?? complete, to: cutAt };
    const misdated = this.#isClockUnsteady() ? spanning(found, covered) : found;
    const settings = this.#notes.at(-1);
    const earlierSettings = this.#notes.length > 1 ? this.#notes.slice(0, -1) : undefined;
    this.#unwritten.push({
      segment,
      payload,
      head: { ...this.head, frames, tracks, cuts, settings, earlierSettings, misdated },
    });
    this.wantedUpTo = Math.max(this.wantedUpTo, latest);
    this.firstCutAt ??= cutAt;
    this.#last = segment;
    this.#lastCutMs = this.#deps.gateways.monotonicMs();
    this.#parent = segment.id;
    this.#notes = this.#notes.filter(({ time }) => time > cutAt);
    this.nextId = newId();
  }

  get #restorableUpTo(): number {
    const { tracks } = this.tailer;
    return this.#cuts?.upTo(tracks) ?? completeOf(tracks);
  }

  async #askForRingCut(): Promise<number> {
    const { gateways } = this.#deps;
    const { tracks, isLocated } = this.tailer;
    const cuts = this.#cuts;
    const askedAt = gateways.now();
    const isAwaited = this.#isHurried && this.#ringCutAskedAt < this.wantedUpTo;
    const isDue = isAwaited || askedAt - this.#ringCutAskedAt >= RING_CUT_MS;
    if (!isDue || !isLocated || cuts?.isWanted(tracks) !== true) return LOOK_MS;
    const seqs = await gateways.use(RING_CUT, (context) => askForCut(context, tracks.length));
    cuts.add({ seqs, askedAt, heardAt: gateways.now() });
    this.#ringCutAskedAt = askedAt;
    return LOOK_MS;
  }

  /** Whether the archive's clock has jumped forward since the last call, or is ahead of the servers' wall clocks. */
  #isClockUnsteady(): boolean {
    const { gateways } = this.#deps;
    const offsetMs = gateways.now() - gateways.monotonicMs();
    const jumpMs = offsetMs - (this.#offsetMs ?? offsetMs);
    this.#offsetMs = offsetMs;
    return Math.max(jumpMs, gateways.aheadMs) > CLOCK_ERROR_MS_MAX;
  }

  /**
   * Reads the slaves' clocks. A majority must answer before any entry is dated, because the archive's clock is their
   * median, and can never be set back.
   */
  async #hearClocks(): Promise<void> {
    const replies = await Promise.allSettled(aliveIn(this.#view).map((slave) => this.#tellStored(slave)));
    const failures = replies.filter((reply) => reply.status === 'rejected');
    if (2 * failures.length < replies.length) return;
    throw failures[0]?.reason ?? new ArchiveError('no slave is alive', 'transient');
  }

  async #refreshView(): Promise<number> {
    const { gateways } = this.#deps;
    for (const slave of aliveIn(this.#view)) if (!this.#polled.has(slave)) this.#startPolling(slave);
    if (gateways.now() - completeOf(this.tailer.tracks) > STALLED_MS) await gateways.turn(VIEW);
    await this.#askForView();
    return aliveIn(this.#view).every((slave) => this.#polled.has(slave)) ? VIEW_MS : 0;
  }

  async #askForView(): Promise<void> {
    const view = await this.#deps.gateways.view(VIEW);
    if (view.cluster !== this.#view.cluster)
      throw new ArchiveError(`a server of --connect belongs to another cluster (${view.cluster})`, 'final');
    this.#view = view;
    this.tailer.routes.follow(view);
  }

  #startPolling(slave: string): void {
    const { loops, gateways } = this.#deps;
    let toldAt = -Infinity;
    this.#polled.add(slave);
    loops.start(taskOf(slave), async () => {
      if (!aliveIn(this.#view).includes(slave)) {
        await gateways.close(taskOf(slave));
        return void this.#polled.delete(slave);
      }
      const hasMore = await this.#poll(slave);
      if (gateways.monotonicMs() - toldAt >= VIEW_MS) {
        await this.#tellStored(slave);
        toldAt = gateways.monotonicMs();
      }
      return hasMore ? 0 : POLL_MS;
    });
  }

  async #tellStored(slave: string): Promise<void> {
    const { cluster, members } = this.#view;
    const keep = positionsOf(this.#stored).filter(({ partition }) => members[partition]?.includes(slave));
    await this.#deps.gateways.ask(taskOf(slave), slave, { cluster, keep });
  }

  /** Fetches log entries from a slave. Resolves with whether it has more. */
  async #poll(slave: string): Promise<boolean> {
    const { tailer } = this;
    const question = this.#unwritten.length < UNWRITTEN_MAX ? tailer.questionFor(slave) : undefined;
    if (question === undefined) return false;
    try {
      const hasMore = tailer.onReply(await this.#deps.gateways.ask(taskOf(slave), slave, question));
      if (tailer !== this.tailer) return false;
      if (tailer.gap !== undefined) this.#beginAnew(tailer.gap);
      else if (tailer.bytes >= SEGMENT_BYTES * Math.min(GROWTH_MAX, this.#waiting)) this.cut();
      return hasMore;
    } catch (error) {
      tailer.onFailure(slave, question);
      throw error;
    }
  }

  #beginAnew(why: string): void {
    this.#deps.log.warn(`the archive has a gap: ${why}. It goes on from a new base backup`);
    this.cut();
    this.tailer = new LogTailer(this.#view);
    this.#cuts &&= new Cuts();
    this.firstCutAt = undefined;
    this.#parent = NO_PARENT;
  }

  #isCutDue(): boolean {
    const { tailer } = this;
    if (!tailer.isLocated) return false;
    if (this.firstCutAt === undefined || this.#last === undefined) return true;
    const { complete } = this.#last;
    if (tailer.bytes === 0 && this.#restorableUpTo <= complete) return false;
    const isIdle = tailer.bytes === 0 && complete >= this.wantedUpTo;
    const longestMs = Math.max(IDLE_SEGMENT_MS, 2 * this.#deps.uploadMs());
    const everyMs = isIdle ? longestMs : Math.min(longestMs, SEGMENT_MS * this.#waiting + this.#lagMs);
    return this.#deps.gateways.monotonicMs() - this.#lastCutMs >= everyMs;
  }

  /** The number of segments waiting in the spool, but at least 1. */
  get #waiting(): number {
    return this.#isHurried ? 1 : Math.max(1, this.#deps.spool.waiting.length);
  }

  /** Delays the next cut by the duration of an upload, if a segment is already queued behind the one being uploaded. */
  get #lagMs(): number {
    return this.#waiting > 1 ? this.#deps.uploadMs() : 0;
  }

  async #write(): Promise<number> {
    const { spool, spoolBytesMax, key } = this.#deps;
    if (this.#unwritten.length < UNWRITTEN_MAX && this.#isCutDue()) this.cut();
    const [first] = this.#unwritten;
    if (first === undefined) return LOOK_MS;
    if (spool.bytes >= spoolBytesMax)
      throw new ArchiveError(`${bytesText(spool.bytes)} wait for the bucket, and --spool-max allows no more`);
    if (spool.waiting.length >= SPOOLED_MAX)
      throw new ArchiveError(`${SPOOLED_MAX} segments wait for the bucket, and the spool takes no more`);
    await spool.add(first.segment, await seal(segmentName(first.segment), first, key));
    this.#stored = first.head.tracks;
    this.#unwritten.shift();
    return 0;
  }
}

const taskOf = (slave: string): string => `reading the log of ${slave}`;
