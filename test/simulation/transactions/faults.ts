/** The faults that strike while transactions run: those of every trial, and some that aim at gateways or the conductor. */
import { cutFor } from '../damage.ts';
import type { FaultKind } from '../fault-kinds.ts';
import { strike } from '../faults.ts';
import { crashMachine, slaveAt, startMachine } from '../machines.ts';
import type { Ring } from './ring.ts';

const USUAL: readonly FaultKind[] = [
  'crash',
  'crash',
  'crash-two',
  'crash-all',
  'crash-coordination',
  'pause',
  'stall',
  'pause',
  'cut',
  'cut-one-way',
  'break-link',
  'cut-off',
  'cut-server',
  'slow-link',
  'storm',
  'slow-disk',
  'full-disk',
  'veto',
  'step-down',
  'step-down',
  'wipe',
  'join',
  'drain',
];

/** The longest outlasts a request, so a paused server goes on after others have given it up. */
const DURATIONS_IN_TIMEOUTS = [0.05, 0.2, 0.8, 1.5];

/** `place` chooses a gateway. */
type Injector = (ring: Ring, place: number, ms: number) => void;

const OF_GATEWAYS: Readonly<Record<string, Injector>> = {
  'crash-gateway': ({ cluster, world, isSymmetric }, place, ms) => {
    if (isSymmetric) crashMachine(cluster, place);
    else cluster.crashServer(cluster.servers[place]);
    world.in(ms, () => startMachine(cluster, place));
  },
  'close-clients': ({ gateways }, place) => gateways[place].sendAway(),
  'pause-gateway': ({ gateways }, place, ms) => gateways[place].process.pause(ms),
  'break-gateway-links': ({ gateways, slaves }, place) =>
    slaves.forEach((slave) => gateways[place].breakLinks(slave)),
  'cut-gateway': ({ cluster, world, slaves, isSymmetric }, place, ms) => {
    const name = isSymmetric ? slaveAt(place) : cluster.servers[place].name;
    const other = world.pick(slaves.filter(({ id }) => id !== name));
    cutFor(cluster, ms, world.chance(50) ? [name, other.id] : [other.id, name]);
    if (isSymmetric) cluster.peers.notice(slaves[place], other);
  },
  // Some connections to one slave hold up their commands or their replies, so that others overtake them.
  'slow-gateway-links': ({ world, slaves }, _, ms) => {
    const until = world.now + ms;
    for (const connection of [...world.pick(slaves).connections].filter(() => world.chance(60))) {
      const [{ delayOf }, isOfReplies] = [connection, world.chance(40)];
      connection.delayOf = (isReply, frame) =>
        Math.max(delayOf(isReply, frame), isReply === isOfReplies ? until - world.now : 0);
    }
  },
};

export function strikeAny(ring: Ring): void {
  const { world, cluster } = ring;
  const ms = world.pick(DURATIONS_IN_TIMEOUTS) * cluster.settings.requestTimeoutMs + world.between(0, 29);
  if (world.chance(40)) {
    const [kind, place] = [
      world.pick(Object.keys(OF_GATEWAYS)),
      world.between(0, cluster.servers.length - 1),
    ];
    cluster.say(`── ${kind} ${place + 1} for ${ms} ms`);
    return OF_GATEWAYS[kind](ring, place, ms);
  }
  const kind = world.pick(USUAL);
  const slave = 1 + ring.slaves.indexOf((world.chance(40) && ring.conductor) || world.pick(ring.slaves));
  ring.mayRefuse ||= kind === 'full-disk' || kind === 'veto';
  // A slave can leave only if another takes its place.
  for (const each of kind === 'drain' ? (['join', kind] as const) : [kind])
    strike(cluster, { kind: each, at: world.now, slave, other: slave + world.between(1, 2), ms });
}
