/**
 * Limits the time per event-loop turn that one port spends on unauthenticated connections. The same thread handles
 * elections, heartbeats and logged-in clients, which get to run between any two time slices.
 *
 *     work ─► time left, and nobody waits? ─► now
 *                    └─► waits in order ─► a later turn
 *
 * A connection is not read while it waits. So connections take turns, and the limit on their number bounds the queue.
 */
import { Deque } from '../../util/deque.ts';

/** The time budget per turn. It is far below any heartbeat interval, even when summed over several ports. */
const SLICE_MS = 2;

export class PortThrottle {
  readonly #now: () => number;
  readonly #waiting = new Deque<() => void>();
  /** When this turn's time slice ends. Undefined if none has begun. */
  #sliceEnd: number | undefined;
  #isDue = false;

  readonly #piecesMin: number;
  #pieces = 0;

  /** `piecesMin` is the number of queued pieces of work that run in each turn, however long they take. */
  constructor(now = (): number => performance.now(), piecesMin = 0) {
    this.#piecesMin = piecesMin;
    this.#now = now;
  }

  /** Whether a piece of work may be done at once. The first one of a turn begins the slice. */
  admits(): boolean {
    return this.#waiting.length === 0 && this.#hasTime();
  }

  later(work: () => void): void {
    this.#waiting.push(work);
    this.#awaitTurn();
  }

  #hasTime(): boolean {
    this.#awaitTurn();
    if (this.#sliceEnd !== undefined) return this.#now() < this.#sliceEnd;
    this.#sliceEnd = this.#now() + SLICE_MS;
    return true;
  }

  #awaitTurn(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    setImmediate(() => {
      this.#isDue = false;
      this.#sliceEnd = undefined;
      this.#pieces = 0;
      this.#runNext();
    });
  }

  #runNext(): void {
    if (this.#waiting.length === 0 || (!this.#hasTime() && this.#pieces >= this.#piecesMin)) return;
    this.#pieces += 1;
    this.#waiting.shift()?.();
    // Streams and TLS defer part of the work to the next tick. Wait for that, so that it counts against the slice.
    process.nextTick(() => this.#runNext());
  }
}

/** The throttling state of one connection. */
export class ConnectionThrottle {
  readonly #throttle: PortThrottle;
  readonly #resume: () => void;
  #stage: 'free' | 'waiting' | 'due' = 'free';

  /** `resume` is called when the connection may go on after a wait. */
  constructor(throttle: PortThrottle, resume: () => void) {
    this.#throttle = throttle;
    this.#resume = resume;
  }

  get isWaiting(): boolean {
    return this.#stage === 'waiting';
  }

  /** Whether the connection may do one piece of work now. If not, it is queued. */
  admits(): boolean {
    if (this.#stage === 'waiting') return false;
    const isAdmitted = this.#stage === 'due' || this.#throttle.admits();
    this.#stage = isAdmitted ? 'free' : 'waiting';
    if (!isAdmitted) this.#throttle.later(() => this.#onTurn());
    return isAdmitted;
  }

  #onTurn(): void {
    this.#stage = 'due';
    this.#resume();
  }
}
