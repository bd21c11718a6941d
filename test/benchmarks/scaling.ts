/**
 * How the cost of a command grows with the ring: rings of several sizes, with clients in proportion.
 *
 *   npm run bench -- scaling [--slaves 3,6,12] [--partitions 256] [--beside 8b58d00c] [--rounds 3] [--seconds 2] [--only SET]
 *                            [--warming-seconds 15]
 *
 * All servers share this machine, so the rate says little about a ring on separate machines. The processor time per command says
 * more: that of all servers is the cost, and that of the busiest one is the limit. Builds take turns in each round, and figures
 * are medians. `--clients` is for each slave. Without `--partitions`, each build has its own default.
 *
 * A slave in use also has an upkeep, whatever its load: leases, probes and reports. Each slave of a larger ring gets a smaller
 * part of this machine, so the upkeep weighs more in each command than it would on separate machines. In the paced works, clients
 * pause between their commands, so that each slave has about the same load at every size.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';

import { encodeCommand } from '../../src/redis/resp/writer.ts';
import { connectionsAmong } from '../support/costs/counts.ts';
import { ClusterProcesses, HOST } from '../support/processes/cluster-processes.ts';
import { useBuild } from '../support/processes/earlier-builds.ts';
import { processorMsOf } from '../support/processes/processor-time.ts';
import { type Asker, closedLoad, keyOf, ownersOf, respAsker } from './closed-load.ts';
import { giveEqualPriority } from './equal-priority.ts';
import { buildOf, partitionsOption } from './everyday-contenders.ts';
import { fill } from './filling.ts';
import { machineFacts, progress, publish, spreadOf, table } from './report.ts';
import { type Servers, untilAtRest, untilCheckpointed } from './rest.ts';
import { type Turn, WARMING_OPTION, warmUp } from './warming.ts';

const { values } = parseArgs({
  options: {
    slaves: { type: 'string', default: '3,6,12' },
    partitions: { type: 'string' },
    clients: { type: 'string', default: '16' },
    beside: { type: 'string', multiple: true, default: [] },
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '2' },
    only: { type: 'string', default: '' },
    ...WARMING_OPTION,
  },
});

const KEYS = 10_000;
const VALUE = 'x'.repeat(64);

/** Each slave compiles its own hot code, and needs many commands for that. Pipelines bring them sooner. */
const WARMING_PIPELINES = [16, 1];

/** Clients run this long before their rounds, and open their connections meanwhile. */
const LEAD_MS = 1_000;

/** The mean pause of a paced client. Twelve slaves must leave some of two processors over. */
const PAUSE_MS = 80;
const UPKEEP_PAUSE_MS = 25;

/** A slave that waits for a processor behind many others must not be declared dead. */
const PATIENT = ['--failure-timeout', '10000'];

interface Work {
  readonly name: string;
  readonly isThroughGateway: boolean;
  readonly bytesOf: (key: string) => Buffer;
  readonly isPaced?: boolean;
  /** A single client pauses between its commands, which only keep the slaves in use. */
  readonly isUpkeep?: boolean;
}

const set = (key: string): Buffer => encodeCommand(['SET', key, VALUE]);
const get = (key: string): Buffer => encodeCommand(['GET', key]);

/** Writes come last, since their checkpoints would count for the next work. */
const works: readonly Work[] = [
  { name: 'upkeep', isThroughGateway: true, bytesOf: get, isUpkeep: true },
  { name: 'GET, gateway', isThroughGateway: true, bytesOf: get },
  { name: 'GET, gateway, paced', isThroughGateway: true, bytesOf: get, isPaced: true },
  { name: 'GET, cluster client', isThroughGateway: false, bytesOf: get },
  { name: 'SET, gateway', isThroughGateway: true, bytesOf: set },
  { name: 'SET, cluster client', isThroughGateway: false, bytesOf: set },
  { name: 'SET, gateway, paced', isThroughGateway: true, bytesOf: set, isPaced: true },
].filter(({ name }) => new RegExp(values.only).test(name));

interface Round {
  readonly perSecond: number;
  /** Microseconds of processor time for each command. */
  readonly all: number;
  readonly gateway: number;
  readonly busiestSlave: number;
}

interface Result {
  readonly work: string;
  readonly build: string;
  readonly slaves: number;
  readonly partitions: number;
  readonly connections: number;
  readonly rounds: Round[];
}

function startRing(dist: string, slaves: number): Promise<ClusterProcesses> {
  useBuild(dist);
  return ClusterProcesses.start({
    slaves,
    coordination: [...partitionsOption(values.partitions), ...PATIENT],
  });
}

/** The coordination server, which is the gateway, comes first. */
const pidsOf = (ring: ClusterProcesses): readonly number[] => [
  ring.coordination.pid,
  ...ring.ids.map((id) => ring.slave(id).pid),
];

async function clientsOf(ring: ClusterProcesses, work: Work, pipeline = 1): Promise<readonly Asker[]> {
  const portOf = work.isThroughGateway ? () => ring.ports.port : await ownersOf(ring.location('s1').port);
  // The keys of a cluster client's pipeline must have one owner.
  const nextOf = (key: string): Buffer => work.bytesOf(work.isThroughGateway ? keyOf(KEYS) : key);
  const piped = (key: string): Buffer => Buffer.concat(Array.from({ length: pipeline }, () => nextOf(key)));
  const question = { bytesOf: pipeline === 1 ? work.bytesOf : piped, answers: pipeline, portOf, keys: KEYS };
  if (work.isUpkeep) return [pausing(respAsker(question), UPKEEP_PAUSE_MS)];
  const clients = Array.from({ length: Number(values.clients) * ring.ids.length }, () => respAsker(question));
  return work.isPaced ? clients.map((client) => pausing(client, PAUSE_MS)) : clients;
}

/** The pauses are random, since clients in step would share their commits. */
const pausing = (client: Asker, meanMs: number): Asker => ({
  ask: () => client.ask().then(() => pause(2 * meanMs * Math.random())),
  end: () => client.end(),
});

/** The clients keep their connections, so that only their first run pays for opening them. */
async function run(ring: ClusterProcesses, clients: readonly Asker[], ms: number): Promise<Round> {
  let commands = 0;
  const counted = clients.map((client) => ({
    ask: () => client.ask().then(() => (commands += 1)),
    end: () => undefined,
  }));
  const before = pidsOf(ring).map(processorMsOf);
  const { perSecond } = await closedLoad(counted, ms);
  const spent = pidsOf(ring).map((pid, place) => (1_000 * (processorMsOf(pid) - before[place])) / commands);
  const [gateway, ...slaves] = spent;
  return {
    perSecond,
    all: spent.reduce((sum, one) => sum + one),
    gateway,
    busiestSlave: Math.max(...slaves),
  };
}

/** Writes the keys, and warms the ring up with all works, at full speed. */
async function prepare(ring: ClusterProcesses): Promise<void> {
  const writes = Array.from({ length: KEYS }, (_, number) => ['SET', `key:${number}`, VALUE]);
  await fill({ host: HOST, port: ring.ports.port }, writes);
  const turnsOf = (work: Work): readonly Turn[] =>
    WARMING_PIPELINES.map((pipeline) => async (ms) => closedLoad(await clientsOf(ring, work, pipeline), ms));
  const unpaced = works.map((work) => ({ ...work, isPaced: false, isUpkeep: false }));
  await warmUp(unpaced.flatMap(turnsOf), values['warming-seconds']);
}

const serversOf = (rings: ReadonlyMap<string, ClusterProcesses>): readonly Servers[] =>
  [...rings.values()].map((ring) => ({ pids: pidsOf(ring) }));

/** Returns a result for each ring. */
async function measure(work: Work, rings: ReadonlyMap<string, ClusterProcesses>): Promise<Result[]> {
  const trials = [];
  for (const [build, ring] of rings) {
    const [slaves, clients] = [ring.ids.length, await clientsOf(ring, work)];
    await run(ring, clients, LEAD_MS);
    const connections = await connectionsAmong(pidsOf(ring));
    const { partitions } = await ring.status();
    trials.push({
      ring,
      clients,
      result: { work: work.name, build, slaves, partitions, connections, rounds: [] },
    });
  }
  for (let round = 0; round < Number(values.rounds); round += 1)
    for (const { ring, clients, result } of trials) {
      await untilAtRest(serversOf(rings));
      result.rounds.push(await run(ring, clients, 1_000 * Number(values.seconds)));
    }
  for (const client of trials.flatMap(({ clients }) => clients)) client.end();
  return trials.map(({ result }) => result);
}

async function measureSize(slaves: number, builds: readonly string[][]): Promise<Result[]> {
  const rings = new Map<string, ClusterProcesses>();
  const results: Result[] = [];
  try {
    for (const [name, dist] of builds) rings.set(name, await startRing(dist, slaves));
    progress(`${slaves} slaves: warming up`);
    for (const ring of rings.values()) await prepare(ring);
    await untilCheckpointed(serversOf(rings));
    for (const work of works) {
      progress(`${slaves} slaves: ${work.name}`);
      results.push(...(await measure(work, rings)));
    }
    return results;
  } finally {
    await Promise.all([...rings.values()].map((ring) => ring.end()));
  }
}

const medianOf = ({ rounds }: Result, figure: keyof Round): number =>
  spreadOf(rounds.map((round) => round[figure])).median;

/** `results` are of one work, the smallest ring first. */
function tableOf(results: readonly Result[]): string {
  const rowOf = (result: Result): readonly string[] => {
    const smallest = results.find(({ build }) => build === result.build);
    const { median, min, max } = spreadOf(result.rounds.map(({ all }) => all));
    return [
      result.build,
      `${result.slaves}`,
      `${result.partitions}`,
      medianOf(result, 'perSecond').toFixed(0),
      `${median.toFixed(0)} (${min.toFixed(0)}–${max.toFixed(0)})`,
      (median / medianOf(smallest, 'all')).toFixed(2),
      medianOf(result, 'gateway').toFixed(1),
      medianOf(result, 'busiestSlave').toFixed(1),
      `${result.connections}`,
    ];
  };
  const times = ['all servers, µs', 'to the smallest ring', 'gateway, µs', 'busiest slave, µs'];
  return table([
    ['build', 'slaves', 'partitions', 'a second', ...times, 'connections'],
    ...results.map(rowOf),
  ]);
}

function upkeepTableOf(results: readonly Result[]): string {
  const percentOf = ({ rounds }: Result, spent: (round: Round) => number): string =>
    spreadOf(rounds.map((round) => (spent(round) * round.perSecond) / 10_000)).median.toFixed(1);
  const rowOf = (result: Result): readonly string[] => [
    result.build,
    `${result.slaves}`,
    percentOf(result, ({ gateway }) => gateway),
    percentOf(result, ({ all, gateway }) => (all - gateway) / result.slaves),
  ];
  return table([['build', 'slaves', 'gateway, % of a processor', 'each slave, %'], ...results.map(rowOf)]);
}

function sectionOf({ name, isUpkeep }: Work, all: readonly Result[]): string {
  const results = all.filter(({ work }) => work === name);
  return `## ${name}\n\n${isUpkeep ? upkeepTableOf(results) : tableOf(results)}`;
}

const builds = [['now', 'dist'], ...values.beside.map((name) => [name, buildOf(name)])];
// With a lower priority than the servers, the clients would starve beside a large ring.
giveEqualPriority(process.pid);
const facts = {
  ...machineFacts(),
  'clients for each slave': values.clients,
};
const data: Result[] = [];
for (const slaves of values.slaves.split(',')) data.push(...(await measureSize(Number(slaves), builds)));
const sections = works.map((work) => sectionOf(work, data));
publish({
  name: 'scaling',
  title: 'How the cost grows with the ring',
  facts,
  text: sections.join('\n\n'),
  data,
});
