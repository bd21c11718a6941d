/**
 * Elections: the members of a partition choose its owner themselves, after Raft (Ongaro, 2014).
 *
 *     no owner is heard ─► "would you support me?" ─► a majority would ─► "support me!" ─► a majority does ─► owner
 *
 * An epoch is Raft's term, a replica's fence is its current term, and to "support" a candidate is to vote for it. A
 * vote simply raises the fence, so that the member refuses all older epochs. The winner makes itself the owner of a new
 * configuration, and syncs the other members as any new owner does (`replication/owner.ts`).
 *
 * Membership changes and leadership transfers also use elections (`members.ts`).
 *
 * Invariants
 *   1. A member votes for one candidate per epoch, and sends its vote only once that is durable (R1).
 *   2. A member does not vote while its lease to the owner runs, unless that owner has stepped down (R2, R10).
 *   3. A member votes only for a candidate whose log goes at least as far as its own ever has (R1, R5).
 */
import { type Epoch, epoch, type SlaveId } from '../../../common/ids.ts';
import { hash32 } from '../../../common/util/hash.ts';
import { after, FOREVER, type Instant, later } from '../../../common/time.ts';
import { type Configuration, historyOf, type Member, sameMember } from '../../../common/view.ts';
import { comparePositions, type Position } from '../../log/position.ts';
import type { CandidacyItem, SupportItem } from '../../peers/messages.ts';
import { majorityOf } from '../../replication/majority.ts';
import { adopt, fence, persist } from '../../replication/hard-state.ts';
import { takeOffice } from '../../replication/owner.ts';
import {
  boundTo,
  clockOf,
  hearStamp,
  type Host,
  isAuthority,
  isFenced,
  isMember,
  type Replica,
} from '../../replication/replica.ts';
import type { Grow } from '../../replication/role.ts';
import type { Candidacy, Replaced } from '../../replication/election-state.ts';

/** Voters that have not answered are asked again after this fraction of a lease time. */
const ASK_AGAIN_SHARE = 1 / 4;

/**
 * A partition's owner (its Raft leader) steps down when it cannot reach a majority (R11). A member counts as
 * unreachable once it has left `UNANSWERED_MAX` consecutive lease requests unanswered, and has been silent for
 * `UNHEARD_LEASES` lease durations.
 */
const UNANSWERED_MAX = 9;
const UNHEARD_LEASES = 3;

const NOBODY = epoch(0);

export const noop = (): void => undefined;

/** The first epoch above all that this member has heard of. */
export const epochAfter = ({ fence: fenced, electionState }: Replica): Epoch =>
  epoch(Math.max(fenced, electionState.highest) + 1);

/** Reserves and returns `epochAfter`, so that this replica never uses it twice. */
export function nextEpoch(replica: Replica): Epoch {
  const { electionState } = replica;
  electionState.highest = epochAfter(replica);
  return electionState.highest;
}

const isServing = ({ role }: Replica): boolean => role.kind === 'owner' && role.phase !== 'closed';

export function dueAt(replica: Replica, host: Host): Instant {
  if (!isMember(replica) || isServing(replica)) return FOREVER;
  const { candidacy } = replica.electionState;
  return candidacy === undefined
    ? standsFrom(replica, host)
    : after(candidacy.askedAt, ASK_AGAIN_SHARE * host.leaseMs);
}

/** When this member starts an election, unless it hears from an owner first. */
function standsFrom(replica: Replica, host: Host): Instant {
  const { given, electionState, partition, configuration, fence: fenced } = replica;
  const { now, leaseMs, startedAt, self } = host;
  let quiet = later(electionState.quietUntil, after(startedAt, leaseMs));
  for (const until of given.values()) quiet = later(quiet, until);
  const [owner = self, ...replicas] = configuration.members;
  quiet = host.busy.silenceEnd(quiet, self.slave, owner.slave);
  if (now < quiet) return quiet;
  const place = Math.max(
    0,
    replicas.findIndex(({ slave }) => slave === self.slave),
  );
  const chance = hash32(`${partition} ${fenced} ${self.slave}`) / 2 ** 32;
  // A member with a health problem, such as a slow disk, lets all others stand first (U4).
  const turn = host.isSick ? place + configuration.members.length : place;
  return after(quiet, (turn + chance) * host.limits.staggerShare * leaseMs);
}

/** Handles election timeouts. Call it periodically. */
export function look(replica: Replica, host: Host): void {
  if (isServing(replica)) {
    restoreList(replica, host);
    listenToOthers(replica, host);
    return;
  }
  if (!isMember(replica) || host.now < dueAt(replica, host)) return;
  const { candidacy } = replica.electionState;
  if (candidacy === undefined) return tryOut(replica, host);
  if (host.now >= after(candidacy.since, host.leaseMs)) {
    replica.electionState.candidacy = undefined;
    replica.electionState.quietUntil = host.now;
  } else ask(replica, candidacy, host);
}

/**
 * Reverts to the previous member list if the owner cannot get a quorum of the new list, as when a member has died. Only
 * the owner may revert, since only it knows that no client was served under the new list.
 */
function restoreList(replica: Replica, host: Host): void {
  const { configuration, role } = replica;
  const replaced = replacedBy(replica);
  if (replaced === undefined || role.kind !== 'owner' || role.phase === 'open') return;
  if (host.now < after(replaced.at, host.leaseMs)) return;
  const { members } = replaced;
  stand(replica, { members, voters: members, released: configuration.epoch, grow: undefined }, host);
}

/** The previous member list, if it is still in force because this owner has not yet served under the new list. */
const replacedBy = ({ electionState: { replaced }, configuration }: Replica): Replaced | undefined =>
  replaced?.epoch === configuration.epoch && !replaced.isOver ? replaced : undefined;

/**
 * Makes the new member list final. This must be durable before the owner serves clients, so that it cannot go back to
 * the old list after a restart.
 */
export function keepList(replica: Replica, host: Host, then: (host: Host) => void): void {
  const replaced = replacedBy(replica);
  if (replaced === undefined) return;
  replaced.isOver = true;
  persist(replica, host);
  host.out.afterDurable((later) => {
    if (replica.electionState.replaced !== replaced) return;
    replica.electionState.replaced = undefined;
    then(later);
  });
}

/** Steps down if too few members answer, so that this owner does not keep them from electing another (R11). */
function listenToOthers(replica: Replica, host: Host): void {
  const { peers, needed } = replica;
  const { now, busy, self, leaseMs } = host;
  let heard = 0;
  for (const slave of peers.keys()) {
    const silence = host.unanswered.get(slave);
    if (silence === undefined || silence.count < UNANSWERED_MAX) heard += 1;
    else if (now < busy.silenceEnd(after(silence.since, UNHEARD_LEASES * leaseMs), self.slave, slave))
      heard += 1;
  }
  if (heard < needed && !isFenced(replica)) fence(replica, nextEpoch(replica), host, noop);
}

/** Starts a pre-vote, which changes nothing if it fails (R4). */
function tryOut(replica: Replica, host: Host): void {
  const members = ownerFirst(replacedBy(replica) ?? replica.configuration, host.self.slave);
  const proposal = { members, voters: members, released: NOBODY, grow: undefined };
  begin(replica, { epoch: epochAfter(replica), isTrial: true, ...proposal }, host);
  count(replica, host.self.slave, host);
}

export const ownerFirst = (
  { members }: Pick<Configuration, 'members'>,
  slave: SlaveId,
): readonly Member[] => [
  ...members.filter((member) => member.slave === slave),
  ...members.filter((member) => member.slave !== slave),
];

/** Asks the others to support this member, under a new epoch and with these members. */
export function stand(
  replica: Replica,
  proposal: Pick<Candidacy, 'members' | 'voters' | 'released' | 'grow'>,
  host: Host,
): void {
  const number = nextEpoch(replica);
  const { slave } = host.self;
  fence(replica, number, host, () => {
    const { candidacy } = replica.electionState;
    if (candidacy?.epoch === number && !candidacy.isTrial) count(replica, slave, host);
  });
  replica.electionState.supported = { epoch: number, slave };
  begin(replica, { epoch: number, isTrial: false, ...proposal }, host);
}

function begin(
  replica: Replica,
  proposal: Omit<Candidacy, 'supporters' | 'since' | 'askedAt'>,
  host: Host,
): void {
  const { now } = host;
  const candidacy = { ...proposal, supporters: new Set<SlaveId>(), since: now, askedAt: now };
  replica.electionState.candidacy = candidacy;
  ask(replica, candidacy, host);
}

function ask(replica: Replica, candidacy: Candidacy, host: Host): void {
  const { partition, log, configuration } = replica;
  const { epoch: number, isTrial, released, voters, supporters, grow } = candidacy;
  // Skip a listed member that is being rebuilt as a learner, since it has lost its data. Its vote would not count, and
  // voting would interrupt its copy.
  const learner = grow?.learner.member.slave;
  candidacy.askedAt = host.now;
  const end = since(log.end, configuration);
  for (const { slave } of voters)
    if (slave !== host.self.slave && slave !== learner && !supporters.has(slave))
      host.out.candidacy(slave, { partition, epoch: number, isTrial, released, end });
}

/**
 * The log position to compare in elections. A log from before an operator's reset of the partition (a forfeit) counts
 * as empty, so any later entry outranks it (N5).
 */
const since = ({ epoch: last, seq }: Position, { since: beginning = NOBODY }: Configuration): Position =>
  last < beginning ? { epoch: beginning, seq: 0 } : { epoch: last, seq };

export function onCandidacy(replica: Replica, from: SlaveId, item: CandidacyItem, host: Host): void {
  const { epoch: number, isTrial } = item;
  const isGiven = maySupport(replica, from, item, host);
  if (!isGiven || isTrial) return answer(replica, from, { ...item, isGiven }, host);
  const { electionState } = replica;
  electionState.supported = { epoch: number, slave: from };
  electionState.quietUntil = after(host.now, host.leaseMs);
  fence(replica, number, host, () => {
    answer(replica, from, { ...item, isGiven }, host);
  });
}

function maySupport(replica: Replica, from: SlaveId, item: CandidacyItem, host: Host): boolean {
  const { fence: fenced, electionState, log, floor, configuration } = replica;
  const { supported } = electionState;
  const isRepeated = item.epoch === fenced && supported?.epoch === fenced && supported.slave === from;
  const isNew = item.epoch > fenced || isRepeated;
  const isWhole =
    comparePositions(item.end, since(log.end, configuration)) >= 0 &&
    comparePositions(item.end, since(floor, configuration)) >= 0;
  return isNew && isWhole && !isBound(replica, from, item.released, host);
}

/** Whether a lease granted to the current owner keeps this member from voting for `to` (R2). */
function isBound(replica: Replica, to: SlaveId, released: Epoch, host: Host): boolean {
  const { configuration, given } = replica;
  const { now, startedAt, leaseMs } = host;
  if (released > 0 && configuration.epoch === released) return false;
  // For one lease time after a restart, a member does not know whom it has given leases (R3).
  if (isAuthority(replica, now) || now < after(startedAt, leaseMs)) return true;
  for (const [slave, until] of given) if (slave !== to && until > now) return true;
  return false;
}

type VoteReply = Pick<SupportItem, 'epoch' | 'isTrial' | 'isGiven'>;

function answer(
  replica: Replica,
  to: SlaveId,
  { epoch: number, isTrial, isGiven }: VoteReply,
  host: Host,
): void {
  const { partition } = replica;
  const stamp = clockOf(replica, host.now);
  host.out.support(to, { partition, epoch: number, isTrial, isGiven, highest: boundTo(replica), stamp });
}

/** Tells the sender that this member is fenced at a newer epoch, which explains why it accepts no entries (R12). */
export function refuse(replica: Replica, to: SlaveId, number: Epoch, host: Host): void {
  answer(replica, to, { epoch: number, isTrial: false, isGiven: false }, host);
}

export function onSupport(replica: Replica, from: Member, item: SupportItem, host: Host): void {
  const { electionState, configuration } = replica;
  electionState.highest = epoch(Math.max(electionState.highest, item.highest));
  const { candidacy } = electionState;
  if (candidacy?.epoch === item.epoch && candidacy.isTrial === item.isTrial)
    return onReply(replica, candidacy, { from, item }, host);
  // A member that is fenced at a newer epoch cannot follow this owner, so get re-elected under a still newer epoch.
  const isOutranked = item.epoch === configuration.epoch && item.highest > configuration.epoch;
  if (isOutranked && !item.isGiven && isServing(replica) && !isFenced(replica))
    renew(replica, configuration.members, host);
}

interface Answered {
  readonly from: Member;
  readonly item: SupportItem;
}

function onReply(replica: Replica, { voters }: Candidacy, { from, item }: Answered, host: Host): void {
  // Ignore a slave with the right id but a different store (N3).
  if (!voters.some((voter) => sameMember(voter, from))) return;
  if (item.isGiven) {
    hearStamp(replica, item.stamp, host.now);
    count(replica, from.slave, host);
  } else if (item.isTrial && item.highest >= item.epoch) tryOut(replica, host);
}

/** Starts the current owner's re-election, with these members. */
export function renew(replica: Replica, members: readonly Member[], host: Host, grow?: Grow): void {
  const { epoch: released, members: voters } = replica.configuration;
  stand(replica, { members, voters, released, grow }, host);
}

function count(replica: Replica, supporter: SlaveId, host: Host): void {
  const { configuration, electionState } = replica;
  const { candidacy } = electionState;
  if (candidacy === undefined) return;
  const { supporters, isTrial, members, voters, released, grow } = candidacy;
  supporters.add(supporter);
  if (supporters.size < majorityOf(voters.length)) return;
  if (isTrial) {
    electionState.candidacy = undefined;
    // This member may have granted the owner a new lease during the pre-vote (R2).
    if (!isBound(replica, host.self.slave, released, host))
      stand(replica, { members, voters, released, grow }, host);
    return;
  }
  const { epoch: number } = candidacy;
  const isOther = members.length !== voters.length;
  electionState.replaced = isOther
    ? { epoch: number, members: voters, at: host.now, isOver: false }
    : undefined;
  adopt(replica, { epoch: number, members, ownerNonce: host.nonce, ...historyOf(configuration) }, host);
  if (replica.role.kind === 'owner') replica.role.grow = grow;
  takeOffice(replica, host);
}
