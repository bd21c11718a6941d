/**
 * The receiving side of adding a replica (a "grow"). The new replica, or learner, receives a snapshot and, in parallel,
 * the log. A former member may need only the log since it left.
 *
 * Each snapshot part carries the commit position at which it was read. The learner accepts a part only if it has not
 * applied entries beyond that position; otherwise an older value could replace a newer one. It acknowledges a part once
 * the part is durable in the table store (G5), and only then is the next part sent. Until the owner adds it to the
 * members, a learner grants no leases and serves no clients.
 */
import type { SlaveId } from '../../common/ids.ts';
import type { CopyPart, PeerMessage } from '../peers/messages.ts';
import { learn, learnOnward } from '../replication/hard-state.ts';
import { samePosition } from '../log/position.ts';
import { checkpointNow } from '../replication/checkpointer.ts';
import {
  boundTo,
  canResume,
  hearStamp,
  type Host,
  isMember,
  learningOf,
  type Replica,
  whenDurable,
} from '../replication/replica.ts';
import type { Learning } from '../replication/role.ts';
import { takeIn } from '../tables/tables.ts';
import type { Member } from '../../common/view.ts';

type Begin = PeerMessage & { readonly kind: 'copy-begin' };

export function onCopyBegin(replica: Replica, owner: Member, begin: Begin, host: Host): void {
  const { configuration } = replica;
  const learning = learningOf(replica);
  if (learning !== undefined && isRepeated(begin, learning)) {
    if (learning.next === 0) sayState(replica, host);
    return;
  }
  // As a member of a configuration at least as new, this slave has everything that it would be sent.
  const hasIt = isMember(replica) && configuration.epoch >= begin.epoch;
  if (hasIt) return;
  if (begin.grow > boundTo(replica)) return startLesson(replica, owner, begin, host);
  // The message is stale if the same owner has since begun a later copy, under the same epoch or a newer one.
  const isLate =
    begin.grow > replica.fence && learning?.owner.slave === owner.slave && begin.epoch <= learning.base;
  if (!isLate) host.protocol.elections?.refuse(replica, owner.slave, begin.epoch, host);
}

/**
 * Whether a `copy-begin` is a duplicate. `grow` is the id of the copy. Epochs are compared too, since a re-elected
 * owner may reuse an id.
 */
const isRepeated = ({ grow, epoch }: Begin, learning: Learning): boolean =>
  grow === learning.grow && epoch <= learning.base;

function startLesson(replica: Replica, owner: Member, begin: Begin, host: Host): void {
  // A damaged slave cannot store a copy (K2).
  if (host.damage !== undefined) return;
  const { mode, base, epoch, grow } = begin;
  const lesson = { grow, base: epoch, owner, next: 0, begin: base };
  if (mode === 'onward' && samePosition(base, replica.table.applied) && canResume(replica))
    return leadOn(replica, { ...lesson, isOnward: true, saved: -1 }, host);
  // The owner may want a partial resync from a position that this slave offered earlier, but no longer has. Offer the
  // current position.
  if (mode === 'onward' || (mode === 'ask' && canResume(replica))) return offer(replica, owner, begin, host);
  learn(replica, { ...lesson, isOnward: false, saved: 0 }, base, host);
  sayState(replica, host);
}

/**
 * Offers a partial resync, by sending the log position that this former member has applied. The owner checks whether
 * its log can continue from there (G4).
 */
function offer(replica: Replica, owner: Member, { partition, epoch, grow }: Begin, host: Host): void {
  host.out.send(owner.slave, { kind: 'copy-offer', partition, epoch, grow, has: replica.table.applied });
}

/**
 * Begins a partial resync on top of this former member's data. That data is checkpointed first, because after a restart
 * a learner without a stored table is treated as empty.
 */
function leadOn(replica: Replica, learning: Learning, host: Host): void {
  learnOnward(replica, learning, host);
  checkpointNow(replica, host, (later) => {
    learning.saved = 0;
    sayState(replica, later);
  });
}

/** Reports how many snapshot parts the learner has stored, once they are durable. */
function sayState(replica: Replica, host: Host): void {
  const learning = learningOf(replica);
  const { partition } = replica;
  if (learning === undefined || learning.saved < 0) return;
  const { grow, base: epoch, owner, saved: next, isOnward, begin } = learning;
  whenDurable(host, (later) => {
    if (learningOf(replica)?.grow !== grow) return;
    later.out.send(owner.slave, { kind: 'copy-state', partition, epoch, grow, next, isOnward, base: begin });
  });
}

export function onCopyPart(replica: Replica, from: SlaveId, part: CopyPart, host: Host): void {
  const learning = learningOf(replica);
  const { table } = replica;
  if (learning?.grow !== part.grow || learning.owner.slave !== from) return;
  // The previous part is still being written, and will be acknowledged when it is durable.
  if (learning.saved < learning.next) return;
  if (part.number !== learning.next || part.committed < table.applied.seq) return sayState(replica, host);
  hearStamp(replica, part.stamp, host.now);
  takeIn(table, part, host.cache);
  learning.next += 1;
  const { next } = learning;
  checkpointNow(replica, host, (later) => {
    learning.saved = next;
    sayState(replica, later);
  });
}
