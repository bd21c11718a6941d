/** Hooks for asynchronous requests and actions. */
import { useEffect, useState } from 'preact/hooks';

import { messageOf } from '../../common/util/thrown.ts';

export interface Asked<Value> {
  /** The last answer. It stays while the next one is on its way, but not after an error. */
  readonly value?: Value;
  readonly error?: string;
  readonly isWaiting: boolean;
}

/** Asks whenever an input has changed. The answer to an earlier question is dropped. */
export function useAsked<Value>(ask: () => Promise<Value>, inputs: readonly unknown[]): Asked<Value> {
  const [asked, set] = useState<Asked<Value>>({ isWaiting: true });
  useEffect(() => {
    let isWanted = true;
    set((before) => ({ ...before, isWaiting: true }));
    ask().then(
      (value) => isWanted && set({ value, isWaiting: false }),
      (error: unknown) => isWanted && set({ error: messageOf(error), isWaiting: false }),
    );
    return () => {
      isWanted = false;
    };
  }, inputs);
  return asked;
}

export interface Action {
  /** Does nothing while another action runs, so that a double click writes once. */
  readonly start: (action: () => Promise<void>) => void;
  readonly isRunning: boolean;
  readonly error: string | undefined;
}

export function useAction(): Action {
  const [isRunning, setRunning] = useState(false);
  const [error, fail] = useState<string>();
  const start = (action: () => Promise<void>): void => {
    if (isRunning) return;
    setRunning(true);
    fail(undefined);
    action()
      .catch((thrown: unknown) => fail(messageOf(thrown)))
      .finally(() => setRunning(false));
  };
  return { start, isRunning, error };
}

/** A number that changes at each call of the function: an input for `useAsked`. */
export function useRefresh(): readonly [count: number, refresh: () => void] {
  const [count, set] = useState(0);
  return [count, () => set((before) => before + 1)];
}
