/**
 * What a cluster with a secret costs: its servers prove to each other who they are, and encrypt what they send.
 * The aim: 90 % of the throughput without one.
 *
 *   npm run bench -- secret [--rounds 5] [--scale 1]
 *
 * redis-benchmark through the gateway, 50 connections, sixteen commands at a time. Each round starts both clusters anew:
 * two runs of the same program can differ by more than what is measured here.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { ClusterProcesses } from '../support/processes/cluster-processes.ts';
import { processorMsOf } from '../support/processes/processor-time.ts';
import { redisBenchmark } from './redis-benchmark.ts';
import { machineFacts, progress, publish, spreadOf, table } from './report.ts';

const { values } = parseArgs({
  options: { rounds: { type: 'string', default: '5' }, scale: { type: 'string', default: '1' } },
});

const SLAVES = 3;
const LOAD = { connections: 50, pipeline: 16, keys: 100_000 };
const REQUESTS = { get: 400_000, set: 100_000 };
const COMMANDS = ['get', 'set'] as const;
/** The first part of each load only warms up the programs. */
const WARM_UP = 0.25;

interface Measured {
  readonly command: keyof typeof REQUESTS;
  readonly perSecond: number;
  /** Processor time of all servers. */
  readonly microsEach: number;
}

const dir = mkdtempSync(join(tmpdir(), 'piazza-secret-'));
const secretFile = join(dir, 'secret');
const CLUSTERS = { without: [], with: ['--secret-file', secretFile] } as const;

async function measure(options: readonly string[]): Promise<readonly Measured[]> {
  const slave = ['--durability', 'os', ...options];
  const cluster = await ClusterProcesses.start({ slaves: SLAVES, coordination: options, slave });
  const pids = [cluster.coordination, ...cluster.ids.map((id) => cluster.slave(id))].map(({ pid }) => pid);
  const used = (): number => pids.reduce((sum, pid) => sum + processorMsOf(pid), 0);
  const run = async (command: Measured['command'], requests: number): Promise<number> => {
    const { perSecond } = await redisBenchmark({
      ...LOAD,
      port: cluster.ports.port,
      requests,
      rest: ['-t', command],
    });
    return perSecond;
  };
  try {
    const measured: Measured[] = [];
    for (const command of COMMANDS) {
      const requests = Math.round(REQUESTS[command] * Number(values.scale));
      await run(command, Math.ceil(requests * WARM_UP));
      const before = used();
      const perSecond = await run(command, requests);
      measured.push({ command, perSecond, microsEach: (1_000 * (used() - before)) / requests });
    }
    return measured;
  } finally {
    await cluster.end();
  }
}

async function main(): Promise<void> {
  const facts = machineFacts();
  const all: (Measured & { readonly secret: keyof typeof CLUSTERS })[] = [];
  for (let round = 1; round <= Number(values.rounds); round += 1) {
    // Whoever comes first differs from round to round.
    const order = round % 2 === 0 ? (['with', 'without'] as const) : (['without', 'with'] as const);
    for (const secret of order) {
      const measured = await measure(CLUSTERS[secret]);
      all.push(...measured.map((one) => ({ secret, ...one })));
      const figures = measured.map(({ command, perSecond }) => `${command} ${perSecond.toFixed(0)}/s`);
      progress(`round ${round}, ${secret} a secret: ${figures.join(', ')}`);
    }
  }
  const medianOf = (command: string, secret: string, of: 'perSecond' | 'microsEach'): number => {
    const mine = all.filter((one) => one.command === command && one.secret === secret);
    return spreadOf(mine.map((one) => one[of])).median;
  };
  const rows = COMMANDS.map((command) => {
    const [before, after] = [
      medianOf(command, 'without', 'perSecond'),
      medianOf(command, 'with', 'perSecond'),
    ];
    const each = ['without', 'with'].map((secret) => medianOf(command, secret, 'microsEach').toFixed(1));
    const share = `${((100 * after) / before).toFixed(0)} %`;
    return [command.toUpperCase(), before.toFixed(0), after.toFixed(0), share, ...each];
  });
  publish({
    name: 'secret',
    title: 'What a secret costs',
    data: all,
    facts: { ...facts, cluster: `${SLAVES} slaves on this machine, two copies of each key, --durability os` },
    text: table([['command', 'without/s', 'with/s', 'share', 'without, µs each', 'with, µs each'], ...rows]),
  });
}

try {
  writeFileSync(secretFile, 's'.repeat(44), { mode: 0o600 });
  await main();
} finally {
  rmSync(dir, { recursive: true, force: true });
}
