/**
 * What the scrub costs the clients of a `piazza-server`.
 *
 *   npm run bench -- scrub [--rounds 9] [--keys 200000] [--requests 300000]
 *
 * Two servers have the same keys. One scrubs without a pause, as with much data, and the other never. They take turns under
 * redis-benchmark, while the other one is stopped. Rates vary by more than the scrub takes, so its processor time is also measured
 * without clients.
 */
import { parseArgs } from 'node:util';

import { type PiazzaServer, removeAll, startPiazzaServers } from '../support/processes/piazza-servers.ts';
import { processorMsOf } from '../support/processes/processor-time.ts';
import { pause } from '../support/processes/program.ts';
import { redisBenchmark } from './redis-benchmark.ts';
import { spreadOf, table } from './report.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '9' },
    keys: { type: 'string', default: '200000' },
    requests: { type: 'string', default: '300000' },
  },
});

const [ALWAYS_MS, NEVER_MS] = [100, 2_592_000_000];
const LOAD = { connections: 50, pipeline: 16, keys: Number(values.keys) };
const SETTLING_MS = 8_000;
const IDLE_MS = 15_000;

async function rateOf(server: PiazzaServer, command: string, requests: number): Promise<number> {
  const { host, port, program } = server;
  program.signal('SIGCONT');
  const { perSecond } = await redisBenchmark({ ...LOAD, host, port, requests, rest: ['-t', command] });
  program.signal('SIGSTOP');
  return perSecond;
}

/** In per cent of one processor. */
async function idleShares(servers: readonly PiazzaServer[]): Promise<readonly number[]> {
  for (const { program } of servers) program.signal('SIGCONT');
  await pause(SETTLING_MS);
  const used = (): readonly number[] => servers.map(({ program }) => processorMsOf(program.pid));
  const before = used();
  await pause(IDLE_MS);
  return used().map((ms, place) => (100 * (ms - (before[place] ?? NaN))) / IDLE_MS);
}

async function ratiosOf(servers: readonly [PiazzaServer, PiazzaServer], command: string): Promise<string> {
  const ratios: number[] = [];
  for (let round = 0; round < Number(values.rounds); round += 1) {
    const rates = new Map<PiazzaServer, number>();
    for (const server of round % 2 === 0 ? servers : servers.toReversed())
      rates.set(server, await rateOf(server, command, Number(values.requests)));
    ratios.push((rates.get(servers[0]) ?? NaN) / (rates.get(servers[1]) ?? NaN));
  }
  const { median, min, max } = spreadOf(ratios);
  return `${median.toFixed(3)} (${min.toFixed(2)} to ${max.toFixed(2)})`;
}

const started = await Promise.all(
  [ALWAYS_MS, NEVER_MS].map((ms) => startPiazzaServers(1, ['--scrub-interval', `${ms}`])),
);
const servers = started.flat() as [PiazzaServer, PiazzaServer];
try {
  for (const server of servers) await rateOf(server, 'set', 2 * LOAD.keys);
  const [scrubbing = NaN, resting = NaN] = await idleShares(servers);
  for (const { program } of servers) program.signal('SIGSTOP');
  console.log(
    table([
      ['', 'with the scrub, against without'],
      ['% of a processor, idle', `${scrubbing.toFixed(1)} against ${resting.toFixed(1)}`],
      ['GET a second', await ratiosOf(servers, 'get')],
      ['SET a second', await ratiosOf(servers, 'set')],
    ]),
  );
} finally {
  await removeAll(servers);
}
