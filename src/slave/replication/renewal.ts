/**
 * Renews the leases of all partitions that two slaves share, with one small message.
 *
 *     asker   renew: "as before, and partition 12 under epoch 9"  ───►   giver
 *             relies on all of them but 30                  ◄─── renewed: "all but 30"
 *
 * Both ends of a link keep a *roll*: the list of partitions, with their epochs, for which the asker wants leases. A
 * renewal carries only the changes since the last answered renewal, so the next renewal makes up for a lost or
 * reordered one. Leases themselves are described in `leases.ts`.
 *
 * Invariant: a reply grants a partition's lease only if its roll entry is unchanged since that renewal was sent.
 */
import { epoch, type Partition, type SlaveId } from '../../common/ids.ts';
import { type Instant, instant, NEVER, stamp } from '../../common/time.ts';
import type { EpochItem, PeerMessage, RenewItem } from '../peers/messages.ts';
import { giveAgain, hold, needsLeases, noteAsked } from './leases.ts';
import type { RequestedLeases, Rolls, WantedLeases } from './rolls.ts';
import { hearStamp, type Host, isOpen, type Replica, stampNow } from './replica.ts';

const NONE = epoch(0);

/** After this many unanswered renewals, the peer may have lost the roll, so all of it is sent again. */
const UNANSWERED_MAX = 3;

/** A bound on the rounding error of times since 1970, which are doubles. */
const ROUNDING_MS = 0.001;

/** Resets the rolls of both directions, for a new link. */
export function forgetRolls({ rolls }: Host, peer: SlaveId): void {
  rolls.ours.delete(peer);
  rolls.theirs.delete(peer);
}

/** Asks each peer for leases on the partitions that it shares with us. Returns the peers that were asked. */
export function renew(replicas: Iterable<Replica>, host: Host): ReadonlySet<SlaveId> {
  const { ours } = host.rolls;
  for (const replica of replicas) {
    if (!needsLeases(replica, host)) continue;
    const lead = isOpen(replica) ? leadOf(replica, host) : 0;
    for (const peer of replica.peers.keys()) {
      let wanted = ours.get(peer);
      if (wanted === undefined) ours.set(peer, (wanted = { answeredAt: NEVER, byPartition: new Map() }));
      wantLease(wanted, replica, lead, host.now);
    }
  }
  const asked = new Set<SlaveId>();
  for (const [peer, wanted] of ours) {
    if (ask(peer, wanted, host)) asked.add(peer);
    else ours.delete(peer);
  }
  return asked;
}

function wantLease({ byPartition }: WantedLeases, replica: Replica, lead: number, now: Instant): void {
  const { partition, configuration } = replica;
  const before = byPartition.get(partition);
  if (before === undefined) {
    byPartition.set(partition, { partition, epoch: configuration.epoch, lead, changedAt: now, meantAt: now });
    return;
  }
  before.meantAt = now;
  if (before.epoch === configuration.epoch && before.lead === lead) return;
  before.epoch = configuration.epoch;
  before.lead = lead;
  before.changedAt = now;
}

/**
 * How far the partition's clock is ahead of our monotonic clock. The peer derives the partition's time from this offset
 * at every renewal (W4). It is rounded to whole milliseconds, so that it seldom needs resending.
 */
function leadOf(replica: Replica, host: Host): number {
  const lead = Math.ceil(stampNow(replica, host) - host.now - ROUNDING_MS);
  // Rounding up puts the peer slightly ahead, so advance our partition clock to match.
  hearStamp(replica, stamp(lead + host.now), host.now);
  return lead;
}

/** Sends the peer a renewal. Returns false if we need no leases from it. */
function ask(peer: SlaveId, wanted: WantedLeases, host: Host): boolean {
  const { now: sentAt } = host;
  if ((host.unanswered.get(peer)?.count ?? 0) >= UNANSWERED_MAX) wanted.answeredAt = NEVER;
  const { answeredAt: after } = wanted;
  const items: RenewItem[] = [];
  let isAny = false;
  for (const lease of wanted.byPartition.values()) {
    if (lease.meantAt === sentAt) isAny = true;
    else if (lease.epoch !== NONE) {
      lease.epoch = NONE;
      lease.changedAt = sentAt;
    }
    if (lease.changedAt > after)
      items.push({
        partition: lease.partition,
        epoch: lease.epoch,
        lead: lease.lead,
      });
  }
  if (!isAny) return false;
  noteAsked(peer, host);
  host.out.send(peer, { kind: 'renew', sentAt, after, items });
  return true;
}

type Find = (partition: Partition) => Replica | undefined;
type Renew = PeerMessage & { readonly kind: 'renew' };

export function onRenew(find: Find, from: SlaveId, renew: Renew, host: Host): void {
  const { sentAt } = renew;
  const heard = hear(host.rolls.theirs, from, renew);
  if (heard === undefined) return;
  const except: EpochItem[] = [];
  for (const item of heard.byPartition.values()) {
    const replica = find(item.partition);
    const isGiven = replica?.configuration.epoch === item.epoch && giveAgain(replica, from, host);
    if (!isGiven) except.push({ partition: item.partition, epoch: item.epoch });
    else if (replica.configuration.members[0]?.slave === from)
      hearStamp(replica, stamp(item.lead + sentAt), host.now);
  }
  host.out.send(from, { kind: 'renewed', echo: sentAt, items: except });
}

/**
 * Updates and returns the peer's roll. Returns undefined if the renewal is outdated, or builds on one that never
 * arrived.
 */
function hear(
  theirs: Rolls['theirs'],
  from: SlaveId,
  { sentAt, after, items }: Renew,
): RequestedLeases | undefined {
  const before = theirs.get(from);
  if (before === undefined ? after > NEVER : sentAt <= before.sentAt) return undefined;
  const heard: RequestedLeases =
    before === undefined || after === NEVER ? { sentAt, byPartition: new Map() } : before;
  theirs.set(from, heard);
  heard.sentAt = sentAt;
  for (const item of items)
    if (item.epoch === NONE) heard.byPartition.delete(item.partition);
    else heard.byPartition.set(item.partition, item);
  return heard;
}

export function onRenewed(
  find: Find,
  from: SlaveId,
  { echo, items }: PeerMessage & { kind: 'renewed' },
  host: Host,
): void {
  host.unanswered.delete(from);
  const wanted = host.rolls.ours.get(from);
  if (wanted === undefined) return;
  if (echo > wanted.answeredAt) wanted.answeredAt = instant(echo);
  const refused = new Set(items.map(({ partition }) => partition));
  for (const lease of wanted.byPartition.values()) {
    if (lease.epoch === NONE || lease.changedAt > echo) continue;
    if (refused.size > 0 && refused.has(lease.partition)) continue;
    const replica = find(lease.partition);
    if (replica?.configuration.epoch === lease.epoch) hold(replica, from, echo, host);
  }
}
