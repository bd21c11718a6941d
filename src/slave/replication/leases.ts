/**
 * Leases. A lease is a member's promise: "for the lease duration T after your request, I will join no configuration of
 * this partition that excludes you".
 *
 *     asker   ping, sent at 0 ───►                      relies on it until T, less the drift
 *     giver                       ◄─── pong, given at g  keeps it until g + T
 *
 * A configuration is a partition's list of replicas (members), and its epoch is its version. A replica is *fenced* when
 * it has been told to reject its current epoch, as in a failover.
 *
 * The giver honours a lease for longer than the asker relies on it, however slow the network is. Replies to replication
 * messages (`ack`, `position`) also grant leases, so an owner that is writing never needs to ping (P3).
 *
 * Invariants
 *   1. A lease counts only for the epoch under which it was given (P2). A new configuration makes all leases held void.
 *   2. A fenced replica neither grants nor uses leases (F2). It still remembers the leases that it granted before
 *      (F1).
 */
import { addTo } from '../../common/util/add-to.ts';
import type { Epoch, Partition, SlaveId } from '../../common/ids.ts';
import {
  after,
  DRIFT,
  FOREVER,
  instant,
  type Instant,
  later,
  NEVER,
  SLEEP_ALLOWANCE_MS,
  stamp,
} from '../../common/time.ts';
import type { PeerMessage, PingItem } from '../peers/messages.ts';
import { answerCommitted } from './history.ts';
import { majorityOf, nthHighest } from './majority.ts';
import { hearStamp, type Host, isFenced, isMember, isOpen, type Replica, stampNow } from './replica.ts';

/** Grants a lease if allowed, and records it before the recipient is told. Returns whether it was granted. */
export function give(replica: Replica, to: SlaveId, host: Host): boolean {
  const mayGive = isMember(replica) && !isFenced(replica) && replica.durableFence === replica.fence;
  if (!mayGive || !replica.peers.has(to)) return false;
  // With elections, only a lease to the owner is recorded, since only that lease restricts voting (R2).
  const isBinding = host.protocol.elections === undefined || replica.configuration.members[0]?.slave === to;
  if (isBinding) replica.given.set(to, after(host.now, host.leaseMs));
  return true;
}

/** An acknowledgement grants a lease by echoing the request's send time. This value of `echo` grants none. */
export const NO_ECHO = -1;

/** Renews a member's lease, unless that member is an unhealthy owner that should be replaced. */
export const giveAgain = (replica: Replica, to: SlaveId, host: Host): boolean =>
  !isToBeReplaced(replica, to, host) && give(replica, to, host);

/**
 * Whether a healthy majority should let an elected owner's leases expire (U4). An owner with a sick network or a hung
 * disk may never hear or obey a request to step down, and an owner that was declared dead gets no commands from
 * gateways.
 */
function isToBeReplaced({ configuration: { members } }: Replica, slave: SlaveId, host: Host): boolean {
  const { unwell, dead, protocol } = host;
  if (!unwell.has(slave) || protocol.elections === undefined || members[0]?.slave !== slave) return false;
  return (
    members.filter((one) => !unwell.has(one.slave) && !dead.has(one.slave)).length >=
    majorityOf(members.length)
  );
}

/**
 * Records a lease granted to us. `askedAt` is when we requested it, by our clock. After a system suspend the lease is
 * void, since our clock may have stopped while the grantor's ran. A margin covers suspends too short to detect (P5).
 */
export function hold(replica: Replica, by: SlaveId, askedAt: number, host: Host): void {
  const progress = replica.peers.get(by);
  host.unanswered.delete(by);
  if (progress === undefined || isFenced(replica)) return;
  // Even an expired lease confirms that the grantor knew no newer configuration when the request was sent.
  progress.confirmedAt = later(progress.confirmedAt, instant(askedAt));
  host.released.add(replica);
  answerCommitted(replica, host);
  if (askedAt <= host.sleptAt) return;
  const holdsMs = host.leaseMs * (1 - DRIFT) - SLEEP_ALLOWANCE_MS;
  progress.heldUntil = later(progress.heldUntil, instant(askedAt + holdsMs));
  replica.authorityUntil = heldByEnough(replica);
}

/** Until when the leases of enough other members hold. A configuration of one member needs none. */
function heldByEnough({ peers, needed }: Replica): Instant {
  if (needed < peers.size && needed > 0)
    return instant(
      nthHighest(
        Array.from(peers.values(), ({ heldUntil }) => heldUntil),
        needed,
      ),
    );
  let least = FOREVER;
  for (const { heldUntil } of peers.values()) if (heldUntil < least) least = heldUntil;
  return least;
}

/** Voids all leases held, after a fence, a new configuration or a system suspend (P5). */
export function dropHeld(replica: Replica): void {
  for (const progress of replica.peers.values()) progress.heldUntil = NEVER;
  replica.authorityUntil = isFenced(replica) ? NEVER : heldByEnough(replica);
}

/** Counts an unanswered lease request to the peer. */
export function noteAsked(peer: SlaveId, { unanswered, now }: Host): void {
  const before = unanswered.get(peer);
  if (before === undefined) unanswered.set(peer, { count: 1, since: now });
  else before.count += 1;
}

/** Asks the other members for leases on these partitions at once. Periodic renewal is in `renewal.ts`. */
export function ping(replicas: Iterable<Replica>, host: Host): void {
  for (const [slave, items] of itemsByPeer(replicas, host)) {
    noteAsked(slave, host);
    host.out.send(slave, { kind: 'ping', sentAt: host.now, items });
  }
}

function itemsByPeer(replicas: Iterable<Replica>, host: Host): ReadonlyMap<SlaveId, readonly PingItem[]> {
  const asked = new Map<SlaveId, PingItem[]>();
  for (const replica of replicas) {
    if (!needsLeases(replica, host)) continue;
    const { partition, configuration } = replica;
    const at = isOpen(replica) ? stampNow(replica, host) : stamp(0);
    for (const peer of replica.peers.keys()) {
      addTo(asked, peer, { partition, epoch: configuration.epoch, stamp: at });
    }
  }
  return asked;
}

/**
 * Whether a replica asks the other members for leases. With elections, a restarted former owner must not: it serves
 * nothing, yet a lease would keep its giver from electing another owner.
 */
export function needsLeases(replica: Replica, { protocol }: Host): boolean {
  const { role } = replica;
  const isIdleOwner = role.kind === 'owner' && role.phase === 'closed';
  return !isFenced(replica) && !(protocol.elections !== undefined && isIdleOwner);
}

type Find = (partition: Partition) => Replica | undefined;

export function onPing(find: Find, from: SlaveId, ping: PeerMessage & { kind: 'ping' }, host: Host): void {
  const items: { partition: Partition; epoch: Epoch }[] = [];
  for (const { partition, epoch, stamp: heard } of ping.items) {
    const replica = find(partition);
    if (replica === undefined || replica.configuration.epoch !== epoch) continue;
    if (!giveAgain(replica, from, host)) continue;
    if (replica.configuration.members[0]?.slave === from) hearStamp(replica, heard, host.now);
    items.push({ partition, epoch });
  }
  host.out.send(from, { kind: 'pong', echo: ping.sentAt, items });
}

export function onPong(find: Find, from: SlaveId, pong: PeerMessage & { kind: 'pong' }, host: Host): void {
  host.unanswered.delete(from);
  for (const { partition, epoch } of pong.items) {
    const replica = find(partition);
    if (replica?.configuration.epoch === epoch) hold(replica, from, pong.echo, host);
  }
}

/** The holders and remaining durations of the leases that this slave has granted, for its reply to a fence (F1). */
export function leasesGiven(replica: Replica, now: Instant): readonly { slave: SlaveId; ms: number }[] {
  return [...replica.given]
    .filter(([, until]) => until > now)
    .map(([slave, until]) => ({ slave, ms: until - now }));
}
