/**
 * Runs the slaves of `--with-slaves` as child processes, restarts them, and ends them when this process ends.
 *
 *     spawn ──► (ready id=… port=…) ──► serves ──► exits ──► waits ──► spawn
 *                                                     └─ five usage errors in a row: no restart
 *
 * Each child runs in its own session (setsid), so Ctrl-C at the terminal reaches only this process, which then stops
 * the children gracefully. Each child also holds the read end of a pipe from this process. If this process dies for any
 * reason, the pipe closes and the child exits. The supervisor knows nothing about the cluster's state.
 *
 * Invariants
 *   1. At most one process runs for each id.
 *   2. After `stop` has resolved, no child runs, and no child is restarted.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';

import { CONFIG_OPTION, coordinationSettings } from '../../../common/config/schema.ts';
import { variableOf, variablesOf } from '../../../common/config/setting.ts';
import { type Log, writeToStandardError } from '../../../common/io/log.ts';
import { startPrompt } from '../../../common/io/priority.ts';
import { PARENT_FD_VARIABLE } from '../../../common/io/process.ts';
import { afterDeath, newborn } from '../restart-policy.ts';
import { LineSplitter, prefixedLine, readyPortOf } from './output.ts';

/** How long slaves may take to stop, after any handover, before they are killed. Shorter than this process's own shutdown timeout. */
const STOP_TIMEOUT_MS = 5_000;

/** The first descriptor after standard input, output and error. */
const PARENT_FD = 3;

export interface Child {
  readonly id: string;
  /** 0: the system picks one. */
  readonly port: number;
  readonly dir: string;
}

export interface SuperviseOptions {
  readonly children: readonly Child[];
  /** An extra delay before a slave that died is restarted, on top of the backoff. */
  readonly restartAfterMs: number;
  /** Options for every slave, such as `--coordination` and `--log-format`. */
  readonly args: readonly string[];
  /** How long a stopping slave may take to hand over its partitions. Default: no time. */
  readonly handoverMs?: number;
  readonly log: Log;
  /** Called whenever a slave is ready, also after a restart. */
  readonly onStarted: (id: string, pid: number, port: number) => void;
  /** Whether a slave that has exited should be restarted: false if it was drained from the cluster. Default: true. */
  readonly isWanted?: (id: string) => boolean;
  /** Where the slaves' log lines go, with the slave's name. Default: standard error. */
  readonly writeLine?: (line: string) => void;
  /** The path of the slave's entry point. Default: the slave of the same build. */
  readonly slaveMain?: string;
  /** How long a slave may take to stop. Default: 5 s. */
  readonly stopTimeoutMs?: number;
}

export interface Slaves {
  /** The ids of the slaves whose process runs. */
  readonly running: () => readonly string[];
  /** Stops all slaves at once, and resolves when none is left. */
  stop(): Promise<void>;
}

export function superviseSlaves(options: SuperviseOptions): Slaves {
  const nannies = options.children.map((child) => new ChildSupervisor(options, child));
  for (const supervisor of nannies) supervisor.start();
  return {
    running: () => nannies.filter(({ isRunning }) => isRunning).map(({ id }) => id),
    stop: async () => {
      await Promise.all(nannies.map((supervisor) => supervisor.stop()));
    },
  };
}

/** Runs one slave, and restarts it when it exits. */
class ChildSupervisor {
  readonly id: string;
  readonly #args: readonly string[];
  readonly #options: SuperviseOptions;
  #child: ChildProcess | undefined;
  #history = newborn;
  #restart: NodeJS.Timeout | undefined;
  #stopping: Promise<void> | undefined;
  #stopped: () => void = () => undefined;

  constructor(options: SuperviseOptions, { id, port, dir }: Child) {
    this.id = id;
    this.#options = options;
    this.#args = ['--id', id, '--port', `${port}`, '--dir', dir, ...options.args];
  }

  get isRunning(): boolean {
    return this.#child !== undefined;
  }

  start(): void {
    const { slaveMain = defaultSlaveMain() } = this.#options;
    const startedAt = performance.now();
    const args = [...ownNodeOptions(), slaveMain, ...this.#args];
    const child = startPrompt(() =>
      spawn(process.execPath, args, {
        stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
        detached: true,
        env: childEnvironment(process.env),
      }),
    );
    this.#child = child;
    this.#listen(child);
    const ended = once((why: string, status: number | undefined) => {
      this.#onEnded(why, { livedMs: performance.now() - startedAt, status });
    });
    child.on('error', (error) => {
      // 'error' is also emitted when a signal could not be sent. Then the process is still alive, and 'exit' will
      // follow.
      if (child.pid === undefined) ended(error.message, undefined);
    });
    child.on('exit', (status, signal) => {
      ended(signal === null ? `exit status ${status ?? 0}` : signal, status ?? undefined);
    });
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#end();
    return this.#stopping;
  }

  #end(): Promise<void> {
    clearTimeout(this.#restart);
    const child = this.#child;
    if (child === undefined) return Promise.resolve();
    const { log, handoverMs = 0, stopTimeoutMs = STOP_TIMEOUT_MS + handoverMs } = this.#options;
    child.kill('SIGTERM');
    const kill = setTimeout(() => {
      log.warn(`${this.id} did not stop within ${stopTimeoutMs} ms and was killed`);
      child.kill('SIGKILL');
    }, stopTimeoutMs);
    return new Promise((resolve) => {
      this.#stopped = () => {
        clearTimeout(kill);
        resolve();
      };
    });
  }

  #listen(child: ChildProcess): void {
    const { writeLine = (line) => writeToStandardError(`${line}\n`), onStarted } = this.#options;
    listenLines(child.stdout ?? undefined, (line) => {
      const port = readyPortOf(line);
      if (port !== undefined && child.pid !== undefined) onStarted(this.id, child.pid, port);
    });
    listenLines(child.stderr ?? undefined, (line) => {
      writeLine(prefixedLine(this.id, line));
    });
    // Nothing ever arrives on this pipe. It may break when the child dies, and its exit is reported anyway.
    child.stdio[PARENT_FD]?.on('error', () => undefined);
  }

  #onEnded(why: string, death: { readonly livedMs: number; readonly status: number | undefined }): void {
    this.#child = undefined;
    if (this.#stopping !== undefined) {
      this.#stopped();
      return;
    }
    const { log, restartAfterMs, isWanted = () => true } = this.#options;
    const staysAway = (): boolean => {
      if (isWanted(this.id)) return false;
      log.info(`${this.id} has left the cluster and is not started again (${why})`);
      return true;
    };
    if (staysAway()) return;
    const verdict = afterDeath(this.#history, death);
    if (verdict.kind === 'give up') {
      log.error(
        `${this.id} failed at every start (${why}) and is not started again; its log lines above say why`,
      );
      return;
    }
    const afterMs = verdict.afterMs + restartAfterMs;
    log.warn(`${this.id} exited (${why}) and is started again in ${afterMs} ms`);
    this.#history = verdict.history;
    // A server that lags behind the leader may learn of a drain only after the slave's exit.
    this.#restart = setTimeout(() => {
      if (!staysAway()) this.start();
    }, afterMs);
  }
}

function listenLines(stream: NodeJS.ReadableStream | undefined, onLine: (line: string) => void): void {
  const splitter = new LineSplitter(onLine);
  stream?.setEncoding('utf8');
  stream?.on('data', (text: string) => {
    splitter.push(text);
  });
  stream?.on('end', () => {
    splitter.end();
  });
  stream?.on('error', () => undefined);
}

/** When built, this file and the slave's are JavaScript. When run from source, both are TypeScript. */
function defaultSlaveMain(): string {
  const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js';
  return fileURLToPath(new URL(`../../../slave/main.${extension}`, import.meta.url));
}

/** This process's Node options, which children need to run from source. Omits `--inspect`, whose port is in use. */
const ownNodeOptions = (): readonly string[] =>
  process.execArgv.filter((option) => !option.startsWith('--inspect'));

/**
 * Removes our own settings from the environment: with `PIAZZA_PORT`, every slave would want the same port. Settings
 * that only slaves have, such as `PIAZZA_DURABILITY`, pass through.
 */
function childEnvironment(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const ours = new Set<string>([
    variableOf({ option: CONFIG_OPTION }),
    ...Object.values(coordinationSettings).flatMap(variablesOf),
  ]);
  const inherited = Object.entries(env).filter(([name]) => !ours.has(name));
  return { ...Object.fromEntries(inherited), [PARENT_FD_VARIABLE]: String(PARENT_FD) };
}

function once<Args extends readonly unknown[]>(call: (...args: Args) => void): (...args: Args) => void {
  let isDone = false;
  return (...args) => {
    if (isDone) return;
    isDone = true;
    call(...args);
  };
}
