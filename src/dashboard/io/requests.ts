/** Hooks for asynchronous requests and actions. */
import { useEffect, useState } from 'preact/hooks';

import { messageOf } from '../../common/util/thrown.ts';

export interface Asked<Value> {
  /** The latest result. It is kept while the next request is in flight, and cleared by an error. */
  readonly value?: Value;
  readonly error?: string;
  readonly isWaiting: boolean;
}

/** Calls `ask` whenever one of `inputs` changes. Results of superseded calls are ignored. */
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
  /** Starts an action, unless one is already running. So a double click does not write twice. */
  readonly start: (action: () => Promise<void>) => void;
  readonly isRunning: boolean;
  readonly error: string | undefined;
}

/** An error is shown only while `subject`, such as the loaded value that the action was about, stays the same. */
export function useAction(subject?: unknown): Action {
  const [isRunning, setRunning] = useState(false);
  const [failure, fail] = useState<{ readonly subject: unknown; readonly text: string }>();
  const start = (action: () => Promise<void>): void => {
    if (isRunning) return;
    setRunning(true);
    fail(undefined);
    action()
      .catch((thrown: unknown) => fail({ subject, text: messageOf(thrown) }))
      .finally(() => setRunning(false));
  };
  return { start, isRunning, error: failure?.subject === subject ? failure?.text : undefined };
}

/** A counter, and a function that increments it. Pass the counter to `useAsked` as an input to trigger reloads. */
export function useRefresh(): readonly [count: number, refresh: () => void] {
  const [count, set] = useState(0);
  return [count, () => set((before) => before + 1)];
}
