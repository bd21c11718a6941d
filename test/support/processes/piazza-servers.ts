/**
 * Machines of `piazza-server` as real processes. Each has a loopback address of its own, so that all can have the same ports,
 * and so can tests that run at the same time.
 */
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { Redis } from 'ioredis';

import { Program, programFile, STATUS_POLL_MS, until } from './program.ts';
import { runTool, type ToolEnd } from './tools.ts';

/** Below the ports that `free-port.ts` and the system give out, and so are those that follow from it. */
const PORT = 1_379;

let networks = 0;

export class PiazzaServer {
  readonly host: string;
  readonly port = PORT;
  readonly httpPort = PORT + 80;
  readonly readPort = PORT + 10_002;
  readonly nodePort = PORT + 10_500;
  readonly sentinelPort = PORT + 20_000;
  readonly dir = mkdtempSync(join(tmpdir(), 'piazza-server-'));
  /** Beside its address and directory. They count from the next start on. */
  args: readonly string[] = [];
  /** Its `redis.conf`. */
  file: string | undefined;
  /** The arguments of a command that runs it, such as in a network namespace. They count from the next start on, too. */
  prefix: readonly string[];
  #program: Program | undefined;

  constructor(host: string, prefix: readonly string[] = []) {
    this.host = host;
    this.prefix = prefix;
  }

  get program(): Program {
    if (this.#program === undefined) throw new Error(`${this.host} was never started`);
    return this.#program;
  }

  /** Of all files in its directory. */
  get diskBytes(): number {
    const files = readdirSync(this.dir, { recursive: true, encoding: 'utf8' });
    return files.reduce(
      (sum, name) => sum + (statSync(join(this.dir, name), { throwIfNoEntry: false })?.size ?? 0),
      0,
    );
  }

  /** Resolves with its ready line. */
  start(): Promise<string> {
    const own = ['--bind', this.host, '--port', `${this.port}`, '--dir', this.dir];
    const file = this.file === undefined ? [] : [this.file];
    this.#program = new Program('piazza-server', [...file, ...own, ...this.args], process.env, {
      prefix: this.prefix,
    });
    return this.#program.line('ready ');
  }

  /** Resolves with its exit status. */
  async stop(): Promise<number | undefined> {
    this.program.signal('SIGTERM');
    return (await this.program.ended).status;
  }

  async kill(): Promise<void> {
    await this.#program?.kill();
  }

  async remove(): Promise<void> {
    await this.kill();
    rmSync(this.dir, { recursive: true, force: true });
  }

  /** The address that its Sentinel gives for the master. */
  async namedMaster(): Promise<string> {
    const sentinel = new Redis({ host: this.host, port: this.sentinelPort, retryStrategy: () => undefined });
    const address = await sentinel.call('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'mymaster');
    sentinel.disconnect();
    return String(address).replace(',', ':');
  }

  /** Runs `piazza-client` against it. */
  client(...args: readonly string[]): Promise<ToolEnd> {
    const connect = ['--connect', `${this.host}:${this.port}`];
    return runTool(process.execPath, [programFile('piazza-client'), ...connect, ...args]);
  }

  /** The status as an operator reads it, in one line. */
  async statusText(): Promise<string> {
    return (await this.client('status')).out.replaceAll(/\s+/g, ' ');
  }

  async get(path: string): Promise<{ status: number; text: string }> {
    const response = await fetch(`http://${this.host}:${this.httpPort}${path}`);
    return { status: response.status, text: await response.text() };
  }
}

/** They are not started. Several have the option `--servers`. */
export function piazzaServers(count: number, args: readonly string[] = []): readonly PiazzaServer[] {
  const network = `127.${1 + ((process.pid >> 8) % 254)}.${process.pid % 256}`;
  const first = 1 + (networks++ % 31) * 8;
  const servers = Array.from({ length: count }, (_, at) => new PiazzaServer(`${network}.${first + at}`));
  const list = count > 1 ? ['--servers', servers.map(({ host }) => host).join(',')] : [];
  for (const server of servers) server.args = [...list, ...args];
  return servers;
}

export async function startPiazzaServers(
  count: number,
  args: readonly string[] = [],
): Promise<readonly PiazzaServer[]> {
  const servers = piazzaServers(count, args);
  await Promise.all(servers.map((server) => server.start()));
  await untilHealthy(servers);
  return servers;
}

/** Until the server that leads says so. */
export async function untilHealthy(servers: readonly PiazzaServer[]): Promise<void> {
  const isHealthyAt = (server: PiazzaServer): Promise<boolean> =>
    server.get('/metrics').then(
      ({ text }) => /^piazza_healthy 1$/m.test(text),
      () => false,
    );
  await until('healthy', async () => (await Promise.all(servers.map(isHealthyAt))).includes(true), {
    pollMs: STATUS_POLL_MS,
    now: () => servers.map(({ program }) => program.tail).join('\n'),
  });
}

export async function removeAll(servers: readonly PiazzaServer[]): Promise<void> {
  await Promise.all(servers.map((server) => server.remove()));
}
