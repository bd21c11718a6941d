/**
 * Batches clients' commands before they are fed to the slave's state machine. Each batch of writes becomes a replicated
 * log entry, whose overhead exceeds the cost of ten commands. So with one partition, writes are collected while the
 * previous entry is uncommitted; a second entry would wait for the same disks anyway. A batch also waits for clients
 * that tend to send their next write right after a reply; such clients form a *commit group*
 * (`common/commit-group.ts`).
 *
 * Invariant: commands are fed in arrival order. A delayed command is fed when the state machine next replies, after
 * `HELD_MS_MAX`, or when its group is complete.
 */
import type { Instant } from '../../../common/time.ts';
import { CommitGroup, type CommitGroupOptions, type GroupWriter } from '../../../common/commit-group.ts';
import type { State } from '../../state.ts';
import type { Request } from '../../request.ts';

/**
 * The longest that a batch waits for the previous entry to commit. With slower commits, as between regions, it is
 * better to have several entries in flight.
 */
const HELD_MS_MAX = 4;

/** A batch with this many writes is fed at once, since they are worth a commit of their own. */
const GROUP_WRITES_MAX = 128;

type Take = () => { readonly kind: 'requests'; readonly requests: readonly Request[] } | undefined;

export interface BatchHost {
  readonly state: State;
  /**
   * Calls `take` later, and feeds the requests that it returns to the state machine: as the very next step if `isDue`,
   * and otherwise together with the other input of this event-loop turn.
   */
  feedSoon(take: Take, isDue?: boolean): void;
}

export class CommandBatches {
  readonly #host: BatchHost;
  readonly #clock: CommitGroupOptions['clock'] | undefined;
  readonly #group: CommitGroup | undefined;
  #gathered: Request[] = [];
  /** Whether all gathered requests are writes of the current group. */
  #isGroupOnly = true;
  #isFeeding = false;
  #hasTimer = false;

  /** Without `options`, requests are never delayed. */
  constructor(host: BatchHost, options: CommitGroupOptions | undefined) {
    this.#host = host;
    this.#clock = options?.clock;
    this.#group = options && new CommitGroup(options, () => this.#feed(false));
  }

  /**
   * Adds a request to the batch. `writer` identifies the client within commit groups. If it is given for a write,
   * `answered` must be called when that write is answered.
   */
  add(request: Request, writer?: GroupWriter): void {
    this.#gathered.push(request);
    const isWrite = writer !== undefined && request.run.kind === 'write';
    if (!isWrite || this.#group?.arrive(writer, request.at) !== true) this.#isGroupOnly = false;
    if (this.#isFeeding || this.#awaitsGroup(request.at)) return;
    if (this.#clock === undefined || !this.#awaitsEntry(request)) return this.#feed(false);
    if (this.#hasTimer) return;
    this.#hasTimer = true;
    const clock = this.#clock;
    clock.after(HELD_MS_MAX, () => {
      this.#hasTimer = false;
      if (!this.#awaitsGroup(clock.now())) this.#feed(false);
    });
  }

  /** Call this when the state machine has given replies. Feeds the batch, unless it is waiting for its group. */
  goOn(now: Instant): void {
    if (!this.#awaitsGroup(now)) this.#feed(true);
  }

  answered(writer: GroupWriter, now: Instant): void {
    this.#group?.answered(writer, now);
  }

  /** Removes and returns the requests that have not been fed to the state machine yet. */
  take(): readonly Request[] {
    const requests = this.#gathered;
    this.#gathered = [];
    this.#isGroupOnly = true;
    this.#group?.release();
    return requests;
  }

  get #hasRoom(): boolean {
    return this.#host.state.view?.settings.partitions === 1 && this.#gathered.length < GROUP_WRITES_MAX;
  }

  #awaitsGroup(now: Instant): boolean {
    return this.#isGroupOnly && this.#hasRoom && this.#group?.mustWait(now) === true;
  }

  #awaitsEntry({ run, isBehind }: Request): boolean {
    const isOpen = (this.#host.state.replicas[0]?.waiting.length ?? 0) > 0;
    return isOpen && this.#hasRoom && (run.kind === 'write' || isBehind);
  }

  #feed(isDue: boolean): void {
    if (this.#isFeeding || this.#gathered.length === 0) return;
    this.#isFeeding = true;
    this.#host.feedSoon(this.#arrival, isDue);
  }

  readonly #arrival: Take = () => {
    const requests = this.take();
    this.#isFeeding = false;
    return requests.length === 0 ? undefined : { kind: 'requests', requests };
  };
}
