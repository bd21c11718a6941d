/**
 * The time and memory that a script may still use. The caller creates the budget, and may share it among several
 * scripts.
 *
 *     work ─► counted in steps ─► every few thousand steps, `isOver` checks a clock ─► Exhausted
 *
 * A step is a call, a loop iteration, or copying some tens of bytes: a fraction of a microsecond. So the clock is
 * checked often, whatever the script does. Memory is counted when it is allocated. The count ignores garbage
 * collection, so a caller that can measure the heap may grant more. The clock is also the caller's.
 */
import { noteProgress } from '../../common/progress.ts';

/** Thrown when a script has used up its budget. The script itself cannot catch this. */
export class Exhausted extends Error {
  override readonly name = 'Exhausted';
  readonly what: 'time' | 'memory';
  /** `limit` names the limit that was exceeded. */
  constructor(what: 'time' | 'memory', limit?: string) {
    super(`the script takes too much ${what}${limit === undefined ? '' : ` (${limit})`}`);
    this.what = what;
  }
}

export interface Limits {
  /** The maximum number of steps, which ends a script even if the clock stands still, as in the simulation. */
  readonly steps: number;
  readonly bytes: number;
  /** Called when `bytes` are used up; returns how many more the script may take. By default it gets no more. */
  readonly moreBytes?: (() => number) | undefined;
  /** The maximum length of a string. */
  readonly stringBytes: number;
  /** Whether the time limit has been reached. */
  readonly isOver: () => boolean;
  readonly stepsBetweenLooks?: number;
}

/** The steps between checks of the clock, which take about 50 µs. */
const STEPS_BETWEEN_LOOKS = 2_000;

/** Copying this many bytes takes as long as a step. */
const BYTES_A_STEP = 64;

/** The size of the node that V8 allocates to concatenate two strings. */
const JOINT_BYTES = 32;

export class Budget {
  readonly #limits: Limits;
  readonly #slice: number;
  #steps: number;
  #bytes: number;
  /** The steps left until the next check of the clock. */
  #left = 0;

  constructor(limits: Limits) {
    this.#limits = limits;
    this.#slice = limits.stepsBetweenLooks ?? STEPS_BETWEEN_LOOKS;
    this.#steps = limits.steps;
    this.#bytes = limits.bytes;
  }

  spend(steps: number): void {
    this.#left -= steps;
    if (this.#left < 0) this.#look();
  }

  /** Charges for work on bytes that needs no new memory, such as a comparison. */
  read(bytes: number): void {
    if (bytes >= BYTES_A_STEP) this.spend(bytes / BYTES_A_STEP);
  }

  /** Charges for newly allocated memory. */
  take(bytes: number): void {
    this.#bytes -= bytes;
    if (this.#bytes < 0) this.#bytes += this.#limits.moreBytes?.() ?? 0;
    if (this.#bytes < 0) throw new Exhausted('memory');
    this.read(bytes);
  }

  /** Charges for a new string. Must be called before the string is made. */
  takeString(length: number): void {
    if (length > this.#limits.stringBytes) throw new Exhausted('memory');
    this.take(length);
  }

  /** Charges for concatenating two strings. The longer one is not copied into new memory. */
  joinString(shorter: number, length: number): void {
    if (length > this.#limits.stringBytes) throw new Exhausted('memory');
    this.take(JOINT_BYTES + shorter);
    this.read(length);
  }

  /** Checks the time limit now. Call this after work that is not counted in steps, such as a Redis command. */
  lookAtClock(): void {
    noteProgress();
    if (this.#limits.isOver()) throw new Exhausted('time');
  }

  #look(): void {
    this.#steps += this.#left;
    if (this.#steps < 0) throw new Exhausted('time');
    this.lookAtClock();
    this.#left = Math.min(this.#slice, this.#steps);
    this.#steps -= this.#left;
  }
}
