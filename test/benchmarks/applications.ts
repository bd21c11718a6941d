/**
 * Nine kinds of work that applications do, at the master of three `piazza-server`s with three replicas.
 *
 *   npm run bench -- applications [--beside NAME]… [--only 'XADD|Bull'] [--flush-delay-ms 1]
 *                                 [--rounds 4] [--seconds 8] [--rival-seconds 1] [--warming-seconds 15]
 *
 *     valkey        Valkey with `appendfsync always`, and a replica for which no write waits; the default
 *     valkey-wait   the same with two replicas; clients send `WAIT 2` after each round trip
 *     kvrocks       one Kvrocks with `sync`, from the PATH or KVROCKS_SERVER
 *     otherwise     a commit, or a folder of built programs
 *
 * The contenders take turns in each work, and all have the same priority. Piazza makes a checkpoint every 8 s, so
 * shorter rounds vary much more. Its rivals, the first three above, run for `--rival-seconds`. `--flush-delay-ms` makes
 * every flush of every contender longer, and needs a C compiler.
 *
 * Figures are medians of the rounds. A ratio is taken within a round, and is shown with its range. The mean is the
 * geometric one of the nine works, without `SET`. µs: the processor time of the master's main thread for one operation;
 * for Kvrocks, which serves in several threads, that of its process.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { getPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { messageOf } from '../../src/common/util/thrown.ts';
import { delayableFlushes, delayFlushes, prepareFlushes } from '../nemesis/flushes.ts';
import { mainThreadMsOf, processorMsOf } from '../support/processes/processor-time.ts';
import { type Work, works as allWorks } from './application-works.ts';
import { buildOf, type Contender, startKvrocks, startShape, startValkey } from './everyday-contenders.ts';
import { machineFacts, progress, publish } from './report.ts';
import { untilAtRest } from './rest.ts';
import { type Figures, type Result, textOf } from './results.ts';
import { WARMING_OPTION, warmUp } from './warming.ts';

const { values } = parseArgs({
  options: {
    beside: { type: 'string', multiple: true, default: ['valkey'] },
    only: { type: 'string', default: '' },
    'flush-delay-ms': { type: 'string', default: '0' },
    rounds: { type: 'string', default: '4' },
    seconds: { type: 'string', default: '8' },
    'rival-seconds': { type: 'string', default: '1' },
    ...WARMING_OPTION,
  },
});

/** Each work runs this long before its rounds, so that its data has its usual size. */
const LEAD_MS_MAX = 4_000;

interface Side extends Contender {
  readonly name: string;
  readonly roundMs: number;
  /** The master's processor time so far. */
  usedMs(): number;
}

const RIVALS = new Map<string, () => Promise<Contender>>([
  ['valkey', () => startValkey()],
  ['valkey-wait', async () => ({ ...(await startValkey(2)), awaitedReplicas: 2 })],
  ['kvrocks', startKvrocks],
]);

async function startSide(name: string): Promise<Side> {
  const startRival = RIVALS.get(name);
  const contender = await (startRival?.() ?? startShape('server', buildOf(name)));
  const seconds = startRival === undefined ? values.seconds : values['rival-seconds'];
  const usedMsOf = name === 'kvrocks' ? processorMsOf : mainThreadMsOf;
  return { ...contender, name, roundMs: 1_000 * Number(seconds), usedMs: () => usedMsOf(contender.pids[0]) };
}

/** Delays the flushes of all programs that start from now on. */
async function delayAllFlushes(ms: number): Promise<void> {
  const dir = mkdtempSync(join(tmpdir(), 'piazza-flushes-'));
  process.once('exit', () => rmSync(dir, { recursive: true }));
  await prepareFlushes(dir);
  delayFlushes(dir, 'all', ms);
  Object.assign(process.env, delayableFlushes(dir, 'all'));
}

async function figuresOf(work: Work, side: Side): Promise<Figures> {
  const before = side.usedMs();
  const { count, perSecond } = await work.run(side, side.roundMs);
  return { rate: perSecond, micros: (1_000 * (side.usedMs() - before)) / count };
}

/** A rival's failure becomes its result for this work. A failure of Piazza ends the benchmark. */
async function attempt(result: Result, side: Side, run: () => Promise<unknown>): Promise<void> {
  if (result.failure !== undefined) return;
  try {
    await run();
  } catch (error) {
    if (!RIVALS.has(side.name)) throw error;
    result.failure = messageOf(error);
    progress(`${side.name} has failed: ${result.failure}`);
  }
}

/** A rival prepares each work only before its rounds, where it may fail. */
async function warmUpPiazza(side: Side): Promise<void> {
  progress(`warming up ${side.name}`);
  for (const work of works) await work.prepare?.(side);
  const turns = works.map((work) => (ms: number) => work.run(side, ms));
  await warmUp(turns, values['warming-seconds']);
}

async function leadIn(work: Work, side: Side): Promise<void> {
  if (RIVALS.has(side.name)) await work.prepare?.(side);
  await work.run(side, Math.min(side.roundMs, LEAD_MS_MAX));
}

/** Returns the results in the order of the sides. */
async function measure(work: Work, sides: readonly Side[]): Promise<readonly Result[]> {
  progress(work.name);
  const results = sides.map((): Result => ({ rounds: [] }));
  for (const [at, side] of sides.entries()) await attempt(results[at], side, () => leadIn(work, side));
  for (let round = 0; round < Number(values.rounds); round += 1)
    for (const place of sides.keys()) {
      const at = (place + round) % sides.length;
      await untilAtRest(sides);
      await attempt(results[at], sides[at], async () =>
        results[at].rounds.push(await figuresOf(work, sides[at])),
      );
    }
  return results;
}

const works = allWorks.filter(({ name }) => new RegExp(values.only).test(name));
if (works.length === 0) throw new Error(`no work matches "${values.only}"`);
const flushDelayMs = Number(values['flush-delay-ms']);
if (!Number.isInteger(flushDelayMs)) throw new Error('--flush-delay-ms must be a whole number');
const facts = machineFacts();
if (flushDelayMs > 0) await delayAllFlushes(flushDelayMs);

const sides: Side[] = [];
try {
  for (const name of ['dist', ...values.beside]) sides.push(await startSide(name));
  const setting = {
    rounds: `${values.rounds} of ${values.seconds} s, for rivals of ${values['rival-seconds']} s`,
    'delay of each flush': `${flushDelayMs} ms`,
    'nice values': sides.map(({ name, pids }) => `${name} ${getPriority(pids[0])}`).join(', '),
  };
  for (const side of sides.filter(({ name }) => !RIVALS.has(name))) await warmUpPiazza(side);
  const rows = [];
  for (const work of works) rows.push({ work, results: await measure(work, sides) });
  publish({
    name: flushDelayMs > 0 ? 'applications-slow-flushes' : 'applications',
    title: "Applications' work",
    facts: { ...facts, ...setting },
    text: textOf(rows, values.beside),
    data: { beside: values.beside, rows },
  });
} finally {
  await Promise.all(sides.map((side) => side.stop()));
}
