/**
 * Runs the archiver's tasks. A task is retried after a transient failure, and both the failure and the recovery are
 * logged. Any other failure stops all tasks.
 */
import { PiazzaError } from '../../client/errors.ts';
import { OTHER_PROTOCOL } from '../../client/handshake.ts';
import type { Log } from '../../common/io/log.ts';
import type { World } from '../../transfer/context.ts';
import { ArchiveError } from '../error.ts';

const RETRY_MS = 1_000;

/** How often a lasting failure is logged again. */
const REMIND_MS = 60_000;

export const isPassing = (error: unknown): error is Error =>
  (error instanceof PiazzaError && error.code !== OTHER_PROTOCOL) ||
  (error instanceof ArchiveError && error.kind !== 'final');

export class RetryLoops {
  readonly #world: World;
  readonly #log: Log;
  readonly #ending = new AbortController();
  readonly #running = new Set<Promise<void>>();
  /** Each failing task's error, and when it was last logged. */
  readonly #failing = new Map<string, { readonly why: string; readonly saidAt: number }>();
  #failure: { readonly error: unknown } | undefined;

  constructor(world: World, log: Log) {
    this.#world = world;
    this.#log = log;
  }

  get signal(): AbortSignal {
    return this.#ending.signal;
  }

  /**
   * Runs `step` in a loop. The step resolves with the milliseconds to wait before its next run, or with undefined to
   * end the loop.
   */
  start(task: string, step: () => Promise<number | undefined>): void {
    const running = this.#repeat(task, step).catch((error: unknown) => {
      this.#failure ??= { error };
      this.stop();
    });
    this.#running.add(running);
    void running.then(() => this.#running.delete(running));
  }

  /** Runs the work once. After a transient failure, pauses and resolves with undefined. */
  async attempt<Result>(task: string, work: () => Promise<Result>): Promise<{ result: Result } | undefined> {
    try {
      const result = await work();
      if (this.#failing.delete(task)) this.#log.info(`${task} works again`);
      return { result };
    } catch (error) {
      if (!isPassing(error)) throw error;
      if (!this.signal.aborted) this.#warn(task, error);
      await this.sleep(RETRY_MS);
      return undefined;
    }
  }

  /** The task's error message if its last attempt failed; otherwise undefined. */
  failureOf(task: string): string | undefined {
    return this.#failing.get(task)?.why;
  }

  sleep(ms: number): Promise<void> {
    return this.#world.sleep(ms, this.signal);
  }

  stop(): void {
    this.#ending.abort();
  }

  /** Resolves when all tasks have ended after `stop`, or rejects with the error that stopped them. */
  async ended(): Promise<void> {
    while (this.#running.size > 0) await Promise.all(this.#running);
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  async #repeat(task: string, step: () => Promise<number | undefined>): Promise<void> {
    while (!this.signal.aborted) {
      const { result: pauseMs } = (await this.attempt(task, step)) ?? { result: 0 };
      if (pauseMs === undefined) return;
      if (pauseMs > 0) await this.sleep(pauseMs);
    }
  }

  #warn(task: string, error: Error): void {
    const now = this.#world.monotonicMs();
    if (now - (this.#failing.get(task)?.saidAt ?? -Infinity) < REMIND_MS) return;
    this.#failing.set(task, { why: error.message, saidAt: now });
    const code = error instanceof PiazzaError ? `${error.code} ` : '';
    this.#log.warn(`${task} fails, and is tried again: ${code}${error.message}`);
  }
}
