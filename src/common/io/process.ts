/**
 * The lifecycle of a server process. It starts once, and stops on a signal, when its parent exits, or by its own
 * choice.
 *
 *     start ──► running ──(SIGTERM, SIGINT, parent gone, end)──► stopping ──► exit
 *       │          │                                                │
 *       └─ fail    └─ a Bug: exit 1 at once        second signal, or too slow: exit at once
 *
 * SIGHUP, SIGUSR1 and SIGUSR2 do not end the program. SIGQUIT (Ctrl-\) does, like a crash, and SIGTSTP (Ctrl-Z)
 * suspends it, as usual. Node ignores SIGPIPE, so if the log's reader exits, only the write fails.
 *
 * An uncaught `Bug` ends up here, where it is logged before the process exits. The service manager then restarts the
 * process, which recovers from its durable state.
 *
 * Exit status: 0 if it was stopped as intended; 1 if it failed, had a bug, or took too long to stop; 128 + the signal's
 * number after a second signal.
 */
import { closeSync } from 'node:fs';
import { Socket } from 'node:net';
import { constants } from 'node:os';
import { isatty } from 'node:tty';

import { Bug } from '../invariant.ts';
import { messageOf } from '../util/thrown.ts';
import type { Instant } from '../time.ts';
import { now } from './clock.ts';
import { prepareLargeBuffers } from './garbage.ts';
import { type Log, oneLine, writeAll } from './log.ts';
import { skipExitHandlers } from './native.ts';
import { letOthersFinish, raisePriority } from './priority.ts';
import { type Inheritance, restartInPlace } from './restart.ts';
import { withoutSecrets } from '../text/hidden-secrets.ts';
import { watchLateness } from '../clocks/io/thread-lateness.ts';

/**
 * The timeout of a graceful stop. It is longer than the 5 s that child processes get to stop, and shorter than the 10 s
 * after which containers are killed.
 */
const STOP_TIMEOUT_MS = 8_000;

/**
 * A second signal is ignored until the program has had this long to stop. One press of Ctrl-C may arrive twice: the
 * terminal sends SIGINT to every program in the foreground, and `npm start` then passes its own on, too.
 */
const STOP_MS_MIN = 2_000;

/**
 * The signals that a server ignores; log rotation tools send any of the three. SIGHUP also arrives when the terminal is
 * closed, and `nohup` does not help, because Node resets signal handling at startup. On SIGUSR1, Node would open its
 * debugger port unless the program handles the signal. (Node 20 does not have `--disable-sigusr1`.)
 */
const IGNORED_SIGNALS = ['SIGHUP', 'SIGUSR1', 'SIGUSR2'] as const;

/** How long a stop may take after the parent has ended: enough to close the store. */
const ORPHAN_STOP_MS = 1_000;

/**
 * The environment variable that holds the descriptor of an inherited pipe. The pipe closes when the parent process
 * ends, for whatever reason.
 */
export const PARENT_FD_VARIABLE = 'PIAZZA_PARENT_FD';

/** Suspends the timeout of a stop during work whose time grows with the data. The timeout then begins anew. */
export type Untimed = <Result>(work: Promise<Result>) => Promise<Result>;

export interface Running {
  /** Stops everything gracefully. The process exits after a few seconds, even if this has not finished. */
  stop(why: string, untimed: Untimed): Promise<void>;
}

/** How a program can end itself. */
export interface Ending {
  /** Stops gracefully, then exits with this status (0 by default). */
  end(why: string, status?: number): void;
  /** Exits with status 1 at once. `line` is logged, and should say what to do. */
  fail(line: string): never;
  /** Restarts the program at once in the same process, or exits with status 1 if that fails. `why` is logged. */
  restart(why: string): never;
}

export interface ProgramOptions {
  readonly name: string;
  readonly log: Log;
  /** Additional time for a graceful stop. */
  readonly stopMs?: number;
  /** What must be passed on to a restart in the same process. */
  readonly inheritance?: Inheritance;
  /** If this rejects, the error's message is logged and the exit status is 1. */
  readonly start: (ending: Ending) => Promise<Running>;
}

/** Prints to standard output synchronously, so that the line is not lost if the process exits. */
export const say = (line: string): void => writeAll(1, `${line}\n`);

export function runProgram(options: ProgramOptions): void {
  new Lifecycle(options).begin();
}

interface Stopping {
  readonly why: string;
  readonly status: number;
  readonly since: Instant;
  readonly timeoutMs: number;
}

class Lifecycle {
  readonly #name: string;
  readonly #log: Log;
  readonly #start: ProgramOptions['start'];
  readonly #timeoutMs: number;
  readonly #inheritance: Inheritance;
  #parentFd: number | undefined;
  #running: Running | undefined;
  #stopping: Stopping | undefined;
  #stopTimer: NodeJS.Timeout | undefined;

  constructor({ name, log, start, stopMs = 0, inheritance = {} }: ProgramOptions) {
    this.#inheritance = inheritance;
    this.#name = name;
    this.#log = log;
    this.#timeoutMs = STOP_TIMEOUT_MS + stopMs;
    this.#start = start;
  }

  begin(): void {
    process.on('uncaughtException', (error) => this.#die(error));
    process.on('unhandledRejection', (reason) => this.#die(reason));
    // The program goes on when the reader of its output exits.
    process.stdout.on('error', () => undefined);
    process.stderr.on('error', () => undefined);
    for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => this.#onSignal(signal));
    for (const signal of IGNORED_SIGNALS)
      process.on(signal, () => this.#log.info(`${this.#name} goes on after ${signal}; SIGTERM stops it`));
    const terminals = [0, 1, 2].filter((fd) => isatty(fd));
    process.on('exit', (status) => {
      skipExitHandlers(status);
      closeDeadTerminals(terminals);
    });
    this.#watchParent();
    raisePriority();
    watchLateness();
    prepareLargeBuffers();

    const ending: Ending = {
      end: (why, status = 0) => this.#stop(why, status, this.#timeoutMs),
      fail: (line) => this.#fail(line),
      restart: (why) => this.#restart(why),
    };
    this.#start(ending).then(
      (running) => this.#onStarted(running),
      (error: unknown) => this.#onStartFailed(error),
    );
  }

  #onStarted(running: Running): void {
    this.#running = running;
    letOthersFinish();
    if (this.#stopping !== undefined) this.#finish(running, this.#stopping);
  }

  #onStartFailed(error: unknown): void {
    // A start may fail because the program has been told to stop. That is not an error.
    if (this.#stopping !== undefined) process.exit(this.#stopping.status);
    if (error instanceof Bug || !(error instanceof Error)) this.#die(error);
    this.#log.debug(error.stack ?? '');
    this.#fail(messageOf(error));
  }

  #onSignal(signal: 'SIGTERM' | 'SIGINT'): void {
    if (this.#stopping === undefined) {
      this.#stop(signal, 0, this.#timeoutMs);
      return;
    }
    if (now() - this.#stopping.since < STOP_MS_MIN) return;
    this.#log.warn(`${this.#name} exits at once: it received ${signal} while it was stopping`);
    process.exit(128 + constants.signals[signal]);
  }

  #stop(why: string, status: number, timeoutMs: number): void {
    if (this.#stopping !== undefined) return;
    this.#stopping = { why, status, since: now(), timeoutMs };
    this.#log.info(`${this.#name} is stopping: ${why}`);
    this.#exitAfter(timeoutMs);
    // If the program is still starting, it is stopped as soon as it has started.
    if (this.#running !== undefined) this.#finish(this.#running, this.#stopping);
  }

  #exitAfter(timeoutMs: number): void {
    this.#stopTimer = setTimeout(() => {
      this.#log.error(`${this.#name} did not stop within ${timeoutMs} ms and exits now`);
      process.exit(1);
    }, timeoutMs);
  }

  #finish(running: Running, { why, status, timeoutMs }: Stopping): void {
    const untimed: Untimed = (work) => {
      clearTimeout(this.#stopTimer);
      return work.finally(() => this.#exitAfter(timeoutMs));
    };
    running.stop(why, untimed).then(
      () => process.exit(status),
      (error: unknown) => this.#die(error),
    );
  }

  /** Exits after a bug of ours or an unexpected error of a library: the memory may hold wrong data. */
  #die(error: unknown): never {
    const stack = error instanceof Error ? (error.stack ?? error.message) : String(error);
    const what = error instanceof Bug ? 'a bug in it' : 'an unexpected error';
    this.#log.error(`${this.#name} crashed because of ${what}: ${messageOf(error)}`, { stack });
    process.exit(1);
  }

  #fail(line: string): never {
    this.#log.error(oneLine(line));
    process.exit(1);
  }

  #restart(why: string): never {
    this.#log.warn(oneLine(`${this.#name} must start again: ${why}`));
    const { env, input } = this.#inheritance;
    const descriptors = this.#parentFd === undefined ? [] : [this.#parentFd];
    const parent = this.#parentFd !== undefined && { [PARENT_FD_VARIABLE]: `${this.#parentFd}` };
    const obstacle =
      this.#stopping === undefined
        ? restartInPlace({ env: { ...env, ...parent }, input, descriptors })
        : 'it is stopping';
    this.#fail(`${this.#name} cannot restart itself (${obstacle}); restart it to fix this problem: ${why}`);
  }

  #watchParent(): void {
    const text = process.env[PARENT_FD_VARIABLE];
    if (text === undefined) return;
    // The variable must not be inherited by our own children, where the number means something else.
    Reflect.deleteProperty(process.env, PARENT_FD_VARIABLE);
    const pipe = parentPipe(text);
    if (pipe === undefined)
      this.#fail(`${PARENT_FD_VARIABLE}=${text} is not an open pipe: start this program without it`);
    this.#parentFd = Number(text);
    pipe
      .on('error', () => undefined)
      .on('close', () => this.#stop('the process that started it has exited', 0, ORPHAN_STOP_MS))
      .resume()
      .unref();
  }
}

/**
 * Closes the descriptors of terminals that have gone away. On exit, Node restores the terminal settings of each
 * descriptor that is still open, and Node 20 aborts if the terminal no longer exists.
 */
function closeDeadTerminals(terminals: readonly number[]): void {
  for (const fd of terminals) if (!isatty(fd)) closeSync(fd);
}

function parentPipe(text: string): Socket | undefined {
  try {
    return /^\d{1,4}$/.test(text)
      ? new Socket({ fd: Number(text), readable: true, writable: false })
      : undefined;
  } catch {
    return undefined; // Node throws if the descriptor is not open, or is a file.
  }
}

/**
 * Overwrites passwords in the process's arguments, which every user of the machine can read. Call this after
 * `invalid-utf8.ts` has read them. `process.argv` stays as it is.
 */
export function hideSecretArguments(): void {
  const words = [process.argv0, ...process.execArgv, ...process.argv.slice(1)];
  const shown = withoutSecrets(words).join(' ');
  if (shown !== words.join(' ')) process.title = shown;
}
