/**
 * `piazza/testing`: a server for the tests of an application.
 *
 *     the test's process ─► the supervisor (`main.ts`), in a session of its own ─► piazza-server, once or three times
 *
 * The supervisor removes the servers and their files when its channel to this process closes, for whatever reason. Nothing here
 * handles a signal or sets a timer, since test runners fake timers and have their own plans for signals. The types of this file
 * name no other of ours, so that they can be copied for CommonJS.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { resolve as absolute } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';

import { HOST, KILL_MASTER, type Plan } from '../plan.ts';

export interface StartOptions {
  /** 1 by default. With 3, `killMaster()` can be used. */
  readonly machines?: 1 | 3 | undefined;
  /** More options of `piazza-server`, such as `['--requirepass', 'secret']`. Addresses, ports and the directory cannot be chosen. */
  readonly args?: readonly string[] | undefined;
}

export interface TestPiazza {
  /** `redis://127.0.0.1:PORT`. It always leads to the master. */
  readonly url: string;
  readonly host: string;
  readonly port: number;
  /**
   * Kills the master with SIGKILL, and resolves when another machine has taken over. Connections to the old master break; a client
   * that connects to `url` again reaches the new one. A further call first starts the dead machine again.
   */
  readonly killMaster: () => Promise<void>;
  /** Resolves when all processes and files are gone. Rejects if a server has crashed before. */
  readonly stop: () => Promise<void>;
}

/** Resolves when the server is ready for commands. It is empty, and its writes are not flushed to the disk. */
export async function startPiazza({ machines = 1, args = [] }: StartOptions = {}): Promise<TestPiazza> {
  if (![1, 3].includes(machines))
    throw new RangeError(`machines must be 1 or 3, not ${JSON.stringify(machines)}`);
  if (!Array.isArray(args)) throw new TypeError("args must be an array, such as ['--databases', '4']");
  const dir = absolute(tmpdir(), `piazza-testing-${randomUUID()}`);
  const supervisor = new Supervisor({ machines, args: args.map(String), dir });
  const port = Number(await supervisor.answer());
  return {
    url: `redis://${HOST}:${port}`,
    host: HOST,
    port,
    killMaster: async () => {
      if (machines === 1) throw new Error('killMaster() needs startPiazza({ machines: 3 })');
      await supervisor.answer(KILL_MASTER);
    },
    stop: () => supervisor.stop(),
  };
}

/** Settings for a real server, and the debugger or loader of the test runner, must not reach these servers. */
const environment = (): NodeJS.ProcessEnv =>
  Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(PIAZZA_|NODE_OPTIONS$)/.test(name)));

/** A handle on the supervisor process. It keeps this process alive only while a call is pending. */
class Supervisor {
  readonly #child: ChildProcess;
  /** Resolves with the reason why the supervisor failed, or with undefined after an orderly exit. */
  readonly #ended: Promise<string | undefined>;
  /** The pending calls, which the supervisor answers in order. */
  readonly #waiting: ((reply: unknown) => void)[] = [];
  #holds = 0;

  constructor(plan: Plan) {
    const program = fileURLToPath(new URL('../main.js', import.meta.url));
    this.#child = spawn(process.execPath, [program, JSON.stringify(plan)], {
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      env: environment(),
      detached: true,
    });
    this.#child.on('message', (reply) => this.#waiting.shift()?.(reply));
    this.#ended = endOf(this.#child, plan.dir);
  }

  /** Sends an order, and resolves with its reply. Without an order, waits for the reply to the start. */
  async answer(order?: string): Promise<unknown> {
    const answered = new Promise((resolve) => this.#waiting.push(resolve));
    // If the order cannot be sent, the supervisor has ended, and its end says why.
    if (order !== undefined) this.#child.send(order, () => undefined);
    const failed = this.#ended.then((why) => Promise.reject(new Error(why ?? 'Piazza was stopped')));
    return this.#held(Promise.race([answered, failed]));
  }

  async stop(): Promise<void> {
    if (this.#child.connected) this.#child.disconnect();
    const why = await this.#held(this.#ended);
    if (why !== undefined) throw new Error(why);
  }

  async #held<T>(result: Promise<T>): Promise<T> {
    const child = this.#child;
    const handles = [child, child.channel, child.stderr as Socket | undefined]; // A pipe is a socket.
    this.#holds += 1;
    for (const handle of handles) handle?.ref();
    try {
      return await result;
    } finally {
      this.#holds -= 1;
      if (this.#holds === 0) for (const handle of handles) handle?.unref();
    }
  }
}

async function endOf(child: ChildProcess, dir: string): Promise<string | undefined> {
  try {
    const [said] = await Promise.all([
      child.stderr ? text(child.stderr) : '',
      new Promise((resolve, reject) => child.once('exit', resolve).on('error', reject)),
    ]);
    if (child.signalCode === null) return child.exitCode === 0 ? undefined : said.trim();
    // The killed supervisor's servers are exiting by themselves, and may still write.
    await rm(dir, { recursive: true, force: true, maxRetries: 5 });
    return `the supervisor of Piazza was ended by ${child.signalCode}`;
  } catch (error) {
    return `the supervisor of Piazza failed: ${String(error)}`;
  }
}
