/**
 * What a run is made of, drawn from its seed before it begins: how many slaves and copies, the weather, the
 * clients, and each fault with its time. A plan can be written down, shortened, and run again.
 */
import { invariant } from '../../src/common/invariant.ts';
import { below, prng } from '../../src/common/util/prng.ts';
import { type Replication, REPLICATIONS, traits } from '../../src/common/replication.ts';
import type { ClusterSettings } from '../../src/common/view.ts';
import { QUIET_POLICY, type Policy } from '../../src/coordination/membership/grace.ts';
import { type Delays, delaysOf } from './delays.ts';
import type { Fault, FaultKind } from './fault-kinds.ts';
import { hasMachines } from './machines.ts';
import { isOfServers, SERVER_FAULTS } from './server-faults.ts';
import type { Sickness } from './sick/kinds.ts';
import { QUIET, type Weather } from './weather.ts';
import { type Manner, MANNERS } from './workload.ts';

/** How fast a cluster beats, and for how long its slaves promise. */
export type Pace = Pick<ClusterSettings, 'heartbeatMs' | 'failureTimeoutMs' | 'leaseMs' | 'requestTimeoutMs'>;

export interface Plan {
  readonly seed: number;
  readonly replication: Replication;
  /** Coordination servers. */
  readonly servers: number;
  readonly slaves: number;
  readonly replicas: number;
  readonly partitions: number;
  /** Virtual nodes of each slave. Undefined for a trial's usual few. */
  readonly tokens?: number;
  readonly weather: Weather;
  readonly pace: Pace;
  readonly clients: readonly Manner[];
  /** Who answers the reads that come to the gateway. */
  readonly readFrom: 'owner' | 'any';
  /** Over how many zones the slaves are spread; 0: they have none. */
  readonly zones: number;
  /** What waits after a death, and after a return. */
  readonly graces: Policy;
  /** Undefined for the delays of production. */
  readonly delays?: Delays | undefined;
  /** Whether all wall clocks agree at the start. If this is left out, they do only in a plan without harmful faults. */
  readonly hasRightClocks?: boolean;
  /** With a bound, further clients use the cluster as a cache (`cache-clients.ts`). */
  readonly maxmemoryBytes?: number | undefined;
  /** Simulated milliseconds of trouble, before peace is made. */
  readonly troubledMs: number;
  readonly faults: readonly Fault[];
  /** They come in turn, in place of faults (`sick/plan.ts`). */
  readonly sicknesses?: readonly Sickness[];
}

/** How often each comes, beside the others, and how long it lasts. */
const MIX: Readonly<Record<FaultKind, readonly [weight: number, msLeast: number, msMost: number]>> = {
  crash: [14, 20, 4_000],
  'crash-two': [5, 20, 3_000],
  'crash-all': [3, 20, 2_500],
  'crash-coordination': [8, 20, 3_000],
  'crash-behind': [14, 300, 8_000],
  'crash-coordination-behind': [8, 300, 8_000],
  'lone-return': [4, 300, 5_000],
  pause: [12, 20, 3_000],
  'pause-coordination': [4, 20, 2_500],
  sleep: [5, 50, 6_000],
  nap: [5, 5, 24],
  hang: [3, 100, 3_000],
  busy: [8, 300, 8_000],
  stall: [6, 20, 2_500],
  starve: [5, 1_000, 8_000],
  cut: [8, 100, 5_000],
  'cut-one-way': [6, 100, 4_000],
  'cut-off': [8, 100, 5_000],
  'break-link': [8, 1, 2],
  'slow-link': [6, 500, 6_000],
  'break-control': [4, 1, 2],
  'slow-control': [6, 500, 6_000],
  storm: [6, 500, 6_000],
  rush: [6, 200, 1_500],
  'slow-disk': [6, 200, 4_000],
  'slow-metadata-log': [4, 200, 4_000],
  'stalled-tables': [5, 500, 8_000],
  'full-disk': [3, 200, 4_000],
  'full-at-flush': [3, 200, 8_000],
  veto: [2, 200, 3_000],
  'failing-disk': [3, 1, 2],
  wipe: [4, 20, 3_000],
  'lose-metadata-log': [4, 20, 3_000],
  'lose-coordination': [6, 20, 3_000],
  'old-copy': [3, 500, 5_000],
  'old-copy-alone': [5, 500, 5_000],
  'flipped-byte': [4, 20, 2_000],
  'wall-jump': [3, 500, 30_000],
  'wall-slip': [4, 500, 10_000],
  forfeit: [3, 2_000, 6_000],
  join: [3, 1, 2],
  drain: [5, 1, 2],
  'step-down': [8, 20, 3_000],
  'crash-server': [8, 20, 4_000],
  'pause-server': [6, 20, 3_000],
  'starve-server': [3, 1_000, 8_000],
  'slow-server': [3, 200, 4_000],
  'slow-server-links': [4, 500, 6_000],
  'lose-server': [5, 20, 3_000],
  'cut-server': [10, 100, 6_000],
  'crash-server-behind': [8, 300, 8_000],
  'crash-in-turn': [4, 500, 5_000],
  stranger: [6, 500, 8_000],
  repeat: [4, 500, 6_000],
};

export const ALL_FAULTS = Object.keys(MIX) as readonly FaultKind[]; // The names of the record above.

/** They came later. They are drawn after everything else, so that all else in the plan of a seed stays as it was. */
const LATER_FAULTS: readonly FaultKind[] = ['full-at-flush', 'lose-metadata-log', 'lose-coordination'];

const FIRST_FAULTS = ALL_FAULTS.filter(
  (kind) => ![...LATER_FAULTS, 'busy', 'step-down'].includes(kind) && !isOfServers(kind),
);

/**
 * Kinds of faults by name, with commas between them; undefined where none is named.
 * @throws Error when one is none.
 */
export function faultsNamed(text: string | undefined): readonly FaultKind[] | undefined {
  if (text === undefined || text === '') return undefined;
  return text.split(',').map((name) => {
    const kind = ALL_FAULTS.find((known) => known === name);
    if (kind === undefined) throw new Error(`${name} is no fault; there are ${ALL_FAULTS.join(', ')}`);
    return kind;
  });
}

/** The founding and the first writes are mostly left in peace. */
export const QUIET_MS = 3_500;

export const USUAL_PACE: Pace = {
  heartbeatMs: 200,
  failureTimeoutMs: 600,
  leaseMs: 500,
  requestTimeoutMs: 3_000,
};

/** They outlast the window: whoever is asked and says nothing still reads when it is over. */
export const LONG_LEASES: Pace = { ...USUAL_PACE, leaseMs: 1_400 };

/** Long enough for clocks that run apart to show beside what is allowed for sleeps. */
export const LONGEST_LEASES: Pace = {
  ...USUAL_PACE,
  heartbeatMs: 500,
  failureTimeoutMs: 2_000,
  leaseMs: 5_000,
};

/** What the settings' own relations allow: a promise shorter than three windows. */
const PACES: readonly Pace[] = [
  USUAL_PACE,
  USUAL_PACE,
  USUAL_PACE,
  LONG_LEASES,
  LONG_LEASES,
  { heartbeatMs: 300, failureTimeoutMs: 1_000, leaseMs: 2_400, requestTimeoutMs: 3_000 },
  LONGEST_LEASES,
  { heartbeatMs: 60, failureTimeoutMs: 200, leaseMs: 150, requestTimeoutMs: 3_000 },
];

/** Far from every seed that anybody begins with. */
const SERVERS_SEED = 0x5eed_0000;
const BUSY_SEED = 0x6eed_0000;
const STOPS_SEED = 0x8eed_0000;

/** One partition is the shape of `piazza-server`, whose gateways have most to do for clients that send ahead. */
const ONE_PARTITION_EVERY = 6;
const SENDING_AHEAD: readonly Manner[] = ['gateway-ahead', 'gateway-ahead'];

const CACHE_EVERY = 7;
const CACHE_BYTES = 180_000;

const ZONES = [0, 0, 2, 3];

const GRACES: readonly Policy[] = [
  QUIET_POLICY,
  QUIET_POLICY,
  { rejoinGraceMs: 0, handBackGraceMs: 0 },
  { rejoinGraceMs: 1_500, handBackGraceMs: 0 },
  { rejoinGraceMs: 4_000, handBackGraceMs: 2_000 },
];

export interface Choice {
  readonly replication?: Replication | undefined;
  readonly kinds?: readonly FaultKind[] | undefined;
  readonly servers?: number | undefined;
  readonly slaves?: number | undefined;
  readonly replicas?: number | undefined;
  readonly partitions?: number | undefined;
  readonly weather?: Weather;
  readonly pace?: Pace;
  readonly clients?: readonly Manner[];
  /** How long it is from one fault to the next, on average. */
  readonly everyMs?: number;
  readonly maxmemoryBytes?: number;
  /** How long there is trouble. */
  readonly troubledMs?: number;
}

/** The plan of a seed; what is chosen is not left to it. */
export function planOf(seed: number, choice: Choice = {}): Plan {
  const random = prng(seed);
  const between = (least: number, most: number): number => least + below(random, most - least + 1);
  const slaves = choice.slaves ?? between(3, 7);
  const replicas = choice.replicas ?? between(2, 3);
  const weather = choice.weather ?? weatherOf(between);
  const troubledMs = choice.troubledMs ?? 96_000;
  // Some runs have few faults far apart, some many at once.
  const everyMs = chosenOr(choice.everyMs, [400, 1_000, 2_500, 6_000], between);
  const kinds = choice.kinds ?? someOf(between);
  const aims = aimsOf(between);
  const pace = chosenOr(choice.pace, PACES, between);
  // Now and then the cluster is not even founded when it begins.
  const quietMs = between(0, 3) === 0 ? between(0, 1_500) : QUIET_MS;
  const faults: Fault[] = [];
  for (let at = quietMs; at < QUIET_MS + troubledMs; at += between(1, 2 * everyMs)) {
    faults.push(faultOf(at, { kinds, aims }, between));
  }
  const partitions = choice.partitions ?? partitionsOf(seed, between);
  const readFrom: Plan['readFrom'] = between(0, 3) === 0 ? 'any' : 'owner';
  const clients = [...clientsOf(choice, between, readFrom), ...aheadOf(choice, partitions)];
  const [zones, graces] = [oneOf(ZONES, between), oneOf(GRACES, between)];
  const replication = chosenOr(choice.replication, REPLICATIONS, between);
  const span = { from: quietMs, to: QUIET_MS + troubledMs, aims };
  const more = moreFaults({ choice, kinds }, span, between);
  const { servers, faults: ofServers } = serversOf(seed, { choice, kinds }, { ...span, slaves });
  const stops = stopFaults(seed, { choice, kinds }, span);
  const busy = busyFaults(seed, { choice, kinds }, span);
  return {
    seed,
    replication,
    servers,
    slaves,
    replicas: replicasWith(replication, slaves, replicas),
    partitions,
    weather,
    pace,
    clients,
    readFrom,
    zones,
    graces,
    delays: delaysIn(seed, kinds),
    maxmemoryBytes: choice.maxmemoryBytes ?? maxmemoryOf(seed, choice, partitions),
    troubledMs,
    faults: [...faults, ...more, ...ofServers, ...busy, ...stops].sort((one, other) => one.at - other.at),
  };
}

/** Lower seeds have the delays of production. Tests and the laboratory use those seeds, and expect the usual timing. */
const DRAWN_DELAYS_SEED_MIN = 1_000;

/** Harmless faults must cost no leader its place, and that depends on the delays. */
const delaysIn = (seed: number, kinds: readonly FaultKind[]): Delays | undefined =>
  seed < DRAWN_DELAYS_SEED_MIN || kinds.every((kind) => HARMLESS.includes(kind)) ? undefined : delaysOf(seed);

/** Few, so that much happens to each; now and then more than can be healed at once. */
function partitionsOf(seed: number, between: Between): number {
  const drawn = between(0, 7) === 0 ? 64 : 8;
  return seed % ONE_PARTITION_EVERY === 0 ? 1 : drawn;
}

/** Whoever has chosen clients or faults gets no cache. With many partitions, a share would be smaller than what never expires. */
const maxmemoryOf = (seed: number, { clients, kinds }: Choice, partitions: number): number | undefined =>
  seed % CACHE_EVERY === 4 && clients === undefined && kinds === undefined && partitions <= 8
    ? CACHE_BYTES
    : undefined;

const aheadOf = ({ clients }: Choice, partitions: number): readonly Manner[] =>
  partitions === 1 && clients === undefined ? SENDING_AHEAD : [];

/** Where a majority must be able to go on, there are three copies or five. */
const replicasWith = (replication: Replication, slaves: number, replicas: number): number =>
  traits[replication].isSelfGoverned ? (slaves >= 5 && replicas === 3 ? 5 : 3) : replicas;

const chosenOr = <Item>(chosen: Item | undefined, items: readonly Item[], between: Between): Item =>
  chosen ?? oneOf(items, between);

/** A few or a crowd, of all manners or of some: what one of them needs another may hide. */
function clientsOf(choice: Choice, between: Between, readFrom: Plan['readFrom']): readonly Manner[] {
  if (choice.clients !== undefined) return choice.clients;
  const some = between(0, 1) === 0 ? MANNERS : MANNERS.filter(() => between(0, 1) === 0);
  const manners = some.length > 0 ? some : MANNERS;
  const count = [4, 8, 8, 12, 30][between(0, 4)] ?? 8;
  const clients = Array.from({ length: count }, () => manners[between(0, manners.length - 1)] ?? 'gateway');
  return readFrom === 'any' ? [...clients, 'reader', 'reader', 'reader'] : clients;
}

type Between = (least: number, most: number) => number;

function weatherOf(between: Between): Weather {
  const rough = { lostPercent: between(0, 3), twicePercent: between(0, 4), latePercent: between(0, 6) };
  return between(0, 1) === 0 ? QUIET : rough;
}

function oneOf<Item>(items: readonly Item[], between: Between): Item {
  const item = items[between(0, items.length - 1)];
  invariant(item !== undefined, 'there is something to draw from');
  return item;
}

/** They do nothing to any slave. */
const HARMLESS: readonly FaultKind[] = ['stranger', 'repeat'];

export const isHarmless = ({ faults, sicknesses }: Plan): boolean =>
  sicknesses === undefined && faults.every(({ kind }) => HARMLESS.includes(kind));

/** All kinds, or a few of them: some bugs show only when nothing else goes on. */
function someOf(between: Between): readonly FaultKind[] {
  if (between(0, 15) === 0) return HARMLESS;
  if (between(0, 2) === 0) return FIRST_FAULTS;
  const few = FIRST_FAULTS.filter(() => between(0, 3) === 0);
  return few.length > 0 ? few : FIRST_FAULTS;
}

/** All slaves, or two of them: some bugs take several things that happen to the same few. */
function aimsOf(between: Between): readonly number[] {
  if (between(0, 2) > 0) return [1, 2, 3, 4, 5, 6, 7];
  return [between(1, 7), between(1, 7)];
}

interface Chosen {
  readonly choice: Choice;
  readonly kinds: readonly FaultKind[];
}

/** Whoever has chosen the faults gets no others. */
const mayHaveMore = ({ choice, kinds }: Chosen): boolean => choice.kinds === undefined && kinds !== HARMLESS;

interface Span {
  readonly from: number;
  readonly to: number;
  readonly aims: readonly number[];
}

/** In every fourth run, some of those that came later. */
function moreFaults(chosen: Chosen, { from, to, aims }: Span, between: Between): readonly Fault[] {
  if (!mayHaveMore(chosen) || between(0, 3) > 0) return [];
  const times = Array.from({ length: between(1, 6) }, () => between(from, to - 1));
  return times.map((at) => faultOf(at, { kinds: LATER_FAULTS, aims }, between));
}

/** Half of all clusters have one coordination server. What is drawn here changes nothing else in a plan. */
function serversOf(
  seed: number,
  chosen: Chosen,
  { from, to, slaves }: Span & { readonly slaves: number },
): { readonly servers: number; readonly faults: readonly Fault[] } {
  const random = prng(seed + SERVERS_SEED);
  const between = (least: number, most: number): number => least + below(random, most - least + 1);
  const drawn = [1, 1, 2, 3][between(0, 3)] ?? 1;
  const servers = chosen.choice.servers ?? drawn;
  if (servers === 1 || !mayHaveMore(chosen)) return { servers, faults: [] };
  const everyMs = oneOf([2_000, 5_000, 15_000], between);
  const faults: Fault[] = [];
  for (let at = from; at < to; at += between(1, 2 * everyMs))
    faults.push(faultOf(at, { kinds: SERVER_FAULTS, aims: [1, 2, 3].slice(0, servers) }, between));
  if (hasMachines({ servers, slaves }))
    for (let left = between(1, 3); left > 0; left -= 1)
      faults.push(faultOf(between(from, to - 1), { kinds: ['crash-in-turn'], aims: [1, 2, 3] }, between));
  return { servers, faults };
}

/** In half of all runs, slaves are busy for seconds now and then. What is drawn here changes nothing else in a plan. */
function busyFaults(seed: number, chosen: Chosen, { from, to, aims }: Span): readonly Fault[] {
  const random = prng(seed + BUSY_SEED);
  const between = (least: number, most: number): number => least + below(random, most - least + 1);
  if (!mayHaveMore(chosen) || between(0, 1) === 0) return [];
  const times = Array.from({ length: between(1, 6) }, () => between(from, to - 1));
  return times.map((at) => faultOf(at, { kinds: ['busy'], aims }, between));
}

/** In a third of all runs, slaves step down now and then. What is drawn here changes nothing else in a plan. */
function stopFaults(seed: number, chosen: Chosen, { from, to, aims }: Span): readonly Fault[] {
  const random = prng(seed + STOPS_SEED);
  const between = (least: number, most: number): number => least + below(random, most - least + 1);
  if (!mayHaveMore(chosen) || between(0, 2) > 0) return [];
  const times = Array.from({ length: between(2, 20) }, () => between(from, to - 1));
  return times.map((at) => faultOf(at, { kinds: ['step-down'], aims }, between));
}

interface Mix {
  readonly kinds: readonly FaultKind[];
  readonly aims: readonly number[];
}

function faultOf(at: number, { kinds, aims }: Mix, between: Between): Fault {
  const total = kinds.reduce((sum, kind) => sum + MIX[kind][0], 0);
  let dice = between(1, total);
  const kind = kinds.find((candidate) => (dice -= MIX[candidate][0]) <= 0) ?? 'crash';
  const [, least, most] = MIX[kind];
  const slave = oneOf(aims, between);
  return { at, kind, slave, other: between(1, 7 * 17), ms: between(least, most) };
}
