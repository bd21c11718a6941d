/**
 * The subcommands of CLUSTER with which scripts set up a Redis Cluster. A ring sets itself up, so none of them changes
 * anything.
 *
 * Invariant: a step succeeds only if its result holds already. Any other step is refused with what to do instead.
 */
import { type Address, isLoopback } from '../../../common/address.ts';
import { SLOTS } from '../../../common/ids.ts';
import { Failure, OK, type Reply, Simple } from '../../../common/reply.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { echoing, notAnInteger, textOf, wrongArity } from '../../resp/errors.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import type { SlotSpan } from './cluster-ranges.ts';

/** What CLUSTER NODES shows at the answering node. */
export interface Topology {
  /** The client addresses of all nodes. */
  readonly addresses: readonly Address[];
  /** The slots of the answering node, and the slots that have any owner. */
  readonly ownSpans: readonly SlotSpan[];
  readonly assignedSpans: readonly SlotSpan[];
  readonly ownEpoch: number;
  readonly highestEpoch: number;
}

/** `args` are those after the subcommand. */
type Step = (args: readonly Buffer[], topology: Topology) => Reply;

export const SETUP_STEPS: ReadonlyMap<string, Step> = new Map<string, Step>([
  ['addslots', addSlots],
  ['addslotsrange', addSlotsRange],
  ['meet', meet],
  ['set-config-epoch', setConfigEpoch],
  ['bumpepoch', bumpEpoch],
  // Every change of the topology is in the metadata log before any node shows it.
  ['saveconfig', () => OK],
]);

const PORT_MAX = 65_535;

const badSlot = new Failure('ERR Invalid or out of range slot');

const epochsAreAutomatic = new Failure('ERR the cluster numbers its epochs by itself: leave this step out');

function addSlots(args: readonly Buffer[], topology: Topology): Reply {
  const slots = slotsIn(args);
  if (slots === undefined) return badSlot;
  return confirmSpans(
    slots.map((slot) => ({ first: slot, last: slot })),
    topology,
  );
}

function addSlotsRange(args: readonly Buffer[], topology: Topology): Reply {
  if (args.length % 2 === 1) return wrongArity('cluster|addslotsrange');
  const slots = slotsIn(args);
  if (slots === undefined) return badSlot;
  const spans = slots.flatMap((first, at) => (at % 2 === 0 ? [{ first, last: slots[at + 1] ?? first }] : []));
  const reversed = spans.find(({ first, last }) => first > last);
  return reversed === undefined
    ? confirmSpans(spans, topology)
    : new Failure(`ERR start slot number ${reversed.first} is greater than end slot number ${reversed.last}`);
}

/** Undefined if an argument is no slot. */
function slotsIn(args: readonly Buffer[]): readonly number[] | undefined {
  const slots = args.map((arg) => Number(integerOf(arg) ?? -1));
  return slots.every((slot) => slot >= 0 && slot < SLOTS) ? slots : undefined;
}

/** The work is bounded, since the first slot that is named twice ends it. */
function confirmSpans(spans: readonly SlotSpan[], { ownSpans, assignedSpans }: Topology): Reply {
  const own = marksOf(ownSpans);
  const named = new Uint8Array(SLOTS);
  for (const { first, last } of spans)
    for (let slot = first; slot <= last; slot += 1) {
      if (own[slot] === 0) return marksOf(assignedSpans)[slot] === 0 ? unassigned(slot) : busy(slot);
      if (named[slot] === 1) return new Failure(`ERR Slot ${slot} specified multiple times`);
      named[slot] = 1;
    }
  return OK;
}

/** 1 for each slot in the spans, and 0 for the others. */
const marksOf = (spans: readonly SlotSpan[]): Uint8Array =>
  spans.reduce((marks, { first, last }) => marks.fill(1, first, last + 1), new Uint8Array(SLOTS));

const busy = (slot: number): Failure =>
  new Failure(
    `ERR Slot ${slot} is already busy: the cluster assigns slots by itself, so leave this step out`,
  );

const unassigned = (slot: number): Failure =>
  new Failure(
    `CLUSTERDOWN Slot ${slot} has no owner yet: start all servers, and wait until CLUSTER INFO has cluster_state:ok`,
  );

function meet(args: readonly Buffer[], { addresses }: Topology): Reply {
  if (args.length > 3) return wrongArity('cluster|meet');
  const [host = '', ...ports] = args.map((arg) => textOf(arg.subarray(0, 255)));
  const wrong = ports.findIndex((port) => !/^\d+$/.test(port) || Number(port) > PORT_MAX);
  if (wrong >= 0)
    return echoing(`ERR Invalid ${wrong === 0 ? 'base' : 'bus'} port specified: ${ports[wrong]}`);
  if (addresses.some((one) => one.port === Number(ports[0]) && isSameHost(one.host, host))) return OK;
  return echoing(
    `ERR ${host}:${ports[0]} is not in CLUSTER NODES, and servers join only when they start: give each new piazza-server the same --servers, or a slave-server --coordination, and leave this step out`,
  );
}

/** Servers on one machine may differ only in their loopback addresses, so only `localhost` stands for any of those. */
function isSameHost(known: string, typed: string): boolean {
  const hosts = [known.toLowerCase(), typed.toLowerCase()];
  return hosts[0] === hosts[1] || (hosts.includes('localhost') && hosts.every(isLoopback));
}

function setConfigEpoch([arg = EMPTY]: readonly Buffer[], { ownEpoch }: Topology): Reply {
  const wanted = integerOf(arg);
  if (wanted === undefined) return notAnInteger;
  if (wanted < 0) return new Failure(`ERR Invalid config epoch specified: ${wanted}`);
  return wanted === ownEpoch ? OK : epochsAreAutomatic;
}

/** Redis answers STILL if the node has the highest epoch already. */
function bumpEpoch(_: readonly Buffer[], { ownEpoch, highestEpoch }: Topology): Reply {
  return ownEpoch > 0 && ownEpoch >= highestEpoch ? new Simple(`STILL ${ownEpoch}`) : epochsAreAutomatic;
}
