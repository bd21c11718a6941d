/**
 * Decides what happens to a slave whose tables are damaged (K4). This runs each time before partitions are reassigned.
 * The message `rebuild` tells a slave to set its data aside, and to start again with an empty store.
 *
 *     all its partitions have an intact replica    its store is recorded as failed ─► `rebuild` ─► it rejoins empty
 *     otherwise                                    it stays, and is removed wherever another member is less damaged
 *
 * A damaged slave may hold the last copy of a partition. So it is rebuilt only if other members are connected, and
 * reported no damage when they registered. It is declared dead in the same step, so that no later failover relies on
 * its log.
 *
 * With `raft`, a connected member may be too far behind to count towards a majority, and only the owner knows that. So
 * each partition first removes the damaged slave (R13), which is rebuilt once it is a member of no partition.
 */
import type { Partition, SlaveId } from '../../common/ids.ts';
import type { DamageReport } from '../../common/message/control.ts';
import { hasMember, type Member, sameMember } from '../../common/view.ts';
import { isAwaited } from '../reconfiguration/fencing.ts';
import { namedIn } from '../reconfiguration/holders.ts';
import { headChangeOf } from '../reconfiguration/results.ts';
import {
  configurationAt,
  type Damaged,
  type LinkId,
  note,
  sendTo,
  type Session,
  type State,
  traitsOf,
} from '../state.ts';
import { named, partitionsPhrase, phrase } from '../../common/text/phrase.ts';

/**
 * How badly a member's damage affects a partition. With damage only in other partitions, this partition is still
 * readable, but the member writes no more checkpoints.
 */
const HARM = { none: 0, elsewhere: 1, here: 2 } as const;

export function onDamaged(state: State, slave: SlaveId, { partitions, why }: DamageReport): void {
  const session = state.sessions.get(slave);
  if (session === undefined) return;
  const where = partitions.length === 0 ? '' : phrase` in ${partitionsPhrase(partitions.length)}`;
  if (session.damaged === undefined)
    note(state, 'damaged', phrase`${named(slave)} has damaged data${where}: ${why}`, {
      level: 'warn',
      slave,
    });
  // `irreplaceable` lists the partitions that have no less damaged member. Reset it, so that the list is sent to the
  // slave again: a slave forgets the list when it registers.
  session.damaged = { partitions: new Set(partitions), why, irreplaceable: undefined };
  state.mustPlan = true;
}

/** Returns the slaves that are to be rebuilt. The caller declares them dead. */
export function tendDamaged(state: State): readonly SlaveId[] {
  if (!state.mustPlan || state.now < state.planFrom || state.now < state.planAgainFrom) return [];
  const leaving: SlaveId[] = [];
  for (const session of state.sessions.values()) {
    if (session.damaged === undefined || !session.isWelcome) continue;
    const held = partitionsOf(state, session);
    if (held.every((partition) => canDoWithout(state, session, partition))) {
      sendAway(state, session);
      leaving.push(session.slave);
    } else keep(state, session, session.damaged, held);
  }
  return leaving;
}

/** Sends `rebuild` once the store is durably recorded as failed, so that a deposed leader cannot order a rebuild. */
export function orderRebuild(state: State, link: LinkId): void {
  state.changes.push(headChangeOf(state));
  state.continuations.push(() => state.effects.push({ kind: 'send', link, message: { kind: 'rebuild' } }));
}

/**
 * Returns why a store that was opened with `--salvage` may not join, or undefined if it may. Such a store may lack
 * acknowledged writes, so other members must never be synced to its log (K8). With `raft`, even absent members rule out
 * joining, because they would count the store's vote as soon as they return.
 */
export function refusalOfSalvaged(
  state: State,
  self: Member,
): { readonly why: string; readonly isFinal: boolean; readonly needsHelp: true } | undefined {
  const lists = partitionsOf(state, self).map((partition) => membersOf(state, partition));
  const held = lists.filter((members) => members.some((member) => sameMember(member, self)));
  if (held.length === 0) {
    const why = 'no partition needs its damaged data: start it without --salvage';
    return { why, isFinal: true, needsHelp: true };
  }
  const mayServe = (member: Member): boolean =>
    traitsOf(state).isSelfGoverned
      ? state.view.slaves.get(member.slave)?.store === member.store
      : isAwaited(state, member);
  const other = held.flat().find((member) => member.slave !== self.slave && mayServe(member));
  if (other === undefined) return undefined;
  const why = `${other.slave} has a replica of its data, so --salvage may not be needed`;
  return { why, isFinal: false, needsHelp: true };
}

function sendAway(state: State, session: Session): void {
  const { slave, store, link } = session;
  state.failedStores.add(store);
  // A failover in progress (a fence) may count on this slave's log instead of waiting for another member. That log is
  // about to be discarded, so drop the slave's reply (F10).
  for (const { replies } of state.fences.values()) replies.delete(slave);
  note(
    state,
    'rebuilding',
    phrase`${named(slave)} sets its damaged data aside, and is rebuilt from other replicas`,
    {
      slave,
    },
  );
  // A disconnected slave is sent `rebuild` when it registers again.
  if (link === undefined) return void state.changes.push(headChangeOf(state));
  orderRebuild(state, link);
  // Detach the link, so that the slave is not notified of being declared dead. Otherwise the slave would register again
  // before `rebuild` arrives.
  state.links.delete(link);
  session.link = undefined;
}

function keep(state: State, session: Session, damaged: Damaged, held: readonly Partition[]): void {
  for (const partition of held)
    if (isNeeded(state, session, partition)) withdrawRemoval(state, session.slave, partition);
    else if (mayLeave(state, session, partition))
      state.unfit.set(partition, (state.unfit.get(partition) ?? new Set()).add(session.slave));
  const partitions = held.filter((partition) => isIrreplaceable(state, session, partition));
  if (damaged.irreplaceable?.join() === partitions.join()) return;
  damaged.irreplaceable = partitions;
  sendTo(state, session.slave, { kind: 'irreplaceable', partitions });
}

/** The partitions of which the slave is a member, or may just have become a member after copying their data. */
function partitionsOf(state: State, self: Member): readonly Partition[] {
  const isHeld = (partition: Partition): boolean => {
    const intention = state.intentions.get(partition);
    const named = [...membersOf(state, partition), ...(intention === undefined ? [] : namedIn(intention))];
    return named.some((member) => sameMember(member, self));
  };
  // `configurations` is indexed by partition.
  return state.view.configurations.map((_, index) => index as Partition).filter(isHeld);
}

/**
 * The partition's members. A member list that is still being committed already counts, because it will be durable
 * before anything that this step writes.
 */
const membersOf = (state: State, partition: Partition): readonly Member[] =>
  (state.concluding.get(partition) ?? configurationAt(state, partition)).members;

function harmOf(session: Session | undefined, partition: Partition): number {
  if (session?.damaged === undefined) return HARM.none;
  return session.damaged.partitions.has(partition) ? HARM.here : HARM.elsewhere;
}

/** The partition's other members that are connected and hold all acknowledged writes. */
function othersOf(state: State, { slave: self }: Session, partition: Partition): readonly Session[] {
  return membersOf(state, partition).flatMap((member) => {
    const session = state.sessions.get(member.slave);
    const isHere = isAwaited(state, member) && session?.link !== undefined;
    const isFit = state.unfit.get(partition)?.has(member.slave) !== true;
    return member.slave !== self && isHere && isFit ? [session] : [];
  });
}

/** Whether the partition stays available if this member is dropped immediately. */
function canDoWithout(state: State, session: Session, partition: Partition): boolean {
  const sound = othersOf(state, session, partition).filter(({ damaged }) => damaged === undefined);
  return sound.length > 0 && !traitsOf(state).isSelfGoverned;
}

/** With `raft`: whether the other usable members would be too few for a majority after this member's removal. */
const isNeeded = (state: State, session: Session, partition: Partition): boolean =>
  traitsOf(state).isSelfGoverned &&
  2 * othersOf(state, session, partition).length < configurationAt(state, partition).members.length;

/**
 * Stops requesting the slave's removal. The owner would refuse, and the request would block other membership changes.
 */
function withdrawRemoval({ unfit }: State, slave: SlaveId, partition: Partition): void {
  unfit.get(partition)?.delete(slave);
  if (unfit.get(partition)?.size === 0) unfit.delete(partition);
}

/** Whether this member should be removed from the partition, because a less damaged member exists. */
function mayLeave(state: State, session: Session, partition: Partition): boolean {
  const configuration = configurationAt(state, partition);
  const others = othersOf(state, session, partition);
  const hasBetter = others.some((other) => harmOf(other, partition) < harmOf(session, partition));
  return hasMember(configuration, session) && hasBetter;
}

/** Whether no less damaged member exists. Members that are alive but have not registered yet count, too. */
const isIrreplaceable = (state: State, session: Session, partition: Partition): boolean =>
  !membersOf(state, partition).some(
    (member) =>
      isAwaited(state, member) &&
      harmOf(state.sessions.get(member.slave), partition) < harmOf(session, partition),
  );
