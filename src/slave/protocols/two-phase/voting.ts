/**
 * The vote before each write: unless all members agree, nothing is logged.
 *
 *     writes wait ─► owner ── vote-request ──► every member
 *                          ◄── yes │ no space │ veto ──
 *                    all have voted: the writes are evaluated and logged, or refused
 *
 * One ballot covers all writes that arrived before the owner requested it. Writes that arrive later share the next
 * ballot. Since nothing is logged before the vote, an abort is always definite and leaves nothing to undo.
 *
 * A vote is valid for one ballot number and one epoch. When a member joins or leaves, the epoch changes, and all
 * members are asked again. Messages may be lost, so missing votes are requested again under the same number, which
 * keeps late votes valid.
 *
 * Invariant: an owner logs a client's write only after each member has said yes to a request that was sent after the
 * write came.
 */
import type { SlaveId } from '../../../common/ids.ts';
import { after } from '../../../common/time.ts';
import type { Vote } from '../../peers/messages.ts';
import type { Voting } from '../../replication/protocol.ts';
import { type Host, isFenced, isMember, type Replica } from '../../replication/replica.ts';
import type { Ballot, Owner } from '../../replication/role.ts';

const REMIND_EVERY_MS = 50;

/** This slave's vote on writes. */
const ownVote = ({ isVetoing, isLowOnSpace }: Host): Vote =>
  isVetoing ? 'veto' : isLowOnSpace ? 'no-space' : 'yes';

const isComplete = ({ votes }: Ballot, { peers }: Replica): boolean => votes.size > peers.size;

function ask(replica: Replica, role: Owner, host: Host): Ballot {
  const { configuration, peers } = replica;
  const number = (role.ballot?.number ?? 0) + 1;
  const votes = new Map<SlaveId, Vote>([[host.self.slave, ownVote(host)]]);
  const ballot = { epoch: configuration.epoch, number, askedAt: host.now, remindedAt: host.now, votes };
  role.ballot = ballot;
  for (const peer of peers.keys()) request(replica, ballot, peer, host);
  return ballot;
}

function request({ partition }: Replica, { epoch, number }: Ballot, from: SlaveId, host: Host): void {
  host.out.voteRequest(from, { partition, epoch, number });
}

/** The current or most recent ballot, if it belongs to the current epoch. */
function ballotOf({ role, configuration }: Replica): Ballot | undefined {
  const ballot = role.kind === 'owner' ? role.ballot : undefined;
  return ballot?.epoch === configuration.epoch ? ballot : undefined;
}

/** To be called on each tick. */
export function remindVoters(replica: Replica, host: Host): void {
  if (!voting.isUnderWay(replica)) return;
  const ballot = ballotOf(replica);
  // The members have changed. Retry the waiting writes, which starts a new vote.
  if (ballot === undefined) return void host.released.add(replica);
  if (host.now < after(ballot.remindedAt, REMIND_EVERY_MS)) return;
  ballot.remindedAt = host.now;
  for (const peer of replica.peers.keys()) if (!ballot.votes.has(peer)) request(replica, ballot, peer, host);
}

export const voting: Voting<Replica, Host> = {
  outcomeFor(replica, since, host) {
    const { role } = replica;
    if (role.kind !== 'owner') return undefined;
    const last = ballotOf(replica);
    const mustAsk = last === undefined || (isComplete(last, replica) && last.askedAt < since);
    const ballot = mustAsk ? ask(replica, role, host) : last;
    return ballot.askedAt >= since && isComplete(ballot, replica) ? ballot : undefined;
  },

  isUnderWay(replica) {
    const { role } = replica;
    if (role.kind !== 'owner' || role.ballot === undefined) return false;
    const ballot = ballotOf(replica);
    return ballot === undefined || !isComplete(ballot, replica);
  },

  onRequest(replica, from, { partition, epoch, number }, host) {
    const { configuration } = replica;
    const isAsked = isMember(replica) && !isFenced(replica) && configuration.epoch === epoch;
    if (!isAsked || configuration.members[0]?.slave !== from) return;
    host.out.vote(from, { partition, epoch, number, vote: ownVote(host) });
  },

  onVote(replica, from, { epoch, number, vote }, host) {
    const ballot = ballotOf(replica);
    if (ballot?.number !== number || ballot.epoch !== epoch) return;
    // If a member was asked twice and voted differently, its objection stands.
    if (!ballot.votes.has(from) || vote !== 'yes') ballot.votes.set(from, vote);
    if (isComplete(ballot, replica)) host.released.add(replica);
  },
};
