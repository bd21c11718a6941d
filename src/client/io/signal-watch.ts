/**
 * Ends calls when their signal aborts, with one listener for each signal.
 *
 * Programs often pass the same signal to thousands of calls. With a listener for each call, Node would warn of a leak,
 * and removing one would mean searching a long list.
 */
export interface Abortable {
  abort(): void;
}

interface Watch {
  readonly waiting: Set<Abortable>;
  readonly listener: () => void;
}

export class SignalWatch {
  /** The signals that have calls in progress. An entry is removed with its last call. */
  readonly #watches = new Map<AbortSignal, Watch>();

  /** Returns a function that removes the call. */
  add(signal: AbortSignal, call: Abortable): () => void {
    const watch = this.#watches.get(signal) ?? this.#begin(signal);
    watch.waiting.add(call);
    return () => {
      watch.waiting.delete(call);
      if (watch.waiting.size > 0 || this.#watches.get(signal) !== watch) return;
      this.#watches.delete(signal);
      signal.removeEventListener('abort', watch.listener);
    };
  }

  #begin(signal: AbortSignal): Watch {
    const waiting = new Set<Abortable>();
    const listener = (): void => {
      for (const call of [...waiting]) call.abort();
    };
    const watch = { waiting, listener };
    signal.addEventListener('abort', listener, { once: true });
    this.#watches.set(signal, watch);
    return watch;
  }
}
