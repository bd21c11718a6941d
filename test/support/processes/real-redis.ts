/** A real Redis to compare with: it keeps nothing on disk, and leaves nothing behind. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { HOST } from './cluster-processes.ts';
import { freePort } from './free-port.ts';
import { PATIENCE_MS, pause, until } from './program.ts';

export interface RealRedis {
  readonly port: number;
  readonly pid: number | undefined;
  stop(): void;
}

/** `.ci/run` installs those that Debian lacks from conda-forge, and names them in variables. */
export interface LaterServer {
  readonly name: string;
  /** Left out if it is not installed. */
  readonly program: string | undefined;
}

function laterServer(name: string, candidate: string, version: RegExp): LaterServer {
  const { status, stdout } = spawnSync(candidate, ['--version'], { encoding: 'utf8' });
  return { name, program: status === 0 && version.test(stdout) ? candidate : undefined };
}

export const redis7 = (): LaterServer => laterServer('Redis 7', 'redis-server', / v=7\./);

export const redis8 = (): LaterServer =>
  laterServer('Redis 8', process.env['REDIS_8_SERVER'] ?? 'redis-server', / v=8\./);

export const valkey9 = (): LaterServer =>
  laterServer('Valkey 9', process.env['VALKEY_9_SERVER'] ?? 'valkey-server', / v=9\./);

/** Tests that need this server; without it they are skipped by name. */
export function describeWith(
  { name, program }: LaterServer,
  title: string,
  tests: (this: Mocha.Suite, program: string) => void,
): void {
  (program === undefined ? describe.skip : describe)(
    program === undefined ? `${title} (${name} is not installed)` : title,
    function () {
      tests.call(this, program ?? '');
    },
  );
}

/** The `redis-server` on the PATH. It answers when this resolves. */
export const startRedis = (...options: readonly string[]): Promise<RealRedis> =>
  startServer('redis-server', ...options);

/** The reference for replies and errors. */
export function startValkey(...options: readonly string[]): Promise<RealRedis> {
  const { name, program } = valkey9();
  if (program === undefined) throw new Error(`this needs ${name}, on the PATH or in VALKEY_9_SERVER`);
  return startServer(program, ...options);
}

export const startServer = (program: string, ...options: readonly string[]): Promise<RealRedis> =>
  launch(program, (where) => [...where, '--save', '', '--appendonly', 'no', ...options]);

/** The same as a Sentinel, with these lines in its file. */
export const startSentinel = (lines: readonly string[]): Promise<RealRedis> =>
  launch('redis-server', (where, dir) => {
    const file = join(dir, 'sentinel.conf');
    writeFileSync(file, lines.join('\n'));
    return [file, '--sentinel', ...where];
  });

async function launch(
  program: string,
  argumentsOf: (where: readonly string[], dir: string) => readonly string[],
): Promise<RealRedis> {
  const port = await freePort();
  const dir = mkdtempSync(join(tmpdir(), 'piazza-redis-'));
  const child = spawn(program, argumentsOf(['--port', `${port}`, '--bind', HOST, '--dir', dir], dir), {
    stdio: 'ignore',
    // SORT compares texts as the locale says.
    env: { ...process.env, LC_ALL: 'C' },
  });
  const stop = (): void => {
    child.kill('SIGKILL');
    rmSync(dir, { recursive: true, force: true });
  };
  try {
    await untilLoaded(await connected(port));
  } catch (error) {
    stop();
    throw error;
  }
  return { port, pid: child.pid, stop };
}

/** A server listens before it has loaded its dump, and answers LOADING meanwhile. */
async function untilLoaded(socket: Socket): Promise<void> {
  const isLoaded = async (): Promise<boolean> => {
    socket.write('PING\r\n');
    const [reply] = (await once(socket, 'data')) as [Buffer];
    return !reply.toString().startsWith('-LOADING');
  };
  try {
    await until('redis-server has loaded its data', isLoaded);
  } finally {
    socket.destroy();
  }
}

export async function connected(port: number, host = HOST): Promise<Socket> {
  const deadline = performance.now() + PATIENCE_MS;
  for (;;) {
    const socket = await new Promise<Socket | undefined>((resolve) => {
      const attempt = connect(port, host, () => resolve(attempt));
      attempt.on('error', () => resolve(undefined));
    });
    if (socket) return socket;
    if (performance.now() > deadline) throw new Error('redis-server does not answer');
    await pause(20);
  }
}
