/**
 * JSON commands on documents of 1 kB, 100 kB and 10 MB, at the master of three `piazza-server`, beside Valkey with valkey-json.
 *
 *   npm run bench -- json [--module PATH/json.so] [--rounds 5] [--seconds 1] [--warming-seconds 15] [--only 'SET|GET']
 *
 * Valkey has no replica, and flushes each write to its append-only file. Without `--module` it is left out. The servers take turns in
 * each work; the first round finds the rates, and of the others the median is shown. µs: the processor time of all servers for one command.
 */
import { parseArgs } from 'node:util';

import { Redis } from 'ioredis';

import { HOST } from '../support/processes/cluster-processes.ts';
import { pause } from '../support/processes/program.ts';
import { startValkey } from '../support/processes/real-redis.ts';
import { closedLoad } from './closed-load.ts';
import { giveEqualPriority } from './equal-priority.ts';
import { type Contender, processorMsAt, startShape } from './everyday-contenders.ts';
import { redisBenchmark } from './redis-benchmark.ts';
import { machineFacts, progress, publish, spreadOf, table } from './report.ts';
import { WARMING_OPTION, warmUp } from './warming.ts';

const { values } = parseArgs({
  options: {
    module: { type: 'string' },
    rounds: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '1' },
    only: { type: 'string', default: '' },
    ...WARMING_OPTION,
  },
});

const SIZES = { '1 kB': 1_000, '100 kB': 100_000, '10 MB': 10_000_000 };
const CONNECTIONS = 50;
const IDLE_LOOK_MS = 250;
const IDLE_LOOKS_MAX = 40;

/** No longer argument can be given to `redis-benchmark`. */
const ARG_BYTES_MAX = 128 << 10;

interface Work {
  readonly name: string;
  readonly document: string;
  readonly args: readonly string[];
}

function worksAt(size: string, bytes: number): readonly Work[] {
  const item = (id: number): object => ({
    id,
    name: `item ${id}`,
    price: id + 0.25,
    tags: ['red', 'large'],
    note: 'a few words about it',
  });
  const items = Array.from({ length: Math.round(bytes / 100) }, (_, id) => item(id));
  const document = JSON.stringify({ items });
  const middle = `$.items[${items.length >> 1}]`;
  return [
    ['SET', 'string', document],
    ['JSON.SET', 'document', '$', document],
    ['JSON.GET', 'document', `${middle}.name`],
    ['JSON.NUMINCRBY', 'document', `${middle}.id`, '1'],
    ['JSON.ARRAPPEND', 'document', '$.items', '0'],
  ].map((args) => ({ name: `${args[0]} ${size}`, document, args }));
}

interface Figures {
  readonly rate: number;
  readonly micros: number;
}

/** The document grows by what is appended, so a round appends no more than its size. */
function countFor({ args, document }: Work, last: Figures | undefined): number {
  const first = args.includes(document) && document.length > 10_000 ? 4 * CONNECTIONS : 5_000;
  const count = Math.max(first, Math.ceil((last?.rate ?? 0) * Number(values.seconds)));
  return args[0] === 'JSON.ARRAPPEND' ? Math.min(count, document.length) : count;
}

/** Checkpoints and the removal of old pages follow a large write, and must not count for the next work. */
async function untilIdle(at: Contender): Promise<void> {
  for (let before = -Infinity, left = IDLE_LOOKS_MAX; left > 0; left -= 1) {
    const now = processorMsAt(at);
    if (now - before < IDLE_LOOK_MS / 5) return;
    before = now;
    await pause(IDLE_LOOK_MS);
  }
}

async function figuresOf({ document, args }: Work, at: Contender, requests: number): Promise<Figures> {
  const client = new Redis(at.port, at.host);
  await client.call('JSON.SET', 'document', '$', document);
  await client.call('JSON.TYPE', 'document', '$.items');
  await untilIdle(at);
  const before = processorMsAt(at);
  const isLong = args.some(({ length }) => length > ARG_BYTES_MAX);
  let count = isLong ? 0 : requests;
  const ask = (): Promise<unknown> => client.call(args[0], ...args.slice(1)).then(() => (count += 1));
  const { perSecond } = isLong
    ? await closedLoad([{ ask, end: () => undefined }], 1_000 * Number(values.seconds))
    : await redisBenchmark({ ...at, connections: CONNECTIONS, pipeline: 1, requests, keys: 1, rest: args });
  client.disconnect();
  return { rate: perSecond, micros: (1_000 * (processorMsAt(at) - before)) / count };
}

async function startOracle(module: string): Promise<Contender> {
  const server = await startValkey('--loadmodule', module, '--appendonly', 'yes', '--appendfsync', 'always');
  giveEqualPriority(server.pid);
  return {
    host: HOST,
    port: server.port,
    pids: [server.pid ?? 0],
    stop: () => Promise.resolve(server.stop()),
  };
}

const works = Object.entries(SIZES)
  .flatMap(([size, bytes]) => worksAt(size, bytes))
  .filter(({ name }) => new RegExp(values.only).test(name));
const contenders = [await startShape('server', 'dist')];
const data = works.map((): Figures[][] => [[], []]);

async function measureRound(): Promise<void> {
  for (const [index, work] of works.entries())
    for (const [side, at] of contenders.entries())
      data[index][side].push(await figuresOf(work, at, countFor(work, data[index][side].at(-1))));
}

try {
  if (values.module !== undefined) contenders.push(await startOracle(values.module));
  const turns = works.map((work) => () => figuresOf(work, contenders[0], countFor(work, undefined)));
  await warmUp(turns, values['warming-seconds']);
  for (let round = 1; round <= Number(values.rounds); round += 1) {
    progress(`round ${round}`);
    await measureRound();
  }
} finally {
  await Promise.all(contenders.map((one) => one.stop()));
}

const medians = (rounds: readonly Figures[]): readonly string[] =>
  (['rate', 'micros'] as const).map((field) =>
    rounds.length < 2 ? '' : spreadOf(rounds.slice(1).map((one) => one[field])).median.toFixed(0),
  );
const text = table([
  ['work', 'a second', 'µs', 'valkey-json', 'µs'],
  ...works.map(({ name }, index) => [name, ...data[index].flatMap(medians)]),
]);
publish({ name: 'json', title: 'JSON documents', facts: machineFacts(), text, data });
