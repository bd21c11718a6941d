/**
 * Two-phase replication: all members vote before a write, and each answers strong reads (`replication/reads.ts`).
 *
 *     owner ── vote-request ──► every follower       first phase: unless all say yes, nothing has happened (`voting.ts`)
 *           ◄── vote ──────────
 *           ── entry ─────────► every follower       second phase: as with `successor`
 *           ◄── held durably ──
 *           ── committed ─────► every follower       at once, so that the followers seldom need to ask
 *
 * The second phase is the default protocol, `successor`: a write is committed once all members hold it durably.
 *
 * A vote need not be durable, because only the log entry commits a member to a write. A member that has crashed is
 * resynced before it accepts new entries.
 */
import { settleOwner, tellCommitted } from '../../replication/owner.ts';
import { answerReads, mayReadStrongly, CraqReads } from '../../replication/reads.ts';
import type { Host, Replica, ReplicationProtocol } from '../../replication/replica.ts';
import { successor } from '../successor.ts';
import { remindVoters, voting } from './voting.ts';

/** For a strong read, a follower asks the owner what is committed, since the owner knows that first. */
const strongReads = new CraqReads(({ members }) => members[0]?.slave);

function commitHeld(replica: Replica, host: Host): void {
  settleOwner(replica, host);
  tellCommitted(replica, replica.peers.values(), host);
  // Reads that have met an expired key wait for its removal to be committed.
  answerReads(replica, host);
}

export const twoPhase: ReplicationProtocol = {
  ...successor,

  onStored(replica, taken, host) {
    if (taken === undefined) commitHeld(replica, host);
    else successor.onStored(replica, taken, host);
  },

  onAcked: (replica, _, host) => commitHeld(replica, host),

  onTick(replica, host) {
    successor.onTick(replica, host);
    strongReads.onTick(replica, host);
    remindVoters(replica, host);
  },

  mayReadFollower: mayReadStrongly,

  strongReads,

  voting,
};
