/**
 * Hard state is what a replica must make durable before telling other servers: its fence (the lowest epoch that it
 * accepts), its configuration (epoch and members), and any "grow" (addition of a replica) in which it is the learner.
 *
 *     fence n     from now on no lease, read, write or append under an older epoch (F1, F2, N2)
 *     adopt c     this slave is a member of configuration c; its fence is c's epoch
 *     release     this slave is in no configuration: the fence stays, and so does what a member knew to be committed
 *     learn g     the partition is copied here for grow g: by a full sync or a partial resync
 *
 * A change of hard state only restricts the replica, so it takes effect in memory at once. It is announced once
 * durable.
 *
 * A learner's copied data survives a fence and a restart, because the owner may already have made it a member without
 * its knowledge. The data of a full sync is wiped when a configuration of epoch g or later omits this slave.
 */
import { seal, unseal } from '../../common/store/sealed.ts';
import { type Epoch, epoch, type SlaveId } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import { PreparedEffects } from './prepared.ts';
import { cutAfter, CHANGED_HANDS, TRYAGAIN } from './history.ts';
import { after, NEVER } from '../../common/time.ts';
import type { Configuration, Member } from '../../common/view.ts';
import type { FenceReply } from '../../common/message/control.ts';
import { hardStateKey } from '../log/store-layout.ts';
import { clearLeftovers } from './leftovers.ts';
import { afterWipe } from '../tables/generations.ts';
import { isDirty } from '../tables/tables.ts';
import { encodeMark } from '../log/entry.ts';
import { comparePositions, type Position, START } from '../log/position.ts';
import { dropHeld, leasesGiven } from './leases.ts';
import { progressOf, type Progress } from './progress.ts';
import {
  canResume,
  NEW_CLOCK,
  type Host,
  isFenced,
  isMember,
  learningOf,
  NEVER_FOUNDED,
  type Replica,
  whenDurable,
} from './replica.ts';
import { atRest, type Learning, NEVER_MEMBER, newFollower, newOwner, type Role, waitersOf } from './role.ts';

export interface HardState {
  readonly fence: Epoch;
  readonly configuration: Configuration;
  /** The epoch of the grow that copies the partition here, or 0. Only the owner knows whether the copy is complete. */
  readonly learns: Epoch;
  /** Whether the copy for `learns` is a partial resync. */
  readonly isOnward?: true;
  /** How often the partition was wiped here. Stored tables of an earlier incarnation are ignored. */
  readonly incarnation: number;
  /**
   * The furthest position of any log that was wiped here. Elections must still respect it, since this slave may have
   * acknowledged those entries (R5).
   */
  readonly floor?: Position;
  /** With `raft`, the previous member list, until this owner has begun to serve under the new list (R13). */
  readonly replaced?: readonly Member[];
  /** The last configuration that this slave was a member of, while it keeps the data from then (N6). */
  readonly former?: Configuration;
}

/** @throws BrokenStore when the checksum does not match. */
export const decodeHardState = (bytes: Buffer): HardState =>
  unseal(bytes, 'the hard state of a replica') as HardState;

type Persisted = Omit<HardState, 'incarnation' | 'floor' | 'replaced' | 'former'>;

function writeHardState(
  { partition, table, floor, electionState, former }: Replica,
  persisted: Persisted,
  host: Host,
): void {
  const { epoch: last, seq } = floor;
  const { replaced } = electionState;
  const mayReturn = replaced?.epoch === persisted.configuration.epoch && !replaced.isOver;
  const value = seal({
    ...persisted,
    incarnation: table.incarnation,
    ...(last > 0 && { floor: { epoch: last, seq } }),
    ...(mayReturn && { replaced: replaced.members }),
    ...(former && { former }),
  });
  host.out.changes.push({ kind: 'put', key: hardStateKey(partition), value });
}

export function persist(replica: Replica, host: Host): void {
  const { fence, configuration, role } = replica;
  const learns = role.kind === 'learner' ? role.learns : NO_GROW;
  const isOnward = role.kind === 'learner' && role.isOnward;
  writeHardState(replica, { fence, configuration, learns, ...(isOnward && { isOnward }) }, host);
  host.out.afterDurable(() => {
    if (replica.durableFence < fence) replica.durableFence = fence;
  });
}

/**
 * Stops everything that this replica does in its role. Requests that wait for log entries go on waiting, since those
 * entries may still be committed.
 */
function standStill(replica: Replica, host: Host): void {
  const { waiting } = replica.reads;
  for (let read = waiting.shift(); read !== undefined; read = waiting.shift())
    host.out.answer(read.ticket, TRYAGAIN);
  // Release blocked clients: another slave may become the owner and serve them in the meantime (W14).
  for (const waiter of waitersOf(replica)?.all ?? []) {
    waiter.blocked?.among.remove(waiter);
    host.out.answer(waiter.ticket, TRYAGAIN);
  }
  replica.hasCaughtUp ||= replica.role.kind === 'owner' && replica.role.phase === 'open';
  replica.role = atRest(replica.role);
  // Only an open partition is told to drop its hold, so a former owner would keep it for good (Y3).
  replica.prepared.hold = undefined;
  replica.electionState.candidacy = undefined;
  // Parked requests may be waiting for something that will no longer happen. Retry them, so that they are refused.
  host.released.add(replica);
}

function noteStepDown({ role, partition, traced }: Replica, host: Host): void {
  // The next owner may drop these entries, and their traces would then end with a much later commit.
  traced.length = 0;
  if (role.kind === 'owner') host.notifications?.stepDown(partition);
}

/** Adopts a configuration that this slave is a member of. */
export function adopt(replica: Replica, configuration: Configuration, host: Host): void {
  invariant(configuration.epoch >= replica.fence, 'an older configuration is never adopted');
  invariant(configuration.epoch > replica.configuration.epoch, 'a configuration is adopted once');
  invariant(
    configuration.members.some((member) => isSelf(member, host)),
    'only members adopt',
  );
  standStill(replica, host);
  const isAnew = isOfBefore(replica, configuration);
  if (isAnew) startAnew(replica, START, host);
  replica.fence = configuration.epoch;
  replica.configuration = configuration;
  replica.former = undefined;
  const { role } = replica;
  const isStillOwner = role.kind === 'owner' && !isAnew && configuration.ownerNonce === host.nonce;
  if (!(isStillOwner && isOwnerIn(configuration, host))) noteStepDown(replica, host);
  replica.role = isOwnerIn(configuration, host) ? newOwner(isStillOwner ? role : undefined) : newFollower();
  meetPeers(replica, host);
  dropHeld(replica);
  // Give the new owner time to be heard before standing for election.
  replica.electionState.quietUntil = after(host.now, host.leaseMs);
  persist(replica, host);
}

function meetPeers(replica: Replica, host: Host): void {
  const { members } = replica.configuration;
  replica.peers = peersOf(replica.configuration, host);
  replica.needed = (host.protocol.quorumOf?.(members.length) ?? members.length) - 1;
}

/** Whether the local data predates an operator's reset of the lost partition (a forfeit, N5). */
const isOfBefore = ({ log, table }: Replica, { since = NO_GROW }: Configuration): boolean =>
  log.end.epoch < since && (log.end.seq > 0 || table.count > 0 || isDirty(table));

const isOwnerIn = ({ members: [owner] }: Configuration, host: Host): boolean =>
  owner !== undefined && isSelf(owner, host);

const isSelf = (member: Member, { self }: Host): boolean =>
  member.slave === self.slave && member.store === self.store;

export function peersOf({ members }: Configuration, host: Host): Map<SlaveId, Progress> {
  invariant(
    new Set(members.map(({ slave }) => slave)).size === members.length,
    'members are different slaves',
  );
  return new Map(
    members
      .filter((member) => !isSelf(member, host))
      .map((member) => [member.slave, progressOf(member, host.now)]),
  );
}

/**
 * Adds the learner to the members (G2). The partition stays open. The other members' acknowledgements remain valid, but
 * their leases do not (P2).
 */
export function adoptLarger(replica: Replica, configuration: Configuration, host: Host): void {
  const { role } = replica;
  invariant(
    role.kind === 'owner' && role.phase === 'open' && configuration.epoch > replica.fence,
    'a grow is adopted by an open owner',
  );
  const before = replica.peers;
  role.grow = undefined;
  replica.fence = configuration.epoch;
  replica.configuration = configuration;
  meetPeers(replica, host);
  for (const [slave, progress] of replica.peers) progress.acked = before.get(slave)?.acked ?? 0;
  dropHeld(replica);
}

/** Writes the configuration that includes the new member to disk. `adoptLarger` puts it in force once it is durable. */
export function persistLarger(replica: Replica, configuration: Configuration, host: Host): void {
  writeHardState(replica, { fence: configuration.epoch, configuration, learns: NO_GROW }, host);
}

/** Fences a replica. `answer` runs when the fence is durable, with the end of the log and the leases given (F1). */
export function fence(
  replica: Replica,
  number: Epoch,
  host: Host,
  answer: (reply: FenceReply) => void,
): void {
  if (number > replica.fence) {
    standStill(replica, host);
    replica.fence = number;
    dropHeld(replica);
    persist(replica, host);
  }
  whenDurable(host, () => {
    // A duplicate fence may arrive after the resulting configuration has taken effect. Do not answer it: nobody waits
    // for the reply, and the log's end may not be durable, since this replica is accepting entries again.
    if (replica.fence !== number || !isFenced(replica) || learningOf(replica) !== undefined) return;
    replica.durable = replica.log.end.seq;
    const { partition, log, configuration, given } = replica;
    const end = { epoch: log.end.epoch, seq: log.end.seq };
    const leases = leasesGiven(replica, host.now);
    for (const [slave, until] of given) if (until <= host.now) given.delete(slave);
    const unknownLeasesMs = Math.max(0, after(host.startedAt, host.leaseMs) - host.now);
    answer({
      partition,
      end,
      adopted: configuration,
      leases,
      unknownLeasesMs,
      ...(replica.hasCaughtUp && { hasCaughtUp: true }),
    });
  });
}

/**
 * Leaves the partition, because a configuration without this slave has taken effect. A former member keeps its
 * committed data, so that a partial resync suffices if it returns (G4). So does a learner in a partial resync. An
 * incomplete snapshot is wiped (G5).
 */
export function release(replica: Replica, number: Epoch, host: Host): void {
  const isWhole = isMember(replica) || canResume(replica);
  if (isMember(replica)) replica.former = replica.configuration;
  standStill(replica, host);
  if (number > replica.fence) replica.fence = number;
  if (isWhole) {
    giveUpAll(replica, host);
    raiseFloor(replica);
    cutAfter(replica, replica.committed, host);
  }
  // A new member that has applied no entry yet has a snapshot, but no log position to resume from (G4).
  if (!isWhole || replica.table.applied.seq === 0) startAnew(replica, START, host);
  leaveConfiguration(replica);
  noteStepDown(replica, host);
  replica.role = { kind: 'absent', retiredAt: host.now };
  persist(replica, host);
}

/** Wipes what a former member has kept. */
export function discard(replica: Replica, host: Host): void {
  startAnew(replica, START, host);
  persist(replica, host);
}

/** Forgets the configuration and the peers, but keeps the fence and the record of granted leases. */
function leaveConfiguration(replica: Replica): void {
  replica.configuration = NEVER_FOUNDED;
  replica.peers = new Map();
  replica.needed = 0;
  replica.authorityUntil = NEVER;
}

const NO_GROW = epoch(0);

function giveUpAll(replica: Replica, host: Host): void {
  for (let first = replica.waiting.shift(); first !== undefined; first = replica.waiting.shift()) {
    host.out.answer(first.ticket, first.isLogged ? CHANGED_HANDS : TRYAGAIN);
  }
}

/**
 * Remembers the log's end for elections (R5). Call it before wiping or truncating entries that this slave may have
 * acknowledged as a member.
 */
function raiseFloor(replica: Replica): void {
  const { role, log, floor } = replica;
  if (role.kind !== 'learner' && comparePositions(log.end, floor) > 0)
    replica.floor = { epoch: log.end.epoch, seq: log.end.seq };
}

/** Wipes the partition here. Its log begins anew after `base`. */
function startAnew(replica: Replica, base: Position, host: Host): void {
  giveUpAll(replica, host);
  raiseFloor(replica);
  replica.table = afterWipe(replica.table, base);
  replica.clock = NEW_CLOCK;
  replica.former = undefined;
  const leftovers = [...replica.table.leftovers];
  host.out.afterDurable((later) => clearLeftovers(replica, leftovers, later));
  replica.log.reset(base);
  replica.prepared = new PreparedEffects();
  replica.durable = replica.committed = replica.committedTold = base.seq;
  replica.afterCheckpoint = undefined;
  host.out.logItems.push(encodeMark('reset', { partition: replica.partition, ...base }));
}

/** Becomes a learner that starts from nothing. Its log begins where the snapshot does. */
export function learn(replica: Replica, learning: Learning, base: Position, host: Host): void {
  standStill(replica, host);
  startAnew(replica, base, host);
  beLearner(replica, learning, host);
}

/** Becomes a learner in a partial resync, keeping the data from its time as a member. */
export function learnOnward(replica: Replica, learning: Learning, host: Host): void {
  invariant(canResume(replica), 'what a learner leads on from is whole');
  standStill(replica, host);
  raiseFloor(replica);
  // After a restart the log may go further than what is known to be committed here.
  cutAfter(replica, replica.table.applied.seq, host);
  beLearner(replica, learning, host);
}

function beLearner(replica: Replica, learning: Learning, host: Host): void {
  replica.former = undefined;
  leaveConfiguration(replica);
  // Raise the fence, so that a late announcement of an older configuration cannot make this slave a member again (N2).
  if (replica.fence < learning.base) replica.fence = learning.base;
  noteStepDown(replica, host);
  replica.role = { kind: 'learner', learns: learning.grow, isOnward: learning.isOnward, learning };
  persist(replica, host);
}

/** Restores a replica from its hard state after a restart. It serves nothing yet, and holds no lease. */
export function recallHardState(replica: Replica, hardState: HardState, host: Host): void {
  replica.fence = replica.durableFence = epoch(hardState.fence);
  replica.configuration = hardState.configuration;
  replica.role = recalledRole(hardState, host);
  replica.floor = hardState.floor ?? START;
  replica.former = hardState.former;
  const { replaced: members, configuration } = hardState;
  if (members !== undefined)
    replica.electionState.replaced = { epoch: configuration.epoch, members, at: host.now, isOver: false };
  if (isMember(replica)) meetPeers(replica, host);
  replica.authorityUntil = NEVER;
}

function recalledRole({ configuration, learns, isOnward }: HardState, host: Host): Role {
  if (isOwnerIn(configuration, host)) return newOwner();
  if (configuration.members.some((member) => isSelf(member, host))) return newFollower();
  if (learns === 0) return NEVER_MEMBER;
  return { kind: 'learner', learns: epoch(learns), isOnward: isOnward === true, learning: undefined };
}
