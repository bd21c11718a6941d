/**
 * What a script may still use. Whoever runs the script makes the budget, and may run several scripts on one.
 *
 *     work ─► steps ─► every few thousand: `isOver`, which looks at a clock ─► Exhausted
 *
 * A step is a call, a turn of a loop, or some tens of bytes that are copied: a fraction of a microsecond. So there is
 * little time between two looks at the clock, whatever the script does. Memory is counted when it is taken. This
 * count knows nothing of garbage, so whoever can measure the heap may grant more.
 * This file knows no clock.
 */
import { noteProgress } from '../../common/progress.ts';

/** The script has used up what it may use. The script itself cannot catch this. */
export class Exhausted extends Error {
  override readonly name = 'Exhausted';
  readonly what: 'time' | 'memory';
  /** `limit` says which limit it has met. */
  constructor(what: 'time' | 'memory', limit?: string) {
    super(`the script takes too much ${what}${limit === undefined ? '' : ` (${limit})`}`);
    this.what = what;
  }
}

export interface Limits {
  /** The limit where the clock stands still, as in the simulation. */
  readonly steps: number;
  readonly bytes: number;
  /** Is asked when `bytes` are used up, and returns how many more the script may take. Left out: none. */
  readonly moreBytes?: (() => number) | undefined;
  /** The length of the longest string. */
  readonly stringBytes: number;
  /** Whether the time is over. */
  readonly isOver: () => boolean;
  readonly stepsBetweenLooks?: number;
}

/** Some 50 µs. */
const STEPS_BETWEEN_LOOKS = 2_000;

/** Copying so many bytes takes as long as a step. */
const BYTES_A_STEP = 64;

/** What V8 keeps for two strings that are joined. */
const JOINT_BYTES = 32;

export class Budget {
  readonly #limits: Limits;
  readonly #slice: number;
  #steps: number;
  #bytes: number;
  /** What is left until the next look at the clock. */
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

  /** For work on bytes that needs no new memory, such as a comparison. */
  read(bytes: number): void {
    if (bytes >= BYTES_A_STEP) this.spend(bytes / BYTES_A_STEP);
  }

  /** For new memory. */
  take(bytes: number): void {
    this.#bytes -= bytes;
    if (this.#bytes < 0) this.#bytes += this.#limits.moreBytes?.() ?? 0;
    if (this.#bytes < 0) throw new Exhausted('memory');
    this.read(bytes);
  }

  /** For a new string. Must be called before the string is made. */
  takeString(length: number): void {
    if (length > this.#limits.stringBytes) throw new Exhausted('memory');
    this.take(length);
  }

  /** For a string that is joined of two: the longer one is not copied into new memory. */
  joinString(shorter: number, length: number): void {
    if (length > this.#limits.stringBytes) throw new Exhausted('memory');
    this.take(JOINT_BYTES + shorter);
    this.read(length);
  }

  /** After work whose cost is not counted in steps, such as a command. */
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
