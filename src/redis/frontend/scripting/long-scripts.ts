/**
 * Makes scripts killable once they exceed `busy-reply-threshold` (protocol, L11). No socket is read while a script
 * runs. So a long script is rolled back, and restarted after a pause in which the slave can receive `SCRIPT KILL`.
 *
 *     a run ─► its time is over ─► undone ─► a pause ─┬─► the next run, three times as long, up to the limit (L4)
 *                                                     └─► killed: the next run ends before it begins
 *
 * A command is identified by its array of arguments, which stays the same object at a slave. A transaction restarts as
 * a whole.
 * This file does not keep commands, or run them.
 */
import { BUSY_THRESHOLD_MS, BUSY_WAIT_MS_MAX } from '../../../common/busy.ts';

export type ScriptKind = 'script' | 'function';

/** What clients can see of a script that has exceeded the threshold. */
export interface LongScript {
  readonly kind: ScriptKind;
  /** A script's digest, or a function's name. */
  readonly name: string;
  /** The first arguments of the script's command, with one character per byte. */
  readonly command: readonly string[];
  /** The total time of all the script's runs. */
  readonly ranMs: number;
  /** Whether other clients get BUSY. */
  readonly isRefusing: boolean;
}

/** Thrown to interrupt a script's run. The whole command or transaction must then be undone. */
export class Interruption extends Error {
  override readonly name = 'Interruption';
  readonly script: Pick<LongScript, 'kind' | 'name' | 'command'>;
  /** The processor time that the run had. */
  readonly runMs: number;

  constructor(script: Interruption['script'], runMs: number) {
    super('a script has run for longer than busy-reply-threshold');
    this.script = script;
    this.runMs = runMs;
  }
}

/** `later` if a script has been interrupted. Its command must then be evaluated again. */
export function unlessInterrupted<Result>(work: () => Result): Result | 'later' {
  try {
    return work();
  } catch (error) {
    if (error instanceof Interruption) return 'later';
    throw error;
  }
}

/** A command with a script that has been interrupted. */
interface Interrupted {
  readonly script: LongScript;
  /** The position of the interrupted script among the command's scripts, counted from 1. */
  readonly place: number;
  readonly runMs: number;
  readonly pausedUntil: number;
  /** When the command's runs must end at the latest. */
  readonly deadline: number;
  /** The positions of the command's scripts that were killed. */
  readonly killed: Set<number>;
}

/**
 * The factor by which each run's time budget grows. So all aborted runs together take at most 1.5 times as long as the
 * longest aborted run.
 */
const GROWTH = 3;

/**
 * The limit on elapsed time for all reruns together. Budgets count CPU time, so on a loaded host the reruns could
 * outlast the grace period for a busy slave, and trigger a failover (B2).
 */
const RERUNS_MS_MAX = 0.75 * BUSY_WAIT_MS_MAX;

/** A pause lasts as long as the preceding run, within these bounds. It must let a client connect, log in and kill. */
const PAUSE = { msMin: 100, msMax: 500 };

/** If a command has not run again this long after its pause, it was refused or has gone to another owner. */
export const OVERDUE_MS = 1_000;

const NONE: readonly LongScript[] = [];

export class LongScripts {
  /** `busy-reply-threshold`. 0: no script is interrupted. */
  thresholdMs = BUSY_THRESHOLD_MS;
  /** Called when `scripts` changes, except when an entry merely expires. */
  onChange: () => void = () => undefined;
  readonly #clock: () => number;
  readonly #commands = new WeakMap<readonly Buffer[], Interrupted>();
  /** The interrupted commands that await their next run, or are in it. */
  readonly #open = new Set<Interrupted>();
  /** The command that is being evaluated, and how many of its scripts have begun. */
  #command: readonly Buffer[] | undefined;
  #place = 0;

  constructor(clock: () => number) {
    this.#clock = clock;
  }

  /** The scripts that can be killed now. */
  get scripts(): readonly LongScript[] {
    return this.#open.size === 0 ? NONE : this.#waiting.map(({ script }) => script);
  }

  /** The time left in the current pause, during which no command is evaluated. */
  get pauseLeftMs(): number {
    return this.#open.size === 0 ? 0 : this.#longestPauseMs();
  }

  #longestPauseMs(): number {
    const now = this.#clock();
    return this.#waiting.reduce((most, { pausedUntil }) => Math.max(most, pausedUntil - now), 0);
  }

  get #waiting(): readonly Interrupted[] {
    const now = this.#clock();
    for (const one of this.#open) if (now >= one.pausedUntil + OVERDUE_MS) this.#open.delete(one);
    return [...this.#open];
  }

  /**
   * Marks the start of a command's evaluation, or its resumption after `begun` of its scripts have begun. Scripts that
   * run outside `enter` and `leave` are never interrupted.
   */
  enter(command: readonly Buffer[], begun = 0): void {
    this.#command = command;
    this.#place = begun;
  }

  /** The deadline of the current command. Undefined unless it has been interrupted before. */
  get deadline(): number | undefined {
    return this.#command && this.#commands.get(this.#command)?.deadline;
  }

  /** The command has run to its end, or is suspended. */
  leave(): void {
    if (this.#open.size > 0 && this.#forgetPresent()) this.onChange();
    this.#command = undefined;
  }

  /** Called when one of the command's scripts starts. Returns its CPU time budget, which is at most `limitMs`. */
  begin(limitMs: number): number | 'killed' {
    if (this.#command === undefined) return limitMs;
    this.#place += 1;
    const before = this.#commands.get(this.#command);
    if (before?.killed.has(this.#place) === true) return 'killed';
    if (this.thresholdMs === 0) return limitMs;
    if (before === undefined) return Math.min(this.thresholdMs, limitMs);
    // Go straight to the limit if it is near: a last run that is hardly longer would not be worth another restart.
    const runMs = GROWTH * before.runMs;
    return 2 * runMs > limitMs ? limitMs : runMs;
  }

  /**
   * Starts the pause after the current command was rolled back. Other clients get BUSY only if the threshold was set
   * below its default. Redis runs scripts much faster, so a script that reaches the default threshold in Piazza would
   * not have caused BUSY errors in Redis.
   */
  pause({ script, runMs }: Interruption, isAtOwner: boolean): void {
    const command = this.#command ?? [];
    const before = this.#commands.get(command);
    const isRefusing = isAtOwner && this.thresholdMs < BUSY_THRESHOLD_MS;
    const interrupted = {
      script: { ...script, isRefusing, ranMs: runMs + (before?.script.ranMs ?? 0) },
      place: this.#place,
      runMs,
      pausedUntil: this.#clock() + Math.min(PAUSE.msMax, Math.max(PAUSE.msMin, runMs)),
      deadline: before?.deadline ?? this.#clock() + RERUNS_MS_MAX,
      killed: before?.killed ?? new Set<number>(),
    };
    this.#forgetPresent();
    this.#commands.set(command, interrupted);
    this.#open.add(interrupted);
    this.#command = undefined;
    this.onChange();
  }

  /** Kills the scripts of this kind that await their next run. Returns whether there was one. */
  kill(kind: ScriptKind): boolean {
    const found = this.#waiting.filter(({ script }) => script.kind === kind);
    for (const one of found) {
      one.killed.add(one.place);
      this.#open.delete(one);
    }
    if (found.length > 0) this.onChange();
    return found.length > 0;
  }

  #forgetPresent(): boolean {
    const present = this.#command && this.#commands.get(this.#command);
    return present !== undefined && this.#open.delete(present);
  }
}
