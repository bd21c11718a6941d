/**
 * Migrates data into or out of Piazza by reading keys: subscribes to the source's key changes, scans all keys, and then
 * copies the keys reported as changed, in repeated rounds.
 *
 * The mover persists no state. After a start, a broken link, a failover or a flush it scans both sides again, which is
 * idempotent.
 */
import { doublingPauseMs } from '../../common/util/doubling-pause.ts';
import type { Key } from '../../common/ids.ts';
import type { World } from '../context.ts';
import { AbortedError, PiazzaError, RefusedError } from '../../client/errors.ts';
import { judge } from '../../client/retry.ts';
import type { Mover } from '../move/plan.ts';
import type { MoveProgress } from '../move/progress.ts';
import type { IsSkipped } from '../skipped-keys.ts';
import { inScope } from '../tasks.ts';
import { KeyBacklog } from './backlog.ts';
import type { Ends, OpenEnds } from './endpoints.ts';
import { CopyRounds, type Tally } from './rounds.ts';

/**
 * The pause between rounds is as long as the last round, within these bounds. Meanwhile the reports of a busy key are
 * merged.
 */
const REST_MS_MIN = 100;
const REST_MS_MAX = 300;

/** The pause before reconnecting, which doubles with each failure. */
const PAUSE = { firstMs: 100, maxMs: 2_000 };

/** What a Redis answers during a failover, a restart, a long script, or while slots move. */
const PASSING = ['MOVED', 'ASK', 'TRYAGAIN', 'CLUSTERDOWN', 'LOADING', 'BUSY', 'MASTERDOWN', 'READONLY'];

export interface MoverDeps {
  readonly open: OpenEnds;
  readonly world: Pick<World, 'monotonicMs' | 'sleep'>;
  readonly isSkipped: IsSkipped;
  /** Prints a line for the operator. */
  readonly say: (line: string) => void;
  readonly backlog?: KeyBacklog;
}

interface Waiter {
  readonly isLast: boolean;
  readonly resolve: () => void;
  readonly reject: (error: unknown) => void;
}

export class ScanMover implements Mover {
  readonly #deps: MoverDeps;
  readonly #backlog: KeyBacklog;
  readonly #tally: Tally = { keys: 0, keysInAll: 0, hasRescanned: false };
  readonly #waiters: Waiter[] = [];
  readonly #said = new Set<string>();
  #phase: MoveProgress['phase'] = 'copying';
  /** The start time of the last complete round. All earlier writes are copied. */
  #copiedUntilMs = 0;
  #rest = new AbortController();
  #hasOpened = false;
  #isUntracked = false;
  /** The failures since the last complete round. */
  #failures = 0;
  #end: { readonly error: unknown } | undefined;

  constructor(deps: MoverDeps) {
    this.#deps = deps;
    this.#backlog = deps.backlog ?? new KeyBacklog();
  }

  get progress(): MoveProgress {
    const { keys, keysInAll } = this.#tally;
    const lagMs =
      this.#phase === 'following' ? this.#deps.world.monotonicMs() - this.#copiedUntilMs : undefined;
    return { phase: this.#phase, keys, keysInAll, lagMs };
  }

  /** Whether the target's key count may include expired keys whose removal at the source was never reported. */
  get mayKeepExpired(): boolean {
    return this.#tally.hasRescanned || this.#isUntracked;
  }

  /**
   * Copies until the signal aborts, reconnecting when a link breaks. Rejects with a one-line `PiazzaError` if the move
   * cannot continue.
   */
  async run(signal: AbortSignal): Promise<void> {
    try {
      while (!signal.aborted)
        await inScope(signal, (scope) => this.#follow(scope)).catch((error: unknown) =>
          this.#onBreak(error, signal),
        );
    } catch (error) {
      this.#end = { error };
      throw error;
    } finally {
      this.#end ??= { error: new AbortedError(true) };
      for (const waiter of this.#waiters.splice(0)) waiter.reject(this.#end.error);
    }
  }

  catchUp(): Promise<void> {
    return this.#awaitRound(false);
  }

  /** Runs the final round. If the source does not allow change tracking, this round copies all data. */
  finish(): Promise<void> {
    return this.#awaitRound(true);
  }

  async #awaitRound(isLast: boolean): Promise<void> {
    if (this.#end !== undefined) throw this.#end.error;
    this.#rest.abort();
    await new Promise<void>((resolve, reject) => this.#waiters.push({ isLast, resolve, reject }));
  }

  async #onBreak(error: unknown, signal: AbortSignal): Promise<void> {
    if (signal.aborted && error instanceof PiazzaError) return;
    if (!this.#hasOpened || !isPassing(error)) throw error;
    const why = error instanceof RefusedError ? `${error.code} ${error.message}` : error.message;
    if (this.#failures === 0) this.#deps.say(`${why}; both sides will be scanned again`);
    this.#phase = 'copying';
    await this.#deps.world.sleep(doublingPauseMs(PAUSE, this.#failures), signal);
    this.#failures += 1;
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const { open, world, isSkipped } = this.#deps;
    const backlog = this.#backlog;
    backlog.miss();
    const changed = (key: Key): void => {
      if (!isSkipped(key)) backlog.report(key);
    };
    const ends = await open({ changed, missed: () => backlog.miss() }, signal);
    await this.#onOpened(ends);
    const rounds = new CopyRounds(ends, { backlog, isSkipped, tally: this.#tally });
    signal.addEventListener('abort', () => this.#rest.abort());
    while (!signal.aborted) {
      const startMs = world.monotonicMs();
      const waiters = [...this.#waiters];
      const isWhole = await (this.#isUntracked
        ? this.#copyOnce(ends, rounds, waiters)
        : this.#round(ends, rounds, waiters));
      if (!isWhole) continue;
      this.#copiedUntilMs = startMs;
      this.#failures = 0;
      this.#phase = this.#isUntracked ? 'waiting' : 'following';
      for (const waiter of this.#waiters.splice(0, waiters.length)) waiter.resolve();
      await this.#restAfter(world.monotonicMs() - startMs, signal);
    }
  }

  async #onOpened({ source }: Ends): Promise<void> {
    this.#hasOpened = true;
    this.#isUntracked = source.reports === 'none';
    if (this.#isUntracked)
      this.#sayOnce(
        'the source forbids CLIENT TRACKING, so everything is copied at the cut-over, while writes are stopped',
      );
    if ((await source.libraries()) === undefined)
      this.#sayOnce('the source forbids FUNCTION DUMP, so its functions are not copied');
  }

  #sayOnce(line: string): void {
    if (!this.#said.has(line)) this.#deps.say(line);
    this.#said.add(line);
  }

  /** Returns whether everything that the source did before this round has been copied. */
  async #round({ source, target }: Ends, rounds: CopyRounds, waiters: readonly Waiter[]): Promise<boolean> {
    const backlog = this.#backlog;
    const isScanDue = (): boolean => backlog.isScanDue;
    await source.flush(waiters.some(({ isLast }) => isLast));
    if (isScanDue()) {
      if (this.#phase === 'following')
        this.#deps.say('changes may have been missed; both sides will be scanned again');
      this.#phase = 'copying';
      await rounds.scan();
      return false;
    }
    await rounds.copyReported();
    if (waiters.length > 0) await rounds.copyUnreported();
    await target.check();
    return !isScanDue();
  }

  async #copyOnce({ target }: Ends, rounds: CopyRounds, waiters: readonly Waiter[]): Promise<boolean> {
    if (!waiters.some(({ isLast }) => isLast)) return true;
    this.#phase = 'copying';
    await rounds.scan();
    await target.check();
    return true;
  }

  async #restAfter(tookMs: number, signal: AbortSignal): Promise<void> {
    if (this.#waiters.length > 0 || signal.aborted) return;
    this.#rest = new AbortController();
    await this.#deps.world.sleep(Math.min(REST_MS_MAX, Math.max(REST_MS_MIN, tookMs)), this.#rest.signal);
  }
}

export function isPassing(error: unknown): error is PiazzaError {
  if (!(error instanceof RefusedError))
    return error instanceof PiazzaError && ['UNREACHABLE', 'TIMEOUT', 'UNCERTAIN'].includes(error.code);
  return PASSING.includes(error.code) || judge({ kind: 'refused', text: error.code }, 'read') === 'again';
}
