/**
 * One server of the cluster under attack: started, killed and started again with the same address and directory.
 *
 * All of them end with the process that started them. What a server prints goes to a file of its own, with a line for each start. Whoever ends it says so before; an end that
 * nobody asked for is told to `endedByItself`.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readdirSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';

import { pause, type ProgramName, programFile, until } from '../support/processes/program.ts';
import { descendantsOf, isRunning, signalAll } from './process-tree.ts';
import { programEnvironment } from '../support/processes/environment.ts';

const READY_POLL_MS = 50;

export interface ServerSpec {
  readonly id: string;
  readonly program: ProgramName;
  readonly options: readonly string[];
  /** Its data; where it lies is a disk's business. */
  readonly dir: string;
  readonly host: string;
  readonly port: number;
  /** Where its copies are read, after READONLY. */
  readonly readPort: number;
  readonly logFile: string;
  /** What stands before the command line, to run it elsewhere. */
  readonly prefix: readonly string[];
  /** Variables that it always starts with. */
  readonly environment?: NodeJS.ProcessEnv;
}

export interface End {
  readonly status: number | undefined;
  readonly signal: string | undefined;
}

const alive = new Set<ChildProcess>();
process.once('exit', () => {
  for (const child of alive) child.kill('SIGKILL');
});

export class Server {
  readonly spec: ServerSpec;
  readonly #endedByItself: (server: Server, end: End) => void;
  #process: ChildProcess | undefined;
  #ended: Promise<End> = Promise.resolve({ status: undefined, signal: undefined });
  #mayEnd = false;
  #environment: NodeJS.ProcessEnv = {};

  constructor(spec: ServerSpec, endedByItself: (server: Server, end: End) => void) {
    this.spec = spec;
    this.#endedByItself = endedByItself;
  }

  get id(): string {
    return this.spec.id;
  }

  get isUp(): boolean {
    return this.#process !== undefined;
  }

  get pid(): number {
    const pid = this.#process?.pid;
    if (pid === undefined) throw new Error(`${this.id} does not run`);
    return pid;
  }

  /** With those of its children. */
  get pids(): readonly number[] {
    return [this.pid, ...descendantsOf(this.pid)];
  }

  /** Variables that it starts with from now on, beside those of everybody. */
  wear(environment: NodeJS.ProcessEnv): void {
    this.#environment = environment;
  }

  start(): void {
    if (this.#process !== undefined) throw new Error(`${this.id} runs already`);
    const { program, options, dir, logFile, prefix, environment = {} } = this.spec;
    const [command = '', ...args] = [
      ...prefix,
      process.execPath,
      programFile(program),
      ...options,
      '--dir',
      dir,
      '--log-format',
      'json',
    ];
    const log = openSync(logFile, 'a');
    const child = spawn(command, args, {
      stdio: ['ignore', log, log],
      env: { ...programEnvironment(process.env), ...joined(environment, this.#environment) },
    });
    writeSync(log, `=== started as process ${child.pid ?? 'none'}\n`);
    closeSync(log);
    this.#process = child;
    alive.add(child);
    this.#mayEnd = false;
    this.#ended = new Promise((resolve) => {
      const over = (end: End): void => {
        this.#process = undefined;
        alive.delete(child);
        if (!this.#mayEnd) this.#endedByItself(this, end);
        resolve(end);
      };
      child.once('error', () => over({ status: undefined, signal: undefined }));
      child.once('exit', (status, signal) =>
        over({ status: status ?? undefined, signal: signal ?? undefined }),
      );
    });
  }

  /** Waits until it serves; gives up when it has ended or the time is over, which may be another fault's doing. */
  async served(withinMs: number): Promise<void> {
    const start = `=== started as process ${this.#process?.pid ?? 'none'}\n`;
    for (
      const deadline = performance.now() + withinMs;
      performance.now() < deadline;
      await pause(READY_POLL_MS)
    ) {
      const [, said = ''] = readFileSync(this.spec.logFile, 'utf8').split(start);
      if (!this.isUp || /^ready /m.test(said)) return;
    }
  }

  /** From now on its end is not told: something has been done that may end it. */
  mayEnd(): void {
    this.#mayEnd = true;
  }

  /** Takes `mayEnd` back. */
  mustRun(): void {
    this.#mayEnd = false;
  }

  signal(signal: NodeJS.Signals): void {
    // An operator's signal is the server's to pass on; the others stand for what happens to its machine.
    signalAll(signal === 'SIGTERM' ? [this.pid] : this.pids, signal);
  }

  /** SIGKILL, also while it is paused; resolves when it is gone. */
  async kill(): Promise<void> {
    this.#mayEnd = true;
    const pids = this.#process?.pid === undefined ? [] : this.pids;
    signalAll(pids, 'SIGKILL');
    await this.#ended;
    await until(`rid of the children of ${this.id}`, () => !pids.slice(1).some(isRunning));
  }

  /** Its end is wanted: waits for it so long. Undefined: it still runs. */
  async endWithin(ms: number): Promise<End | undefined> {
    this.mayEnd();
    let timer: NodeJS.Timeout | undefined;
    const patience = new Promise<undefined>((resolve) => (timer = setTimeout(resolve, ms, undefined)));
    const end = await Promise.race([this.#ended, patience]);
    clearTimeout(timer);
    return end;
  }

  /** Everything below its directory, but not that: it may be where a disk is mounted. */
  empty(): void {
    mkdirSync(this.spec.dir, { recursive: true });
    for (const name of readdirSync(this.spec.dir))
      rmSync(join(this.spec.dir, name), { recursive: true, force: true });
  }
}

/** Both may name a library to preload. */
function joined(some: NodeJS.ProcessEnv, more: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const libraries = [some, more].flatMap((one) => one['LD_PRELOAD'] ?? []);
  return { ...some, ...more, ...(libraries.length > 0 && { LD_PRELOAD: libraries.join(' ') }) };
}
