/**
 * Invariants (invariants) about the whole that must hold after every event, whatever clients happen to see.
 *
 *     one authority        no two slaves may answer for a partition at the same time
 *     one history          what one replica calls committed, all others that commit there commit too
 *     first on disk        nobody takes for history, or supports in an election, what its own disk does not have yet
 *     one meaning          an epoch of a partition names one configuration, for ever
 *     no step back         what was announced for a partition is never followed by an older epoch, also not by a coordination
 *                          server that was started again, or by another one (`leader-invariants.ts`)
 *     members are whole    who is in a list that an owner grew holds all that was acknowledged
 *     promises are kept    nobody goes on without him who reads on his promise (`leases-kept.ts`)
 *     one content          at one entry all tables hold the same, and who becomes a member holds all (`content-invariants.ts`)
 *     promises are kept    what is counted on was promised, and still is (`lease-invariants.ts`)
 *     all have agreed      where members vote, to each value that is logged (`vote-invariants.ts`)
 *     a quorum of disks    has each entry and each metadata change at its commit (`*-invariants.ts`)
 *     sound failovers      votes and answers to fences respect logs and leases (`failover-invariants.ts`)
 *     replies wait         for the commit of what a write has read and written (`write-invariants.ts`)
 *     once in a log        a numbered write is evaluated once, and remembered long enough (`dedup-invariants.ts`)
 *     no stale votes       a vote counts only for its own ballot (`ballot-invariants.ts`)
 *     positions first      a new link begins with a probe (`link-invariants.ts`)
 *     time goes on         a partition's clock never goes back at a running replica, unless that is wiped (W4)
 *     the dead come back   by the door: who was declared dead is alive again only when it has registered
 *     who left had leave   no slave leaves that is to hold anything
 *     strangers stay out   nobody is in the cluster whom nobody can reach
 *
 * Each looks only at what the event may have changed.
 */
import type { Partition, SlaveId } from '../../src/common/ids.ts';
import { invariant } from '../../src/common/invariant.ts';
import { traits } from '../../src/common/replication.ts';
import type { Configuration, View } from '../../src/common/view.ts';
import type { Position } from '../../src/slave/log/position.ts';
import type { PeerMessage } from '../../src/slave/peers/messages.ts';
import { isAuthority, isMember, isOpen, type Replica } from '../../src/slave/replication/replica.ts';
import { checkLeasesKept } from './leases-kept.ts';
import type { Happening } from './coordination-deps.ts';
import { CommitInvariants } from './commit-invariants.ts';
import { FailoverInvariants } from './failover-invariants.ts';
import { MetadataLogInvariants } from './metadata-log-invariants.ts';
import { ContentInvariants } from './content-invariants.ts';
import { checkStrongReader, type Given, LeaseInvariants } from './lease-invariants.ts';
import type { Placement } from '../../src/coordination/placement/placement.ts';
import type { SlaveProcess } from './slave.ts';
import { isStrangers } from './stranger.ts';
import { LeaderInvariants } from './leader-invariants.ts';
import { VoteInvariants } from './vote-invariants.ts';
import type { Place } from './weather.ts';
import { WriteInvariants } from './write-invariants.ts';
import { sourceOf } from './machines.ts';

/** What was last seen of a replica. */
interface Seen {
  readonly replica: Replica;
  configuration: Configuration;
  committed: number;
  wasOwner: boolean;
  /** Where its log ended. */
  logged: number;
  /** Until when it counted on promises. */
  heldUntil: number;
  /** Up to where its table was filled, and as what it held it. */
  checkpointed: Position | undefined;
  /** The partition's clock, and how often the replica had been wiped by then. */
  stamp: number;
  incarnation: number;
}

const seenOf = (replica: Replica): Seen => ({
  replica,
  configuration: replica.configuration,
  committed: replica.committed,
  wasOwner: false,
  logged: replica.log.end.seq,
  heldUntil: -1,
  checkpointed: undefined,
  stamp: replica.clock.stamp,
  incarnation: replica.table.incarnation,
});

function checkClock({ id }: SlaveProcess, { partition, clock, table }: Replica, seen: Seen): void {
  invariant(
    clock.stamp >= seen.stamp || table.incarnation !== seen.incarnation,
    () => `W4: the clock of partition ${partition} goes back by ${seen.stamp - clock.stamp} ms at ${id}`,
  );
  seen.stamp = clock.stamp;
  seen.incarnation = table.incarnation;
}

export class Invariants {
  readonly #slaves: ReadonlyMap<SlaveId, SlaveProcess>;
  /** By partition and by what was forfeited of it: the epoch of each committed entry. */
  readonly #committed = new Map<string, number[]>();
  /** By partition: the epochs with which it began anew. */
  readonly #beginnings: Set<number>[] = [];
  /** By partition: what each epoch was seen to mean. */
  readonly #meanings: Map<number, string>[] = [];
  /** By slave and partition. */
  readonly #seen = new Map<SlaveProcess, (Seen | undefined)[]>();
  /** By partition: the slaves that have ever had a replica of it. Only these can be rivals of its owner. */
  readonly #holders: Set<SlaveId>[] = [];
  readonly leaders = new LeaderInvariants();
  /** By coordination server: declared dead, and not registered since. */
  readonly #dead = new Map<Place, Set<SlaveId>>();
  /** How often a slave was declared dead. */
  deaths = 0;
  /** Who registered last over each link. */
  readonly #registering = new Map<number, SlaveId>();
  readonly #promises: LeaseInvariants;
  readonly contents: ContentInvariants;
  readonly votes = new VoteInvariants();
  readonly writes = new WriteInvariants();
  readonly metadataLog = new MetadataLogInvariants();
  readonly commits = new CommitInvariants();
  readonly failovers: FailoverInvariants;

  constructor(slaves: ReadonlyMap<SlaveId, SlaveProcess>) {
    this.#slaves = slaves;
    this.#promises = new LeaseInvariants(slaves);
    this.failovers = new FailoverInvariants(slaves);
    this.contents = new ContentInvariants(slaves);
  }

  /** A slave answers one of its clients. */
  checkReply(slave: SlaveProcess, given: Given): void {
    this.#promises.checkReply(slave, given);
  }

  /** A slave sends this to another. */
  checkSent({ id, state }: SlaveProcess, message: PeerMessage): void {
    this.votes.noteSent(id, message);
    if (message.kind !== 'support') return;
    for (const { partition, epoch, isGiven, isTrial } of message.items) {
      const persisted = state.replicas[partition]?.durableFence ?? 0;
      invariant(
        !isGiven || isTrial || epoch <= persisted,
        () => `${id} supports epoch ${epoch} of partition ${partition}, and its disk knows ${persisted}`,
      );
    }
  }

  /** Something has happened to this slave. */
  checkSlave(slave: SlaveProcess): void {
    let all = this.#seen.get(slave);
    if (all === undefined) this.#seen.set(slave, (all = []));
    for (const replica of slave.state.replicas) {
      if (replica === undefined) continue;
      let seen = all[replica.partition];
      // Another start of the process has other replicas.
      if (seen?.replica !== replica) all[replica.partition] = seen = this.#firstSeen(slave, replica);
      this.#checkQuorum(slave, replica, seen);
      if (replica.configuration !== seen.configuration) this.#checkConfiguration(slave, replica, seen);
      this.#checkLog(slave, replica, seen);
      checkClock(slave, replica, seen);
      checkStrongReader(slave, replica);
      if (replica.role.kind === 'learner') this.contents.noteLearner(slave, replica);
      if (replica.table.checkpointed !== seen.checkpointed) this.contents.checkFilled(slave, replica);
      seen.checkpointed = replica.table.checkpointed;
      if (!isOpen(replica)) continue;
      this.#promises.noteOpen(slave, replica);
      this.#checkAuthority(slave, replica);
      if (replica.authorityUntil > seen.heldUntil) this.#promises.checkHeld(slave, replica);
      seen.heldUntil = replica.authorityUntil;
    }
  }

  #firstSeen({ id }: SlaveProcess, replica: Replica): Seen {
    (this.#holders[replica.partition] ??= new Set()).add(id);
    return seenOf(replica);
  }

  /** A step that has also changed the configuration is left out, since it may have committed under the old one. */
  #checkQuorum(slave: SlaveProcess, replica: Replica, seen: Seen): void {
    if (replica.committed > seen.committed && isOpen(replica) && replica.configuration === seen.configuration)
      this.commits.checkCommitted(slave, replica);
  }

  #checkLog(slave: SlaveProcess, replica: Replica, seen: Seen): void {
    if (replica.committed > seen.committed) this.#checkHistory(slave, replica, seen);
    seen.committed = replica.committed;
    seen.wasOwner = replica.role.kind === 'owner';
    const isVotedOn = slave.state.host.protocol.voting !== undefined;
    if (isVotedOn && replica.log.end.seq > seen.logged) this.votes.checkLogged(slave, replica, seen.logged);
    seen.logged = replica.log.end.seq;
  }

  #checkConfiguration(slave: SlaveProcess, replica: Replica, seen: Seen): void {
    const before = seen.configuration;
    seen.configuration = replica.configuration;
    this.#checkMeaning(replica.partition, replica.configuration);
    checkLeasesKept(this.#slaves, slave, replica);
    const isGrown = isOpen(replica) && replica.configuration.members.length > before.members.length;
    if (isGrown) this.contents.checkWhole(slave, replica);
  }

  #checkMeaning(partition: Partition, { epoch, members, since }: Configuration): void {
    if (epoch === 0) return;
    if (since !== undefined) (this.#beginnings[partition] ??= new Set()).add(since);
    const meanings = (this.#meanings[partition] ??= new Map<number, string>());
    const text = members.map((member) => `${member.slave}/${member.store.slice(-3)}`).join(' ');
    const before = meanings.get(epoch);
    invariant(
      before === undefined || before === text,
      `epoch ${epoch} of partition ${partition} means both ${before} and ${text}`,
    );
    meanings.set(epoch, text);
  }

  #checkHistory({ id, state }: SlaveProcess, replica: Replica, { committed: from, wasOwner }: Seen): void {
    const { partition, log, committed, durable } = replica;
    // Where a majority is enough, the owner's own disk may be the last. It may hand over in the step of its commit.
    const mayBeAhead =
      state.host.protocol.elections !== undefined && (wasOwner || replica.role.kind === 'owner');
    invariant(
      committed <= durable || mayBeAhead,
      `${id} takes entry ${committed} of partition ${partition} for history, and its own disk has ${durable}`,
    );
    for (let seq = Math.max(from, log.base.seq) + 1; seq <= committed; seq += 1) {
      const epoch = log.epochAt(seq);
      if (epoch === undefined) continue;
      const epochs = this.#historyOf(partition, epoch);
      const before = epochs[seq];
      invariant(
        before === undefined || before === epoch,
        `two histories of partition ${partition}: entry ${seq} is of epoch ${before}, and of ${epoch} at ${id}`,
      );
      epochs[seq] = epoch;
    }
  }

  /** Behind each beginning there is a history of its own. */
  #historyOf(partition: Partition, epoch: number): number[] {
    const beginnings = this.#beginnings[partition] ?? [];
    const name = `${partition} since ${Math.max(0, ...[...beginnings].filter((since) => since <= epoch))}`;
    const found = this.#committed.get(name) ?? [];
    this.#committed.set(name, found);
    return found;
  }

  #checkAuthority(slave: SlaveProcess, replica: Replica): void {
    // Who has slept compares its clocks before it does anything; only the step in which it fell asleep goes on.
    if (slave.process.isDrowsy || !isAuthority(replica, slave.process.clock.monotonic())) return;
    for (const id of this.#holders[replica.partition]) {
      const other = this.#slaves.get(id);
      if (other === undefined || other === slave || !other.isUp || other.process.isDrowsy) continue;
      const rival = other.state.replicas[replica.partition];
      const isRival =
        rival !== undefined && isOpen(rival) && isAuthority(rival, other.process.clock.monotonic());
      if (!isRival) continue;
      const [one, two] = [replica.configuration.epoch, rival.configuration.epoch];
      throw new Error(
        `two authorities for partition ${replica.partition}: ${slave.id} under ${one}, ${other.id} under ${two}`,
      );
    }
  }

  /** It was told that it has handed everything over, and ends. Nobody counts on it in the newest configuration. */
  checkLeaving({ id, state }: SlaveProcess): void {
    for (const replica of state.replicas) {
      if (replica === undefined || !isMember(replica)) continue;
      const meanings = this.#meanings[replica.partition];
      const newest = meanings?.get(Math.max(...meanings.keys())) ?? '';
      invariant(
        !newest.split(' ').some((member) => member.startsWith(`${id}/`)),
        () => `${id} leaves as a member of partition ${replica.partition}`,
      );
    }
  }

  #deadAt(server: Place): Set<SlaveId> {
    const dead = this.#dead.get(server) ?? new Set();
    this.#dead.set(server, dead);
    return dead;
  }

  /** A coordinator takes something in; undefined: it has just started, and knows only what its metadata log knows. */
  serverHears(server: Place, happening: Happening | undefined): void {
    const dead = this.#deadAt(server);
    if (happening === undefined) dead.clear();
    else if (happening.kind === 'message' && happening.message.kind === 'register') {
      if (isStrangers(happening.message.store)) return;
      this.#registering.set(happening.link, happening.message.slave);
      dead.delete(happening.message.slave);
    } else if (happening.kind === 'dialled') {
      // Its start before may have been declared dead while this one was dialled.
      const slave = this.#registering.get(happening.link);
      if (slave !== undefined) dead.delete(slave);
    }
  }

  #checkReturns(server: Place, { slaves }: View): void {
    const dead = this.#deadAt(server);
    for (const { id, store, stage } of slaves.values()) {
      invariant(!isStrangers(store), `a stranger that nobody can reach is in the cluster as ${id}`);
      if (stage === 'dead' && !dead.has(id)) this.deaths += 1;
      if (stage === 'dead') dead.add(id);
      else invariant(!dead.has(id), `${id} was declared dead, has not registered since, and is ${stage}`);
    }
  }

  /** Copies lie in as many zones as there are. A slave without a zone has that of its machine. */
  checkZones(placement: Placement, { slaves }: View): void {
    const zoneOf = (id: SlaveId): string => slaves.get(id)?.zone ?? sourceOf(id);
    const zones = new Set(placement.flat().map(zoneOf)).size;
    for (const members of placement) {
      const theirs = new Set(members.map(zoneOf)).size;
      invariant(
        theirs === Math.min(members.length, zones),
        () => `${members.join(' ')} share zones, and need not`,
      );
    }
  }

  /** What a coordination server that leads under this term has announced. */
  checkView(server: Place, term: number, view: View): void {
    this.#checkReturns(server, view);
    this.leaders.announces(term, view);
    const { configurations, slaves, settings } = view;
    configurations.forEach((configuration, index) => {
      // Members that govern themselves may take somebody in while the coordination server does not hear them.
      const isToHold = traits[settings.replication].isSelfGoverned ? [] : configuration.members;
      for (const { slave } of isToHold)
        invariant(slaves.has(slave), () => `${slave} has left, and is still to hold partition ${index}`);
      const partition = index as Partition; // An index of configurations is a partition.
      this.#checkMeaning(partition, configuration);
    });
  }
}
