/**
 * Detects a hung disk. A slave whose commits hang reports that in its heartbeats, and no longer counts as alive.
 *
 * Clients wait for every WAL commit. Its timeout grows with everything that the disk has to write, including
 * checkpoints, so that large values do not get a slave declared dead.
 */
import { emptyHistogram, observe } from '../../common/histogram.ts';
import { scaledToMachine } from '../../common/disk-space.ts';
import { bytesText } from '../../common/text/amounts.ts';
import { Deque } from '../../common/util/deque.ts';
import { after, type Instant, later, LONG_AGO, sooner } from '../../common/time.ts';
import type { StoreName } from '../state.ts';
import type { TableChange } from '../../storage/table-store.ts';

/** The minimum write rate expected of a working disk (16 MiB a second). */
export const BYTES_PER_MS_MIN = 16 * 1_024;

/** A commit below this size reaches all disks within the usual request timeout. */
const LARGE_BYTES = 32 << 20;

/** With this many bytes waiting to be checkpointed, WAL commits stall. */
export const BEHIND_BYTES = 128 << 20;

/**
 * Many small changes take longer to write than their size suggests. So each key beyond `USUAL_CHANGES` in a commit, or
 * beyond `USUAL_JOB_KEYS` in a job of the store's worker thread, counts as this many extra bytes.
 */
const CHANGE_BYTES = 1_024;
const USUAL_CHANGES = 16_384;
const USUAL_JOB_KEYS = 150_000;

/**
 * For at most this long, a checkpoint's progress keeps a stalled commit from counting as hung. Requests to a busy slave
 * time out later than that (B2).
 */
const PROGRESS_MS_MAX = 60_000;

export class CommitWatch {
  /** Until when a large commit may delay clients, here or at the replicas. The slave counts as busy until then (B2). */
  largeUntil = LONG_AGO;
  /** How long commits of the log took. */
  readonly durations = emptyHistogram();
  /** When each commit of the log that is under way was handed to the store. */
  readonly #since = new Deque<Instant>();
  #bytes = 0;
  /** When a checkpoint that stalls log commits was submitted or finished. The hang timeout counts from then. */
  #freedAt = LONG_AGO;
  #wasHeldUp = false;
  #progress: number | undefined;
  #progressAt = LONG_AGO;
  readonly #stallBytes: () => number;

  /**
   * `stallBytes` returns the bytes to be written before a write stall ends, even if their checkpoint is not submitted
   * yet.
   */
  constructor(stallBytes: () => number = () => 0) {
    this.#stallBytes = stallBytes;
  }

  /** What must be written before a commit of the log is done. */
  get #bytesAhead(): number {
    return Math.max(this.#stallBytes(), this.#bytes);
  }

  begun(store: StoreName, bytes: number, now: Instant): void {
    if (store === 'log') this.#since.push(now);
    this.#bytes += bytes;
    if (store === 'tables' && bytes >= LARGE_BYTES && this.isHeldUp) this.#freedAt = now;
    if (store === 'log' && bytes >= LARGE_BYTES)
      this.largeUntil = later(this.largeUntil, after(now, bytes / BYTES_PER_MS_MIN));
  }

  /** Call when the oldest outstanding commit of this store has become durable. */
  done(store: StoreName, bytes: number, now: Instant): void {
    if (store === 'tables' && this.isHeldUp) this.#freedAt = now;
    if (store === 'log') observe(this.durations, now - (this.#since.shift() ?? now));
    this.#bytes -= bytes;
  }

  /**
   * Notes the store's `jobProgress`, so that a checkpoint that is short of processor time is not taken for a hung disk.
   */
  noteProgress(progress: number | undefined, now: Instant): void {
    const { isHeldUp } = this;
    if (progress !== this.#progress && isHeldUp) this.#progressAt = now;
    // A write stall can also end without a checkpoint, through a wipe or detected damage.
    if (this.#wasHeldUp && !isHeldUp) this.#freedAt = now;
    this.#wasHeldUp = isHeldUp;
    this.#progress = progress;
  }

  /** Whether clients wait for a very large checkpoint. The slave counts as busy then, until `isHung` says otherwise. */
  get isHeldUp(): boolean {
    return this.#since.length > 0 && this.#bytesAhead >= scaledToMachine(BEHIND_BYTES);
  }

  /** The message for the operator when `isHung` is true. */
  hangText(now: Instant): string {
    const waitedMs = Math.round(now - (this.#since.at(0) ?? now));
    return `a commit has waited ${waitedMs} ms for the disk, which has ${bytesText(this.#bytesAhead)} to write`;
  }

  /** Whether a WAL commit has exceeded the time allowed for the pending bytes by more than a failure timeout. */
  isHung(now: Instant, failureTimeoutMs: number): boolean {
    const since = this.#since.at(0);
    if (since === undefined) return false;
    const progressAt = sooner(this.#progressAt, after(since, PROGRESS_MS_MAX));
    const from = later(since, later(this.#freedAt, progressAt));
    return now - from > failureTimeoutMs + this.#bytesAhead / BYTES_PER_MS_MIN;
  }
}

/** The cost of a commit in bytes, for `CommitWatch`. */
export function costOf(changes: readonly TableChange[]): number {
  const [first] = changes;
  const unusual = first?.kind === 'job' ? first.keys - USUAL_JOB_KEYS : changes.length - USUAL_CHANGES;
  return bytesOf(changes) + CHANGE_BYTES * Math.max(0, unusual);
}

export function bytesOf(changes: readonly TableChange[]): number {
  let bytes = 0;
  for (const change of changes)
    if (change.kind === 'put') bytes += change.value.length;
    else if (change.kind === 'job') bytes += change.bytes;
  return bytes;
}
