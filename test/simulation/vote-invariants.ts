/**
 * The invariant (truth) about votes: a value that an owner logs was agreed to by every member, under the epoch in which it
 * was logged.
 *
 * It is held against what the members really sent, not against what the owner believes that they said. A member that
 * lacks space still agrees to writes that need none, such as EXPIRE, so only a veto counts as a no here.
 */
import {
  ABANDONED,
  databaseOf,
  isFieldNote,
  isOfTransaction,
  type SlaveId,
  SWAPS,
} from '../../src/common/ids.ts';
import { invariant } from '../../src/common/invariant.ts';
import type { Effect } from '../../src/redis/keyspace/entry.ts';
import { isDecisionKey, isLockKey } from '../../src/redis/keyspace/locks/records.ts';
import { effectsOf } from '../../src/slave/log/entry.ts';
import type { PeerMessage } from '../../src/slave/peers/messages.ts';
import { isOpen, type Replica } from '../../src/slave/replication/replica.ts';

const isSettling = ({ kind, key }: Effect): boolean =>
  isOfTransaction(key) && (kind === 'delete' || !(isLockKey(key) || isDecisionKey(key)));

/** Deletions leave notes of abandoned pages, and change the map once a discarded database is empty. */
const putsValue = ({ kind, key }: Effect): boolean =>
  kind === 'put' && ![ABANDONED, SWAPS].includes(databaseOf(key));

export class VoteInvariants {
  /** By partition, epoch and number: who has agreed. */
  readonly #agreed = new Map<string, Set<SlaveId>>();

  /** A slave sends this to another. */
  noteSent(slave: SlaveId, message: PeerMessage): void {
    if (message.kind !== 'vote') return;
    for (const { partition, epoch, number, vote } of message.items) {
      const ballot = `${partition}/${epoch}/${number}`;
      const agreed = this.#agreed.get(ballot) ?? new Set();
      this.#agreed.set(ballot, agreed);
      if (vote !== 'veto') agreed.add(slave);
    }
  }

  /** The log of an owner has grown since it ended at `from`. */
  checkLogged({ id }: { readonly id: SlaveId }, replica: Replica, from: number): void {
    const { partition, configuration, role, log } = replica;
    const ballot = role.kind === 'owner' ? role.ballot : undefined;
    for (const entry of log.between(Math.max(from, log.base.seq), log.end.seq, Infinity)) {
      const isNew = isOpen(replica) && entry.epoch === configuration.epoch;
      const effects = isNew ? effectsOf(entry) : [];
      // Nobody votes on expiry. That of fields puts what is left of their hash, and moves or deletes its note.
      const mayBeExpiry = effects.some(({ key }) => isFieldNote(key));
      // No veto stops the steps that end a transaction (Y11). They delete a lock or a decision, or raise a bar.
      if (effects.some(isSettling) || mayBeExpiry || !effects.some(putsValue)) continue;
      const number = ballot?.number ?? 0;
      // The same step may have begun the next vote already.
      const isAgreed = [number, number - 1].some((one) => {
        const agreed = this.#agreed.get(`${partition}/${configuration.epoch}/${one}`);
        return [...replica.peers.keys()].every((peer) => agreed?.has(peer));
      });
      invariant(isAgreed, `${id} logs entry ${entry.seq} of partition ${partition}, and not all have agreed`);
    }
  }
}
