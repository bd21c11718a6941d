/**
 * How the cost of each command on a collection grows with the collection, beside redis-server.
 *
 *   npm run bench -- growth [--small 1000] [--large 100000] [--ms 100] [--only PATTERN]
 *
 *     µs       processor time of the server's main thread for one command that is sent alone, and a PING behind it: the least
 *              of as many as fit into --ms. Piazza is one slave with `--durability os`, and is asked directly
 *     growth   the time with the large collection, divided by that with the small one
 *
 * A command is marked if it grows more than three times as fast as in Redis. The status is 1 then.
 */
import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';

import { Connection } from '../comparison/connection.ts';
import { times } from '../comparison/dice.ts';
import { ClusterProcesses } from '../support/processes/cluster-processes.ts';
import { startRedis } from '../support/processes/real-redis.ts';
import { type Trial, trials } from './growth-trials.ts';
import { giveEqualPriority } from './equal-priority.ts';
import { machineFacts, progress, publish, table } from './report.ts';

const { values } = parseArgs({
  options: {
    small: { type: 'string', default: '1000' },
    large: { type: 'string', default: '100000' },
    ms: { type: 'string', default: '100' },
    only: { type: 'string', default: '' },
  },
});

const FASTER_MAX = 3;
const [RUNS_MIN, RUNS_MAX] = [5, 200];
const FILLED_AT_ONCE = 1_000;

interface Server {
  readonly connection: Connection;
  readonly pid: number;
}

/** Of its main thread. Linux counts it in nanoseconds here, and elsewhere in hundredths of a second. */
const processorUsOf = (pid: number): number =>
  parseInt(readFileSync(`/proc/${pid}/schedstat`, 'latin1')) / 1_000;

async function ask({ connection }: Server, line: string): Promise<void> {
  const reply = await connection.ask(line.split(' '));
  if (typeof reply === 'string' && reply.startsWith('-')) throw new Error(`${line.slice(0, 80)}: ${reply}`);
}

/** An entry for each argument. It has no blanks, since lines are split there. */
const ADDING = "for\t_,id\tin\tipairs(ARGV)do\tredis.call('XADD',KEYS[1],id,'f','v')end";

async function fill(server: Server, size: number): Promise<void> {
  await ask(server, 'DEL places bitmap visitors list hash set zset lex set10 zset10 stream');
  for (let first = 0; first < size; first += FILLED_AT_ONCE) {
    const all = (args: (number: number) => string): string =>
      times(Math.min(FILLED_AT_ONCE, size - first), (at) => args(first + at)).join(' ');
    await ask(server, `RPUSH list ${all((number) => `m${number}`)}`);
    await ask(server, `HSET hash ${all((number) => `m${number} ${number}`)}`);
    await ask(server, `SADD set ${all((number) => `m${number}`)}`);
    await ask(server, `ZADD zset ${all((number) => `${number} m${number}`)}`);
    await ask(server, `ZADD lex ${all((number) => `0 m${number}`)}`);
    await ask(server, `GEOADD places ${all((n) => `${(n % 100) / 100} ${Math.floor(n / 100) / 100} m${n}`)}`);
    await ask(server, `APPEND bitmap ${all(() => 'x'.repeat(99)).replaceAll(' ', 'x')}`);
    await ask(server, `PFADD visitors ${all((number) => `m${number}`)}`);
    await ask(server, `EVAL ${ADDING} 1 stream ${all((number) => `${number + 1}`)}`);
  }
  await ask(server, 'XGROUP CREATE stream g 0');
  for (let first = 0; first < size; first += FILLED_AT_ONCE)
    await ask(server, `XREADGROUP GROUP g c COUNT ${FILLED_AT_ONCE} STREAMS stream >`);
  await ask(server, `SADD set10 ${times(10, (number) => `m${number}`).join(' ')}`);
  await ask(server, 'ZRANGESTORE zset10 zset 0 9');
}

async function usOf(server: Server, { before, command, after }: Trial, size: number): Promise<number> {
  const run = async (line: string | undefined): Promise<void> => {
    if (line !== undefined) await ask(server, line.replaceAll('#', `${Math.floor(size / 2)}`));
  };
  const costs: number[] = [];
  const end = performance.now() + Number(values.ms);
  while (costs.length < RUNS_MIN || (costs.length < RUNS_MAX && performance.now() < end)) {
    await run(before);
    const began = processorUsOf(server.pid);
    await run(command);
    // The time of a thread is brought up to date when it rests.
    await run('PING');
    costs.push(processorUsOf(server.pid) - began);
    await run(after);
  }
  return Math.min(...costs);
}

const chosen = trials.filter(({ command }) => new RegExp(values.only, 'i').test(command));

async function measure(name: string, port: number, pid: number): Promise<readonly (readonly number[])[]> {
  const server = { connection: await Connection.to(port), pid };
  const rounds: number[][] = [];
  // The first round only warms up the compiler.
  for (const size of [values.small, values.small, values.large].map(Number)) {
    progress(`${name}, ${size} elements`);
    await fill(server, size);
    const costs = [];
    for (const trial of chosen) costs.push(await usOf(server, trial, size));
    rounds.push(costs);
  }
  server.connection.close();
  return rounds.slice(1);
}

const facts = machineFacts();
const redis = await startRedis();
giveEqualPriority(redis.pid);
const theirs = await measure('Redis', redis.port, redis.pid ?? 0).finally(redis.stop);
const cluster = await ClusterProcesses.start({
  slaves: 1,
  coordination: ['--partitions', '1', '--replicas', '1'],
  slave: ['--durability', 'os'],
});
const ours = await measure('Piazza', cluster.location('s1').port, cluster.slave('s1').pid).finally(() =>
  cluster.end(),
);

const data = chosen.map(({ command }, at) => {
  const figuresOf = ([small, large]: typeof ours): readonly [number, number, number] => {
    const [from = NaN, to = NaN] = [small?.[at], large?.[at]];
    return [from, to, to / from];
  };
  const [piazza, other] = [figuresOf(ours), figuresOf(theirs)];
  return { command, piazza, redis: other, isMarked: piazza[2] > FASTER_MAX * Math.max(1, other[2]) };
});

const cellsOf = ([small, large, growth]: readonly [number, number, number]): readonly string[] => [
  small.toFixed(0),
  large.toFixed(0),
  growth.toFixed(1),
];
const headOf = (name: string): readonly string[] => [
  `${name}, µs at ${values.small}`,
  `at ${values.large}`,
  'growth',
];
const marked = data.filter(({ isMarked }) => isMarked).map(({ command }) => command);
const rows = data.map((row) => [
  row.command,
  ...cellsOf(row.piazza),
  ...cellsOf(row.redis),
  row.isMarked ? '◄' : '',
]);
const text = [
  table([['command (# is half the size)', ...headOf('Piazza'), ...headOf('Redis'), ''], ...rows]),
  `Growing faster than in Redis: ${marked.join('; ') || 'none'}.`,
].join('\n\n');
publish({ name: 'growth', title: 'How commands grow with their collection', facts, text, data });
process.exitCode = marked.length === 0 ? 0 : 1;
