/**
 * Latency as applications meet it: independent clients at a fixed rate of arrival (`arrivals.c`, which needs a C compiler).
 *
 *   npm run bench -- latency [--shape server|ring] [--beside 84a97c79] [--beside valkey] [--rounds 5] [--seconds 4] [--only SET]
 *                            [--warming-seconds 15]
 *
 * The rates are a quarter, a half and three quarters of the limit: the most that 50 clients of `redis-benchmark` get from the slowest
 * contender. All contenders get the same rates, in turns. Figures are medians of the rounds. µs: the processor time of all servers
 * for one command.
 */
import { parseArgs } from 'node:util';

import { toolOutput } from '../support/processes/tools.ts';
import { compile } from './c-program.ts';
import { type Contender, processorMsAt } from './everyday-contenders.ts';
import { WorkRunner } from './everyday-runner.ts';
import { type Side, withSides } from './everyday-sides.ts';
import { KEYS, type Work, worksMatching } from './everyday-works.ts';
import { percentile } from './open-load.ts';
import { machineFacts, progress, publish, spreadOf, table } from './report.ts';
import { untilCheckpointed } from './rest.ts';
import { WARMING_OPTION } from './warming.ts';

const { values } = parseArgs({
  options: {
    shape: { type: 'string', multiple: true, default: ['server', 'ring'] },
    beside: { type: 'string', multiple: true, default: ['valkey'] },
    rounds: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '4' },
    only: { type: 'string', default: '' },
    ...WARMING_OPTION,
  },
});

const CONNECTIONS = 200;
const SHARES = [0.25, 0.5, 0.75];
const LIMIT_ROUNDS = 3;
const LIMIT_ROUND_MS = 1_000;
const SIDES = ['now', ...values.beside];

/** In milliseconds, except `micros`. */
type Figures = Readonly<Record<'p50' | 'p99' | 'p999' | 'micros', number>>;

interface Row {
  readonly command: string;
  readonly rate: number;
  /** In the order of `SIDES`. */
  readonly rounds: readonly Figures[][];
}

const arrivals = compile('arrivals');
const works = worksMatching('^[GS]ET$').filter(({ name }) => new RegExp(values.only).test(name));

async function figuresAt(at: Contender, command: string, rate: number): Promise<Figures> {
  const args = [at.host, at.port, CONNECTIONS, rate, values.seconds, command === 'SET' ? 100 : 0, KEYS];
  const before = processorMsAt(at);
  const lines = await toolOutput(arrivals, args.map(String), { withinMs: 600_000 });
  const usedMs = processorMsAt(at) - before;
  const all = lines.trimEnd().split('\n').map(Number);
  const [p50, p99, p999] = [0.5, 0.99, 0.999].map((share) => percentile(all, share) / 1_000);
  return { p50, p99, p999, micros: (1_000 * usedMs) / all.length };
}

async function limitOf(work: Work, runners: readonly WorkRunner[]): Promise<number> {
  const rates = runners.map((): number[] => []);
  for (let round = 0; round < LIMIT_ROUNDS; round += 1)
    for (const [side, runner] of runners.entries())
      rates[side].push((await runner.run(work, LIMIT_ROUND_MS)).rate);
  return Math.min(...rates.map((all) => spreadOf(all).median));
}

async function measure(contenders: readonly Side[]): Promise<Row[]> {
  const runners = contenders.map((side) => new WorkRunner(side));
  for (const runner of runners) await runner.prepare(works, values['warming-seconds']);
  await untilCheckpointed(contenders);
  const rows: Row[] = [];
  for (const work of works) {
    const [command, limit] = [work.name, await limitOf(work, runners)];
    for (const rate of SHARES.map((share) => Math.round(share * limit))) {
      progress(`${command}, ${rate} a second`);
      const rounds = SIDES.map((): Figures[] => []);
      for (let turn = 0; turn < Number(values.rounds) * SIDES.length; turn += 1) {
        const side = (turn + Math.floor(turn / SIDES.length)) % SIDES.length;
        rounds[side].push(await figuresAt(contenders[side], command, rate));
      }
      rows.push({ command, rate, rounds });
    }
  }
  return rows;
}

function tableOf(rows: readonly Row[]): string {
  const cellsOf = (rounds: readonly Figures[]): readonly string[] =>
    ['p50', 'p99', 'p999', 'micros'].map((name) =>
      spreadOf(rounds.map((figures) => figures[name])).median.toFixed(name === 'micros' ? 0 : 2),
    );
  return table([
    ['command', 'a second', 'server', 'p50, ms', 'p99, ms', 'p99.9, ms', 'µs'],
    ...rows.flatMap(({ command, rate, rounds }) =>
      SIDES.map((name, side) => [command, `${rate}`, name, ...cellsOf(rounds[side])]),
    ),
  ]);
}

const facts = machineFacts();
const data: Record<string, Row[]> = {};
for (const shape of values.shape) data[shape] = await withSides({ shape, beside: values.beside }, measure);
const sections = Object.entries(data).map(([shape, rows]) => `## ${shape}\n\n${tableOf(rows)}`);
publish({ name: 'latency', title: 'Latency at fixed rates', facts, text: sections.join('\n\n'), data });
