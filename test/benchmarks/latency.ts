/**
 * Latency as applications meet it: independent clients at a fixed rate of arrival (`arrivals.c`, which needs a C compiler).
 *
 *   npm run bench -- latency [--shape server|ring] [--beside 84a97c79] [--beside valkey] [--rounds 5] [--seconds 4] [--only SET]
 *
 * The rates are a quarter, a half and three quarters of the limit: the most that 50 clients of `redis-benchmark` get from the slowest
 * contender. All contenders get the same rates, in turns. Figures are medians of the rounds. µs: the processor time of all servers
 * for one command.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { toolOutput } from '../support/processes/tools.ts';
import { type Contender, processorMsAt, withContenders } from './everyday-contenders.ts';
import { works as everyday } from './everyday-works.ts';
import { percentile } from './open-load.ts';
import { machineFacts, progress, publish, spreadOf, table } from './report.ts';

const { values } = parseArgs({
  options: {
    shape: { type: 'string', multiple: true, default: ['server', 'ring'] },
    beside: { type: 'string', multiple: true, default: ['valkey'] },
    rounds: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '4' },
    only: { type: 'string', default: '' },
  },
});

const CONNECTIONS = 200;
const KEYS = 100_000;
const SHARES = [0.25, 0.5, 0.75];
const WARMING_ROUNDS = 6;
const SIDES = ['now', ...values.beside];

/** In milliseconds, except `micros`. */
type Figures = Readonly<Record<'p50' | 'p99' | 'p999' | 'micros', number>>;

interface Row {
  readonly command: string;
  readonly rate: number;
  /** In the order of `SIDES`. */
  readonly rounds: readonly Figures[][];
}

const folder = mkdtempSync(join(tmpdir(), 'piazza-latency-'));
process.once('exit', () => rmSync(folder, { recursive: true }));
const arrivals = join(folder, 'arrivals');
execFileSync('cc', ['-O2', '-o', arrivals, join(import.meta.dirname, 'arrivals.c'), '-lm']);

async function figuresAt(at: Contender, command: string, rate: number): Promise<Figures> {
  const args = [at.host, at.port, CONNECTIONS, rate, values.seconds, command === 'SET' ? 100 : 0, KEYS];
  const before = processorMsAt(at);
  const lines = await toolOutput(arrivals, args.map(String), { withinMs: 600_000 });
  const usedMs = processorMsAt(at) - before;
  const all = lines.trimEnd().split('\n').map(Number);
  const [p50, p99, p999] = [0.5, 0.99, 0.999].map((share) => percentile(all, share) / 1_000);
  return { p50, p99, p999, micros: (1_000 * usedMs) / all.length };
}

/** Also warms the servers up. */
async function limitOf(command: string, contenders: readonly Contender[]): Promise<number> {
  const work = everyday.find(({ name }) => name === command);
  const rates = contenders.map((): number[] => []);
  for (let round = 0; round < WARMING_ROUNDS; round += 1)
    for (const [side, at] of contenders.entries())
      rates[side].push((await work.run(at, work.count)).perSecond);
  return Math.min(...rates.map((all) => spreadOf(all.slice(WARMING_ROUNDS / 2)).median));
}

async function measure(contenders: readonly Contender[]): Promise<Row[]> {
  const rows: Row[] = [];
  for (const command of ['SET', 'GET'].filter((name) => new RegExp(values.only).test(name))) {
    const limit = await limitOf(command, contenders);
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
for (const shape of values.shape)
  data[shape] = await withContenders({ shape, beside: values.beside }, measure);
const sections = Object.entries(data).map(([shape, rows]) => `## ${shape}\n\n${tableOf(rows)}`);
publish({ name: 'latency', title: 'Latency at fixed rates', facts, text: sections.join('\n\n'), data });
