/**
 * Invariants (invariants) about leases, held against those who gave them: what a slave counts on, somebody has persisted, and in the
 * giver's own time it still runs.
 *
 *     an authority counts on nothing      that a member did not promise, nor for longer than it did
 *                                         by the store that is named: another under its id is a stranger (N3)
 *     who answers a READONLY client       is a caught-up member of its configuration, and its owner has promised
 *     who answers as the owner            is the authority in the moment that the reply is given, not only before
 *     who answers without promises        answers what came before anybody else opened the partition under a later epoch
 *
 * A giver that has started since has forgotten whom it promised what, and a fence knows that (F1); one that sleeps, or
 * slept and has not looked at its clocks, does nothing meanwhile.
 */
import { keysOf } from '../../src/redis/commands/check.ts';
import { commandOf } from '../../src/redis/commands/registry.ts';
import type { Partition, SlaveId } from '../../src/common/ids.ts';
import { invariant } from '../../src/common/invariant.ts';
import { Failure, NO_LIST, type Reply } from '../../src/common/reply.ts';
import { traits } from '../../src/common/replication.ts';
import { partitionOf, slotOf } from '../../src/common/slot.ts';
import { after, FOREVER } from '../../src/common/time.ts';
import type { Member } from '../../src/common/view.ts';
import { isAuthority, isFenced, isOpen, type Replica } from '../../src/slave/replication/replica.ts';
import { commandIn } from './databases.ts';
import type { SlaveProcess } from './slave.ts';

/** A reply in the moment that it is given. */
export interface Given {
  readonly args: readonly Buffer[];
  readonly reply: Reply;
  readonly readOnly: boolean;
  /** When the command came, in the world's time. */
  readonly cameAt: number;
}

/** A partition was opened, by this slave, under this epoch. */
interface Opening {
  readonly by: SlaveId;
  readonly epoch: number;
  readonly at: number;
}

/** For rounding, in ms. */
const TOLERANCE = 1e-3;

export class LeaseInvariants {
  readonly #slaves: ReadonlyMap<SlaveId, SlaveProcess>;
  /** By partition, the newest last. */
  readonly #openings: Opening[][] = [];

  constructor(slaves: ReadonlyMap<SlaveId, SlaveProcess>) {
    this.#slaves = slaves;
  }

  /** It counts on promises until later than before. */
  checkHeld(holder: SlaveProcess, { partition, peers }: Replica): void {
    if (holder.process.isDrowsy) return;
    const { clock } = holder.process;
    for (const { member, heldUntil } of peers.values()) {
      const counted = clock.inWorld(heldUntil - clock.monotonic());
      invariant(
        counted <= 0 || !this.#isStranger(member),
        `${holder.id} counts on ${member.slave} for partition ${partition}, which has had another store for long`,
      );
      const giver = this.#giver(member);
      if (giver === undefined) continue;
      const persisted = leftOf(giver, holder, partition);
      invariant(
        counted <= 0 || counted <= persisted + TOLERANCE,
        `${holder.id} counts on ${giver.id} for partition ${partition} for ${counted} ms, which promised ${persisted} ms`,
      );
    }
  }

  /** It serves the partition from now on, under this epoch. */
  noteOpen({ id, process }: SlaveProcess, { partition, configuration: { epoch } }: Replica): void {
    const openings = (this.#openings[partition] ??= []);
    if (openings.at(-1)?.epoch !== epoch) openings.push({ by: id, epoch, at: process.world.now });
  }

  #checkNewest({ id }: SlaveProcess, { partition, configuration }: Replica, cameAt: number): void {
    const newest = this.#openings[partition]?.findLast(({ at }) => at < cameAt);
    invariant(
      newest === undefined || newest.by === id || newest.epoch <= configuration.epoch,
      () =>
        `${id} answers for partition ${partition} under epoch ${configuration.epoch}, and ${newest?.by} had opened ${newest?.epoch} before it was asked`,
    );
  }

  /** A reply is given to a client. */
  checkReply(slave: SlaveProcess, { args, reply, readOnly, cameAt }: Given): void {
    const partition = tellsNothing(reply) ? undefined : partitionRead(slave, args);
    if (partition === undefined) return;
    const replica = slave.state.replicas[partition];
    if (replica !== undefined && isAuthority(replica, slave.now())) return;
    if (replica?.role.kind === 'owner' && (replica.role.isEstablished || isOpen(replica)))
      return this.#checkNewest(slave, replica, cameAt);
    invariant(readOnly, `${slave.id} answers for partition ${partition} without being its authority`);
    invariant(
      replica !== undefined && isWholeCopy(replica, slave),
      `${slave.id} answers a READONLY client as ${replica?.role.kind}`,
    );
    const isPromised = slave.state.host.protocol.mayReadFollower(replica, slave.now(), slave.now());
    if (isPromised) this.#checkCopy(slave, replica);
    else this.#checkNewest(slave, replica, cameAt);
  }

  #checkCopy(slave: SlaveProcess, replica: Replica): void {
    // The owner does not bind itself to a copy where it may go on without it.
    if (slave.state.host.protocol.elections !== undefined) return;
    const [owner, ...copies] = replica.configuration.members;
    invariant(owner, 'a copy has an owner');
    this.#checkPromised(slave, replica.partition, owner);
    // Where its reply is as strong as the owner's, nobody at all may go on without it.
    const replication = slave.state.view?.settings.replication;
    if (replication === undefined || !traits[replication].isReadAnywhere) return;
    for (const member of copies)
      if (!isOf(member, slave)) this.#checkPromised(slave, replica.partition, member);
  }

  #checkPromised(slave: SlaveProcess, partition: Partition, member: Member): void {
    const giver = this.#giver(member);
    if (giver === undefined) return;
    const left = leftOf(giver, slave, partition) - slave.aheadMs;
    invariant(
      left > 0,
      `${slave.id} answers a READONLY client when the promise of ${giver.id} was over, for ${-left} ms`,
    );
  }

  /** Whose memory can be asked; undefined: it has forgotten, or is not who it was. */
  #giver(member: Member): SlaveProcess | undefined {
    const giver = this.#slaves.get(member.slave);
    if (giver === undefined || !giver.isUp || giver.process.isDrowsy || !isOf(member, giver))
      return undefined;
    return isYoung(giver) ? undefined : giver;
  }

  /** Under its name there is another store, and has been for longer than any promise of the one before lasts. */
  #isStranger(member: Member): boolean {
    const other = this.#slaves.get(member.slave);
    return (
      other !== undefined && other.isUp && !other.process.isDrowsy && !isOf(member, other) && !isYoung(other)
    );
  }
}

/** A follower that would answer a linearizable read without a read index holds the leases of all members (W5, V5). */
export function checkStrongReader({ id, state: { host } }: SlaveProcess, replica: Replica): void {
  const { protocol, now } = host;
  if (protocol.strongReads === undefined || !protocol.mayReadFollower(replica, now, FOREVER)) return;
  for (const { member, heldUntil } of replica.peers.values())
    invariant(
      now < heldUntil,
      () =>
        `W5: ${id} would answer reads of partition ${replica.partition} without a lease of ${member.slave}`,
    );
}

/** Of which partition a command reads a key; undefined: it does something else. */
function partitionRead({ state: { view } }: SlaveProcess, said: readonly Buffer[]): Partition | undefined {
  const args = commandIn(said);
  const spec = args[0] && commandOf(args[0]);
  const [first] = spec?.kind === 'read' ? keysOf(spec, args) : [];
  if (first === undefined || view === undefined) return undefined;
  return partitionOf(slotOf(first), view.settings.partitions);
}

/** The timeout of a blocked reader tells only what it had read before. */
const tellsNothing = (reply: Reply): boolean => reply instanceof Failure || reply === NO_LIST;

/** Promises of the start before may still run. */
const isYoung = ({ process: { clock }, state: { host } }: SlaveProcess): boolean =>
  clock.monotonic() < after(host.startedAt, 2 * host.leaseMs);

const isWholeCopy = (replica: Replica, slave: SlaveProcess): boolean =>
  replica.role.kind === 'follower' &&
  replica.role.isInSync &&
  !isFenced(replica) &&
  replica.configuration.members.some((member) => isOf(member, slave));

const isOf = ({ store }: Member, { directory }: SlaveProcess): boolean => directory.store === store;

/** For how long this giver's promise still runs, in the world's time. */
function leftOf(giver: SlaveProcess, to: SlaveProcess, partition: Partition): number {
  const { clock } = giver.process;
  const until = giver.state.replicas[partition]?.given.get(to.id);
  return until === undefined ? -Infinity : clock.inWorld(until - clock.monotonic());
}
