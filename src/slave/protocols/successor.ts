/**
 * `successor` replication: Piazza's primary-backup protocol, based on PacificA (Lin et al., 2008).
 *
 *     owner ── entry, while its own disk still writes ──► every follower
 *           ◄── held durably ────────────────────────────
 *           ── committed, with the next entry ──────────►
 *
 * A write takes one round trip, however many replicas there are. Only the owner knows at once what is committed, so it
 * alone serves linearizable reads. Followers lag slightly, and serve only clients that accept stale reads (READONLY).
 */
import { settleOwner, tellCommitted } from '../replication/owner.ts';
import { giveAgain, NO_ECHO } from '../replication/leases.ts';
import type { Progress } from '../replication/progress.ts';
import { mayReadFollower, type ReplicationProtocol } from '../replication/replica.ts';

const NOBODY: readonly Progress[] = [];

export const successor: ReplicationProtocol = {
  sourceOf({ members: [owner] }, slave) {
    return owner?.slave === slave ? undefined : owner?.slave;
  },

  sinksOf: ({ role, peers }) => (role.kind === 'owner' ? peers.values() : NOBODY),

  sendableOf: ({ log }) => log.end.seq,

  onProposed(replica, item, host) {
    for (const { member, state } of replica.peers.values()) {
      if (state === 'streaming') host.out.append(member.slave, host.now, item);
    }
  },

  onStored(replica, taken, host) {
    if (taken === undefined) return settleOwner(replica, host);
    const { partition, configuration, durable: seq } = replica;
    const { from, sentAt } = taken;
    const echo = giveAgain(replica, from, host) ? sentAt : NO_ECHO;
    host.out.ack(from, { partition, epoch: configuration.epoch, seq, echo, isGap: false });
  },

  onAcked: (replica, _, host) => settleOwner(replica, host),

  onTick(replica, host) {
    tellCommitted(replica, replica.peers.values(), host);
  },

  mayReadFollower,
};
