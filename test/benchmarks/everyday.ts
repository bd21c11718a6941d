/**
 * What a user measures at the port that he was given: `redis-benchmark` and a queue, beside Valkey or an earlier commit.
 *
 *   npm run bench -- everyday [--shape server|ring] [--replicas 3] [--beside dcd115b2] [--beside valkey]
 *                             [--rounds 7] [--warming 2] [--seconds 1] [--only 'GET|Bull']
 *
 *     server   three `piazza-server`, at the master
 *     ring     the gateway of `npm start`, with two replicas
 *
 * They take turns in each work. The first rounds warm up, and show how much fills the seconds. Of the others the median of each round's ratio is shown.
 * µs: the processor time of all servers for one command or job. The mean is the geometric one, without the queue.
 */
import { parseArgs } from 'node:util';

import { type Contender, processorMsAt, withContenders } from './everyday-contenders.ts';
import { type Work, works as allWorks } from './everyday-works.ts';
import { machineFacts, progress, publish, spreadOf, table } from './report.ts';

const { values } = parseArgs({
  options: {
    shape: { type: 'string', multiple: true, default: ['server', 'ring'] },
    replicas: { type: 'string', default: '3' },
    beside: { type: 'string', multiple: true, default: ['valkey'] },
    rounds: { type: 'string', default: '7' },
    warming: { type: 'string', default: '2' },
    seconds: { type: 'string', default: '1' },
    only: { type: 'string', default: '' },
  },
});

const WARMING_ROUNDS = Number(values.warming);
const SIDES = ['now', ...values.beside];

interface Figures {
  readonly rate: number;
  readonly micros: number;
  readonly p999: number;
}

/** In the order of `SIDES`. */
type Round = readonly Figures[];

const works = allWorks.filter(({ name }) => new RegExp(values.only).test(name));

async function figuresOf(work: Work, at: Contender, count: number): Promise<Figures> {
  const before = processorMsAt(at);
  const { perSecond, p999 = NaN } = await work.run(at, count);
  return { rate: perSecond, micros: (1_000 * (processorMsAt(at) - before)) / count, p999 };
}

/** What takes elements must find them, so it does no more than its share of what has brought them. */
function countOf(work: Work, last: Figures | undefined, counts: ReadonlyMap<string, number>): number {
  const count = last === undefined ? work.count : Math.ceil(last.rate * Number(values.seconds));
  return Math.min(count, counts.get(work.takesFrom ?? '') ?? Infinity);
}

/** The rounds of each work. */
async function measure(contenders: readonly Contender[]): Promise<Round[][]> {
  const rounds = works.map((): Round[] => []);
  const counts = SIDES.map(() => new Map<string, number>());
  for (let number = 0; number < Number(values.rounds); number += 1) {
    progress(`round ${number + 1}`);
    for (const [at, work] of works.entries()) {
      const round: Figures[] = [];
      for (const place of SIDES.keys()) {
        const side = (place + number) % SIDES.length;
        const count = countOf(work, rounds[at].at(-1)?.[side], counts[side]);
        counts[side].set(work.name, Math.ceil(count / 2));
        round[side] = await figuresOf(work, contenders[side], count);
      }
      rounds[at].push(round);
    }
  }
  return rounds;
}

type Column = readonly [name: string, of: (round: Round) => number];

const AMOUNTS: readonly Column[] = [
  ['a second', ([now]) => now.rate],
  ['µs', ([now]) => now.micros],
  ['p99.9 ms', ([now]) => now.p999],
];

const RATIOS = values.beside.flatMap((name, at): readonly Column[] => [
  [`rate of ${name}`, (round) => round[0].rate / round[at + 1].rate],
  ['time', (round) => round[0].micros / round[at + 1].micros],
  ['p99.9', (round) => round[0].p999 / round[at + 1].p999],
]);

const textOf = (number: number, digits: number): string =>
  Number.isNaN(number) ? '' : number.toFixed(digits);

function tableOf(all: readonly Round[][]): string {
  const median = (rounds: readonly Round[], [, of]: Column): number =>
    spreadOf(rounds.slice(WARMING_ROUNDS).map(of)).median;
  const counted = all.filter((_, at) => works[at].isQueue !== true);
  const mean = (column: Column): number =>
    Math.exp(counted.reduce((sum, rounds) => sum + Math.log(median(rounds, column)), 0) / counted.length);
  return table([
    ['work', ...[...AMOUNTS, ...RATIOS].map(([name]) => name)],
    ...works.map(({ name }, at) => [
      name,
      ...AMOUNTS.map((column) => textOf(median(all[at], column), 0)),
      ...RATIOS.map((column) => textOf(median(all[at], column), 2)),
    ]),
    ['mean', ...AMOUNTS.map(() => ''), ...RATIOS.map((column) => textOf(mean(column), 2))],
  ]);
}

const facts = { ...machineFacts(), beside: values.beside.join(', ') };
const data: Record<string, Round[][]> = {};
for (const shape of values.shape)
  data[shape] = await withContenders(
    { shape, beside: values.beside, replicas: Number(values.replicas) },
    measure,
  );
const text = Object.entries(data)
  .map(([shape, rounds]) => `## ${shape}\n\n${tableOf(rounds)}`)
  .join('\n\n');
publish({ name: 'everyday', title: 'Everyday work', facts, text, data });
