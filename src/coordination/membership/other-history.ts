/**
 * Detects diverged histories: slaves with writes that the cluster lacks, because the other machines were rolled back to
 * snapshots (`reconfiguration/removals.ts`).
 *
 * A *claim* is what a registering slave reports about one of its partitions, including the configuration (epoch and
 * members). Claims are compared with the metadata log. A *fence* starts a partition's new epoch.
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
import { slaveChange } from '../metadata-log.ts';
import { configurationAt, noteRateLimited, sendTo, setRecord, type State, traitsOf } from '../state.ts';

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
    // An operator has since reset the partition with `forfeit`, so this store's older data no longer matters.
    if (configuration.epoch < (configurationAt(state, partition).since ?? 0)) return false;
    if (contradictsOpenings(claim, removals)) return true;
    return !traitsOf(state).isSelfGoverned && contradictsFences(state, store, claim);
  });

function contradictsFences(state: State, store: StoreId, claim: HeldPartition): boolean {
  const { partition, configuration } = claim;
  const past = state.removals.get(partition);
  const isUnknown = hasUnknownOwner(configuration, past?.owners);
  if (!isNamed(state, partition, store)) return isUnknown || isOfOtherHistory(claim, store, past);
  // If a member's configuration is newer than the metadata log's, that log may simply be outdated (N4).
  const { epoch: newest } = state.concluding.get(partition) ?? configurationAt(state, partition);
  if (configuration.epoch <= newest || hasEndedOwner(state, claim)) return isUnknown;
  return isUnknown && !isAcrossForce(state, claim) && predatesOwner(claim, past?.owners);
}

/**
 * Whether the claim names as owner a slave process that has since restarted, and the metadata log lists both the old
 * and the new process as owners. The old process is then gone, so no later fence in our history can have made it the
 * owner.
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
 * Whether a `force-quorum` happened between the claim's epoch and the metadata log's. The metadata log may then have
 * lost a fence's result, so a claim can be newer than the metadata log without having diverged.
 */
const isAcrossForce = ({ lastNumber }: State, { configuration }: HeldPartition): boolean =>
  forcedAtOf(configuration.epoch) !== forcedAtOf(lastNumber);

/**
 * The configurations that a slave says it was removed from, although the metadata log has no later configuration.
 * Except with `raft`, that cannot happen within a single history.
 */
const leftUnknown = (state: State, former: readonly HeldPartition[]): readonly HeldPartition[] =>
  traitsOf(state).isSelfGoverned
    ? []
    : former.filter(
        ({ partition, configuration }) => configuration.epoch >= configurationAt(state, partition).epoch,
      );

/**
 * Restarts, under a new epoch, each fence whose epoch a returning member has already used. The member would ignore the
 * old fence, and so could not contribute its writes.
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

/** Drops a slave's claim when the slave starts to resync the partition, since it then discards the claimed data. */
export function dropClaim(state: State, slave: SlaveId, partition: Partition): void {
  const session = state.sessions.get(slave);
  if (session !== undefined) session.claims = session.claims.filter((claim) => claim.partition !== partition);
}

/**
 * With `raft`: whether the claim is newer than the election being committed, in which the slave therefore took no part.
 */
const isAhead = (state: State, { partition, configuration }: HeldPartition): boolean =>
  traitsOf(state).isSelfGoverned && configuration.epoch > (state.concluding.get(partition)?.epoch ?? 0);

/**
 * Expels registered slaves whose claims contradict the result of a fence or an election, before that result is
 * announced. The checked claims are then dropped, since the remaining slaves share the cluster's history from now on.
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
 * Whether a registering slave has a diverged history; undefined if its claims fit the metadata log. `unproven` means
 * that the metadata log itself may be outdated: no other member of the partition is connected to confirm it (N4), or a
 * quorum was forced.
 */
export function verdictOnHistory(
  state: State,
  { clusterId, store, adopted, former = [] }: Registration,
): 'other' | 'unproven' | undefined {
  if (clusterId !== state.view.clusterId) return undefined;
  const left = leftUnknown(state, former);
  const claims = [
    ...contradicting(state, store, [...adopted, ...former]),
    ...left.filter((claim) => !isAcrossForce(state, claim)),
  ];
  const isHere = (member: Member): boolean =>
    member.store !== store && state.sessions.get(member.slave)?.store === member.store;
  if (claims.length + left.length === 0) return undefined;
  return claims.some(({ partition }) => configurationAt(state, partition).members.some(isHere))
    ? 'other'
    : 'unproven';
}

/**
 * Durably flags the slave as diverged, for the status. An entry in the event log would expire, and would not be
 * repeated, since the slave never registers again.
 */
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
  noteRateLimited(state, 'refused', phrase`${named(slave)} refused: ${OTHER_HISTORY}`, {
    level: 'warn',
    slave,
    ...(record && { address: `${record.host}:${record.port}` }),
    cause: 'other-history',
  });
}
