/**
 * What it costs at a ring's gateway to use keys of different partitions together.
 *
 *   npm run bench -- transactions [--rounds 5] [--seconds 2] [--warming-seconds 15] [--only MULTI|MGET|BullMQ]
 *
 * Each work takes turns with its baseline. The ratio of their rates is taken within each round, and processor times cover
 * all servers of the ring.
 */
import { parseArgs } from 'node:util';

import { Connection, valuesIn } from '../comparison/connection.ts';
import { times } from '../comparison/dice.ts';
import type { Command } from '../comparison/scene.ts';
import { ClusterProcesses, HOST } from '../support/processes/cluster-processes.ts';
import { buildOf, PRESENT_BUILD, useBuild } from '../support/processes/earlier-builds.ts';
import { processorMsOf } from '../support/processes/processor-time.ts';
import { runJobs } from './everyday-works.ts';
import { fill } from './filling.ts';
import { machineFacts, progress, publish, spreadOf, table } from './report.ts';
import { WARMING_OPTION, warmUp } from './warming.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '2' },
    only: { type: 'string', default: '' },
    ...WARMING_OPTION,
  },
});

/** The last commit whose `MGET` reads each partition at a moment of its own. */
const BEFORE = { commit: '49010418' };

const SLAVES = 3;
const CLIENTS = 50;
const KEYS = 10_000;
const VALUE = 'x'.repeat(64);

/** A queue gets so many jobs for each second that a turn should take. */
const JOBS_A_SECOND = 400;

interface Side {
  readonly ring: ClusterProcesses;
  run(port: number, ms: number): Promise<{ readonly count: number; readonly perSecond: number }>;
}

interface Contest {
  readonly name: string;
  /** The least ratio that is aimed at. */
  readonly aim: number;
  /** The work, and its baseline. */
  readonly sides: readonly [Side, Side];
}

interface Measured {
  readonly perSecond: number;
  readonly microsEach: number;
}

const anyKey = (): string => `key:${Math.floor(Math.random() * KEYS)}`;

const multi = (...keys: Command): readonly Command[] => [
  ['MULTI'],
  ...keys.map((key) => ['SET', key, VALUE]),
  ['EXEC'],
];

async function send(connection: Connection, commands: readonly Command[]): Promise<void> {
  const error = (await connection.pipeline(commands)).flatMap(valuesIn).find((value) => /^[-_]/.test(value));
  if (error !== undefined) throw new Error(`${commands[0][0]} was answered with ${error}`);
}

/** Each client sends the next request when it has the replies to the last. */
const requesting =
  (request: () => readonly Command[]): Side['run'] =>
  async (port, ms) => {
    const connections = await Promise.all(times(CLIENTS, () => Connection.to(port)));
    const began = performance.now();
    const seconds = (): number => (performance.now() - began) / 1_000;
    let count = 0;
    const work = async (connection: Connection): Promise<void> => {
      for (; seconds() < ms / 1_000; count += 1) await send(connection, request());
      connection.close();
    };
    await Promise.all(connections.map(work));
    return { count, perSecond: count / seconds() };
  };

const queueing =
  (prefix: string): Side['run'] =>
  async (port, ms) => {
    const count = Math.max(CLIENTS, Math.ceil((JOBS_A_SECOND * ms) / 1_000));
    return { count, ...(await runJobs({ connection: { host: HOST, port }, prefix }, count, CLIENTS)) };
  };

function contestsOf(ring: ClusterProcesses, earlier: ClusterProcesses): readonly Contest[] {
  const mget = requesting(() => [['MGET', ...times(100, anyKey)]]);
  const tagged = (key: string): readonly Command[] => multi(key, `{${key}}`);
  return [
    {
      name: 'MULTI of any two keys; of two with one tag',
      aim: 1 / 3,
      sides: [
        { ring, run: requesting(() => multi(anyKey(), anyKey())) },
        { ring, run: requesting(() => tagged(anyKey())) },
      ],
    },
    {
      name: `MGET of 100 keys; at ${BEFORE.commit}`,
      aim: 1,
      sides: [
        { ring, run: mget },
        { ring: earlier, run: mget },
      ],
    },
    {
      name: 'BullMQ by the rule; by a tag',
      aim: 1,
      sides: [
        { ring, run: queueing('bull') },
        { ring, run: queueing('{bull}') },
      ],
    },
  ];
}

async function measure({ ring, run }: Side): Promise<Measured> {
  const programs = [ring.coordination, ...ring.ids.map((id) => ring.slave(id))];
  const usedMs = (): number => programs.reduce((sum, { pid }) => sum + processorMsOf(pid), 0);
  const before = usedMs();
  const { count, perSecond } = await run(ring.ports.port, 1_000 * Number(values.seconds));
  return { perSecond, microsEach: (1_000 * (usedMs() - before)) / count };
}

async function rowOf({ name, aim, sides }: Contest): Promise<readonly string[]> {
  const rounds: Measured[][] = [];
  for (let round = 0; round < Number(values.rounds); round += 1) {
    const both: Measured[] = [];
    for (const at of round % 2 === 0 ? [0, 1] : [1, 0]) both[at] = await measure(sides[at]);
    progress(`${name}: ${both.map(({ perSecond }) => `${perSecond.toFixed(0)}/s`).join('; ')}`);
    rounds.push(both);
  }
  const medians = (figure: keyof Measured): string =>
    sides.map((_, at) => spreadOf(rounds.map((both) => both[at][figure])).median.toFixed(0)).join('; ');
  const { median, min, max } = spreadOf(
    rounds.map(([work, baseline]) => work.perSecond / baseline.perSecond),
  );
  const ratio = `${median.toFixed(2)} (${min.toFixed(2)} to ${max.toFixed(2)})`;
  return [name, medians('perSecond'), ratio, aim.toFixed(2), medians('microsEach')];
}

/** Writes the keys, and warms the ring up with its sides of the contests. */
async function prepare(ring: ClusterProcesses, contests: readonly Contest[]): Promise<void> {
  const { port } = ring.ports;
  const writes = times(KEYS, (number) => ['SET', `key:${number}`, VALUE]);
  await fill({ host: HOST, port }, writes);
  const own = contests.flatMap(({ sides }) => sides).filter((side) => side.ring === ring);
  const turns = own.map((side) => (ms: number) => side.run(port, ms));
  await warmUp(turns, values['warming-seconds']);
}

const facts = { ...machineFacts(), cluster: `${SLAVES} slaves with the defaults, ${CLIENTS} clients` };
const rings: ClusterProcesses[] = [];
try {
  for (const build of [PRESENT_BUILD, await buildOf(BEFORE)]) {
    useBuild(build);
    rings.push(await ClusterProcesses.start({ slaves: SLAVES }));
  }
  const contests = contestsOf(rings[0], rings[1]).filter(({ name }) => name.startsWith(values.only));
  for (const ring of rings) await prepare(ring, contests);
  const rows: (readonly string[])[] = [['work; baseline', 'a second', 'ratio', 'aim', 'processor µs each']];
  for (const contest of contests) rows.push(await rowOf(contest));
  publish({
    name: 'transactions',
    title: 'Keys of different partitions',
    facts,
    data: rows,
    text: table(rows),
  });
} finally {
  await Promise.all(rings.map((ring) => ring.end()));
}
