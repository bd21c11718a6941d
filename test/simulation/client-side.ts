/**
 * Where clients are served: whom they ask, how a connection to them is made, and what a reply means to a client.
 */
import { Failure, type Reply } from '../../src/common/reply.ts';
import { traits } from '../../src/common/replication.ts';
import { partitionOf } from '../../src/common/slot.ts';
import { noView } from '../../src/redis/resp/errors.ts';
import { replyOf } from '../judge/answer.ts';
import { isRead, keysOf } from '../judge/command-facts.ts';
import type { Cluster } from './cluster.ts';
import type { Connection } from './connection.ts';
import { slotOfName, argsFor } from './databases.ts';
import type { GatewayDispatcher } from './gateway-dispatcher.ts';
import type { SlaveProcess } from './slave.ts';
import { Transacted } from './transacted.ts';
import type { Outcome } from './workload.ts';

export type Server = SlaveProcess | GatewayDispatcher;

/** Longer than the gateway and a slave may take with a request, together with a little; in trouble, and in peace. */
const CLIENT_TIMEOUT_MS = 13_500;
/**
 * A pipeline's wave may be a job (Y2). That is tried for three request timeouts, may then wait for one behind another
 * batch, and is inquired about for three, of which the last inquiry takes one more.
 */
const WAVE_TIMEOUT_MS = 25_500;
export const QUIET_PATIENCE_MS = 4_500;

/** How often a client looks whether its connection is still there. */
const LOOK_MS = 50;

const DEFINITE =
  /^(CLUSTERDOWN|TRYAGAIN|MOVED|NOREPLICAS|NOSPACE|OOM|EXECABORT .* OOM|ABORTED|NOTONCE|ERR there is only database 0)/;
const MOVED = /^MOVED \d+ (.+):\d+$/;

export const isSlave = (server: Server | undefined): server is SlaveProcess =>
  server !== undefined && 'directory' in server;

/** What a reply says of the command. An error that tells of state, such as WRONGTYPE, is a reply like others. */
export function outcomeOf(reply: Reply): Outcome {
  if (!(reply instanceof Failure)) return { reply: replyOf(reply) };
  const { text } = reply;
  if (DEFINITE.test(text)) return 'refused';
  return text.startsWith('ERR value') || text.startsWith('WRONGTYPE') ? { reply: replyOf(reply) } : 'unknown';
}

/** The same, of a reply that is judged as a copy's. */
export const asReadAt = (copy: string | undefined, outcome: Outcome): Outcome =>
  copy !== undefined && typeof outcome === 'object' ? { ...outcome, copy } : outcome;

/** Who answers for it, if it is a refusal that says so. */
export const movedTo = (reply: Reply): string | undefined =>
  reply instanceof Failure ? MOVED.exec(reply.text)?.[1] : undefined;

/** Whom some slave's view names for the key of this command. Views lag, so it may be the wrong one. */
export function ownerInSomeView(
  { world, slaves, settings }: Cluster,
  command: readonly string[],
): Server | undefined {
  const views = [...slaves.values()].filter(({ isUp, state }) => isUp && state.view !== undefined);
  if (views.length === 0) return undefined;
  const { view } = world.pick(views).state;
  const owner = view?.configurations[placeOf(command, settings.partitions)]?.members[0];
  return owner && slaves.get(owner.slave);
}

/** Keys of one command share a partition. */
export const placeOf = (command: readonly string[], partitions: number): number =>
  partitionOf(slotOfName(keysOf(command)[0] ?? ''), partitions);

const isStandalone = (server: Server): boolean => !isSlave(server) && server.isStandalone;

const transacted = new WeakMap<Connection, Transacted>();

/** `heard` hears one reply for each command that `send` is given. */
export function connect({ world }: Cluster, server: Server, heard: (reply: Reply) => void): Connection {
  if (!isStandalone(server) || world.chance(50)) return server.accept(heard);
  const transactions = new Transacted(world.between(0, 9));
  const connection = server.accept((reply) => transactions.hear(reply, heard));
  transacted.set(connection, transactions);
  return connection;
}

/** A command on its way, and what its server was in when it was sent. */
export interface Sent {
  readonly at: number;
  readonly pauses: number;
  readonly isToPaused: boolean;
  /** Takes note of its reply. Returns as whose that is judged, if a copy may have answered for the gateway. */
  answered(reply: Reply): string | undefined;
}

/** Sends a command to a server, behind what was sent on this connection before. `args`: as what it is sent. */
export function send(
  cluster: Cluster,
  server: Server,
  connection: Connection,
  { command, args = command }: { readonly command: readonly string[]; readonly args?: readonly string[] },
): Sent {
  const commands = transacted.get(connection)?.commandsFor(argsFor(args)) ?? [argsFor(args)];
  const { process } = server;
  connection.carry(() => {
    for (const args of commands.map((each) => each.map((arg) => Buffer.from(arg))))
      process.to(() => {
        if (connection.isOpen) server.take(connection, args);
      });
  });
  return {
    at: cluster.world.now,
    pauses: process.pauses,
    isToPaused: process.isPaused,
    answered: (reply) =>
      isSlave(server) || server.isStandalone
        ? undefined
        : copyBehind(cluster, connection, { command, reply }),
  };
}

/**
 * Partitions to which each connection to the gateway has sent a write: from then on it reads at their owners. A gateway
 * that does not know the cluster yet knows no partitions either, so what it turns away does not count.
 */
const written = new WeakMap<Connection, Set<number>>();

function copyBehind(
  { arrangement: { readFrom }, settings }: Cluster,
  connection: Connection,
  { command, reply }: { readonly command: readonly string[]; readonly reply: Reply },
): string | undefined {
  if (readFrom === 'owner' || traits[settings.replication].isReadAnywhere) return undefined;
  const places = written.get(connection) ?? new Set();
  written.set(connection, places);
  const place = placeOf(command, settings.partitions);
  const isTurnedAway = reply instanceof Failure && reply.text === noView.text;
  if (!isRead(command) && !isTurnedAway) places.add(place);
  return places.has(place) ? undefined : 'the gateway';
}

export interface Watched {
  readonly server: Server;
  readonly connection: Connection;
  /** What the client waits for; undefined: nothing any more. */
  first(): Sent | undefined;
  /** For a pipeline over several partitions (Y1): when the command before that one was answered. */
  turnAt?(): number | undefined;
  /** Nothing is to be expected any more; `isOwed`: although nothing has happened to the server. */
  giveUp(isOwed: boolean): void;
}

const patienceFrom = (turnAt: number | undefined): readonly [since: number, ms: number] =>
  turnAt === undefined ? [0, CLIENT_TIMEOUT_MS] : [turnAt, WAVE_TIMEOUT_MS];

/** Nobody waits for ever: a server that says nothing although nothing has happened to it breaks its word. */
export function watch(cluster: Cluster, { server, connection, first, turnAt, giveUp }: Watched): void {
  const { world } = cluster;
  const { process } = server;
  const { life } = process;
  const look = (): void => {
    const sent = first();
    if (sent === undefined) return;
    const [turn, timeoutMs] = patienceFrom(turnAt?.());
    const isBroken = !connection.isOpen || process.life !== life;
    // No request times out while a slave is busy (B2), or while it is held back behind earlier ones (E12).
    const takenAt = Math.max(
      sent.at,
      isSlave(server) || cluster.settings.partitions > 1 ? 0 : connection.resumedAt,
      turn,
    );
    const since = Math.max(takenAt, ...Array.from(cluster.slaves.values(), ({ saidBusyAt }) => saidBusyAt));
    const waitedMs = Math.min(world.now - since, isSlave(server) ? Infinity : server.sinceLeaderChangeMs);
    if (!isBroken && waitedMs < timeoutMs) return world.in(LOOK_MS, look);
    giveUp(!isBroken && !sent.isToPaused && process.pauses === sent.pauses && !connection.isStuck);
  };
  world.in(LOOK_MS, look);
}

export const nameOf = (server: Server): string => (isSlave(server) ? server.id : 'the gateway');
