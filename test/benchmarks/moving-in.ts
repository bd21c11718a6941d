/**
 * How fast `piazza-client move-in` copies a Redis, and what that takes of processors and memory.
 * The aim: 30,000 keys a second.
 *
 *   npm run bench -- moving-in [--keys 1000000] [--into server,ring]
 *
 * `server` is three machines of piazza-server, and `ring` a coordination server with three slaves. Half of the keys are strings of 100
 * bytes; the others are hashes, lists, sets, sorted sets and streams of 5 to 10 elements. A quarter expires. The time runs from the start
 * of the command to `caught up`, so it includes the source's dump and its check.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { Redis } from 'ioredis';

import { ClusterProcesses, HOST } from '../support/processes/cluster-processes.ts';
import { memoryOf } from '../support/processes/memory.ts';
import { removeAll, startPiazzaServers } from '../support/processes/piazza-servers.ts';
import { processorMsOf } from '../support/processes/processor-time.ts';
import { Program, until } from '../support/processes/program.ts';
import { startRedis } from '../support/processes/real-redis.ts';
import { machineFacts, progress, publish, table } from './report.ts';

const { values } = parseArgs({
  options: { keys: { type: 'string', default: '1000000' }, into: { type: 'string', default: 'server,ring' } },
});
const KEYS = Number(values.keys);

const FILLING = `
for n = tonumber(ARGV[1]), tonumber(ARGV[2]) do
  local key, kind, words = 'key:' .. n, n % 100, {}
  for at = 1, 10 do words[at] = (n + at) .. (at % 2 == 0 and ':word' or '') end
  local sum = redis.sha1hex(key)
  if kind < 50 then redis.call('SET', key, sum .. string.reverse(sum) .. string.sub(string.upper(sum), 21))
  elseif kind < 70 then redis.call('HSET', key, unpack(words))
  elseif kind < 80 then redis.call('RPUSH', key, unpack(words))
  elseif kind < 90 then redis.call('SADD', key, unpack(words))
  elseif kind < 99 then redis.call('ZADD', key, unpack(words))
  else for at = 1, 5 do redis.call('XADD', key, '*', 'job', words[at]) end end
  if n % 4 == 0 then redis.call('EXPIRE', key, 86400) end
end`;
const FILLED_AT_ONCE = 10_000;
const MOVE_MS_MAX = 3_600_000;

interface Destination {
  readonly host: string;
  readonly port: number;
  readonly pids: readonly number[];
  end(): Promise<void>;
}

async function server(): Promise<Destination> {
  const servers = await startPiazzaServers(3);
  const { host = '', port = 0 } = servers[0] ?? {};
  return { host, port, pids: servers.map(({ program }) => program.pid), end: () => removeAll(servers) };
}

async function ring(): Promise<Destination> {
  const cluster = await ClusterProcesses.start({ slaves: 3 });
  const pids = [cluster.coordination, ...cluster.ids.map((id) => cluster.slave(id))].map(({ pid }) => pid);
  return { host: HOST, port: cluster.ports.port, pids, end: () => cluster.end() };
}

async function fill(port: number): Promise<void> {
  const redis = new Redis(port, HOST);
  for (let first = 1; first <= KEYS; first += FILLED_AT_ONCE)
    await redis.eval(FILLING, 0, first, Math.min(KEYS, first + FILLED_AT_ONCE - 1));
  redis.disconnect();
}

/** A row of the table, without its name. */
async function move(sourcePort: number, { host, port, pids }: Destination): Promise<readonly number[]> {
  const dir = mkdtempSync(join(tmpdir(), 'piazza-bench-spool-'));
  const serversMs = (): number => pids.reduce((sum, pid) => sum + processorMsOf(pid), 0);
  const [beganMs, serversBeforeMs] = [performance.now(), serversMs()];
  const from = ['--from', `redis://${HOST}:${sourcePort}`];
  const mover = new Program('piazza-client', [
    '--connect',
    `${host}:${port}`,
    'move-in',
    ...from,
    '--dir',
    dir,
  ]);
  try {
    const isDone = (): boolean => mover.isOver || mover.lines.includes('caught up');
    await until('caught up', isDone, { now: () => mover.tail, withinMs: MOVE_MS_MAX });
    if (mover.isOver) throw new Error(mover.tail);
    const seconds = (performance.now() - beganMs) / 1_000;
    const usPerKey = [processorMsOf(mover.pid), serversMs() - serversBeforeMs].map(
      (ms) => (1_000 * ms) / KEYS,
    );
    return [seconds, KEYS / seconds, ...usPerKey, memoryOf(mover.pid).peak / 2 ** 20];
  } finally {
    await mover.kill();
    rmSync(dir, { recursive: true, force: true });
  }
}

async function main(): Promise<void> {
  const facts = { ...machineFacts(), keys: `${KEYS}` };
  const rows = [
    ['into', 'seconds', 'keys a second', 'client, µs a key', 'servers, µs a key', 'client, MiB at most'],
  ];
  const source = await startRedis('--repl-diskless-sync-delay', '0');
  try {
    await fill(source.port);
    for (const into of values.into.split(',')) {
      const destination = await (into === 'ring' ? ring() : server());
      const figures = await move(source.port, destination).finally(() => destination.end());
      rows.push([into, ...figures.map((figure) => figure.toFixed(figure < 100 ? 1 : 0))]);
      progress(`${into}: done`);
    }
  } finally {
    source.stop();
  }
  publish({ name: 'moving-in', title: 'Moving in from Redis', facts, text: table(rows), data: rows });
}

await main();
