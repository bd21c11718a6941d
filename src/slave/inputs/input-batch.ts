/**
 * Batches the input of one event-loop turn into one step of the state machine, which then makes one commit, one batch
 * of frames per peer, and one batch of replies.
 *
 *     peers' frames ─────┐
 *     clients' commands ─┴─► … everything that is ready has been read ─► step
 *
 * Any other input reaches the state machine only after everything that arrived before it.
 */
import type { UntimedInput } from '../../common/runner.ts';
import type { Arrival, Input } from '../state.ts';

interface Host {
  /** Runs `then` once all input of this event-loop turn has been read. */
  atTurnEnd(then: () => void): void;
  feed(untimed: UntimedInput<Input>): void;
}

export class InputBatch {
  readonly #host: Host;
  #waiting: (() => Arrival | undefined)[] = [];

  constructor(host: Host) {
    this.#host = host;
  }

  /**
   * Queues an input. `take` is called when the step begins, and returns the input, or undefined if there is none any
   * more. With `isDue`, the step begins at once.
   */
  add(take: () => Arrival | undefined, isDue = false): void {
    if (this.#waiting.length === 0 && !isDue) this.#host.atTurnEnd(() => this.flush());
    this.#waiting.push(take);
    if (isDue) this.flush();
  }

  flush(): void {
    if (this.#waiting.length === 0) return;
    // Not `flatMap`, which measurably adds to the latency of a single write.
    const inputs: Arrival[] = [];
    for (const take of this.#waiting) {
      const arrival = take();
      if (arrival !== undefined) inputs.push(arrival);
    }
    this.#waiting = [];
    const [first] = inputs;
    if (first !== undefined) this.#host.feed(inputs.length === 1 ? first : { kind: 'turn', inputs });
  }
}
