/**
 * Renewal: the leases of all partitions that two slaves share, in a few bytes.
 *
 *     asker   renew: "as before, and partition 12 under epoch 9"  ───►   giver
 *             relies on all of them but 30                  ◄─── renewed: "all but 30"
 *
 * Both ends keep the *roll* of their link: for which partitions the asker wants leases, and under which epoch. A renewal
 * names what has changed since the last one that was answered. So if one is lost or overtaken, the next one makes up for
 * it. What a lease is, and when it may be given, is in `leases.ts`.
 *
 * Invariant: an answer covers a partition only if the asker has changed nothing about it since that renewal was sent.
 */
import { epoch, type Partition, type SlaveId } from '../../common/ids.ts';
import { type Instant, instant, NEVER, stamp } from '../../common/time.ts';
import type { EpochItem, PeerMessage, RenewItem } from '../peers/messages.ts';
import { giveAgain, hold, needsLeases, noteAsked } from './leases.ts';
import type { Heard, Rolls, WantedLeases } from './rolls.ts';
import { hearStamp, type Host, isOpen, type Replica, stampNow } from './replica.ts';

const NONE = epoch(0);

/** After this many unanswered renewals, the peer may have lost the roll, so all of it is sent again. */
const UNANSWERED_MAX = 3;

/** A bound on the rounding error of times since 1970, which are doubles. */
const ROUNDING_MS = 0.001;

/** A new link has two empty rolls. */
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
      if (wanted === undefined) ours.set(peer, (wanted = { answeredAt: NEVER, byPartition: [] }));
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
  const before = byPartition[partition];
  if (before === undefined) {
    byPartition[partition] = { partition, epoch: configuration.epoch, lead, changedAt: now, meantAt: now };
    return;
  }
  before.meantAt = now;
  if (before.epoch === configuration.epoch && before.lead === lead) return;
  before.epoch = configuration.epoch;
  before.lead = lead;
  before.changedAt = now;
}

/**
 * How far the partition's clock is ahead of ours, in whole milliseconds. So it hardly ever changes, and the peer knows
 * the partition's time at every renewal (W4).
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
  for (const lease of wanted.byPartition) {
    if (lease === undefined) continue;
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
  for (const item of heard.byPartition) {
    if (item === undefined) continue;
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
function hear(theirs: Rolls['theirs'], from: SlaveId, { sentAt, after, items }: Renew): Heard | undefined {
  const before = theirs.get(from);
  if (before === undefined ? after > NEVER : sentAt <= before.sentAt) return undefined;
  const heard = before === undefined || after === NEVER ? { sentAt, byPartition: [] } : before;
  theirs.set(from, heard);
  heard.sentAt = sentAt;
  for (const item of items) heard.byPartition[item.partition] = item.epoch === NONE ? undefined : item;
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
  for (const lease of wanted.byPartition) {
    if (lease === undefined || lease.epoch === NONE || lease.changedAt > echo) continue;
    if (refused.size > 0 && refused.has(lease.partition)) continue;
    const replica = find(lease.partition);
    if (replica?.configuration.epoch === lease.epoch) hold(replica, from, echo, host);
  }
}
