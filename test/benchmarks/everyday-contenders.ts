/** The servers that `everyday.ts`, `latency.ts` and `costs.ts` compare. All flush every write to the disk. */
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';

import { HOST } from '../support/processes/cluster-processes.ts';
import { removeAll, startPiazzaServers } from '../support/processes/piazza-servers.ts';
import { processorMsOf } from '../support/processes/processor-time.ts';
import { Program, until } from '../support/processes/program.ts';
import { startServer, valkey9 } from '../support/processes/real-redis.ts';
import { toolOutput } from '../support/processes/tools.ts';
import { giveEqualPriority } from './equal-priority.ts';

export interface Contender {
  readonly host: string;
  readonly port: number;
  /** Of all its processes. */
  readonly pids: readonly number[];
  stop(): Promise<void>;
}

const RING_PARTITIONS = 256;

export const processorMsAt = ({ pids }: Contender): number =>
  pids.reduce((sum, pid) => sum + processorMsOf(pid), 0);

interface Field {
  /** `server` or `ring`. */
  readonly shape: string;
  /** Each is `valkey`, a commit, or a folder of built programs. */
  readonly beside: readonly string[];
  readonly replicas?: number;
}

/** Runs `use` with the present build first, and then those beside it. */
export async function withContenders<Result>(
  { shape, beside, replicas }: Field,
  use: (contenders: readonly Contender[]) => Promise<Result>,
): Promise<Result> {
  const contenders: Contender[] = [];
  try {
    for (const name of ['dist', ...beside])
      contenders.push(await (name === 'valkey' ? startValkey() : startShape(shape, buildOf(name), replicas)));
    return await use(contenders);
  } finally {
    await Promise.all(contenders.map((one) => one.stop()));
  }
}

export const startShape = (shape: string, dist: string, replicas = 3): Promise<Contender> =>
  shape === 'ring' ? startGateway(dist, RING_PARTITIONS) : startMaster(dist, replicas);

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
async function startGateway(dist: string, partitions: number): Promise<Contender> {
  const dir = mkdtempSync(join(tmpdir(), 'piazza-everyday-'));
  const options = ['--port', '0', '--with-slaves', '3', '--partitions', `${partitions}`];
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
  return { host: HOST, port, pids: [program.pid, ...slaves], stop };
}

/** The master of three machines. */
async function startMaster(dist: string, replicas: number): Promise<Contender> {
  process.env['TEST_DIST'] = dist;
  const servers = await startPiazzaServers(3, ['--replicas', `${replicas}`]);
  delete process.env['TEST_DIST'];
  const sentinel = ['-h', servers[0].host, '-p', `${servers[0].sentinelPort}`];
  const named = await toolOutput('redis-cli', [
    ...sentinel,
    'sentinel',
    'get-master-addr-by-name',
    'mymaster',
  ]);
  const [host, port] = named.split('\n');
  const pids = servers.map(({ program }) => program.pid);
  return { host, port: Number(port), pids, stop: () => removeAll(servers) };
}

/** With a replica, for which no write waits. */
async function startValkey(): Promise<Contender> {
  const { program } = valkey9();
  if (program === undefined) throw new Error('this needs Valkey 9, on the PATH or in VALKEY_9_SERVER');
  const durable = ['--appendonly', 'yes', '--appendfsync', 'always', '--repl-diskless-sync-delay', '0'];
  const master = await startServer(program, ...durable);
  const replica = await startServer(program, ...durable, '--replicaof', HOST, `${master.port}`);
  for (const { pid } of [master, replica]) giveEqualPriority(pid);
  const info = (): Promise<string> =>
    toolOutput('redis-cli', ['-p', `${master.port}`, 'info', 'replication']);
  await until('replicating', async () => (await info()).includes('state=online'));
  const stop = (): Promise<void> => {
    for (const server of [replica, master]) server.stop();
    return Promise.resolve();
  };
  return { host: HOST, port: master.port, pids: [master.pid ?? 0, replica.pid ?? 0], stop };
}
