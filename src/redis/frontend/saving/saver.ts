/**
 * Decides when this machine writes a dump, and tracks its progress. The writing itself and all other I/O happen
 * elsewhere.
 *
 *     SAVE, BGSAVE, BGREWRITEAOF, SHUTDOWN ─► the next job ─► running ─► done, failed or cancelled
 *     a tick, if `schedule.ts` says so ───────────────────────▲
 *
 * Invariants
 *   1. One job runs at a time, and one waits at most.
 *   2. Every request gets a dump that begins after it. A running scheduled dump is cancelled to make way.
 *   3. LASTSAVE and the count of unsaved changes are updated only once the dump has been renamed into place.
 */
import { Failure, OK, type Reply, Simple } from '../../../common/reply.ts';
import type { Clock } from '../../../common/runner.ts';
import { echoing } from '../../resp/errors.ts';
import type { InfoField } from '../info/info.ts';
import type { LastDump, Saving } from '../session/saving.ts';
import { APPEND_ONLY_POINT, isDue, restMsAfter, type SavePoint } from './schedule.ts';

/** Where a dump is written: to `dbfilename`, as the base of the append-only file, or both. */
export interface Targets {
  readonly dump: boolean;
  readonly appendOnly: boolean;
}

export interface SaverDeps {
  readonly clock: Clock;
  readonly machines: number;
  /** A count that grows with every change of the cluster's data. */
  changes(): number;
  /** Whether the cluster's data is still incomplete, because a dump is being loaded or a migration is copying it in. */
  isFilling(): boolean;
  /**
   * Starts a dump, and returns a function that cancels it. Calls `then` once, asynchronously, with the reason for any
   * failure. `isLast` means that the process is about to exit.
   */
  write(targets: Targets, isLast: boolean, then: (failure: string | undefined) => void): () => void;
  /** Pauses client writes. Returns a function that resumes them. */
  pauseWrites(): () => void;
}

export interface SaverSettings {
  points: readonly SavePoint[];
  isAppendOnly: boolean;
  /** False with `dbfilename ""`. */
  readonly hasName: boolean;
}

/** The state of the dump files when the server begins to serve. */
export interface Beginning {
  /** When the dump was written, in ms since 1970. Undefined if there is no dump, or it was just loaded. */
  readonly savedAt: number | undefined;
  /** The change count when serving begins. */
  readonly changes: number;
  /** `behind`: the files lack an unknown number of changes. `foreign`: they hold a different data set. */
  readonly files: 'current' | 'behind' | 'foreign';
}

type Reason = 'save' | 'bgsave' | 'rewrite' | 'schedule' | 'stop';

interface Job {
  readonly reasons: Set<Reason>;
  /** The callbacks of the clients that wait for this job. */
  readonly waiting: ((failure: string | undefined) => void)[];
}

interface Running extends Job {
  readonly targets: Targets;
  readonly since: number;
  readonly changes: number;
  cancel: () => void;
  isCancelled: boolean;
}

interface Outcomes {
  count: number;
  isOk: boolean;
  tookMs: number | undefined;
}

const TICK_MS = 250;

const busy = new Failure('ERR Background save already in progress');
const busyRewriting = new Failure('ERR Background append only file rewriting already in progress');
const notSaving = new Failure('ERR Background saving is currently not in progress or scheduled');
const noName = new Failure('ERR no dump is written, since dbfilename is empty');

export class Saver implements Saving {
  readonly settings: SaverSettings;
  readonly #deps: SaverDeps;
  readonly #dumps: Outcomes = { count: 0, isOk: true, tookMs: undefined };
  readonly #rewrites: Outcomes = { count: 0, isOk: true, tookMs: undefined };
  /** The wall-clock time and change count of the last dump to `dbfilename`. */
  #saved: { readonly at: number; readonly changes: number };
  /** The monotonic time and change count of the last dump, for the schedule. Undefined until the server serves. */
  #written: { readonly at: number; readonly changes: number } | undefined;
  #restUntil = -Infinity;
  #running: Running | undefined;
  #next: Job | undefined;
  #isStopping = false;
  /** Set by SHUTDOWN NOSAVE. As in Redis, it does not affect the append-only files. */
  #isNosave = false;
  /** Set by SHUTDOWN SAVE, or a signal that stands for it, which needs neither save points nor changes. */
  #isSaveOwed = false;
  #isRewriteDue = false;

  constructor(settings: SaverSettings, deps: SaverDeps) {
    this.settings = settings;
    this.#deps = deps;
    this.#saved = { at: deps.clock.wall(), changes: 0 };
  }

  begin({ savedAt, changes, files }: Beginning): void {
    const { clock } = this.#deps;
    const isCurrent = files === 'current';
    const ageMs = files === 'foreign' ? Infinity : Math.max(0, clock.wall() - (savedAt ?? Infinity));
    if (this.#dumps.count === 0)
      this.#saved = { at: savedAt ?? this.#saved.at, changes: isCurrent ? changes : changes - 1 };
    this.#written ??= { at: clock.now() - ageMs, changes: isCurrent ? changes : -Infinity };
    this.#tick();
  }

  get lastSave(): number {
    return Math.floor(this.#saved.at / 1_000);
  }

  get info(): readonly InfoField[] {
    const running = this.#running;
    const secondsOf = (ms: number | undefined): number => (ms === undefined ? -1 : Math.round(ms / 1_000));
    const runningMs = running === undefined ? 0 : this.#deps.clock.now() - running.since;
    const isSaving = running?.targets.dump === true || this.#isAsked('bgsave') || this.#isAsked('save');
    const isRewriting = running?.targets.appendOnly === true || this.#isAsked('rewrite');
    return [
      ['rdb_changes_since_last_save', Math.max(0, this.#deps.changes() - this.#saved.changes)],
      ['rdb_bgsave_in_progress', Number(isSaving)],
      ['rdb_last_save_time', this.lastSave],
      ['rdb_last_bgsave_status', this.#dumps.isOk ? 'ok' : 'err'],
      ['rdb_last_bgsave_time_sec', secondsOf(this.#dumps.tookMs)],
      ['rdb_current_bgsave_time_sec', secondsOf(isSaving ? runningMs : undefined)],
      ['rdb_saves', this.#dumps.count],
      ['aof_enabled', Number(this.settings.isAppendOnly)],
      ['aof_rewrite_in_progress', Number(isRewriting)],
      ['aof_rewrite_scheduled', Number(this.#isRewriteDue)],
      ['aof_last_rewrite_time_sec', secondsOf(this.#rewrites.tookMs)],
      ['aof_current_rewrite_time_sec', secondsOf(isRewriting ? runningMs : undefined)],
      ['aof_last_bgrewrite_status', this.#rewrites.isOk ? 'ok' : 'err'],
      ['aof_rewrites', this.#rewrites.count],
    ];
  }

  save(then: (reply: Reply) => void): void {
    if (!this.settings.hasName) return then(noName);
    if (this.#isAsked('bgsave')) return then(busy);
    this.#ask('save', (failure) => then(failure === undefined ? OK : echoing(`ERR no dump: ${failure}`)));
  }

  saveInBackground(): Reply {
    if (!this.settings.hasName) return noName;
    if (this.#isAsked('bgsave') || this.#isAsked('save')) return busy;
    this.#ask('bgsave');
    return new Simple('Background saving started');
  }

  cancel(): Reply {
    const running = this.#running;
    const isInBackground = running?.targets.dump === true && running.waiting.length === 0;
    if (this.#next?.reasons.delete('bgsave') !== true && !(isInBackground && this.#cancel()))
      return notSaving;
    if (this.#next?.reasons.size === 0) this.#next = undefined;
    return new Simple('Background saving cancelled');
  }

  rewrite(): Reply {
    if (this.#isAsked('rewrite')) return busyRewriting;
    this.#ask('rewrite');
    return new Simple('Background append only file rewriting started');
  }

  /**
   * Handles `CONFIG SET appendonly`. Turning it on triggers a rewrite. During a load the rewrite is deferred, so that
   * partial data never replaces the files being loaded.
   */
  setAppendOnly(isOn: boolean): void {
    this.#isRewriteDue = isOn && (this.#isRewriteDue || !this.settings.isAppendOnly);
    this.settings.isAppendOnly = isOn;
    this.#rewriteIfDue();
  }

  #rewriteIfDue(): void {
    if (!this.#isRewriteDue || this.#written === undefined || this.#deps.isFilling()) return;
    this.#isRewriteDue = false;
    this.rewrite();
  }

  /**
   * Writes a dump before SHUTDOWN, if one is needed. With several servers, only SHUTDOWN SAVE fails without
   * it, and otherwise the stop writes it. So a server that has lost its quorum can still be stopped.
   */
  beforeShutdown(lastDump: LastDump, then: (isDone: boolean) => void): void {
    this.#isNosave = lastDump === 'nosave';
    if (lastDump === 'save' && !this.#deps.isFilling()) this.#saveLast(['stop', 'save'], then);
    else if (this.#deps.machines === 1 && this.needsLast && !this.#isNosave) this.#saveLast(['stop'], then);
    else then(true);
  }

  /**
   * Whether a final dump is needed at shutdown: saving is enabled, and there may be changes since the last dump. One
   * of several machines counts a change only some time after it was acknowledged, so it always assumes one.
   */
  get needsLast(): boolean {
    if (this.#written === undefined || this.#deps.isFilling()) return false;
    if (this.#isSaveOwed) return true;
    if (this.#points.length === 0) return false;
    return this.#deps.changes() > this.#written.changes || this.#deps.machines > 1;
  }

  /** Whether SHUTDOWN NOSAVE was given, and the dump may lack changes. Ask before `stop`. */
  get isLeftUnsaved(): boolean {
    return this.#isNosave && (this.#deps.changes() > this.#saved.changes || this.#deps.machines > 1);
  }

  get lastTargets(): Targets {
    return this.#targetsOf(new Set(['stop']));
  }

  /**
   * Ends the schedule, and cancels any running or queued dump that no client is waiting for. Called at shutdown.
   * `lastDump` is the argument of SHUTDOWN that the signal stands for.
   */
  stop(lastDump?: LastDump): void {
    this.#isNosave ||= lastDump === 'nosave';
    this.#isSaveOwed ||= lastDump === 'save' && this.settings.hasName;
    this.#isStopping = true;
    if (this.#next?.waiting.length === 0) this.#next = undefined;
    if (this.#running?.waiting.length === 0) this.#cancel();
  }

  saveAtStop(then: (isDone: boolean) => void): void {
    this.#saveLast(['stop'], then);
  }

  /**
   * Writes the final dump. A lone server pauses writes first, so that the dump is complete. Writes that were already in
   * flight may require a second dump.
   */
  #saveLast(reasons: readonly Reason[], then: (isDone: boolean) => void): void {
    const isAlone = this.#deps.machines === 1;
    const resume = isAlone ? this.#deps.pauseWrites() : undefined;
    const end = (failure: string | undefined): void => {
      if (failure !== undefined && !this.#isStopping) resume?.();
      // One of several machines has acknowledged writes meanwhile, so its stop must save again.
      this.#isSaveOwed ||=
        failure === undefined && !isAlone && reasons.includes('save') && this.settings.hasName;
      then(failure === undefined);
    };
    const changes = this.#deps.changes();
    this.#ask(reasons, (failure) =>
      failure === undefined && isAlone && this.#deps.changes() > changes
        ? this.#ask(reasons, end)
        : end(failure),
    );
  }

  /** The active save points. With `appendonly`, there is one even without `save`, since users expect a current AOF. */
  get #points(): readonly SavePoint[] {
    const { points, isAppendOnly } = this.settings;
    return [...(this.#wantsDumps ? points : []), ...(isAppendOnly ? [APPEND_ONLY_POINT] : [])];
  }

  get #wantsDumps(): boolean {
    return this.settings.hasName && this.settings.points.length > 0 && !this.#isNosave;
  }

  #isAsked(reason: Reason): boolean {
    const running = this.#running;
    return (
      this.#next?.reasons.has(reason) === true ||
      (running?.reasons.has(reason) === true && !running.isCancelled)
    );
  }

  #tick(): void {
    const { clock } = this.#deps;
    if (this.#isStopping || this.#written === undefined) return;
    clock.after(TICK_MS, () => this.#tick());
    this.#rewriteIfDue();
    const isIdle = this.#running === undefined && this.#next === undefined && clock.now() >= this.#restUntil;
    if (!isIdle || this.#deps.isFilling()) return;
    const { at, changes } = this.#written;
    if (isDue(this.#points, clock.now() - at, this.#deps.changes() - changes)) this.#ask('schedule');
  }

  #ask(reasons: Reason | readonly Reason[], then?: (failure: string | undefined) => void): void {
    const next = (this.#next ??= { reasons: new Set(), waiting: [] });
    for (const reason of [reasons].flat()) next.reasons.add(reason);
    if (then !== undefined) next.waiting.push(then);
    const running = this.#running;
    const givesWay =
      running?.reasons.has('schedule') === true ||
      (next.reasons.has('stop') && running?.waiting.length === 0);
    if (givesWay) this.#cancel();
    this.#startNext();
  }

  /** Returns whether there was something to cancel. */
  #cancel(): boolean {
    const running = this.#running;
    if (running === undefined || running.isCancelled) return false;
    running.isCancelled = true;
    running.cancel();
    return true;
  }

  #startNext(): void {
    const { clock } = this.#deps;
    const job = this.#next;
    if (job === undefined || this.#running !== undefined) return;
    // A script that waits for LASTSAVE to change would wait for ever if the dump ended within the same second.
    const earlyMs = (this.lastSave + 1) * 1_000 - clock.wall();
    if (job.reasons.has('bgsave') && earlyMs > 0 && earlyMs <= 1_000)
      return void clock.after(earlyMs, () => this.#startNext());
    const targets = this.#targetsOf(job.reasons);
    const since = clock.now();
    const changes = this.#deps.changes();
    const running: Running = { targets, since, changes, cancel: () => undefined, isCancelled: false, ...job };
    this.#running = running;
    this.#next = undefined;
    running.cancel = this.#deps.write(targets, job.reasons.has('stop'), (failure) =>
      this.#onEnd(running, failure),
    );
  }

  #targetsOf(reasons: ReadonlySet<Reason>): Targets {
    const isAsked = reasons.has('save') || reasons.has('bgsave') || this.#isSaveOwed;
    const isScheduled = this.#wantsDumps && (reasons.has('schedule') || reasons.has('stop'));
    return {
      dump: this.settings.hasName && (isAsked || isScheduled),
      appendOnly: this.settings.isAppendOnly || reasons.has('rewrite'),
    };
  }

  #onEnd(running: Running, failure: string | undefined): void {
    const { clock, machines } = this.#deps;
    const tookMs = clock.now() - running.since;
    const isDone = failure === undefined && !running.isCancelled;
    this.#running = undefined;
    if (running.reasons.has('schedule'))
      this.#restUntil = clock.now() + restMsAfter(tookMs, machines, isDone);
    if (!running.isCancelled) this.#note(running, tookMs, isDone);
    for (const then of running.waiting) then(failure);
    this.#startNext();
  }

  #note({ targets, changes }: Running, tookMs: number, isOk: boolean): void {
    const { clock } = this.#deps;
    for (const outcomes of [targets.dump && this.#dumps, targets.appendOnly && this.#rewrites])
      if (outcomes !== false) Object.assign(outcomes, { count: outcomes.count + Number(isOk), isOk, tookMs });
    if (!isOk) return;
    if (targets.dump) this.#saved = { at: clock.wall(), changes };
    if (targets.dump || !this.#wantsDumps) this.#written = { at: clock.now(), changes };
  }
}
