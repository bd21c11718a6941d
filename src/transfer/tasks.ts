/** Helpers for running concurrent tasks, and cancelling them together. */
import { setMaxListeners } from 'node:events';

import type { Context } from './context.ts';
import { AbortedError } from '../client/errors.ts';

/** A task must end soon after its signal aborts. */
export type Task<Result> = (signal: AbortSignal) => Promise<Result>;

/** A controller that also aborts with any of these signals. Aborting the controller removes its listeners from them. */
export function controllerWithin(...signals: readonly AbortSignal[]): AbortController {
  const controller = new AbortController();
  // No listener limit: the number of listeners grows with the masters of a Redis Cluster.
  setMaxListeners(0, controller.signal);
  for (const signal of signals) {
    if (signal.aborted) controller.abort();
    else signal.addEventListener('abort', () => controller.abort(), { signal: controller.signal });
  }
  return controller;
}

/**
 * Runs `body` with a signal that aborts when `body` ends or `outer` aborts, so that its connections do not outlive it.
 */
export async function inScope<Result>(
  outer: AbortSignal,
  body: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const scope = controllerWithin(outer);
  try {
    return await body(scope.signal);
  } finally {
    scope.abort();
  }
}

/** A copy of the context whose calls use another signal. */
export const withSignal = (context: Context, signal: AbortSignal): Context => ({
  ...context,
  call: { ...context.call, signal },
});

/** Settles like the first task to end, after aborting the others and waiting for them. */
export async function firstOf<Result>(signal: AbortSignal, tasks: readonly Task<Result>[]): Promise<Result> {
  const all = controllerWithin(signal);
  const running = tasks.map((task) => task(all.signal));
  try {
    return await Promise.race(running);
  } finally {
    all.abort();
    await Promise.allSettled(running);
  }
}

/** Rejects with an `AbortedError` when the signal aborts. The work itself continues, so that must be harmless. */
export function unlessAborted<Result>(work: Promise<Result>, signal: AbortSignal): Promise<Result> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(new AbortedError(true));
    if (signal.aborted) abort();
    else signal.addEventListener('abort', abort);
    void work.then(resolve, reject).finally(() => signal.removeEventListener('abort', abort));
  });
}
