/**
 * Watches the file descriptors of `epoll-sockets.ts`, one batch in each turn of the event loop:
 *
 *     libuv wakes us ─► epoll_wait ─► read ready sockets ─► handle the input ─► send the output ─► close descriptors
 *
 * Node still sleeps in its own event loop: libuv watches our epoll descriptor, which reports all the others.
 *
 * Invariant: a descriptor is not reused within the turn in which it was closed, so no event is attributed to the wrong
 * file.
 */
import type { SystemCalls } from './system.ts';

export interface Watched {
  /** `isReadyFor` is a mask of `READABLE`, `WRITABLE` and `GONE`. */
  onReady(isReadyFor: number): void;
}

interface Waiting {
  onTurnEnd(): void;
}

export class Epoll {
  readonly system: SystemCalls;
  readonly #watched: (Watched | undefined)[] = [];
  #count = 0;
  #isDue = false;
  #isInTurn = false;
  #isReading = false;
  #atInputEnd: (() => void)[] = [];
  #beforeOutput: (() => void)[] | undefined;
  #atEnd: Waiting[] = [];
  #closing: number[] = [];

  constructor(system: SystemCalls) {
    this.system = system;
    system.ready = () => this.#onWoken();
  }

  /** Starts watching a descriptor for the `wanted` events. Returns false if the kernel cannot watch any more. */
  add(file: number, watched: Watched, wanted: number): boolean {
    if (!this.system.watch(file, wanted)) return false;
    this.#watched[file] = watched;
    this.#count += 1;
    // Keep Node's event loop alive while any descriptor is watched.
    if (this.#count === 1) this.system.keepRunning(true);
    return true;
  }

  /** Stops watching a file, and leaves it open. */
  release(file: number): void {
    this.system.forget(file);
    this.#forget(file);
  }

  #forget(file: number): void {
    if (this.#watched[file] === undefined) return;
    this.#watched[file] = undefined;
    this.#count -= 1;
    if (this.#count === 0) this.system.keepRunning(false);
  }

  /** Closes a file, whether it is watched or not. */
  close(file: number): void {
    this.#forget(file);
    if (this.#isInTurn) this.#closing.push(file);
    else this.system.close(file);
  }

  /** Calls `then` after everything that is ready has been read, and before anything is sent. */
  atInputEnd(then: () => void): void {
    if (this.#isReading) this.#atInputEnd.push(then);
    else setImmediate(then);
  }

  /** Calls `then` after the callbacks of `atInputEnd`, but early enough that its output is sent in this turn. */
  beforeOutput(then: () => void): void {
    if (this.#beforeOutput === undefined) setImmediate(then);
    else this.#beforeOutput.push(then);
  }

  /** Calls `waiting.onTurnEnd` after everything that is ready has been handled; at once if no turn is under way. */
  atTurnEnd(waiting: Waiting): void {
    if (this.#isInTurn) this.#atEnd.push(waiting);
    else waiting.onTurnEnd();
  }

  /**
   * Defers the turn, because libuv calls this outside Node's own event handling, where errors and promises would be
   * lost.
   */
  #onWoken(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    setImmediate(() => this.#turn());
  }

  #turn(): void {
    this.#isDue = false;
    this.#isInTurn = true;
    this.#isReading = true;
    const beforeOutput: (() => void)[] = (this.#beforeOutput = []);
    this.system.eachReady((file, isReadyFor) => this.#watched[file]?.onReady(isReadyFor));
    this.#isReading = false;
    const atInputEnd = this.#atInputEnd;
    this.#atInputEnd = [];
    for (const then of atInputEnd) then();
    this.#beforeOutput = undefined;
    for (const then of beforeOutput) then();
    this.#isInTurn = false;
    const atEnd = this.#atEnd;
    this.#atEnd = [];
    for (const waiting of atEnd) waiting.onTurnEnd();
    const closing = this.#closing;
    this.#closing = [];
    for (const file of closing) this.system.close(file);
  }
}
