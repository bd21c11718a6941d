/**
 * The owner's side of adding a replica (a "grow"): copies a partition to the new replica, or learner, while writes
 * continue (G1 to G3).
 *
 *     copy-begin ─► learner wiped ─► parts, one at a time ─┐
 *                    log since the beginning ──────────────┴─► in sync ─► adopt, durably ─► probe all ─► tell
 *
 *     copy-begin ─► copy-offer: it was a member before ─► log since then ─► in sync ─► …
 *
 * The first path is a full sync. The second is a partial resync, which a former member offers if it still has data.
 * Entries that are no longer in memory then come from the backlog files.
 *
 * Each part of the snapshot holds what is committed when it is read. The log is streamed in parallel, starting before
 * the first part, so it carries every later change. When the learner has nearly caught up, new writes are held back
 * briefly. Once the learner holds every proposed entry, the owner adopts the larger configuration (member list), sends
 * it to all members in a `probe`, and tells the coordination server. From then on every write needs the new member.
 *
 * This file does not know why a replica is added. The owner needs no permission to adopt the larger configuration,
 * because the coordination server has already committed its epoch.
 */
import { extended } from '../../common/busy.ts';
import type { SlaveId } from '../../common/ids.ts';
import type { ToSlave } from '../../common/message/control.ts';
import { after, FOREVER, type Instant, later, LONG_AGO } from '../../common/time.ts';
import type { Position } from '../log/position.ts';
import type { AckItem, PeerMessage } from '../peers/messages.ts';
import { adoptLarger, persistLarger } from '../replication/hard-state.ts';
import { probe } from '../replication/owner.ts';
import { progressOf } from '../replication/progress.ts';
import { clockOf, growOf, type Host, isFenced, isOpen, type Replica } from '../replication/replica.ts';
import type { Grow, Owner } from '../replication/role.ts';
import type { Member } from '../../common/view.ts';
import { hasRoom, nextInTurn, noteAnswered, noteSent, transferMsOf, wait } from './pace.ts';
import { snapshotPart, type SnapshotPart } from '../tables/snapshot-part.ts';
import { isSalvaged, unlessBroken } from '../replication/table-damage.ts';
import { WriteThrottle } from '../replication/throttle.ts';
import { advanceCheck, beginCheck, isSourceSound } from './source-check.ts';

/**
 * The longest that new writes are held back for a nearly caught-up learner. If that is not enough, it is retried later.
 */
const HOLD_BACK_MS = 100;

/** A copy is abandoned if the learner makes no progress for this many lease durations. */
const STALLED_LEASES = 20;

/**
 * How long the owner honours a learner's request to wait (`flow-control.ts`), which is repeated at least twice a
 * second.
 */
const WITHHELD_MS = 3_000;

/** A backlog of up to this size, over all partitions, is preferred to a full sync even if the tables are smaller. */
const CHEAP_BYTES = 256 << 20;

type GrowMessage = ToSlave & { readonly kind: 'grow' };
type CopyState = PeerMessage & { readonly kind: 'copy-state' };

export function onGrow(replica: Replica, message: GrowMessage, host: Host): void {
  const { epoch } = message;
  if (replica.configuration.epoch === epoch) return tellGrown(replica, host);
  const { role } = replica;
  if (growOf(replica)?.epoch === epoch) return;
  const why = refusalOf(replica, message);
  const known = new Set(replica.configuration.members.map(({ slave }) => slave));
  const learner = message.members.find(({ slave }) => !known.has(slave));
  if (role.kind !== 'owner' || why !== undefined || learner === undefined)
    return tellDropped(replica, epoch, why ?? 'the new configuration adds no slave', host);
  startGrow(replica, role, { epoch, learner, start: undefined, instead: undefined }, host);
}

/** Begins to copy the partition to a learner, which may become a member once it has everything. */
export function startGrow(
  replica: Replica,
  role: Owner,
  {
    epoch,
    learner,
    start,
    instead,
  }: Pick<Grow, 'epoch' | 'start' | 'instead'> & { readonly learner: Member },
  host: Host,
): void {
  role.grow = {
    epoch,
    base: replica.configuration.epoch,
    learner: progressOf(learner, host.now),
    start,
    instead,
    mode: 'ask',
    begin: replica.table.applied,
    sent: 0,
    stage: 'copying',
    part: -1,
    from: undefined,
    next: undefined,
    isLastPart: false,
    check: undefined,
    checkedAt: host.now,
    partMs: 0,
    isWaiting: false,
    askedAt: host.now,
    streamedAt: FOREVER,
    progressAt: host.now,
    withheldAt: LONG_AGO,
    heldBackUntil: undefined,
    restUntil: host.now,
    throttle: new WriteThrottle(),
  };
  begin(replica, role.grow, host);
}

function refusalOf(replica: Replica, { epoch, base }: GrowMessage): string | undefined {
  if (!isOpen(replica) || isFenced(replica)) return 'the owner does not serve the partition now';
  if (replica.configuration.epoch !== base) return 'the configuration has changed meanwhile';
  if (epoch <= replica.fence || epoch <= replica.droppedGrow)
    return 'the request to add a replica is out of date';
  return undefined;
}

function begin(replica: Replica, grow: Grow, host: Host): void {
  const { partition } = replica;
  grow.askedAt = host.now;
  // A damaged store opened with `--salvage` is never copied: even its WAL may be incomplete, and the learner's copy
  // would look intact (K8).
  if (isSalvaged(host)) return;
  host.out.send(grow.learner.member.slave, {
    kind: 'copy-begin',
    partition,
    epoch: grow.base,
    grow: grow.epoch,
    mode: grow.mode,
    base: grow.begin,
  });
}

/**
 * Handles a former member's offer of a partial resync. If the offered position is committed here, and the log reaches
 * back that far, only the log from there on is sent, which includes any deletions.
 */
export function onCopyOffer(
  replica: Replica,
  from: SlaveId,
  { grow: number, has }: PeerMessage & { kind: 'copy-offer' },
  host: Host,
): void {
  const grow = growOf(replica);
  const isAwaited = grow?.epoch === number && grow.learner.member.slave === from;
  if (!isAwaited || grow.stage !== 'copying' || grow.part !== -1) return;
  const leadsOn = canLeadOn(replica, has, host);
  // The learner may hold the last intact copy, so do not wipe it for a full sync that this damaged table cannot supply
  // (K5).
  if (!leadsOn && replica.table.isDamaged) return;
  grow.mode = leadsOn ? 'onward' : 'anew';
  grow.begin = leadsOn ? has : replica.table.applied;
  begin(replica, grow, host);
}

function canLeadOn(replica: Replica, has: Position, host: Host): boolean {
  const { log, committed } = replica;
  return has.seq > 0 && has.seq <= committed && (log.has(has) || isWorthBacklog(replica, has, host));
}

/** Whether the backlog reaches back to the learner's position, and costs less than a full sync. */
function isWorthBacklog(replica: Replica, has: Position, { backlog, comparing }: Host): boolean {
  if (backlog?.has(replica, has) !== true) return false;
  const { bytes, isDamaged } = replica.table;
  return (
    isDamaged || backlog.bytesAfter(replica, has.seq) <= Math.max(bytes, CHEAP_BYTES / comparing.partitions)
  );
}

/** The learner has durably stored everything before part `next`. With `next` 0, it is ready to begin. */
export function onCopyState(replica: Replica, from: SlaveId, state: CopyState, host: Host): void {
  const grow = growOf(replica);
  if (grow?.epoch !== state.grow || grow.learner.member.slave !== from || grow.stage !== 'copying') return;
  if (state.next === 0 && grow.part === -1) return startStream(replica, grow, state, host);
  if (state.next === grow.part) return sendPart(replica, grow, host);
  if (state.next !== grow.part + 1) return;
  grow.progressAt = host.now;
  noteAnswered(host.pace, grow);
  if (grow.isLastPart) beginCatchUp(replica, grow, host);
  else {
    grow.from = grow.next;
    grow.next = undefined;
    grow.part += 1;
    wait(host.pace, replica, grow);
  }
  sendWaiting(host);
}

/** Starts with the log, so that no write can fall between the log and the snapshot. */
function startStream(replica: Replica, grow: Grow, { isOnward, base }: CopyState, host: Host): void {
  // Trust the learner's `base`: a duplicate or late offer may have changed `grow.begin` since the copy began.
  const isKept = replica.log.has(base) || (isOnward && host.backlog?.has(replica, base) === true);
  if (!isKept) return giveUp(replica, grow, host);
  host.resyncs[isOnward ? 'partial' : 'full'] += 1;
  grow.begin = base;
  grow.learner.acked = grow.begin.seq;
  grow.part = 0;
  grow.progressAt = grow.streamedAt = host.now;
  streamAfter(replica, grow, grow.begin.seq, host);
  if (isOnward) beginCatchUp(replica, grow, host);
  else sendPart(replica, grow, host);
}

function beginCatchUp(replica: Replica, grow: Grow, host: Host): void {
  grow.stage = 'catching-up';
  tryToAdopt(replica, host);
}

/**
 * Sends a limited part of the log. The rest follows when the learner has acknowledged it. From the end of the log on,
 * the learner is sent new entries as they are written.
 */
function streamAfter(replica: Replica, grow: Grow, seq: number, host: Host): void {
  const { partition, committed, log } = replica;
  const { streamBytes } = host.limits;
  const isInMemory = seq >= log.base.seq;
  const entries = isInMemory
    ? log.after(seq, streamBytes)
    : (host.backlog?.after(replica, seq, streamBytes) ?? []);
  if (!isInMemory && entries.length === 0) return giveUp(replica, grow, host);
  grow.sent = seq;
  for (const entry of entries) {
    host.out.append(grow.learner.member.slave, host.now, { partition, epoch: grow.base, committed, entry });
    grow.sent = entry.seq;
    grow.throttle.noteTaken(entry.length);
  }
  if (grow.throttle.release(host.now)) host.released.add(replica);
  grow.learner.state = grow.sent === log.end.seq ? 'streaming' : 'probing';
}

/**
 * Sends the current part. A resent part is read again, and may end at a different key. The learner may have stored
 * either version, so the next part begins where the shorter version ended.
 */
function sendPart(replica: Replica, grow: Grow, host: Host): void {
  const { partition, committed } = replica;
  if (!hasRoom(host.pace, grow, host.now)) return wait(host.pace, replica, grow);
  const read = readPart(replica, grow, host);
  // The table is damaged. The grow now makes no progress, and will time out.
  if (read === undefined) return;
  const { records, next } = read;
  grow.next = earlier(grow.next, next);
  grow.isLastPart = grow.next === undefined;
  if (grow.isLastPart) beginCheck(replica, grow, host);
  grow.askedAt = host.now;
  const bytes = bytesOf(records);
  host.copiedBytes += bytes;
  const { dedupTable } = replica.table;
  const part = {
    partition,
    epoch: grow.base,
    grow: grow.epoch,
    number: grow.part,
    committed,
    records: records.map(({ key, stored }) => ({ kind: 'put', key, ...stored }) as const),
    dedupEntries: grow.isLastPart ? dedupTable.encode() : dedupTable.encodeShort(),
    stamp: clockOf(replica, host.now),
    isLast: grow.isLastPart,
  };
  grow.partMs = transferMsOf(bytes + part.dedupEntries.length);
  host.out.send(grow.learner.member.slave, { kind: 'copy-part', part });
  noteSent(host.pace, replica, bytes, host.now);
}

const readPart = ({ table }: Replica, { from }: Grow, host: Host): SnapshotPart | undefined =>
  unlessBroken(host, table, () => snapshotPart(host.tables, table, from, host.pace.part));

const bytesOf = (records: SnapshotPart['records']): number =>
  records.reduce((sum, { key, stored }) => sum + key.length + stored.value.length, 0);

/** Sends the parts that had to wait, in turn. */
export function sendWaiting(host: Host): void {
  for (let replica = nextInTurn(host.pace, host.now); replica; replica = nextInTurn(host.pace, host.now)) {
    const grow = growOf(replica);
    if (grow?.stage === 'copying') sendPart(replica, grow, host);
  }
}

/** The earlier of two places in the store; undefined is the end of the partition. */
function earlier(a: Buffer | undefined, b: Buffer | undefined): Buffer | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return Buffer.compare(a, b) < 0 ? a : b;
}

export function onLearnerAck(replica: Replica, item: AckItem, host: Host): void {
  const grow = growOf(replica);
  // Ignore acknowledgements from an earlier attempt, since the learner may have discarded those entries since.
  if (grow?.base !== item.epoch || item.echo < grow.streamedAt || item.seq > replica.log.end.seq) return;
  if (item.isGap) return resend(replica, grow, item.seq, host);
  if (item.seq === grow.begin.seq) grow.withheldAt = host.now;
  if (item.seq > grow.learner.acked) {
    grow.learner.acked = item.seq;
    grow.progressAt = host.now;
    if (item.seq >= grow.sent && grow.learner.state === 'probing') streamAfter(replica, grow, item.seq, host);
  }
  if (grow.stage === 'catching-up') tryToAdopt(replica, host);
}

/** Resends the entries after `from`, because frames were lost. Does so at most once per lease duration. */
function resend(replica: Replica, grow: Grow, from: number, host: Host): void {
  const isLate = from < replica.log.base.seq && from < grow.learner.acked;
  if (host.now - grow.learner.probedAt < host.leaseMs || isLate) return;
  grow.learner.probedAt = host.now;
  streamAfter(replica, grow, from, host);
}

/** Advances the integrity checks of the tables that were copied to learners (`source-check.ts`). */
export function checkSources(host: Host): void {
  for (const replica of host.checked) if (advanceCheck(replica, host)) tryToAdopt(replica, host);
}

function tryToAdopt(replica: Replica, host: Host): void {
  const grow = growOf(replica);
  if (grow?.stage !== 'catching-up' || !isSourceSound(grow)) return;
  const lack = replica.log.end.seq - grow.learner.acked;
  if (lack === 0) return startAdoption(replica, grow, host);
  const mayHold = grow.heldBackUntil === undefined && grow.restUntil <= host.now;
  if (lack <= host.limits.nearlyCaughtUpEntries && mayHold) {
    grow.heldBackUntil = after(host.now, HOLD_BACK_MS);
  }
}

const isClosing = (role: Owner): boolean =>
  role.grow?.heldBackUntil !== undefined || role.quiesce !== undefined || role.heir !== undefined;

/** Whether new writes of this partition must wait for a moment. */
export const isHeldBack = ({ role }: Replica): boolean =>
  role.kind === 'owner' && (isClosing(role) || role.grow?.throttle.isHolding === true);

/** Whether writes are held back only by the throttle, in which case reads need not wait. */
export const isOnlyThrottled = ({ role }: Replica): boolean =>
  role.kind === 'owner' && role.grow?.throttle.isHolding === true && !isClosing(role);

function startAdoption(replica: Replica, grow: Grow, host: Host): void {
  const { elections } = host.protocol;
  if (elections !== undefined) return elections.admit(replica, grow, host);
  const { configuration } = replica;
  const larger = {
    ...configuration,
    epoch: grow.epoch,
    members: [...configuration.members, grow.learner.member],
  };
  grow.stage = 'adopting';
  grow.heldBackUntil ??= after(host.now, HOLD_BACK_MS);
  persistLarger(replica, larger, host);
  host.out.afterDurable((durable) => {
    // A failover (fence) may have begun meanwhile. The larger configuration was then never announced, and the fence has
    // overwritten what `persistLarger` stored.
    if (growOf(replica) !== grow || isFenced(replica)) return;
    adoptLarger(replica, larger, durable);
    replica.durableFence = grow.epoch;
    for (const progress of replica.peers.values()) probe(replica, progress, durable);
    tellGrown(replica, durable);
    durable.released.add(replica);
  });
}

export function tellGrown({ partition, configuration }: Replica, host: Host): void {
  host.out.tell({ kind: 'grown', partition, configuration });
}

/**
 * Handles the coordination server's cancellation of a grow. Replies `grow-dropped`, or `grown` if the learner has
 * already become a member.
 */
export function onDropGrow(replica: Replica, epoch: Grow['epoch'], host: Host): void {
  if (replica.configuration.epoch === epoch) return tellGrown(replica, host);
  const grow = growOf(replica);
  // The larger configuration is on its way to the disk and cannot be taken back. The reply will be `grown`.
  if (grow?.epoch === epoch && grow.stage === 'adopting') return;
  if (grow?.epoch === epoch) dropGrow(replica, host);
  tellDropped(replica, epoch, 'the full sync was cancelled', host);
}

/**
 * Reports a cancelled grow. The coordination server then forgets its epoch, so a duplicate request for that grow must
 * be refused (G3).
 */
function tellDropped(replica: Replica, epoch: Grow['epoch'], why: string, host: Host): void {
  if (epoch > replica.droppedGrow) replica.droppedGrow = epoch;
  host.out.tell({ kind: 'grow-dropped', partition: replica.partition, epoch, why });
}

export function dropGrow(replica: Replica, host: Host): void {
  if (isHeldBack(replica)) host.released.add(replica);
  if (replica.role.kind === 'owner') replica.role.grow = undefined;
}

/**
 * Gives up a grow that makes no progress. The coordination server tries again from the start, or with another slave.
 */
export function giveUp(replica: Replica, { epoch, learner }: Grow, host: Host): void {
  dropGrow(replica, host);
  tellDropped(replica, epoch, `${learner.member.slave} makes no progress`, host);
}

/** Resends to a silent learner, times out a stalled copy, and releases writes that were held back long enough. */
export function tickGrow(replica: Replica, host: Host): void {
  const grow = growOf(replica);
  if (grow === undefined) return;
  // Time spent waiting for the copy rate limit does not count as a stall.
  if (grow.isWaiting) grow.progressAt = host.now;
  const stalledMs = STALLED_LEASES * host.leaseMs + grow.partMs + entryMsOf(replica, grow, host);
  // Waiting for the check of the owner's table does not count against the learner either.
  const progressAt = grow.stage === 'catching-up' ? later(grow.progressAt, grow.checkedAt) : grow.progressAt;
  const silence = { end: after(progressAt, stalledMs), other: host.self.slave };
  const isStalled = host.now > silenceEndOf(replica, grow, silence, host);
  if (grow.stage !== 'adopting' && isStalled) return giveUp(replica, grow, host);
  if (grow.stage === 'copying') remindLearner(replica, grow, host);
  else if (grow.stage === 'catching-up') tickCatchUp(replica, grow, host);
}

interface Silence {
  readonly end: Instant;
  /** `end` is also postponed while the slave named here is busy. */
  readonly other: SlaveId;
}

/**
 * The timeout for a silent learner. It is extended while the learner is busy (B2), or withholds its acknowledgement
 * (`flow-control.ts`).
 */
function silenceEndOf({ log }: Replica, grow: Grow, { end, other }: Silence, host: Host): Instant {
  // Stop waiting for a learner that pins a long log in memory. A learner that is fed from the backlog pins nothing.
  if (host.isLogLong && grow.learner.acked >= log.base.seq) return end;
  const withheldEnd = extended(end, after(grow.withheldAt, WITHHELD_MS));
  return later(withheldEnd, host.busy.silenceEnd(end, grow.learner.member.slave, other));
}

/** The extra time for the next entry that the learner is to acknowledge. */
const entryMsOf = (replica: Replica, { learner: { acked } }: Grow, { backlog }: Host): number =>
  transferMsOf(replica.log.entryAt(acked + 1)?.length ?? backlog?.nextBytes(replica, acked) ?? 0);

function remindLearner(replica: Replica, grow: Grow, host: Host): void {
  if (grow.isWaiting || host.now - grow.askedAt <= host.leaseMs + grow.partMs) return;
  if (grow.part === -1) begin(replica, grow, host);
  else sendPart(replica, grow, host);
}

function tickCatchUp(replica: Replica, grow: Grow, host: Host): void {
  if (grow.throttle.release(host.now)) host.released.add(replica);
  if (grow.heldBackUntil !== undefined && grow.heldBackUntil <= host.now) {
    grow.heldBackUntil = undefined;
    grow.restUntil = after(host.now, host.leaseMs);
    host.released.add(replica);
  }
  // The link may have broken with appends on their way.
  const { acked, probedAt } = grow.learner;
  const dueAt = after(later(grow.progressAt, probedAt), entryMsOf(replica, grow, host));
  const isDue =
    host.now >= silenceEndOf(replica, grow, { end: dueAt, other: grow.learner.member.slave }, host);
  if (acked < replica.log.end.seq && isDue) resend(replica, grow, acked, host);
  tryToAdopt(replica, host);
}
