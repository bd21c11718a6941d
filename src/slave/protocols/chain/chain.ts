/**
 * Chain replication (van Renesse and Schneider, OSDI 2004), with strong reads at every node (`replication/reads.ts`).
 *
 *     client ─► HEAD ── entry ──► replica ── entry ──► TAIL
 *                    ◄── held ──        ◄── held ──
 *
 * The chain is the partition's member list in order, with the owner as head. A node forwards only entries that it has
 * stored durably, so an entry that is durable at the tail is durable everywhere, and thus committed. The tail's
 * acknowledgement travels back up and commits the entry at each node, finally at the head, which answers the client.
 *
 * The unacknowledged entries (*Sent* in the paper) are those between the next node's `acked` and `sent`. They are never
 * dropped; if there are too many, clients wait (`requests.ts`). When a node's successor is new or returns, the node
 * asks where the successor's log ends, and sends from there.
 *
 * Invariants
 *   1. Everything in the log of an in-sync replica is held durably by every node before it.
 *   2. A node acknowledges only entries that are durable on itself and on every later node.
 */
import type { SlaveId } from '../../../common/ids.ts';
import type { Configuration } from '../../../common/view.ts';
import { advance } from '../../replication/history.ts';
import { bringUpToDate, heldUpTo, probe, settleOwner, tellCommitted } from '../../replication/owner.ts';
import type { Progress } from '../../replication/progress.ts';
import { answerReads, mayReadStrongly, CraqReads } from '../../replication/reads.ts';
import { type Host, isOpen, type Replica, type ReplicationProtocol } from '../../replication/replica.ts';
import { NO_ECHO } from '../../replication/leases.ts';

const NOBODY: readonly Progress[] = [];

const placeOf = ({ members }: Configuration, slave: SlaveId): number =>
  members.findIndex((member) => member.slave === slave);

const sourceOf = (configuration: Configuration, slave: SlaveId): SlaveId | undefined =>
  configuration.members[placeOf(configuration, slave) - 1]?.slave;

function sinksOf({ configuration, peers }: Replica, { self }: Host): readonly Progress[] {
  const next = configuration.members[placeOf(configuration, self.slave) + 1];
  const progress = next && peers.get(next.slave);
  return progress === undefined ? NOBODY : [progress];
}

/** Sends the next node everything that is durable here and has not been sent yet. */
function pass(replica: Replica, host: Host): void {
  const { partition, configuration, log, durable, committed } = replica;
  const { epoch } = configuration;
  for (const progress of sinksOf(replica, host)) {
    if (progress.state === 'probing') {
      if (progress.probedAt < 0) probe(replica, progress, host);
      else bringUpToDate(replica, host);
      continue;
    }
    // Restart the silence timer of a node that had nothing to acknowledge until now.
    if (progress.acked >= progress.sent) progress.probedAt = host.now;
    for (let entry = log.entryAt(progress.sent + 1); entry && entry.seq <= durable;) {
      host.out.append(progress.member.slave, host.now, { partition, epoch, committed, entry });
      progress.sent = entry.seq;
      entry = log.entryAt(entry.seq + 1);
    }
  }
}

/** Commits the entries that this node and all later nodes hold, and acknowledges them to the previous node. */
function commitHeld(replica: Replica, host: Host): void {
  if (replica.role.kind === 'owner') settleOwner(replica, host);
  else {
    advance(replica, heldUpTo(replica, host), host);
    acknowledge(replica, host);
  }
  answerReads(replica, host);
}

function acknowledge(replica: Replica, host: Host): void {
  const { partition, configuration, committed: seq } = replica;
  const source = sourceOf(configuration, host.self.slave);
  if (source === undefined || replica.committedTold === seq) return;
  replica.committedTold = seq;
  host.out.ack(source, { partition, epoch: configuration.epoch, seq, echo: NO_ECHO, isGap: false });
}

/** The tail is the first to know what is committed. */
const strongReads = new CraqReads(({ members }) => members.at(-1)?.slave);

export const chain: ReplicationProtocol = {
  sourceOf,
  sinksOf,
  sendableOf: ({ durable }) => durable,
  onProposed: () => undefined,

  onStored(replica, _, host) {
    // A new owner first syncs all members to the most up-to-date log. Normal forwarding begins only afterwards, when it
    // serves clients.
    if (replica.role.kind === 'follower' || isOpen(replica)) pass(replica, host);
    commitHeld(replica, host);
  },

  onAcked: (replica, _, host) => commitHeld(replica, host),

  onTick(replica, host) {
    tellCommitted(replica, NOBODY, host);
    strongReads.onTick(replica, host);
  },

  mayReadFollower: mayReadStrongly,

  strongReads,
};
