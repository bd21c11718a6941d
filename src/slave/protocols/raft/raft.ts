/**
 * Raft (Ongaro and Ousterhout, 2014): a majority is enough, for a write as for an election.
 *
 *     owner ── entry, while its own disk still writes ──► every follower
 *           ◄── held durably ────────────────────────────  a majority is enough, whichever it is
 *           ── committed, with the next entry ──────────►
 *
 * The owner is Raft's leader, and an epoch is a term. A slow or dead follower causes no delay, and the members replace
 * a dead owner without the coordination server. The log, its transport, and a new owner's syncing of the followers are
 * shared with the primary-backup protocol (`../successor.ts`).
 *
 * An elected owner begins its epoch with a no-op entry. It knows how far the log is committed only once a majority
 * holds that entry (R8).
 */
import { after, sooner } from '../../../common/time.ts';
import { encodeProposals } from '../../log/entry.ts';
import { advance } from '../../replication/history.ts';
import { majorityOf, nthHighest } from '../../replication/majority.ts';
import { append, onDurable, open, tellCommitted } from '../../replication/owner.ts';
import type { Elections } from '../../replication/protocol.ts';
import { type Host, type Replica, type ReplicationProtocol, stampNow } from '../../replication/replica.ts';
import { successor } from '../successor.ts';
import * as voters from './elections.ts';
import * as members from './members.ts';
import { noteArrived, stream } from './streaming.ts';

/** Logs the entry with which this owner's epoch begins. */
function onElected(replica: Replica, host: Host): void {
  const { partition, log, configuration, role } = replica;
  const { epoch: previousEpoch, seq: last } = log.end;
  const stamp = stampNow(replica, host);
  if (role.kind === 'owner' && previousEpoch < configuration.epoch) {
    const before = { epoch: previousEpoch, seq: last };
    role.elected = { epoch: configuration.epoch, opening: { before, stamp } };
  }
  const proposal = {
    partition,
    epoch: configuration.epoch,
    seq: last + 1,
    previousEpoch,
    stamp,
    effects: [],
  };
  for (const entry of encodeProposals([proposal])) {
    host.out.logItems.push(entry.buffer);
    append(replica, entry, host);
    host.out.afterDurable((later) => {
      onDurable(replica, entry, later);
    });
  }
}

/** Commits the entries that a majority holds durably. */
function commitHeld(replica: Replica, host: Host): void {
  const { role, log, peers, durable, needed, configuration } = replica;
  if (role.kind !== 'owner' || role.phase === 'closed') return;
  const held = nthHighest([durable, ...Array.from(peers.values(), ({ acked }) => acked)], needed + 1);
  // An entry of an older epoch may be replaced even if a majority holds it, unless a newer one follows it (R8).
  if (log.epochAt(held) !== configuration.epoch) return;
  if (replica.electionState.replaced?.epoch === configuration.epoch)
    return voters.keepList(replica, host, (later) => {
      commitHeld(replica, later);
    });
  if (role.phase === 'catching-up') open(replica, role, host);
  // A checkpoint cannot start while the commit position is ahead of this leader's own disk (`durable`). So when a
  // checkpoint is urgently needed to free memory (`holdsMuch`), do not commit past that point.
  else advance(replica, host.holdsMuch ? Math.min(held, durable) : held, host);
  members.transferLeadership(replica, host);
}

const elections: Elections<Replica, Host> = {
  dueAt(replica, host) {
    const { role } = replica;
    const handsOver = role.kind === 'owner' && role.heir !== undefined;
    const due = voters.dueAt(replica, host);
    return handsOver ? sooner(due, after(host.now, 20)) : due;
  },
  look(replica, host) {
    voters.look(replica, host);
    members.transferLeadership(replica, host);
  },
  onElected,
  onCandidacy: voters.onCandidacy,
  onSupport: voters.onSupport,
  onTakeOver: members.onTakeOver,
  refuse: voters.refuse,
  onMembersRequest: members.onMembersRequest,
  admit: members.admit,
};

export const raft: ReplicationProtocol = {
  ...successor,

  quorumOf: majorityOf,

  onStored(replica, taken, host) {
    if (taken === undefined) commitHeld(replica, host);
    else successor.onStored(replica, taken, host);
  },

  onProposed(replica, _, host) {
    for (const progress of replica.peers.values()) stream(replica, progress, host);
  },

  onAcked(replica, progress, host) {
    noteArrived(progress);
    stream(replica, progress, host);
    commitHeld(replica, host);
  },

  onTick(replica, host) {
    // Send the commit position only to followers that are in sync. The others get it once they have caught up.
    const inSync = [...replica.peers.values()].filter(({ state }) => state === 'streaming');
    tellCommitted(replica, inSync, host);
  },

  elections,
};
