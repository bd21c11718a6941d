/**
 * What the scrub costs the clients of a `piazza-server`.
 *
 *   npm run bench -- scrub [--pairs 4] [--rounds 4] [--keys 400000] [--requests 200000]
 *
 * Two servers have the same keys. One has the default options, and so many keys that one pass follows the other. The other never
 * scrubs. They take turns under redis-benchmark, while the other one is stopped. Two processes differ by more than the scrub takes,
 * so there are several pairs, and the processor time is also measured without clients.
 */
import { parseArgs } from 'node:util';

import { type PiazzaServer, removeAll, startPiazzaServers } from '../support/processes/piazza-servers.ts';
import { sharesDuring } from '../support/processes/processor-time.ts';
import { pause } from '../support/processes/program.ts';
import { redisBenchmark } from './redis-benchmark.ts';
import { spreadOf, table } from './report.ts';

const { values } = parseArgs({
  options: {
    pairs: { type: 'string', default: '4' },
    rounds: { type: 'string', default: '4' },
    keys: { type: 'string', default: '400000' },
    requests: { type: 'string', default: '200000' },
  },
});

type Pair = readonly [scrubbing: PiazzaServer, resting: PiazzaServer];

const NEVER = ['--scrub-interval', '1209600000'];
const LOAD = { connections: 50, pipeline: 16, keys: Number(values.keys) };
/** By then, the first pass has begun. */
const SETTLED_MS = 31_000;
const IDLE_MS = 8_000;

async function rateOf(server: PiazzaServer, command: string, requests: number): Promise<number> {
  const { host, port, program } = server;
  program.signal('SIGCONT');
  const { perSecond } = await redisBenchmark({ ...LOAD, host, port, requests, rest: ['-t', command] });
  program.signal('SIGSTOP');
  return perSecond;
}

/** In per cent of one processor. */
async function idleCostOf(pair: Pair, settledAt: number): Promise<number> {
  for (const { program } of pair) program.signal('SIGCONT');
  await pause(Math.max(IDLE_MS, settledAt - performance.now()));
  const pids = pair.map(({ program }) => program.pid);
  const [scrubbing = NaN, resting = NaN] = (await sharesDuring(pids, () => pause(IDLE_MS))).values();
  for (const { program } of pair) program.signal('SIGSTOP');
  return scrubbing - resting;
}

async function ratiosOf(pair: Pair, command: string): Promise<readonly number[]> {
  const ratios: number[] = [];
  for (let round = 0; round < Number(values.rounds); round += 1) {
    const rates = new Map<PiazzaServer, number>();
    for (const server of round % 2 === 0 ? pair : pair.toReversed())
      rates.set(server, await rateOf(server, command, Number(values.requests)));
    ratios.push((rates.get(pair[0]) ?? NaN) / (rates.get(pair[1]) ?? NaN));
  }
  return ratios;
}

function spreadText(figures: readonly number[]): string {
  const { median, min, max } = spreadOf(figures);
  return `${median.toFixed(3)} (${min.toFixed(2)} to ${max.toFixed(2)})`;
}

const [idle, gets, sets]: [number[], number[], number[]] = [[], [], []];
for (let done = 0; done < Number(values.pairs); done += 1) {
  const started = await Promise.all([[], NEVER].map((options) => startPiazzaServers(1, options)));
  const settledAt = performance.now() + SETTLED_MS;
  const pair = started.flat() as [PiazzaServer, PiazzaServer];
  try {
    for (const server of done % 2 === 0 ? pair : pair.toReversed())
      await rateOf(server, 'set', 2 * LOAD.keys);
    idle.push(await idleCostOf(pair, settledAt));
    gets.push(...(await ratiosOf(pair, 'get')));
    sets.push(...(await ratiosOf(pair, 'set')));
  } finally {
    await removeAll(pair);
  }
}
console.log(
  table([
    ['', 'with the scrub, against without'],
    ['% of a processor more, without clients', spreadText(idle)],
    ['GET a second', spreadText(gets)],
    ['SET a second', spreadText(sets)],
  ]),
);
