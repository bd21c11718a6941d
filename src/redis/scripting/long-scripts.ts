/**
 * Scripts that run for longer than `busy-reply-threshold` (protocol, L11). No socket is read while a script runs, so such a script
 * is undone, and begins again after a pause in which its slave hears `SCRIPT KILL`.
 *
 *     a run ─► its time is over ─► undone ─► a pause ─┬─► the next run, with three times as long, up to the limit (L4)
 *                                                     └─► killed: the next run ends before it begins
 *
 * A command is known by its words, which stay the same array while it is at a slave. A transaction begins again as a whole.
 * This file does not keep commands, or run them.
 */
import { BUSY_THRESHOLD_MS, BUSY_WAIT_MS_MAX } from '../../common/busy.ts';

export type ScriptKind = 'script' | 'function';

/** A script that has passed the threshold, as clients hear of it. */
export interface LongScript {
  readonly kind: ScriptKind;
  /** A script's digest, or a function's name. */
  readonly name: string;
  /** The first words of its command, with a character for each byte. */
  readonly command: readonly string[];
  /** How long it has run, in all its runs. */
  readonly ranMs: number;
  /** Whether other clients get BUSY. */
  readonly isRefusing: boolean;
}

/** Ends a run. Nothing may be kept of the command that it is a part of. */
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
  /** Which of the command's scripts that is, counted from 1. */
  readonly place: number;
  readonly runMs: number;
  readonly pausedUntil: number;
  /** When its runs end at the latest. */
  readonly deadline: number;
  /** The places of its scripts that are killed. */
  readonly killed: Set<number>;
}

/** The runs that are undone take at most one and a half times as long as the last of them. */
const GROWTH = 3;

/**
 * The time by the clock for all runs behind the first. On a busy machine their processor time could take longer than others wait for
 * a busy slave, and then the partition would fail over (B2).
 */
const RERUNS_MS_MAX = 0.75 * BUSY_WAIT_MS_MAX;

/** A pause is as long as the run before it, within these bounds. A client needs some of it to connect, log in and kill. */
const PAUSE = { msMin: 100, msMax: 500 };

/** A command that has not run again so long after its pause has been refused, or has gone to another owner. */
export const OVERDUE_MS = 1_000;

const NONE: readonly LongScript[] = [];

export class LongScripts {
  /** `busy-reply-threshold`. 0: no script is interrupted. */
  thresholdMs = BUSY_THRESHOLD_MS;
  /** Called when `scripts` has changed, other than by the time that passes. */
  onChange: () => void = () => undefined;
  readonly #clock: () => number;
  readonly #commands = new WeakMap<readonly Buffer[], Interrupted>();
  /** Those that wait for their next run, or are in it. */
  readonly #open = new Set<Interrupted>();
  /** The command that is being evaluated, and how many of its scripts have begun. */
  #command: readonly Buffer[] | undefined;
  #place = 0;

  constructor(clock: () => number) {
    this.#clock = clock;
  }

  /** Those that can be killed now. */
  get scripts(): readonly LongScript[] {
    return this.#open.size === 0 ? NONE : this.#waiting.map(({ script }) => script);
  }

  /** How long commands still wait before they are evaluated. */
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

  /** This command is evaluated from now on. Scripts of any other are never interrupted. */
  enter(command: readonly Buffer[]): void {
    this.#command = command;
    this.#place = 0;
  }

  /** When the present command must end, by the clock. Undefined unless it has been interrupted. */
  get deadline(): number | undefined {
    return this.#command && this.#commands.get(this.#command)?.deadline;
  }

  /** The command has run to its end. */
  leave(): void {
    if (this.#open.size > 0 && this.#forgetPresent()) this.onChange();
    this.#command = undefined;
  }

  /** A script of the command begins. Returns the processor time for this run of it, which is at most `limitMs`. */
  begin(limitMs: number): number | 'killed' {
    if (this.#command === undefined) return limitMs;
    this.#place += 1;
    const before = this.#commands.get(this.#command);
    if (before?.killed.has(this.#place) === true) return 'killed';
    if (this.thresholdMs === 0) return limitMs;
    if (before === undefined) return Math.min(this.thresholdMs, limitMs);
    // A last run that is hardly longer than this one would not be worth another beginning.
    const runMs = GROWTH * before.runMs;
    return 2 * runMs > limitMs ? limitMs : runMs;
  }

  /**
   * The command has been undone, and waits. Work that takes the default threshold here takes a fraction of it in Redis, where it
   * causes no errors. So other clients get BUSY only if the threshold has been lowered.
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

  /** Kills those of this kind that wait for their next run. Returns whether there was one. */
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
