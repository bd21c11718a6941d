/**
 * Detects slaves with writes that the cluster lacks, because other machines were rolled back to snapshots
 * (`reconfiguration/removals.ts`). A *claim* is what a registering slave reports about one of its partitions.
 */
import type { Partition, SlaveId, StoreId } from '../../common/ids.ts';
import type { HeldPartition, Registration } from '../../common/message/control.ts';
import { OTHER_HISTORY } from '../../common/text/other-history.ts';
import { named, phrase } from '../../common/text/phrase.ts';
import { forcedAtOf, type Member } from '../../common/view.ts';
import { declareDead } from '../health/failure-detection.ts';
import { namedIn } from '../reconfiguration/holders.ts';
import { contradictsOpenings } from '../reconfiguration/past-openings.ts';
import { hasUnknownOwner, predatesOwner } from '../reconfiguration/past-owners.ts';
import { isOfOtherHistory } from '../reconfiguration/removals.ts';
import { slaveChange } from '../journal.ts';
import { configurationAt, noteSeldom, sendTo, setRecord, type State, traitsOf } from '../state.ts';

export const OTHER_HISTORY_REFUSAL = { why: OTHER_HISTORY, isFinal: true, hasOtherHistory: true } as const;

/** The boot nonce of each registered slave process, by store id. */
export const startsOf = ({ sessions }: State): ReadonlyMap<StoreId, string> =>
  new Map(Array.from(sessions.values(), ({ store, nonce }) => [store, nonce]));

function isNamed(state: State, partition: Partition, store: StoreId): boolean {
  const { members } = state.concluding.get(partition) ?? configurationAt(state, partition);
  const intention = state.concluding.has(partition) ? undefined : state.intentions.get(partition);
  return [...members, ...(intention === undefined ? [] : namedIn(intention))].some(
    (one) => one.store === store,
  );
}

const contradicting = (
  state: State,
  store: StoreId,
  claims: readonly HeldPartition[],
): readonly HeldPartition[] =>
  claims.filter((claim) => {
    const { partition, configuration } = claim;
    const removals = state.removals.get(partition);
    // A later forfeit has given up whatever this store had of the partition.
    if (configuration.epoch < (configurationAt(state, partition).since ?? 0)) return false;
    if (contradictsOpenings(claim, removals)) return true;
    return !traitsOf(state).isSelfGoverned && contradictsFences(state, store, claim);
  });

function contradictsFences(state: State, store: StoreId, claim: HeldPartition): boolean {
  const { partition, configuration } = claim;
  const past = state.removals.get(partition);
  const isUnknown = hasUnknownOwner(configuration, past?.owners);
  if (!isNamed(state, partition, store)) return isUnknown || isOfOtherHistory(claim, store, past);
  // If a member's configuration is newer than the journal's, the journal may simply be outdated (N4).
  const { epoch: newest } = state.concluding.get(partition) ?? configurationAt(state, partition);
  if (configuration.epoch <= newest || hasEndedOwner(state, claim)) return isUnknown;
  return isUnknown && !isAcrossForce(state, claim) && predatesOwner(claim, past?.owners);
}

/**
 * Whether the claim names an owner process that, in our history, has since restarted and become the owner again. No
 * later fence in our history can have chosen the old process.
 */
function hasEndedOwner(state: State, { partition, configuration }: HeldPartition): boolean {
  const { members, ownerNonce } = configuration;
  const latest = members[0] && state.view.slaves.get(members[0].slave);
  if (latest === undefined || latest.store !== members[0]?.store) return false;
  const owners = state.removals.get(partition)?.owners?.list.map(({ nonce }) => nonce) ?? [];
  return (
    latest.boot.nonce !== ownerNonce && owners.includes(ownerNonce) && owners.includes(latest.boot.nonce)
  );
}

/**
 * Whether a forced quorum lies between the claim and the journal. It may have lost the result of a fence, so the claim
 * may be ahead of the journal and still belong to this history.
 */
const isAcrossForce = ({ lastNumber }: State, { configuration }: HeldPartition): boolean =>
  forcedAtOf(configuration.epoch) !== forcedAtOf(lastNumber);

/**
 * The configurations that a slave says it was removed from, although the journal has no later configuration. Except
 * with `raft`, that cannot happen within a single history.
 */
const leftUnknown = (state: State, former: readonly HeldPartition[]): readonly HeldPartition[] =>
  traitsOf(state).isSelfGoverned
    ? []
    : former.filter(
        ({ partition, configuration }) => configuration.epoch >= configurationAt(state, partition).epoch,
      );

/**
 * Makes the planner restart fences whose epoch a returning member has already seen in its own history. The member could
 * still contribute its writes, but would not answer a fence with that epoch.
 */
export function renumberFences(state: State, { adopted, store }: Registration): void {
  for (const { partition, configuration } of adopted) {
    const round = state.fences.get(partition);
    if (round === undefined || round.epoch > configuration.epoch || state.concluding.has(partition)) continue;
    if (!round.intention.ask.some((member) => member.store === store)) continue;
    state.fences.delete(partition);
    state.mustPlan = true;
  }
}

/** Forgets a learner's claim. The learner discards its old data, so the claim must not be held against it later. */
export function dropClaim(state: State, slave: SlaveId, partition: Partition): void {
  const session = state.sessions.get(slave);
  if (session !== undefined) session.claims = session.claims.filter((claim) => claim.partition !== partition);
}

/**
 * With `raft`: whether the claim is newer than the election being journaled, in which the slave therefore took no part.
 */
const isAhead = (state: State, { partition, configuration }: HeldPartition): boolean =>
  traitsOf(state).isSelfGoverned && configuration.epoch > (state.concluding.get(partition)?.epoch ?? 0);

/**
 * Expels registered slaves whose claims contradict the result of a fence or an election. They are told before they hear
 * the result. All judged claims are dropped, since the other slaves take part in this history from now on.
 */
export function expelOtherHistories(state: State, partitions: ReadonlySet<Partition>): void {
  for (const session of [...state.sessions.values()]) {
    const judged = session.claims.filter(({ partition }) => partitions.has(partition));
    session.claims = session.claims.filter(
      (claim) => !partitions.has(claim.partition) || isAhead(state, claim),
    );
    if (contradicting(state, session.store, judged).length === 0) continue;
    sendTo(state, session.slave, { kind: 'refused', ...OTHER_HISTORY_REFUSAL });
    onOtherHistory(state, session.slave);
  }
}

/**
 * Whether a registering slave has a diverged history; undefined if its claims fit the journal. `unproven` means that
 * the journal itself may be outdated: no other member of the partition is connected to confirm it (N4), or a quorum was
 * forced.
 */
export function verdictOnHistory(
  state: State,
  { clusterId, store, adopted, former = [] }: Registration,
): 'other' | 'unproven' | undefined {
  if (clusterId !== state.view.clusterId) return undefined;
  const left = leftUnknown(state, former);
  // The codec has checked the store's form.
  const claims = [
    ...contradicting(state, store as StoreId, [...adopted, ...former]),
    ...left.filter((claim) => !isAcrossForce(state, claim)),
  ];
  const isHere = (member: Member): boolean =>
    member.store !== store && state.sessions.get(member.slave)?.store === member.store;
  if (claims.length + left.length === 0) return undefined;
  return claims.some(({ partition }) => configurationAt(state, partition).members.some(isHere))
    ? 'other'
    : 'unproven';
}

/** Marks the slave's record in the journal, since the slave never registers again, and events are not kept for ever. */
export function markOtherHistory(state: State, slave: SlaveId): void {
  const record = state.view.slaves.get(slave);
  if (record === undefined || record.hasOtherHistory === true) return;
  const marked = { ...record, hasOtherHistory: true };
  setRecord(state, marked);
  state.changes.push(slaveChange(marked));
}

/** Declares a slave with another history dead. The slave exits, and keeps its directory. */
export function onOtherHistory(state: State, slave: SlaveId): void {
  declareDead(state, slave, { why: 'it has another history' });
  markOtherHistory(state, slave);
  const record = state.view.slaves.get(slave);
  noteSeldom(state, 'refused', phrase`${named(slave)} refused: ${OTHER_HISTORY}`, {
    level: 'warn',
    slave,
    ...(record && { address: `${record.host}:${record.port}` }),
    cause: 'other-history',
  });
}
