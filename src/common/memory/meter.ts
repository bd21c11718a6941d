/**
 * Counts the steps and bytes of one piece of work: a script, a JSON command, a reply, or a document that is indexed.
 *
 *     steps ─► every so many, progress is noted and `isOver` checks a clock ─► the error for `time` or `steps`
 *     bytes ─► the work's own limit ─► the error for `memory`
 *           └► the root of the account (`drawing.ts`) ─► OutOfMemory
 *
 * The counts are estimates, and the same on every server. The root catches what they miss.
 */
import { noteProgress } from '../progress.ts';
import { draw, STEP_BYTES } from './drawing.ts';

export type Excess = 'time' | 'steps' | 'memory';

export interface MeterLimits {
  readonly bytes: number;
  /** Called when `bytes` are used up; returns how many more the work may take. By default it gets no more. */
  readonly moreBytes?: ((lackingBytes: number) => number) | undefined;
  /** The maximum length of a string. */
  readonly stringBytes?: number;
  /** The maximum number of steps, which ends the work even if the clock stands still, as in the simulation. */
  readonly steps?: number;
  /** Whether the time limit has been reached. */
  readonly isOver?: () => boolean;
  readonly stepsBetweenLooks?: number;
  /** The steps before the first look at the clock; by default none. */
  readonly firstSteps?: number;
  /** Allocating or reading this many bytes takes as long as a step. By default, bytes take no time. */
  readonly bytesAStep?: number;
  readonly errorOf: (excess: Excess) => Error;
}

/** With steps of a fraction of a microsecond, the clock is checked about every 50 µs. */
const STEPS_BETWEEN_LOOKS = 2_000;

export class Meter {
  readonly #limits: MeterLimits;
  readonly #bytesAStep: number;
  /** The steps left until the next look at the clock, and those left after it. */
  #stepsToLook: number;
  #stepsLeft: number;
  #bytesMax: number;
  #bytes = 0;
  /** The part of `#bytes` that `briefly` does not release. */
  #lastingBytes = 0;
  #lastShared: object | undefined;

  constructor(limits: MeterLimits) {
    this.#limits = limits;
    this.#bytesAStep = limits.bytesAStep ?? Infinity;
    this.#stepsToLook = limits.firstSteps ?? 0;
    this.#stepsLeft = (limits.steps ?? Infinity) - this.#stepsToLook;
    this.#bytesMax = limits.bytes;
  }

  get bytes(): number {
    return this.#bytes;
  }

  spend(steps = 1): void {
    this.#stepsToLook -= steps;
    if (this.#stepsToLook < 0) this.#look();
  }

  /** Counts work on bytes that needs no new memory, such as a comparison. */
  read(bytes: number): void {
    if (bytes >= this.#bytesAStep) this.spend(bytes / this.#bytesAStep);
  }

  /** Counts objects or strings, and `bufferBytes` outside the heap. Large ones must be counted before they are made. */
  take(heapBytes: number, bufferBytes = 0): void {
    this.#bytes += heapBytes + bufferBytes;
    if (this.#bytes > this.#bytesMax)
      this.#bytesMax += this.#limits.moreBytes?.(this.#bytes - this.#bytesMax) ?? 0;
    if (this.#bytes > this.#bytesMax) throw this.#limits.errorOf('memory');
    draw(bufferBytes, heapBytes);
    this.read(heapBytes + bufferBytes);
  }

  /** Counts a string of this length, of which `newBytes` are allocated. */
  takeString(length: number, newBytes = length): void {
    if (length > (this.#limits.stringBytes ?? Infinity)) throw this.#limits.errorOf('memory');
    this.take(newBytes);
  }

  /** Counts a buffer that many objects refer to, unless it is the one that was counted last. */
  takeShared(shared: object, bytes: number): void {
    if (shared !== this.#lastShared) this.take(0, bytes);
    this.#lastShared = shared;
  }

  releaseAll(): void {
    this.#bytes = this.#lastingBytes = 0;
  }

  /** Runs `work`, and then releases the memory that it has counted. */
  briefly<Result>(work: () => Result): Result {
    const passingBytes = this.#bytes - this.#lastingBytes;
    const lastShared = this.#lastShared;
    const result = work();
    this.#bytes = passingBytes + this.#lastingBytes;
    this.#lastShared = lastShared;
    return result;
  }

  /** For use within a call of `briefly`: runs `work`, whose memory stays counted after `briefly` has returned. */
  lastingly<Result>(work: () => Result): Result {
    const passingBytes = this.#bytes - this.#lastingBytes;
    const result = work();
    this.#lastingBytes = this.#bytes - passingBytes;
    return result;
  }

  /** Checks the time limit now. Call this after work that is not counted in steps, such as a Redis command. */
  lookAtClock(): void {
    noteProgress();
    if (this.#limits.isOver?.() === true) throw this.#limits.errorOf('time');
  }

  #look(): void {
    this.#stepsLeft += this.#stepsToLook;
    if (this.#stepsLeft < 0) throw this.#limits.errorOf('steps');
    this.lookAtClock();
    this.#stepsToLook = Math.min(this.#limits.stepsBetweenLooks ?? STEPS_BETWEEN_LOOKS, this.#stepsLeft);
    this.#stepsLeft -= this.#stepsToLook;
    draw(Math.ceil(this.#stepsToLook) * STEP_BYTES);
  }
}
