/** What servers have spent, in counts. Unlike times, these hardly depend on what else the machine does. They need Linux and `ss`. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

import { bundledProgram } from '../processes/bundled-program.ts';
import { toolOutput } from '../processes/tools.ts';
import type { Probed } from './probe.ts';

export interface Counts extends Probed {
  /** Bytes from one server to another. */
  sent: number;
  /** How often a thread went to sleep. */
  wakeUps: number;
}

const COUNTED = ['allocated', 'logged', 'sent', 'flushes', 'wakeUps'] as const;

export interface Counter {
  /** Servers that `start` starts have the probe in them. */
  probing<Started>(start: () => Promise<Started>): Promise<Started>;
  /** The sums of these servers since their start. */
  countsOf(pids: readonly number[]): Promise<Counts>;
}

export async function newCounter(): Promise<Counter> {
  const folder = mkdtempSync(join(tmpdir(), 'piazza-probes-'));
  process.once('exit', () => rmSync(folder, { recursive: true }));
  const variables = {
    NODE_OPTIONS: `--import=${await bundledProgram('test/support/costs/probe.ts')}`,
    COST_PROBE_FOLDER: folder,
  };
  const ask = async (pid: number): Promise<Probed> => JSON.parse(await text(connect(join(folder, `${pid}`))));
  return {
    async probing(start) {
      const before = process.env;
      process.env = { ...before, ...variables };
      try {
        return await start();
      } finally {
        process.env = before;
      }
    },
    async countsOf(pids) {
      const probed = await Promise.all(pids.map(ask));
      return {
        allocated: sumOf(probed.map(({ allocated }) => allocated)),
        logged: sumOf(probed.map(({ logged }) => logged)),
        flushes: sumOf(probed.map(({ flushes }) => flushes)),
        sent: await sentAmong(pids),
        wakeUps: sumOf(pids.map(wakeUpsOf)),
      };
    },
  };
}

/** What was spent between two readings, for each of so many commands. */
export const spentBetween = (before: Counts, after: Counts, commands: number): Counts =>
  Object.fromEntries(COUNTED.map((name) => [name, (after[name] - before[name]) / commands]));

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, number) => sum + number, 0);

const wakeUpsOf = (pid: number): number =>
  sumOf(
    readdirSync(`/proc/${pid}/task`).map((thread) => {
      const status = readFileSync(`/proc/${pid}/task/${thread}/status`, 'latin1');
      return Number(/^voluntary_ctxt_switches:\s*(\d+)/m.exec(status)[1]);
    }),
  );

const sentAmong = async (pids: readonly number[]): Promise<number> =>
  sumOf((await endsAmong(pids)).map(({ sent }) => sent));

export const connectionsAmong = async (pids: readonly number[]): Promise<number> =>
  (await endsAmong(pids)).length / 2;

/** Both ends of each open connection that has one of these processes at each end. */
async function endsAmong(pids: readonly number[]): Promise<readonly { readonly sent: number }[]> {
  const lines = (await toolOutput('ss', ['-tinpHO', 'state', 'established'])).split('\n');
  const ends = lines
    .filter((line) => pids.some((pid) => line.includes(`pid=${pid},`)))
    .map((line) => {
      const [, , local, remote] = line.trim().split(/\s+/);
      return { local, remote, sent: Number(/ bytes_sent:(\d+)/.exec(line)?.[1] ?? 0) };
    });
  const isInside = ({ local, remote }): boolean =>
    ends.some((other) => other.local === remote && other.remote === local);
  return ends.filter(isInside);
}
