/**
 * The CLUSTER command: presents our topology (the "view") in Redis Cluster's format, for cluster-aware clients.
 *
 * Client libraries assume that an address belongs either to an owner or to a replica, never to both. So each slave appears
 * as two nodes, one at its port (`masterPortOf`) and one at `readPort`:
 *
 *     SLOTS, SHARDS   0–8191: s1 owns it, s2 replicates it ─► s1:port │ s2:readPort, s1:readPort
 *     NODES           s1 owns 0–8191                       ─► master s1:port 0-8191 │ slave s1:readPort, of s1:port
 *
 * The owner's read port is also listed as a replica, and is repeated in place of missing replicas. So at least one
 * listed replica can always answer, and all ranges have the same number of nodes. Client libraries need this:
 *
 *     ioredis     asks a replica that answers MOVED again, up to 16 times, until its slot table is refreshed
 *     phpredis    assumes that all ranges of an owner have the same replicas as its first range
 *     redis-py    has one counter for all ranges of an owner, and raises an error where a list is shorter
 *
 * In NODES, a replica has a single master, and clients read all of that master's slots from it. So a slave's read port
 * is listed as a replica of its own main port: only the slots that the slave owns are certain to be readable there.
 *
 * Clients add up the replies of all nodes, so no gateway is listed. But Lettuce and `redis-cli` need a line with
 * `myself` in NODES, and the latter takes the address that it has dialled for that node. So a gateway poses as a read
 * port, whose keys nobody counts.
 */
import { addTo } from '../../../common/util/add-to.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { key, type SlaveId, type Slot, SLOTS } from '../../../common/ids.ts';
import { Failure, Pairs, type Reply, Simple } from '../../../common/reply.ts';
import { slotOfKey } from '../../../common/slot.ts';
import { masterPortOf, type SlaveRecord, type View } from '../../../common/view.ts';
import { ownedSpansOf, type Range, rangesOf, slotCountsOf, type SlotSpan } from './cluster-ranges.ts';
import { echoing, notAnInteger, textOf } from '../../resp/errors.ts';
import { type Integer, integerOf } from '../../resp/parse/integer.ts';
import { keyRangeCommand } from './key-ranges.ts';
import { nodeIdOfGateway, nodeIdOfReads, nodeIdOfSlave, shardIdOf } from './node-id.ts';
import { SETUP_STEPS, type Topology } from './setup-steps.ts';
import { wait, waitaof } from './waiting.ts';
import type { CommandSpec } from '../registry.ts';

/** The node that answers the command. NODES marks it with `myself`. */
export type Answerer =
  /** `isForReads`: the command arrived on the read port, which clients see as a separate node. */
  | { readonly kind: 'slave'; readonly id: SlaveId; readonly isForReads?: boolean }
  | { readonly kind: 'gateway'; readonly host: string; readonly port: number };

export interface ClusterFacts {
  readonly view: View;
  readonly answerer: Answerer;
  /** The client's database; 0 by default. */
  readonly database?: number;
  /** The reply to COUNTKEYSINSLOT: the number of keys that the answering node holds, as in Redis. */
  countKeysInSlot(slot: Slot): Reply;
  /** The reply to GETKEYSINSLOT: up to `count` keys. Absent at a node that holds no keys. */
  keysInSlot?(slot: Slot, count: number): Reply;
}

const badSlot = new Failure('ERR Invalid slot');
const badSlotOrCount = new Failure('ERR Invalid slot or number of keys');
const notAMaster = new Failure('ERR The specified node is not a master');

/** Answers a command of kind `cluster` that has passed `checkCommand`. */
export const viewCommand = (spec: CommandSpec, args: readonly Buffer[], facts: ClusterFacts): Reply =>
  replies[spec.name]?.(args, facts) ?? keyRangeCommand(spec, facts.view);

const OWNERS_TOLD: ReadonlySet<string> = new Set(['slots', 'shards', 'nodes', 'info', ...SETUP_STEPS.keys()]);

/**
 * Whether the command's reply names slot owners or reports the cluster's health. A node that is partitioned from the
 * others must not answer such a command.
 */
export const tellsOwners = ({ name }: CommandSpec, [, subcommand = EMPTY]: readonly Buffer[]): boolean =>
  name === 'cluster'
    ? OWNERS_TOLD.has(subcommand.toString('latin1').toLowerCase())
    : name === 'keyrange' || name === 'keyrange_read';

const replies: Readonly<Record<string, typeof clusterCommand>> = {
  cluster: clusterCommand,
  wait: (args, { view }) => wait(args, view),
  waitaof: (args, { view }) => waitaof(args, view),
};

/** Answers a CLUSTER command that has passed `checkCommand`. */
export function clusterCommand(args: readonly Buffer[], facts: ClusterFacts): Reply {
  const [, subcommand = EMPTY, argument = EMPTY] = args;
  const name = subcommand.toString('latin1').toLowerCase();
  switch (name) {
    case 'slots':
      return slots(facts.view);
    case 'shards':
      return shards(facts.view);
    case 'nodes':
      return Buffer.from(nodes(facts));
    case 'info':
      return Buffer.from(info(facts));
    case 'keyslot':
      return slotOfKey(key(argument), facts.view.settings, facts.database);
    default:
      return SETUP_STEPS.get(name)?.(args.slice(2), topologyOf(facts)) ?? aboutNode(args, facts);
  }
}

function topologyOf(facts: ClusterFacts): Topology {
  const { view, answerer } = facts;
  const owned = ownedSpansOf(view);
  const addresses = clientNodesOf(view).flatMap(({ record, port }) => [{ host: record.host, port }, record]);
  const own = ownNodeOf(facts);
  return {
    addresses: answerer.kind === 'gateway' ? [answerer, ...addresses] : addresses,
    ownSpans: (own?.role === 'master' ? owned.get(own.record.id) : undefined) ?? [],
    assignedSpans: [...owned.values()].flat(),
    ownEpoch: ownEpochOf(facts),
    highestEpoch: Math.max(0, ...[...owned.keys()].map((id) => epochOf(view, id))),
  };
}

/** The subcommands about a single node: either this node, or the node given as an argument. */
function aboutNode(
  [, subcommand = EMPTY, argument = EMPTY, count = EMPTY]: readonly Buffer[],
  facts: ClusterFacts,
): Reply {
  switch (subcommand.toString('latin1').toLowerCase()) {
    case 'myid':
      return Buffer.from(myId(facts));
    case 'myshardid':
      return Buffer.from(shardIdOf(ownMasterIdOf(facts)));
    case 'replicas':
    case 'slaves':
      return replicasOf(textOf(argument), facts);
    case 'countkeysinslot':
      return countKeysInSlot(argument, facts);
    case 'getkeysinslot':
      return keysInSlot(integerOf(argument), integerOf(count), facts);
    default:
      return help;
  }
}

function replicasOf(id: string, facts: ClusterFacts): Reply {
  const { view } = facts;
  const node = knownNodesOf(facts).find((each) => each.id === id);
  if (node === undefined) return id === myId(facts) ? [] : echoing(`ERR Unknown node ${id.slice(0, 128)}`);
  if (node.role !== 'master') return notAMaster;
  const replica = readNodeOf(node.record);
  return replica === undefined ? [] : [Buffer.from(nodeLine(view, replica, myId(facts)))];
}

function keysInSlot(slot: Integer | undefined, count: Integer | undefined, facts: ClusterFacts): Reply {
  if (slot === undefined || count === undefined) return notAnInteger;
  if (slot < 0 || slot >= SLOTS || count < 0) return badSlotOrCount;
  // The cast is safe: the range was checked above.
  return facts.keysInSlot?.(slot as Slot, Number(count)) ?? [];
}

/** The node that answers, or that a gateway poses as. Undefined if the view has no such slave yet. */
function ownNodeOf({ view, answerer }: ClusterFacts): ClientNode | undefined {
  const record = answerer.kind === 'slave' ? view.slaves.get(answerer.id) : firstLivingOf(view);
  if (record === undefined) return undefined;
  const isMaster = answerer.kind === 'slave' && answerer.isForReads !== true;
  return (isMaster ? undefined : replicaOf(record)) ?? masterOf(record);
}

/** The first slave that is not dead, or else the first. */
function firstLivingOf({ slaves }: View): SlaveRecord | undefined {
  const records = [...slaves.values()];
  return records.find(({ stage }) => stage !== 'dead') ?? records[0];
}

const myId = (facts: ClusterFacts): string => ownNodeOf(facts)?.id ?? ownMasterIdOf(facts);

function ownMasterIdOf(facts: ClusterFacts): string {
  const { answerer } = facts;
  if (answerer.kind === 'slave') return nodeIdOfSlave(answerer.id);
  const own = ownNodeOf(facts);
  return own === undefined ? nodeIdOfGateway(answerer.host, answerer.port) : nodeIdOfSlave(own.record.id);
}

function countKeysInSlot(argument: Buffer, facts: ClusterFacts): Reply {
  const slot = integerOf(argument);
  if (slot === undefined) return notAnInteger;
  // The cast is safe: every integer in this range is a slot.
  return slot >= 0 && slot < SLOTS ? facts.countKeysInSlot(slot as Slot) : badSlot;
}

/**
 * All lists of nodes must have the same length. redis-py goes through the nodes of an owner with a single counter for
 * all of its ranges, and would run past the end of a shorter list. So the last node is repeated where replicas are
 * missing.
 */
function slots(view: View): Reply {
  const ranges = rangesOf(view);
  const lists = ranges.map((range) => livingNodesOf(view, range));
  const longest = lists.reduce((most, { length }) => Math.max(most, length), 0);
  return ranges.map(({ first, last }, index) => {
    const nodes = lists[index] ?? [];
    const missing = nodes
      .slice(-1)
      .flatMap((node) => Array.from({ length: longest - nodes.length }, () => node));
    return [first, last, ...[...nodes, ...missing].map(slotNode)];
  });
}

/** A range's nodes without its dead replicas. As in Redis, a dead owner is listed until it is replaced. */
const livingNodesOf = (view: View, range: Range): readonly ClientNode[] =>
  nodesOf(view, range).filter(({ role, record }) => role === 'master' || record.stage !== 'dead');

/** A node as clients see it: one of a slave's two ports. */
interface ClientNode {
  readonly record: SlaveRecord;
  readonly role: 'master' | 'replica';
  readonly id: string;
  readonly port: number;
}

const masterOf = (record: SlaveRecord): ClientNode => ({
  record,
  role: 'master',
  id: nodeIdOfSlave(record.id),
  port: masterPortOf(record),
});

/** The node for a slave's read port, if clients are told of it. Behind NAT, only the master's port is known. */
const readNodeOf = (record: SlaveRecord): ClientNode | undefined =>
  record.announcedPort === undefined ? replicaOf(record) : undefined;

/** The node for a slave's read port. Undefined if the record is from an earlier release. */
const replicaOf = (record: SlaveRecord): ClientNode | undefined =>
  record.readPort === undefined
    ? undefined
    : { record, role: 'replica', id: nodeIdOfReads(record.id), port: record.readPort };

/**
 * The owner, then the nodes for reads: the replicas and, last, the owner. Slaves that are not in the view are left out,
 * since their addresses are unknown.
 */
function nodesOf(view: View, { slaves }: Pick<Range, 'slaves'>): readonly ClientNode[] {
  const [owner, ...copies] = slaves.map((id) => view.slaves.get(id));
  const readers = copies.map((copy) => copy && readNodeOf(copy));
  const nodes = [owner && masterOf(owner), ...readers, owner && readNodeOf(owner)];
  return nodes.filter((node) => node !== undefined);
}

/** The last element is the list of metadata that Redis 7 added; it is empty. */
const slotNode = ({ record, id, port }: ClientNode): Reply => [
  Buffer.from(record.host),
  port,
  Buffer.from(id),
  [],
];

/**
 * Each owner has one shard, since rueidis keeps only the last shard of a master. Its replicas are the slaves that hold
 * all of its slots.
 */
function shards(view: View): Reply {
  const found = new Map<SlaveId | undefined, Range[]>();
  for (const range of rangesOf(view)) addTo(found, range.slaves[0], range);
  return Array.from(found.values(), (ranges) => shard(view, ranges));
}

function shard(view: View, ranges: readonly Range[]): Reply {
  const slaves = ranges[0]?.slaves.filter((id) => ranges.every((range) => range.slaves.includes(id))) ?? [];
  return new Pairs([
    ['slots', ranges.flatMap((range) => [range.first, range.last])],
    ['nodes', nodesOf(view, { slaves }).map(shardNode)],
  ]);
}

const shardNode = ({ record, role, id, port }: ClientNode): Reply =>
  new Pairs([
    ['id', Buffer.from(id)],
    ['port', port],
    ['ip', Buffer.from(record.host)],
    ['endpoint', Buffer.from(record.host)],
    ['role', Buffer.from(role)],
    ['replication-offset', 0],
    ['health', Buffer.from(healthOf(record))],
  ]);

function healthOf({ stage }: SlaveRecord): string {
  if (stage === 'dead') return 'fail';
  return stage === 'joining' ? 'loading' : 'online';
}

function nodes(facts: ClusterFacts): string {
  const { view } = facts;
  const mine = myId(facts);
  const owned = ownedSpansOf(view);
  const lines = knownNodesOf(facts).map((node) => {
    const spans = node.role === 'master' ? (owned.get(node.record.id) ?? []).map(spanText) : [];
    return [nodeLine(view, node, mine), ...spans].join(' ');
  });
  return lines.map((line) => `${line}\n`).join('');
}

/** A read port behind NAT, or a gateway that poses as it, is listed only by itself, for the line with `myself`. */
function knownNodesOf(facts: ClusterFacts): readonly ClientNode[] {
  const listed = clientNodesOf(facts.view);
  const own = ownNodeOf(facts);
  return own === undefined || listed.some(({ id }) => id === own.id) ? listed : [...listed, own];
}

const clientNodesOf = (view: View): readonly ClientNode[] =>
  [...view.slaves.values()]
    .flatMap((record) => [masterOf(record), readNodeOf(record)])
    .filter((node) => node !== undefined);

function nodeLine(view: View, { record, role, id, port }: ClientNode, mine: string): string {
  const myself = id === mine ? 'myself,' : '';
  const flags = `${myself}${role === 'master' ? 'master' : 'slave'}${troubleOf(record)}`;
  const master = role === 'master' ? '-' : nodeIdOfSlave(record.id);
  const link = record.stage === 'dead' ? 'disconnected' : 'connected';
  const address = `${record.host}:${port}@${record.peerPort}`;
  return [id, address, flags, master, 0, 0, epochOf(view, record.id), link].join(' ');
}

/** `fail?` and `fail` are the words of Redis for "perhaps dead" and "dead". */
function troubleOf({ stage }: SlaveRecord): string {
  if (stage === 'dead') return ',fail';
  return stage === 'suspect' ? ',fail?' : '';
}

const spanText = ({ first, last }: SlotSpan): string => (first === last ? `${first}` : `${first}-${last}`);

/** The epoch of the newest configuration in which this slave is the owner; 0 if it owns nothing. */
const epochOf = (view: View, id: SlaveId): number =>
  view.configurations.reduce(
    (newest, { epoch, members }) => (members[0]?.slave === id ? Math.max(newest, epoch) : newest),
    0,
  );

function ownEpochOf(facts: ClusterFacts): number {
  const own = ownNodeOf(facts);
  return own === undefined ? 0 : epochOf(facts.view, own.record.id);
}

function info(facts: ClusterFacts): string {
  const { view } = facts;
  const counts = slotCountsOf(view);
  const fields: readonly (readonly [string, string | number])[] = [
    ['cluster_state', counts.ok + counts.suspect === SLOTS ? 'ok' : 'fail'],
    ['cluster_slots_assigned', counts.assigned],
    ['cluster_slots_ok', counts.ok],
    ['cluster_slots_pfail', counts.suspect],
    ['cluster_slots_fail', counts.dead],
    ['cluster_known_nodes', knownNodesOf(facts).length],
    ['cluster_size', ownedSpansOf(view).size],
    ['cluster_current_epoch', view.epoch],
    ['cluster_my_epoch', ownEpochOf(facts)],
  ];
  return fields.map(([name, value]) => `${name}:${value}\r\n`).join('');
}

const help: Reply = [
  'CLUSTER <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'COUNTKEYSINSLOT <slot>',
  '    Return the number of keys in <slot>.',
  'GETKEYSINSLOT <slot> <count>',
  '    Return keys that this node has in <slot>.',
  'INFO',
  '    Return information about the cluster.',
  'KEYSLOT <key>',
  '    Return the hash slot for <key>.',
  'MYID',
  '    Return the node id.',
  'MYSHARDID',
  '    Return the shard id of the node.',
  'REPLICAS <node-id>',
  '    Return the replicas of <node-id>.',
  'NODES',
  '    Return cluster configuration seen by node. Output format:',
  '    <id> <ip:port> <flags> <master> <pings> <pongs> <epoch> <link> <slot> ...',
  'SHARDS',
  '    Return information about slot range mappings and the nodes associated with them.',
  'SLOTS',
  '    Return information about slots range mappings. Each range is made of:',
  '    start, end, master and replicas IP addresses, ports and ids',
  'ADDSLOTS, ADDSLOTSRANGE, BUMPEPOCH, MEET, SAVECONFIG, SET-CONFIG-EPOCH',
  '    Succeed if their result holds already. The cluster sets itself up.',
  'HELP',
  '    Prints this help.',
].map((line) => new Simple(line));
