/** The processes of `piazza-server` that a supervisor has started. They end by themselves if the supervisor is killed. */
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { PARENT_FD_VARIABLE } from '../../common/io/process.ts';
import { HOST, type Plan } from '../plan.ts';

const PROGRAM = fileURLToPath(new URL('../../server/main.js', import.meta.url));

/** Any wait takes a second or two. This leaves room for a machine that runs many test suites at once. */
export const WAIT_MS_MAX = 60_000;

/** Where test suites take all processors, a server that stalls makes commands wait instead of fail. */
const DEFAULTS = ['--request-timeout', `${WAIT_MS_MAX}`, '--save', ''];

/** The length of the log tail that is kept to explain a failure. */
const LOG_CHARACTERS_MAX = 2_000;

export interface ServerLocation {
  /** The name of the server's directory. */
  readonly name: string;
  /** For each port, 0 lets the system choose. */
  readonly port: number;
  readonly sentinelPort: number;
  readonly httpPort: number;
}

/** Three machines on the nine ports above `port`. Each machine also uses the ports 10,000 above its three. */
export const placesAbove = (port: number): readonly ServerLocation[] =>
  [1, 4, 7].map((offset, at) => ({
    name: `machine-${at + 1}`,
    port: port + offset,
    sentinelPort: port + offset + 1,
    httpPort: port + offset + 2,
  }));

export interface Server {
  /** Undefined if the system could not start the process. */
  readonly pid: number | undefined;
  /** Resolves with the exit status, or the signal that has ended the process. */
  readonly closed: Promise<unknown>;
  /** Resolves with the port for clients. */
  readonly ready: Promise<number>;
  /** Sends the signal, by default SIGKILL, and resolves when the process has ended. */
  kill(signal?: NodeJS.Signals): Promise<void>;
}

export class Servers {
  readonly #plan: Plan;
  readonly #onCrash: (error: Error) => void;
  readonly #running = new Set<Server>();
  readonly #secret = randomBytes(32).toString('base64');
  #isClosed = false;

  /** `onCrash`: a server has failed after it was ready. */
  constructor(plan: Plan, onCrash: (error: Error) => void) {
    this.#plan = plan;
    this.#onCrash = onCrash;
  }

  /** `all` lists the machines of the server's cluster, if there are several. */
  start(place: ServerLocation, all?: readonly ServerLocation[]): Server {
    if (this.#isClosed) throw new Error('Piazza was stopped');
    const server = spawnServer(this.#argsOf(place, all), this.#onCrash);
    this.#running.add(server);
    void server.closed.then(() => this.#running.delete(server));
    return server;
  }

  /** Kills all servers, and forgets their data. */
  async reset(places: readonly ServerLocation[]): Promise<void> {
    await Promise.all([...this.#running].map((server) => server.kill()));
    for (const { name } of places) rmSync(join(this.#plan.dir, name), { recursive: true, force: true });
  }

  /** Kills all servers, and starts no more. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.reset([]);
  }

  /** Later options override earlier ones: first the defaults, then the test's options, then the fixed ones. */
  #argsOf(
    { name, port, sentinelPort, httpPort }: ServerLocation,
    all: readonly ServerLocation[] | undefined,
  ): string[] {
    const { dir, args } = this.#plan;
    const fixed: Record<string, string | number> = {
      bind: HOST,
      port,
      'sentinel-port': sentinelPort,
      'http-port': httpPort,
      dir: join(dir, name),
      durability: 'os',
      daemonize: 'no',
    };
    if (all !== undefined) {
      const secretFile = join(dir, `${name}.secret`);
      writeFileSync(secretFile, this.#secret, { mode: 0o600 });
      fixed['secret-file'] = secretFile;
      fixed['servers'] = all.map((one) => `${HOST}:${one.port}`).join(',');
    }
    return [
      ...DEFAULTS,
      ...args,
      ...Object.entries(fixed).flatMap(([option, value]) => [`--${option}`, `${value}`]),
    ];
  }
}

/**
 * Starts a `piazza-server` that ends with this process. `onCrash` is called if the server fails after it was ready.
 * A `detached` server gets no signals from the terminal.
 */
export function spawnServer(
  args: readonly string[],
  onCrash: (error: Error) => void,
  { detached = false } = {},
): Server {
  const child = spawn(process.execPath, [PROGRAM, ...args], {
    detached,
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    env: { ...process.env, [PARENT_FD_VARIABLE]: '3' },
  });
  return watched(child, onCrash);
}

function watched(child: ChildProcess, onCrash: (error: Error) => void): Server {
  let log = '';
  let printed = '';
  let isReady = false;
  const failure = (what: string): Error => new Error(`piazza-server ${what}:\n${log.trim()}`);
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    log = (log + text).slice(-LOG_CHARACTERS_MAX);
  });
  const closed = new Promise((resolve) => child.once('close', (status, signal) => resolve(signal ?? status)));
  const ready = new Promise<number>((resolve, reject) => {
    setTimeout(() => reject(failure(`was not ready within ${WAIT_MS_MAX} ms`)), WAIT_MS_MAX);
    child.stdout?.setEncoding('utf8').on('data', (text: string) => {
      printed = (printed + text).slice(-LOG_CHARACTERS_MAX);
      const port = /^ready port=(\d+) /m.exec(printed)?.[1];
      if (port === undefined) return;
      isReady = true;
      resolve(Number(port));
    });
    child.on('error', reject).once('close', (status, signal) => {
      const how = signal ?? `status ${status ?? 0}`;
      if (!isReady) reject(failure(`did not start (${how})`));
      else if (!child.killed && status !== 0) onCrash(failure(`has crashed (${how})`));
    });
  });
  const kill = async (signal: NodeJS.Signals = 'SIGKILL'): Promise<void> => {
    child.kill(signal);
    await closed;
  };
  return { pid: child.pid, ready, closed, kill };
}
