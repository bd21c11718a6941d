/**
 * Invariants of the messages with which a member lets a partition change hands: its votes, and its replies to fences.
 *
 *     R1       a member has one vote in each epoch, and none for a log that ends before its own
 *     R2, R3   a member neither votes nor campaigns while another owner relies on its lease
 *     F1       the reply to a fence covers every lease on which another slave relies
 *
 * Leases are read at their holders, since the member that has granted them may have restarted and forgotten them.
 */
import type { Epoch, Partition, SlaveId } from '../../src/common/ids.ts';
import { invariant } from '../../src/common/invariant.ts';
import type { FromSlave } from '../../src/common/message/control.ts';
import { comparePositions } from '../../src/slave/log/position.ts';
import type { CandidacyItem, PeerMessage, SupportItem } from '../../src/slave/peers/messages.ts';
import { isFenced, isMember, isOpen } from '../../src/slave/replication/replica.ts';
import type { Directory } from './disk.ts';
import type { SlaveProcess } from './slave.ts';

/** A holder does not notice a suspend that is shorter than this (P5). */
const UNNOTICED_MS = 25;

interface HeldLease {
  readonly holder: SlaveId;
  readonly isOwner: boolean;
  /** In the world's time. */
  readonly leftMs: number;
}

export class FailoverInvariants {
  readonly #slaves: ReadonlyMap<SlaveId, SlaveProcess>;
  /** By candidate, partition and epoch. A candidate that has crashed may ask again, with another log. */
  readonly #requests = new Map<string, readonly CandidacyItem[]>();
  /** By partition and epoch: who got a directory's vote. An old copy of a directory cannot know its later votes (I2). */
  readonly #votes = new WeakMap<Directory, Map<string, SlaveId>>();

  constructor(slaves: ReadonlyMap<SlaveId, SlaveProcess>) {
    this.#slaves = slaves;
  }

  checkSent(slave: SlaveProcess, to: SlaveId, message: PeerMessage): void {
    if (message.kind === 'candidacy')
      for (const item of message.items) if (!item.isTrial) this.#checkCampaign(slave, item);
    if (message.kind === 'support')
      for (const item of message.items) if (item.isGiven && !item.isTrial) this.#checkVote(slave, to, item);
  }

  /** A slave sends this message to the coordination server. */
  checkTold(slave: SlaveProcess, message: FromSlave): void {
    if (message.kind !== 'fenced') return;
    for (const { partition, leases, unknownLeasesMs } of message.answers)
      for (const { holder, leftMs } of this.#leasesFrom(slave, partition, message.epoch)) {
        const ms = Math.max(unknownLeasesMs, leases.find((one) => one.slave === holder)?.ms ?? 0);
        invariant(
          leftMs <= slave.process.clock.inWorld(ms),
          `F1: ${slave.id} reports a lease of ${ms} ms on partition ${partition}, and ${holder} relies on ${leftMs} ms`,
        );
      }
  }

  #checkCampaign(candidate: SlaveProcess, item: CandidacyItem): void {
    const name = `${candidate.id}/${item.partition}/${item.epoch}`;
    this.#requests.set(name, [...(this.#requests.get(name) ?? []), item]);
    if (item.released === 0) this.#checkUnbound(candidate, candidate.id, item);
  }

  #checkVote(voter: SlaveProcess, candidate: SlaveId, item: SupportItem): void {
    const { partition, epoch } = item;
    const election = `${partition}/${epoch}`;
    const votes = this.#votes.get(voter.directory) ?? new Map<string, SlaveId>();
    invariant(
      (votes.get(election) ?? candidate) === candidate,
      `R1: ${voter.id} votes twice in epoch ${epoch} of partition ${partition}`,
    );
    this.#votes.set(voter.directory, votes.set(election, candidate));
    const requests = this.#requests.get(`${candidate}/${election}`) ?? [];
    if (requests.length === 0) return;
    if (requests.every(({ released }) => released === 0)) this.#checkUnbound(voter, candidate, item);
    const replica = voter.state.replicas[partition];
    // A voter that has gone on since its vote may have further entries.
    if (replica?.fence !== epoch || !isFenced(replica) || !isMember(replica)) return;
    invariant(
      requests.some(({ end }) => comparePositions(end, replica.log.end) >= 0),
      `R1: ${voter.id} votes for ${candidate}, whose log of partition ${partition} ends before its own`,
    );
  }

  #checkUnbound(
    voter: SlaveProcess,
    candidate: SlaveId,
    { partition, epoch }: CandidacyItem | SupportItem,
  ): void {
    for (const { holder, isOwner, leftMs } of this.#leasesFrom(voter, partition, epoch))
      invariant(
        !isOwner || holder === candidate,
        `R2: ${voter.id} votes for ${candidate} in partition ${partition}, and ${holder} relies on its lease for ${leftMs} ms`,
      );
  }

  /** The running leases from `grantor` that others hold under epochs below `before`. */
  *#leasesFrom(grantor: SlaveProcess, partition: Partition, before: Epoch): Generator<HeldLease> {
    for (const { id, process, state } of this.#slaves.values()) {
      const replica = state.replicas[partition];
      // A holder that was suspended drops its leases before it does anything.
      if (!process.isUp || process.isDrowsy || replica === undefined) continue;
      const peer = replica.peers.get(grantor.id);
      if (peer?.member.store !== grantor.directory.store || replica.configuration.epoch >= before) continue;
      const leftMs = process.clock.inWorld(peer.heldUntil - process.clock.monotonic()) - UNNOTICED_MS;
      if (leftMs > 0) yield { holder: id, isOwner: isOpen(replica), leftMs };
    }
  }
}
