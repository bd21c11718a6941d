/** The servers that `everyday.ts`, `applications.ts` and other benchmarks compare. All flush every write to the disk. */
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { existsSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

import { HOST } from '../support/processes/cluster-processes.ts';
import { freePort } from '../support/processes/free-port.ts';
import { removeAll, startPiazzaServers } from '../support/processes/piazza-servers.ts';
import { processorMsOf } from '../support/processes/processor-time.ts';
import { Program, until } from '../support/processes/program.ts';
import { type RealRedis, startValkey as startValkeyServer } from '../support/processes/real-redis.ts';
import { hasTool, toolOutput } from '../support/processes/tools.ts';
import type { Target } from './application-clients.ts';
import { inBackground } from './background.ts';
import { giveEqualPriority } from './equal-priority.ts';

export interface Contender extends Target {
  /** Of a cluster whose clients must find each key's master. The masters own equal runs of slots, in this order. */
  readonly masterPorts?: readonly number[];
  /** Of a ring. */
  readonly partitions?: number;
  /** Of all its processes. The first one is the server at `port`. */
  readonly pids: readonly number[];
  stop(): Promise<void>;
}

export const processorMsAt = ({ pids }: Contender): number =>
  pids.reduce((sum, pid) => sum + processorMsOf(pid), 0);

export interface Layout {
  /** Of the shape `server`. */
  readonly replicas?: number;
  /** The links between `piazza-server`s are encrypted. A ring always has a secret. */
  readonly hasSecret?: boolean;
  /** Of the shape `ring`. If it is left out, each build has its own default. */
  readonly partitions?: string | undefined;
}

export const partitionsOption = (partitions: string | undefined): readonly string[] =>
  partitions === undefined ? [] : ['--partitions', partitions];

export function startShape(
  shape: string,
  dist: string,
  { replicas = 3, hasSecret = false, partitions }: Layout = {},
): Promise<Contender> {
  if (shape === 'ring') return startGateway(dist, partitions);
  const secret = hasSecret ? ['--secret-file', newSecretFile()] : [];
  if (shape === 'single') return startMaster(dist, 1, secret);
  return startMaster(dist, 3, ['--replicas', `${replicas}`, ...secret]);
}

function newSecretFile(): string {
  const dir = mkdtempSync(join(tmpdir(), 'piazza-secret-'));
  process.once('exit', () => rmSync(dir, { recursive: true }));
  const file = join(dir, 'secret');
  writeFileSync(file, randomBytes(32).toString('hex'), { mode: 0o600 });
  return file;
}

/** Builds a commit of this repository with the present packages. Returns the place of its programs, which may also be given. */
export function buildOf(commit: string): string {
  if (existsSync(join(commit, 'server/main.js'))) return commit;
  const dir = mkdtempSync(join(tmpdir(), 'piazza-commit-'));
  process.once('exit', () => rmSync(dir, { recursive: true, force: true }));
  execFileSync('tar', ['-x', '-C', dir], {
    input: execFileSync('git', ['archive', commit], { maxBuffer: 1 << 28 }),
  });
  symlinkSync(resolve('node_modules'), join(dir, 'node_modules'));
  execFileSync(process.execPath, ['--import', 'tsx', 'build/bundles.ts'], { cwd: dir });
  return join(dir, 'dist');
}

/** The gateway of `npm start`. */
async function startGateway(dist: string, partitions: string | undefined): Promise<Contender> {
  const dir = mkdtempSync(join(tmpdir(), 'piazza-everyday-'));
  const options = ['--port', '0', '--with-slaves', '3', ...partitionsOption(partitions)];
  process.env['TEST_DIST'] = dist;
  const program = new Program('coordination-server', [...options, '--dir', join(dir, 'coordination')]);
  delete process.env['TEST_DIST'];
  const port = Number(/ port=(\d+)/.exec(await program.line('ready '))?.[1]);
  await until('healthy', () => program.errors.some((line) => line.includes('is healthy')));
  const slaves = program.lines.flatMap((line) => /^started \S+ pid=(\d+)/.exec(line)?.[1] ?? []).map(Number);
  const stop = async (): Promise<void> => {
    program.signal('SIGTERM');
    await program.ended;
    rmSync(dir, { recursive: true, force: true });
  };
  const status = JSON.parse(await toolOutput('redis-cli', ['-h', HOST, '-p', `${port}`, 'piazza', 'status']));
  return { host: HOST, port, partitions: status.partitions, pids: [program.pid, ...slaves], stop };
}

/** The master of so many machines. */
async function startMaster(dist: string, count: number, options: readonly string[]): Promise<Contender> {
  process.env['TEST_DIST'] = dist;
  const servers = await startPiazzaServers(count, options);
  delete process.env['TEST_DIST'];
  const sentinel = ['-h', servers[0].host, '-p', `${servers[0].sentinelPort}`];
  const named = await toolOutput('redis-cli', [
    ...sentinel,
    'sentinel',
    'get-master-addr-by-name',
    'mymaster',
  ]);
  const [host, port] = named.split('\n');
  const pids = servers
    .toSorted((a, b) => Number(b.host === host) - Number(a.host === host))
    .map(({ program }) => program.pid);
  return { host, port: Number(port), pids, stop: () => removeAll(servers) };
}

export async function startDurableValkey(...options: readonly string[]): Promise<RealRedis> {
  const durable = ['--appendonly', 'yes', '--appendfsync', 'always', '--repl-diskless-sync-delay', '0'];
  const server = await startValkeyServer(...durable, ...options);
  giveEqualPriority(server.pid);
  return server;
}

/** A master and its replicas. No write waits for the replicas, unless its client sends `WAIT`. */
export async function startValkey(replicas = 1): Promise<Contender> {
  const master = await startDurableValkey();
  const servers = [master];
  while (servers.length <= replicas)
    servers.push(await startDurableValkey('--replicaof', HOST, `${master.port}`));
  const info = (): Promise<string> =>
    toolOutput('redis-cli', ['-p', `${master.port}`, 'info', 'replication']);
  await until('replicating', async () => (await info()).match(/state=online/g)?.length === replicas);
  const stop = (): Promise<void> => {
    for (const server of servers.toReversed()) server.stop();
    return Promise.resolve();
  };
  return { host: HOST, port: master.port, pids: servers.map(({ pid }) => pid ?? 0), stop };
}

/** One server without a replica. */
export async function startKvrocks(): Promise<Contender> {
  const program = process.env['KVROCKS_SERVER'] ?? 'kvrocks';
  if (!hasTool(program)) throw new Error('this needs Kvrocks, on the PATH or in KVROCKS_SERVER');
  const [port, dir] = [await freePort(), mkdtempSync(join(tmpdir(), 'piazza-kvrocks-'))];
  const where = ['--bind', HOST, '--port', `${port}`, '--dir', dir];
  const server = inBackground(program, [...where, '--rocksdb.write_options.sync', 'yes']);
  const ping = (): Promise<string> => toolOutput('redis-cli', ['-h', HOST, '-p', `${port}`, 'ping']);
  await until('answering', async () => (await ping()).startsWith('PONG'));
  const stop = async (): Promise<void> => {
    await server.stop();
    rmSync(dir, { recursive: true, force: true });
  };
  return { host: HOST, port, pids: [server.pid], stop };
}
