/** Faults of coordination servers, where there are several: whoever leads, the others must go on, and know everything. */
import { slaveId } from '../../src/common/ids.ts';
import type { Cluster } from './cluster.ts';
import type { CoordinationProcess } from './coordination.ts';
import { crashServer, crashServerBehind, cutFor, standStill } from './damage.ts';
import { crashInTurn } from './machines.ts';
import { SERVER_WORDS, wordOf } from './traps.ts';

const KINDS = [
  'crash-server',
  'crash-server-behind',
  'pause-server',
  'starve-server',
  'slow-server',
  'slow-server-links',
  'lose-server',
  'cut-server',
] as const;

export const SERVER_FAULTS: readonly ServerFaultKind[] = KINDS;

export type ServerFaultKind = (typeof KINDS)[number] | 'crash-in-turn';

export const isOfServers = (kind: string): kind is ServerFaultKind =>
  kind === 'crash-in-turn' || SERVER_FAULTS.some((known) => known === kind);

/** Whether the next server is struck, too. */
export const isOfTwo = (number: number): boolean => number % 4 === 0;

interface ServerFault {
  readonly kind: ServerFaultKind;
  /** Which server, beginning with 1. */
  readonly slave: number;
  /** Chooses how. */
  readonly other: number;
  readonly ms: number;
}

/** What is done to one coordination server. `number`: chooses how. */
type Hand = (cluster: Cluster, server: CoordinationProcess, ms: number, number: number) => void;

const injectors: Readonly<Record<ServerFaultKind, Hand>> = {
  'crash-server': crashServer,
  // Now and then together with its machine, whose clock stands still as well.
  'pause-server': (_, { process }, ms, number) => process.pause(ms, number % 3 === 0),
  'starve-server': (cluster, server, ms) => standStill(cluster, server, cluster.world.now + ms),
  'slow-server': (cluster, server, ms) => {
    server.slowUntil = cluster.world.now + ms;
  },
  'lose-server': (cluster, server, ms) => {
    if (cluster.loseServer(server)) cluster.world.in(ms, () => cluster.startServer(server));
  },
  'cut-server': cutServer,
  'crash-in-turn': (cluster, server, ms, number) => {
    const first = cluster.servers.indexOf(server);
    crashInTurn(cluster, first, (first + 1 + (number % 2)) % cluster.servers.length, ms);
  },
  // All that it says to other servers takes longer, and keeps its order.
  'slow-server-links': (cluster, server, ms) => {
    cluster.between.lags.set(server, { until: cluster.world.now + ms, ms: cluster.world.between(50, 2_500) });
  },
  'crash-server-behind': (cluster, server, ms, number) =>
    crashServerBehind(cluster, server, { word: wordOf(SERVER_WORDS, number), ms }),
};

export function strikeServers(cluster: Cluster, fault: ServerFault): void {
  const { servers } = cluster;
  for (const place of isOfTwo(fault.other) ? [fault.slave, fault.slave + 1] : [fault.slave]) {
    const server = servers[(place - 1) % servers.length];
    if (server !== undefined) injectors[fault.kind](cluster, server, fault.ms, fault.other);
  }
}

/** A server is on one side of the cut, alone or with some of the slaves, and everybody else on the other. */
function cutServer(cluster: Cluster, server: CoordinationProcess, ms: number, number: number): void {
  const slaves = [...cluster.slaves.values()];
  const isWithIt = (index: number): boolean => number % 3 > 0 && (index + number) % 3 === 0;
  const here = [server.name, ...slaves.filter((_, index) => isWithIt(index)).map(({ id }) => id)];
  const everybody = [...cluster.servers.map(({ name }) => name), ...cluster.slaves.keys()];
  const there = everybody.filter((name) => !here.includes(name));
  const pairs = here.flatMap((one) => there.map((other) => [one, other] as const));
  // Now and then it is only mute, or only deaf.
  const [isMute, isDeaf] = [ms % 5 === 0, ms % 5 === 1];
  const back = pairs.map(([one, other]) => [other, one] as const);
  cutFor(cluster, ms, ...(isDeaf ? [] : pairs), ...(isMute ? [] : back));
  for (const [one, other] of pairs) {
    const [a, b] = [cluster.slaves.get(slaveId(one)), cluster.slaves.get(slaveId(other))];
    if (a !== undefined && b !== undefined) cluster.peers.notice(a, b);
  }
}
