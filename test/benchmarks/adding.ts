/**
 * How quickly one `piazza-server` adds to a small and a large time series and Bloom filter, beside its own hashes.
 *
 *   npm run bench -- adding [--sizes 10000,10000000] [--rounds 5] [--count 10000] [--warming-seconds 15]
 *
 * In each round, 50 clients add `--count` new elements to each key in turn. A key that this would grow by more than a tenth
 * is filled anew before. The first round at each size does not count, and of the others the median is shown.
 */
import { parseArgs } from 'node:util';

import { encodeCommand } from '../../src/redis/resp/writer.ts';
import { times } from '../comparison/dice.ts';
import { startPiazzaServers } from '../support/processes/piazza-servers.ts';
import { machineFacts, progress, publish, spreadOf, table } from './report.ts';
import { Side } from './search-side.ts';
import { WARMING_OPTION, warmUp } from './warming.ts';

const { values } = parseArgs({
  options: {
    sizes: { type: 'string', default: '10000,10000000' },
    rounds: { type: 'string', default: '5' },
    count: { type: 'string', default: '10000' },
    ...WARMING_OPTION,
  },
});

const CLIENTS = 50;
const FILLED_AT_ONCE = 2_000;
const COUNT = Number(values.count);

interface Work {
  /** The most elements that the key is filled with. */
  readonly filledMax?: number;
  creationOf?(size: number): string;
  /** The command that adds many elements, and the one that adds one. */
  readonly names: readonly [many: readonly string[], one: readonly string[]];
  argsOf(number: number): readonly string[];
}

const WORKS: Readonly<Record<string, Work>> = {
  hash: {
    names: [
      ['HSET', 'hash'],
      ['HSET', 'hash'],
    ],
    argsOf: (number) => [`f${number}`, '1'],
  },
  series: {
    creationOf: () => 'TS.CREATE series',
    names: [['TS.MADD'], ['TS.ADD']],
    argsOf: (number) => ['series', `${number}`, `${number % 97}`],
  },
  // A filter has all its blocks long before it has all its items, which would take most of an hour.
  filter: {
    filledMax: 200_000,
    creationOf: (size) => `BF.RESERVE filter 0.01 ${2 * size}`,
    names: [
      ['BF.MADD', 'filter'],
      ['BF.ADD', 'filter'],
    ],
    argsOf: (number) => [`f${number}`],
  },
};

const [server] = await startPiazzaServers(1);
const side = new Side(server, server);

async function fill(key: string, size: number): Promise<void> {
  const work = WORKS[key];
  await side.ask(`DEL ${key}`);
  if (work.creationOf !== undefined) await side.ask(work.creationOf(size));
  const end = Math.min(size, work.filledMax ?? size);
  for (let first = 0; first < end; first += FILLED_AT_ONCE) {
    const args = times(Math.min(FILLED_AT_ONCE, end - first), (at) => work.argsOf(first + at));
    await side.ask(encodeCommand([...work.names[0], ...args.flat()]));
  }
}

interface Figures {
  readonly rate: number;
  readonly micros: number;
}

async function figuresOf(work: Work, first: number): Promise<Figures> {
  const commands = times(COUNT, (at) => encodeCommand([...work.names[1], ...work.argsOf(first + at)]));
  await side.untilIdle();
  const [before, began] = [await side.processorMs(), performance.now()];
  let left = COUNT;
  await Promise.all(
    side.askers(commands, CLIENTS).map(async ({ ask, end }) => {
      while ((left -= 1) >= 0) await ask();
      end();
    }),
  );
  const rate = (1_000 * COUNT) / (performance.now() - began);
  await side.untilIdle();
  return { rate, micros: (1_000 * ((await side.processorMs()) - before)) / COUNT };
}

const data: Record<string, Figures[]> = {};

async function measureRound(size: number, round: number): Promise<void> {
  for (const [key, work] of Object.entries(WORKS)) {
    progress(`${key} of ${size}, round ${round}`);
    if (round === 0 || 10 * COUNT > size) await fill(key, size);
    const figures = await figuresOf(work, size + round * COUNT);
    if (round > 0) (data[`${work.names[1][0]} at ${size}`] ??= []).push(figures);
  }
}

/** The key is small, so that filling it takes little of the time. */
const warmingTurnOf = (key: string) => (): Promise<Figures> =>
  fill(key, COUNT).then(() => figuresOf(WORKS[key], COUNT));

try {
  await warmUp(Object.keys(WORKS).map(warmingTurnOf), values['warming-seconds']);
  for (const size of values.sizes.split(',').map(Number))
    for (let round = 0; round <= Number(values.rounds); round += 1) await measureRound(size, round);
} finally {
  await server.remove();
}

const lines = Object.entries(data).map(([name, rounds]) => [
  name,
  ...(['rate', 'micros'] as const).map((field) =>
    spreadOf(rounds.map((one) => one[field])).median.toFixed(0),
  ),
]);
const text = table([['work', 'a second', 'µs'], ...lines]);
publish({ name: 'adding', title: 'Adding to large values', facts: machineFacts(), text, data });
