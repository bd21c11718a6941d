/**
 * What an archiver costs three `piazza-server`: `SET` of 50 clients at two clusters in turns, with and without it, and its memory as the data grows.
 *
 *   npm run bench -- archive [--rounds 15] [--requests 20000] [--warming-seconds 15] [--keys 200000 --keys 2000000]
 *
 * It shares the machine with servers and clients, and writes to a directory.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { archiveOutput, startArchiver, untilArchived } from '../support/archive/programs.ts';
import { memoryOf } from '../support/processes/memory.ts';
import { type PiazzaServer, removeAll, startPiazzaServers } from '../support/processes/piazza-servers.ts';
import { processorMsOf } from '../support/processes/processor-time.ts';
import type { Program } from '../support/processes/program.ts';
import { connect, LargeStore } from './large-store.ts';
import { redisBenchmark } from './redis-benchmark.ts';
import { spreadOf } from './report.ts';
import { WARMING_OPTION, warmUp } from './warming.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '15' },
    requests: { type: 'string', default: '20000' },
    keys: { type: 'string', multiple: true, default: ['200000', '2000000'] },
    ...WARMING_OPTION,
  },
});

type Work = (master: PiazzaServer, start: () => Promise<Program>, archive: string) => Promise<void>;

async function withCluster(machines: number, work: Work): Promise<void> {
  const dir = mkdtempSync(join(tmpdir(), 'piazza-archive-'));
  const servers = await startPiazzaServers(machines);
  const named = await servers[0].namedMaster();
  const master = servers.find(({ host }) => named.startsWith(`${host}:`));
  const client = connect(master);
  const start = async (): Promise<Program> => {
    const archiver = startArchiver(
      '--connect',
      named,
      '--to',
      join(dir, 'archive'),
      '--dir',
      join(dir, 'spool'),
    );
    await untilArchived(client, archiver);
    return archiver;
  };
  try {
    await work(master, start, join(dir, 'archive'));
  } finally {
    client.disconnect();
    await removeAll(servers);
    rmSync(dir, { recursive: true });
  }
}

interface Side {
  readonly master: PiazzaServer;
  readonly start: () => Promise<Program>;
}

async function secondsAt({ master: { host, port } }: Side): Promise<number> {
  const requests = Number(values.requests);
  const load = { host, port, connections: 50, pipeline: 1, keys: 100_000, requests };
  const { perSecond } = await redisBenchmark({ ...load, rest: ['SET', 'key:__rand_int__', 'x'.repeat(64)] });
  return requests / perSecond;
}

/** Each cluster has the archiver for half of the rounds. */
async function measureRates(one: Side, other: Side): Promise<void> {
  const seconds = { with: 0, without: 0, archiver: 0 };
  const ratios: number[] = [];
  for (const side of [one, other]) await warmUp([() => secondsAt(side)], values['warming-seconds']);
  for (const [archived, plain] of [
    [one, other],
    [other, one],
  ]) {
    const archiver = await archived.start();
    const usedMs = processorMsOf(archiver.pid);
    for (let round = 0; round < Number(values.rounds); round += 1) {
      const beside = await secondsAt(archived);
      const alone = await secondsAt(plain);
      seconds.with += beside;
      seconds.without += alone;
      ratios.push(alone / beside);
    }
    seconds.archiver += (processorMsOf(archiver.pid) - usedMs) / 1_000;
    await archiver.kill();
  }
  const [kept, median] = [seconds.without / seconds.with, spreadOf(ratios).median];
  console.log(`clients keep ${kept.toFixed(2)} of their rate (the median round: ${median.toFixed(2)})`);
  console.log(`the archiver takes ${((100 * seconds.archiver) / seconds.with).toFixed(0)} % of a processor`);
}

const measureMemory =
  (keys: number): Work =>
  async (master, start, archive) => {
    const client = connect(master);
    await new LargeStore(keys, 250).fill(client);
    client.disconnect();
    const began = performance.now();
    const archiver = await start();
    const [peak, based] = [memoryOf(archiver.pid).peak, performance.now()];
    await archiver.kill();
    await archiveOutput('dump', '/dev/null', '--from', archive);
    const [base, dump] = [based - began, performance.now() - based].map((ms) => (ms / 1_000).toFixed(0));
    console.log(`${keys} keys: a base backup takes ${base} s and ${peak >> 20} MiB, a dump ${dump} s`);
  };

if (Number(values.rounds) > 0)
  await withCluster(3, (master, start) =>
    withCluster(3, (second, startThere) =>
      measureRates({ master, start }, { master: second, start: startThere }),
    ),
  );
for (const keys of values.keys.map(Number).filter((count) => count > 0))
  await withCluster(1, measureMemory(keys));
