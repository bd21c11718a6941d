/**
 * What a command costs, in counts: the works of `everyday.ts`, and rest. Counts show a change that the noise of times would hide.
 *
 *   npm run bench -- costs [--shape single|server|ring] [--beside 84a97c79] [--core] [--rounds 3] [--only 'GET|Bull']
 *
 * Figures are medians, for all servers together, and for one command, job or second of rest. A round before them warms up.
 * `allocated` is of the main threads, `logged` and `flushes` are of the WAL, and `sent` is between the servers. System calls are
 * counted by `perf`, which needs root; without it their column is empty.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';

import { type Counts, newCounter, spentBetween } from '../support/costs/counts.ts';
import { CORE_WORKS } from './core-works.ts';
import { REDIS_BENCHMARK, ROUND_TRIPS } from './everyday-clients.ts';
import { buildOf, startShape } from './everyday-contenders.ts';
import { type Driven, fillFor, type Work, worksMatching } from './everyday-works.ts';
import { machineFacts, progress, publish, spreadOf, table } from './report.ts';
import { untilCheckpointed } from './rest.ts';

const { values } = parseArgs({
  options: {
    shape: { type: 'string', multiple: true, default: ['server', 'ring'] },
    beside: { type: 'string', multiple: true, default: [] },
    core: { type: 'boolean', default: false },
    rounds: { type: 'string', default: '3' },
    only: { type: 'string', default: '' },
  },
});

type Costs = Counts & { readonly systemCalls: number };

const COLUMNS: readonly (readonly [keyof Costs, heading: string, digits: number])[] = [
  ['allocated', 'allocated, bytes', 0],
  ['logged', 'logged, bytes', 0],
  ['sent', 'sent, bytes', 0],
  ['flushes', 'flushes', 3],
  ['systemCalls', 'system calls', 2],
  ['wakeUps', 'wake-ups', 2],
];

const REST: Work = {
  name: 'a second of rest',
  count: 3,
  isPossibleAt: () => true,
  run: (_, seconds) => pause(1_000 * seconds),
};

const chosen = worksMatching(values.only, values.core ? CORE_WORKS : undefined);
const client = values.core ? ROUND_TRIPS : REDIS_BENCHMARK;

/** Rest comes first, since checkpoints go on for seconds after the last write. */
const works = [...(new RegExp(values.only).test(REST.name) ? [REST] : []), ...chosen];

const PERF = ['stat', '--field-separator', ',', '--event', 'raw_syscalls:sys_enter'];
const hasPerf = spawnSync('perf', [...PERF, 'true']).status === 0;

async function systemCallsDuring(pids: readonly number[], work: () => Promise<unknown>): Promise<number> {
  if (!hasPerf) return work().then(() => NaN);
  // It counts from before the shell starts, until the shell's input ends.
  const perf = spawn('perf', [...PERF, '--pid', pids.join(','), '--', 'sh', '-c', 'echo; cat']);
  await once(perf.stdout, 'data');
  try {
    await work();
  } finally {
    perf.stdin.end();
  }
  return Number.parseInt(await text(perf.stderr));
}

const counter = await newCounter();

async function costsOf(work: Work, at: Driven): Promise<Costs> {
  const before = await counter.countsOf(at.pids);
  const systemCalls = await systemCallsDuring(at.pids, () => work.run(at, work.count));
  const after = await counter.countsOf(at.pids);
  return { ...spentBetween(before, after, work.count), systemCalls: systemCalls / work.count };
}

/** For each work, its rounds. */
async function measure(at: Driven): Promise<Costs[][]> {
  await fillFor(works, at);
  await untilCheckpointed([at]);
  const all = works.map((): Costs[] => []);
  for (const [place, work] of works.entries()) {
    await work.run(at, work.count);
    for (let round = 0; round < Number(values.rounds); round += 1) all[place].push(await costsOf(work, at));
  }
  return all;
}

function tableOf(all: readonly Costs[][]): string {
  const cellsOf = (rounds: readonly Costs[]): readonly string[] =>
    COLUMNS.map(([name, , digits]) => {
      const { median } = spreadOf(rounds.map((costs) => costs[name]));
      return Number.isNaN(median) ? '' : median.toFixed(digits);
    });
  return table([
    ['work', ...COLUMNS.map(([, heading]) => heading)],
    ...works.map(({ name }, place) => [name, ...cellsOf(all[place])]),
  ]);
}

const builds = [['now', 'dist'], ...values.beside.map((name) => [name, buildOf(name)])];
const facts = machineFacts();
const data: Record<string, Costs[][]> = {};
for (const shape of values.shape)
  for (const [name, dist] of builds) {
    progress(`${shape}, ${name}`);
    const at = await counter.probing(() => startShape(shape, dist));
    data[`${shape}, ${name}`] = await measure({ ...at, client }).finally(() => at.stop());
  }
const sections = Object.entries(data).map(([title, all]) => `## ${title}\n\n${tableOf(all)}`);
publish({ name: 'costs', title: 'What a command costs', facts, text: sections.join('\n\n'), data });
