/**
 * What a user measures at the port that he was given: `redis-benchmark` and a queue, beside an earlier commit and Valkey.
 *
 *   npm run bench -- everyday [--shape server|ring] [--before 1528019] [--rounds 7] [--scale 1] [--only 'GET|Bull']
 *
 *     server   three `piazza-server`, two copies, at the master    before: the gateway of `npm start -- --partitions 1`
 *     ring     the gateway of `npm start`                          before: the same
 *
 * The three take turns in each work. The first two rounds warm up; of the others the median of each round's ratio is shown.
 * µs: the processor time of all servers for one command or job. The mean is the geometric one, without the queue.
 */
import { parseArgs } from 'node:util';

import { processorMsOf } from '../support/processes/processor-time.ts';
import { buildOf, type Contender, startGateway, startMaster, startValkey } from './everyday-contenders.ts';
import { type Work, works as allWorks } from './everyday-works.ts';
import { machineFacts, progress, publish, spreadOf, table } from './report.ts';

const { values } = parseArgs({
  options: {
    shape: { type: 'string', multiple: true, default: ['server', 'ring'] },
    before: { type: 'string', default: '1528019' },
    rounds: { type: 'string', default: '7' },
    scale: { type: 'string', default: '1' },
    only: { type: 'string', default: '' },
  },
});

const WARMING_ROUNDS = 2;
const RING_PARTITIONS = 256;
const SIDES = ['now', 'before', 'valkey'] as const;

interface Figures {
  readonly rate: number;
  readonly micros: number;
}

type Side = (typeof SIDES)[number];
type Round = Record<Side, Figures>;

const works = allWorks.filter(({ name }) => new RegExp(values.only).test(name));

async function figuresOf(work: Work, at: Contender): Promise<Figures> {
  const count = Math.ceil(work.count * Number(values.scale));
  const usedMs = (): number => at.pids.reduce((sum, pid) => sum + processorMsOf(pid), 0);
  const before = usedMs();
  const rate = await work.run(at, count);
  return { rate, micros: (1_000 * (usedMs() - before)) / count };
}

/** The rounds of each work. */
async function measure(contenders: Record<Side, Contender>): Promise<Round[][]> {
  const rounds = works.map((): Round[] => []);
  for (let number = 0; number < Number(values.rounds); number += 1) {
    progress(`round ${number + 1}`);
    for (const [at, work] of works.entries()) {
      const round: Partial<Round> = {};
      for (const place of SIDES.keys()) {
        const side = SIDES[(place + number) % SIDES.length];
        round[side] = await figuresOf(work, contenders[side]);
      }
      rounds[at].push(round as Round);
    }
  }
  return rounds;
}

const RATIOS: readonly (readonly [string, (round: Round) => number])[] = [
  ['of before', ({ now, before }) => now.rate / before.rate],
  ['of Valkey', ({ now, valkey }) => now.rate / valkey.rate],
];

const AMOUNTS: readonly (readonly [string, (round: Round) => number])[] = [
  ['a second', ({ now }) => now.rate],
  ['µs', ({ now }) => now.micros],
  ['µs before', ({ before }) => before.micros],
  ['µs Valkey', ({ valkey }) => valkey.micros],
];

function tableOf(all: readonly Round[][]): string {
  const median = (rounds: readonly Round[], of: (round: Round) => number): number =>
    spreadOf(rounds.slice(WARMING_ROUNDS).map(of)).median;
  const ratios = all.map((rounds) => [
    ...RATIOS.map(([, of]) => median(rounds, of)),
    RATIOS[0][1](rounds[0]),
  ]);
  const counted = ratios.filter((_, at) => works[at].isQueue !== true);
  const mean = (column: number): number =>
    Math.exp(counted.reduce((sum, row) => sum + Math.log(row[column]), 0) / counted.length);
  return table([
    ['work', ...RATIOS.map(([name]) => name), 'of before, first round', ...AMOUNTS.map(([name]) => name)],
    ...works.map(({ name }, at) => [
      name,
      ...ratios[at].map((ratio) => ratio.toFixed(2)),
      ...AMOUNTS.map(([, of]) => median(all[at], of).toFixed(0)),
    ]),
    ['mean', ...ratios[0].map((_, column) => mean(column).toFixed(2)), ...AMOUNTS.map(() => '')],
  ]);
}

const facts = { ...machineFacts(), before: values.before };
const before = buildOf(values.before);
const data: Record<string, Round[][]> = {};
for (const shape of values.shape) {
  const isRing = shape === 'ring';
  const contenders = {
    now: await (isRing ? startGateway('dist', RING_PARTITIONS) : startMaster()),
    before: await startGateway(before, isRing ? RING_PARTITIONS : 1),
    valkey: await startValkey(),
  };
  try {
    data[shape] = await measure(contenders);
  } finally {
    await Promise.all(Object.values(contenders).map((one) => one.stop()));
  }
}
const text = Object.entries(data)
  .map(([shape, rounds]) => `## ${shape}\n\n${tableOf(rounds)}`)
  .join('\n\n');
publish({ name: 'everyday', title: 'Everyday work', facts, text, data });
