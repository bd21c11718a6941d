/**
 * The follower's half of replication: a follower stores what its source sends, once it has caught up. The source is
 * the owner, or the member that the replication protocol names (`protocol.ts`).
 *
 * A learner (a replica being built) accepts appends in the same way while its snapshot is copied, but grants no leases.
 *
 * Invariants
 *   1. A replica accepts entries only from its source in the adopted configuration, and never while it is fenced.
 *   2. To catch up, a follower reports where its log ends in a `position` message. The source answers with `catch-up`
 *      messages, which carry the missing entries and the correct end. The follower accepts no append in between, so a
 *      late or duplicate `catch-up` truncates nothing that was acknowledged.
 */
import type { Epoch, SlaveId } from '../../common/ids.ts';
import {
  type AppendItem,
  type CommitItem,
  type FetchedItem,
  type CatchUpItem,
  type PeerMessage,
  type ProbeItem,
  TURNS_MAX,
} from '../peers/messages.ts';
import { adopt } from './hard-state.ts';
import type { Entry } from '../log/entry.ts';
import { tailOf } from '../peers/envelope.ts';
import { withholdsAck } from './flow-control.ts';
import { isOutOfRoom } from './table-damage.ts';
import { advance, cutAfter, merge } from './history.ts';
import { give } from './leases.ts';
import type { Sent } from './protocol.ts';
import {
  hearStamp,
  type Host,
  isFenced,
  isInSync,
  learningOf,
  NOT_TOLD,
  type Replica,
  whenDurable,
} from './replica.ts';
import type { Learning } from './role.ts';

/**
 * A follower reports a stalled catch-up after this many lease durations. The source retries by itself after one lease
 * duration, so the two retries do not collide.
 */
const CATCH_UP_WAIT_LEASES = 4;

/**
 * Handles a probe from this follower's source, or from a new owner that is looking for the most up-to-date log. The
 * probe carries the configuration, and asks where this log ends.
 */
export function onProbe(replica: Replica, { from, sentAt }: Sent, item: ProbeItem, host: Host): void {
  const { configuration, stamp } = item;
  const isForUs = configuration.members.some(
    ({ slave, store }) => slave === host.self.slave && store === host.self.store,
  );
  const isSource = host.protocol.sourceOf(configuration, host.self.slave) === from;
  const mayAsk = isSource || configuration.members[0]?.slave === from;
  if (!isForUs || !mayAsk) return;
  if (configuration.epoch < replica.fence)
    return host.protocol.elections?.refuse(replica, from, configuration.epoch, host);
  if (configuration.epoch > replica.configuration.epoch) adopt(replica, configuration, host);
  const { role } = replica;
  if (role.kind !== 'follower' || isFenced(replica)) return;
  hearStamp(replica, stamp, host.now);
  // Number each `position` reply. Otherwise, after a duplicate probe, an old `catch-up` could pass for the reply to a
  // new `position`.
  role.rounds += 1;
  const round = role.rounds;
  // Only the source may stop this follower from taking appends, since only the source will bring it in sync again.
  if (isSource) {
    role.isInSync = false;
    role.catchUpRound = round;
    role.waitingSince = host.now;
  }
  const { epoch } = configuration;
  const { end } = replica.log;
  const turns = replica.log.turns(TURNS_MAX);
  whenDurable(host, () => {
    if (replica.fence !== epoch || (isSource && role.catchUpRound !== round)) return;
    // Everything that was appended before is durable now, because commits are reported in order.
    if (replica.log.has(end)) replica.durable = Math.max(replica.durable, end.seq);
    if (!give(replica, from, host)) return;
    const { partition, committed } = replica;
    host.out.position(from, sentAt, {
      partition,
      epoch,
      round,
      end: { epoch: end.epoch, seq: end.seq },
      turns,
      committed,
    });
  });
}

/**
 * Handles a `catch-up` message, and merges its entries into the log. If the message says where the log must end, the
 * log is truncated there, and the follower is in sync.
 */
export function onCatchUp(replica: Replica, from: SlaveId, item: CatchUpItem, host: Host): void {
  const { role } = replica;
  if (role.kind !== 'follower' || role.catchUpRound !== item.round || !isOfSource(replica, from, item, host))
    return;
  role.waitingSince = host.now;
  if (!merge(replica, item.entries, host)) return;
  if (item.end === undefined) return;
  if (!replica.log.has(item.end)) return;
  cutAfter(replica, item.end.seq, host);
  role.catchUpRound = undefined;
  role.isInSync = replica.hasCaughtUp = true;
  role.caughtUpTo = item.end.seq;
  // The source may have missed earlier acknowledgements, so acknowledge again.
  replica.committedTold = NOT_TOLD;
  acknowledge(replica, from, item.sentAt, host);
}

/**
 * Reports a gap if this follower's `position` or the answering `catch-up` was lost, so that the source probes again.
 * The source of an idle partition would otherwise notice only at the next write.
 */
export function remindSource(replica: Replica, host: Host): void {
  const { role, partition, configuration } = replica;
  if (role.kind !== 'follower' || role.catchUpRound === undefined || isFenced(replica)) return;
  if (host.now - role.waitingSince <= CATCH_UP_WAIT_LEASES * host.leaseMs) return;
  role.waitingSince = host.now;
  const source = host.protocol.sourceOf(configuration, host.self.slave);
  if (source === undefined) return;
  host.out.ack(source, { partition, epoch: configuration.epoch, seq: replica.durable, echo: 0, isGap: true });
}

/** Acknowledges the log up to its present end as soon as that is durable. */
function acknowledge(replica: Replica, to: SlaveId, echo: number, host: Host): void {
  const { epoch, seq } = { epoch: replica.fence, seq: replica.log.end.seq };
  whenDurable(host, () => {
    ackDurable(replica, to, { seq, epoch, echo }, host);
  });
}

interface Durable {
  readonly seq: number;
  readonly epoch: Replica['fence'];
  readonly echo: number;
}

function ackDurable(replica: Replica, to: SlaveId, { seq, epoch, echo }: Durable, host: Host): void {
  // If the replica was fenced or reconfigured meanwhile, do not acknowledge to the old owner. The entries are reported
  // in the reply to the fence instead.
  if (replica.fence !== epoch || isFenced(replica) || !isInSync(replica)) return;
  replica.durable = Math.max(replica.durable, seq);
  host.protocol.onStored(replica, { from: to, sentAt: echo }, host);
}

const isOfSource = (
  replica: Replica,
  from: SlaveId,
  { epoch }: { readonly epoch: Epoch },
  { protocol, self }: Host,
): boolean =>
  replica.configuration.epoch === epoch &&
  !isFenced(replica) &&
  protocol.sourceOf(replica.configuration, self.slave) === from;

type Find = (item: AppendItem) => Replica | undefined;

/** Handles a batch of entries from the source. They are acknowledged together, once they are durable. */
export function onAppend(
  find: Find,
  from: SlaveId,
  message: PeerMessage & { kind: 'append' },
  host: Host,
): void {
  const taken: { replica: Replica; item: AppendItem; learning: Learning | undefined }[] = [];
  const appended: Entry[] = [];
  for (const item of message.items) {
    const replica = find(item);
    if (replica === undefined) continue;
    // Lack of room is not reported as a gap, or the source would resend everything at once.
    if (!isForUs(replica, from, item, host) || isOutOfRoom(replica, host)) continue;
    if (!appendItem(replica, item, appended)) {
      const { partition, epoch } = item;
      host.out.ack(from, { partition, epoch, seq: replica.durable, echo: message.sentAt, isGap: true });
      continue;
    }
    taken.push({ replica, item, learning: learningOf(replica) });
    advance(replica, Math.min(item.committed, replica.durable), host);
  }
  // A frame's entries lie in one buffer, so they usually reach the WAL as one slice, without a copy.
  for (const bytes of tailOf(appended)) host.out.logItems.push(bytes);
  if (taken.length === 0) return;
  whenDurable(host, () => {
    for (const { replica, item, learning } of taken) {
      // A learner's resync may have restarted in the meantime, even from the same owner and under the same epoch. Then
      // these entries are gone.
      if (learningOf(replica) !== learning) continue;
      const durable = { seq: item.entry.seq, epoch: item.epoch, echo: message.sentAt };
      if (replica.role.kind === 'learner')
        ackAsLearner(replica, from, { ...durable, committed: item.committed }, host);
      else ackDurable(replica, from, durable, host);
      // A learner gets entries that were committed long ago. With `raft`, a follower may, too.
      if (item.committed >= durable.seq) applyCommitted(replica, from, item, host);
    }
  });
}

/** Whether this replica takes its log from the sender: a learner takes it from the owner, a follower from its source. */
function isForUs(replica: Replica, from: SlaveId, item: { readonly epoch: Epoch }, host: Host): boolean {
  if (replica.role.kind !== 'learner') return isOfSource(replica, from, item, host);
  const { learning } = replica.role;
  return learning?.base === item.epoch && learning.owner.slave === from;
}

/**
 * Appends the entry if it continues the log, and then adds it to `appended`, which the caller must write to the WAL.
 * Returns whether the log has the entry now.
 */
function appendItem(replica: Replica, { entry }: AppendItem, appended: Entry[]): boolean {
  const { log } = replica;
  if (!isInSync(replica)) return false;
  if (log.epochAt(entry.seq) === entry.epoch) return true;
  if (!log.isNext(entry)) return false;
  log.append(entry);
  appended.push(entry);
  return true;
}

function ackAsLearner(
  replica: Replica,
  to: SlaveId,
  { seq, epoch, echo, committed }: Durable & { readonly committed: number },
  host: Host,
): void {
  if (learningOf(replica)?.base !== epoch) return;
  replica.durable = Math.max(replica.durable, seq);
  if (withholdsAck(replica, { isOld: seq <= committed, echo }, host)) return;
  host.out.ack(to, { partition: replica.partition, epoch, seq, echo, isGap: false });
}

export function onCommit(replica: Replica, from: SlaveId, item: CommitItem, host: Host): void {
  applyCommitted(replica, from, item, host);
  // With `raft`, a quorum may commit before this disk has the entry, and an idle owner does not repeat the message.
  if (replica.role.kind === 'follower' && item.committed > replica.durable)
    whenDurable(host, () => applyCommitted(replica, from, item, host));
}

function applyCommitted(replica: Replica, from: SlaveId, item: CommitItem, host: Host): void {
  if (isForUs(replica, from, item, host) && isInSync(replica))
    advance(replica, Math.min(item.committed, replica.durable), host);
}

/** A new owner, whose log is behind this one, asks for what it lacks. */
export function onFetch(
  replica: Replica,
  from: SlaveId,
  fetch: PeerMessage & { kind: 'fetch' },
  host: Host,
): void {
  const { epoch, members } = replica.configuration;
  if (epoch !== fetch.epoch || isFenced(replica) || members[0]?.slave !== from) return;
  const { partition, log } = replica;
  // Start at our oldest entry if need be. The owner may hold the entries before it, and otherwise detects the gap.
  const after = Math.max(fetch.after, log.base.seq);
  const isTooOld = log.epochAt(after) === undefined;
  const entries = isTooOld ? [] : log.after(after, host.limits.catchUpBytes);
  const item: FetchedItem = { partition, epoch, after, entries, isTooOld };
  host.out.send(from, { kind: 'fetched', item });
}
