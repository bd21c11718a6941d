/**
 * What it costs at a ring's gateways to use keys of different partitions together, and to keep a pipeline's order.
 *
 *   npm run bench -- transactions [--rounds 5] [--seconds 2] [--warming-seconds 15] [--only 'MSET|BullMQ']
 *
 * Each work takes turns with its baseline. The ratio of their rates is taken within each round, and processor times cover
 * all servers of the ring.
 */
import { parseArgs } from 'node:util';

import { times } from '../comparison/dice.ts';
import { ClusterProcesses, HOST } from '../support/processes/cluster-processes.ts';
import { buildOf, PRESENT_BUILD, RELEASE_0_5, useBuild } from '../support/processes/earlier-builds.ts';
import { removeAll, startPiazzaServers } from '../support/processes/piazza-servers.ts';
import { processorMsOf } from '../support/processes/processor-time.ts';
import { type Done, runRoundTrips, type Step, step, type Target } from './application-clients.ts';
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

const SLAVES = 3;
const CLIENTS = 50;
const PIPELINE = 16;
const KEYS = 10_000;
const VALUE = 'x'.repeat(64);
const LIST_LENGTHS = { short: 100, long: 1_000_000 };

/** A queue gets so many jobs for each second that a turn should take. */
const JOBS_A_SECOND = 400;

interface Ring {
  readonly gateways: readonly Target[];
  readonly pids: readonly number[];
  end(): Promise<void>;
}

async function withOneGateway(build: string, coordination: readonly string[] = []): Promise<Ring> {
  useBuild(build);
  const ring = await ClusterProcesses.start({ slaves: SLAVES, coordination });
  return {
    gateways: [{ host: HOST, port: ring.ports.port }],
    pids: [ring.coordination, ...ring.ids.map((id) => ring.slave(id))].map(({ pid }) => pid),
    end: () => ring.end(),
  };
}

async function withThreeGateways(build: string): Promise<Ring> {
  useBuild(build);
  const servers = await startPiazzaServers(SLAVES, ['--partitions', '16']);
  return {
    gateways: servers.map(({ host, port }) => ({ host, port })),
    pids: servers.map(({ program }) => program.pid),
    end: () => removeAll(servers),
  };
}

const RINGS = {
  present: () => withOneGateway(PRESENT_BUILD),
  unordered: () => withOneGateway(PRESENT_BUILD, ['--pipeline-order', 'partition']),
  released: async () => withOneGateway(await buildOf(RELEASE_0_5)),
  threePresent: () => withThreeGateways(PRESENT_BUILD),
  threeReleased: async () => withThreeGateways(await buildOf(RELEASE_0_5)),
};

type RingName = keyof typeof RINGS;

interface Work {
  /** The commands that write its data. */
  readonly data?: () => readonly (readonly string[])[];
  run(gateways: readonly Target[], ms: number): Promise<Done>;
}

type Side = readonly [RingName, Work];

const OK = /^\+OK/;
const BULK = /^\$\d/;

const anyKey = (): string => `key:${Math.floor(Math.random() * KEYS)}`;
const keys = (): readonly (readonly string[])[] => times(KEYS, (number) => ['SET', `key:${number}`, VALUE]);

/** Each client sends the next request when it has the replies to the last. The gateways share the clients. */
const requesting = (
  next: () => readonly Step[],
  { clients = CLIENTS, operations = 1, data = keys } = {},
): Work => ({
  data,
  async run(gateways, ms) {
    const load = { clients: Math.ceil(clients / gateways.length), operations, next };
    const all = await Promise.all(gateways.map((at) => runRoundTrips(at, load, ms)));
    const sumOf = (figure: keyof Done): number => all.reduce((sum, done) => sum + done[figure], 0);
    return { count: sumOf('count'), perSecond: sumOf('perSecond') };
  },
});

const pipelining = (command: () => Step, clients = CLIENTS): Work =>
  requesting(() => times(PIPELINE, command), { clients, operations: PIPELINE });

const counting = (counters: () => readonly string[]): Work =>
  requesting(() => [
    step(OK, 'MULTI'),
    ...counters().map((key) => step(/^\+QUEUED/, 'INCR', key)),
    step(/^\*2\r\n:\d+\r\n:/, 'EXEC'),
  ]);

/** One client moves an element there and back, between two lists of different partitions. */
function moving(length: number): Work {
  const [one, other] = [`{a}${length}`, `{b}${length}`];
  const pushes = (key: string) => times(length / 100, () => ['RPUSH', key, ...times(100, String)]);
  let moves = 0;
  const next = () => [
    step(BULK, 'LMOVE', ...((moves += 1) % 2 ? [one, other] : [other, one]), 'LEFT', 'RIGHT'),
  ];
  return requesting(next, { clients: 1, data: () => [one, other].flatMap(pushes) });
}

const queueing = (prefix: string): Work => ({
  async run([connection], ms) {
    const count = Math.max(CLIENTS, Math.ceil((JOBS_A_SECOND * ms) / 1_000));
    return { count, ...(await runJobs({ connection, prefix }, count, CLIENTS)) };
  },
});

const mset = requesting(() => [step(OK, 'MSET', ...times(10, anyKey).flatMap((key) => [key, VALUE]))]);
const multi = counting(() => times(2, () => `count:${anyKey()}`));
const hot = counting(() => ['a', 'b']);
const set = (): Step => step(OK, 'SET', anyKey(), VALUE);
const [sets, ownSets] = [pipelining(set), pipelining(set, 1)];
const gets = pipelining(() => step(BULK, 'GET', anyKey()));

/** By name: the work, and its baseline. */
const CONTESTS: Record<string, readonly [Side, Side]> = {
  'MSET of ten keys; at 0.5.0': [
    ['present', mset],
    ['released', mset],
  ],
  'MULTI of two keys; at 0.5.0': [
    ['present', multi],
    ['released', multi],
  ],
  'MULTI of two hot keys, three gateways; at 0.5.0': [
    ['threePresent', hot],
    ['threeReleased', hot],
  ],
  'SET, pipelined; at 0.5.0': [
    ['present', sets],
    ['released', sets],
  ],
  'GET, pipelined; at 0.5.0': [
    ['present', gets],
    ['released', gets],
  ],
  'SET, pipelined; unordered': [
    ['present', sets],
    ['unordered', sets],
  ],
  'GET, pipelined; unordered': [
    ['present', gets],
    ['unordered', gets],
  ],
  'SET, pipelined, one client; unordered': [
    ['present', ownSets],
    ['unordered', ownSets],
  ],
  'LMOVE among a million; among a hundred': [
    ['present', moving(LIST_LENGTHS.long)],
    ['present', moving(LIST_LENGTHS.short)],
  ],
  'BullMQ without a rule; with one': [
    ['present', queueing('jobs')],
    ['present', queueing('bull')],
  ],
};

const rings = new Map<RingName, Ring>();

async function measure([name, work]: Side) {
  const { gateways, pids } = rings.get(name);
  const usedMs = (): number => pids.reduce((sum, pid) => sum + processorMsOf(pid), 0);
  const before = usedMs();
  const { count, perSecond } = await work.run(gateways, 1_000 * Number(values.seconds));
  return { perSecond, microsEach: (1_000 * (usedMs() - before)) / count };
}

async function rowOf(name: string, sides: readonly Side[]): Promise<readonly string[]> {
  const rounds = [];
  for (let round = 0; round < Number(values.rounds); round += 1) {
    const both = [];
    for (const at of round % 2 === 0 ? [0, 1] : [1, 0]) both[at] = await measure(sides[at]);
    progress(`${name}: ${both.map(({ perSecond }) => `${perSecond.toFixed(0)}/s`).join('; ')}`);
    rounds.push(both);
  }
  const medians = (figure: string): string =>
    sides.map((_, at) => spreadOf(rounds.map((both) => both[at][figure])).median.toFixed(0)).join('; ');
  const { median, min, max } = spreadOf(
    rounds.map(([work, baseline]) => work.perSecond / baseline.perSecond),
  );
  const ratio = `${median.toFixed(2)} (${min.toFixed(2)} to ${max.toFixed(2)})`;
  return [name, medians('perSecond'), ratio, medians('microsEach')];
}

/** Starts a ring, writes the data of its works, and warms it up with them. */
async function prepare(name: RingName, works: readonly Work[]): Promise<void> {
  const ring = await RINGS[name]();
  rings.set(name, ring);
  for (const data of new Set(works.flatMap((work) => work.data ?? []))) await fill(ring.gateways[0], data());
  const turns = works.map((work) => (ms: number) => work.run(ring.gateways, ms));
  await warmUp(turns, values['warming-seconds']);
}

const facts = { ...machineFacts(), cluster: `${SLAVES} slaves with the defaults, ${CLIENTS} clients` };
const contests = Object.entries(CONTESTS).filter(([name]) => new RegExp(values.only).test(name));
const sides = contests.flatMap(([, both]) => both);
try {
  for (const name of new Set(sides.map(([ring]) => ring)))
    await prepare(name, [...new Set(sides.flatMap(([ring, work]) => (ring === name ? work : [])))]);
  const rows: (readonly string[])[] = [['work; baseline', 'a second', 'ratio', 'processor µs each']];
  for (const [name, both] of contests) rows.push(await rowOf(name, both));
  publish({
    name: 'transactions',
    title: 'Keys of different partitions',
    facts,
    data: rows,
    text: table(rows),
  });
} finally {
  await Promise.all([...rings.values()].map((ring) => ring.end()));
}
