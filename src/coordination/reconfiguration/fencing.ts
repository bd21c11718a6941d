/**
 * Runs fences. A fence makes a partition's members reject all older epochs, and ends in a new configuration (epoch and
 * member list). It is first recorded in the metadata log as an *intention*.
 *
 *     intention ─► durable ─► fence to all members ─► replies, leases run out ─► result            (a slave is gone)
 *     intention ─► durable ─► the owner finishes its writes ─► fence to the others ─► …            (a leadership transfer)
 *
 * In a planned leadership transfer, the owner is fenced first (F7). It stops accepting writes, and gets a limited time
 * to finish those in flight, so that every client learns its outcome. Then the other members are fenced, as in a
 * failover.
 */
import { addTo } from '../../common/util/add-to.ts';
import type { Epoch, Partition, SlaveId } from '../../common/ids.ts';
import type { FenceReply, LogEnd } from '../../common/message/control.ts';
import { after, DRIFT, type Instant } from '../../common/time.ts';
import { type Configuration, historyOf, type Member } from '../../common/view.ts';
import { close } from '../reporting/outages.ts';
import { isHeard } from '../health/heartbeat-tally.ts';
import { chooseMembers } from './replicate.ts';
import type { Step } from './situation.ts';
import { conclude, commitPartitions } from './results.ts';
import {
  configurationAt,
  type FenceRound,
  type HeardReply,
  isAlive,
  nextNumber,
  replyTimeoutMsOf,
  sendTo,
  type State,
} from '../state.ts';
import { sumFenced } from '../reporting/summary.ts';
import { isBlocking } from '../../common/message/health.ts';
import { avoidedIn } from '../health/avoidance.ts';
import { holdOf, isTooFew } from './fence-holds.ts';
import { type FenceOutcome, pastAfter, type Removals } from './removals.ts';
import { expelOtherHistories, startsOf } from '../membership/other-history.ts';
import { invariant } from '../../common/invariant.ts';

/** How long an owner may finish its writes before a leadership transfer. */
const QUIESCE_FIRST_MS = 250;
/**
 * Extra time for the owner to finish its writes, as long as all members send heartbeats. Waiting costs little, because
 * slow members would delay new writes as well.
 */
const QUIESCE_MORE_MS = 1_000;

/** How much longer to wait for a member that is slow but alive. */
const SLOW_MS = 1_500;

export function startFences(state: State, steps: readonly (Step & { kind: 'fence' })[]): void {
  if (steps.length === 0) return;
  const number = nextNumber(state);
  for (const { partition, ask, want, without, urgency } of steps) {
    const intention = { kind: 'fence', epoch: number, ask, want, without } as const;
    state.intentions.set(partition, intention);
    state.grows.delete(partition);
    // Every member has a whole failure timeout to answer before it is left out.
    const until = after(state.now, replyTimeoutMsOf(state));
    // The partition counts as closed (not serving clients) from here on, until the owner of the new configuration
    // reports that it is serving.
    close(state, partition, { isPlanned: urgency === 'balance' });
    state.serving.delete(partition);
    const isQuiesced = urgency === 'balance';
    const quiescedUntil = after(state.now, QUIESCE_FIRST_MS);
    state.fences.set(partition, {
      epoch: number,
      intention,
      replies: new Map(),
      isQuiesced,
      quiescedUntil,
      until,
    });
  }
  const partitions = steps.map(({ partition }) => partition);
  const healing = steps.filter(({ urgency }) => urgency === 'heal').length;
  if (healing > 0) sumFenced(state, healing, number);
  commitPartitions(state, partitions, () => {
    for (const slave of new Set(steps.flatMap(({ ask }) => ask.map((member) => member.slave))))
      askFence(state, slave, number);
  });
}

/** Sends a slave all durable fences that it has not answered yet, or just the fences with the epoch `only`. */
export function askFence(state: State, slave: SlaveId, only?: Epoch): void {
  const asked = { fence: new Map<Epoch, Partition[]>(), calm: new Map<Epoch, Partition[]>() };
  for (const [partition, round] of state.fences) {
    const { epoch, isQuiesced } = round;
    if (epoch > state.durableNumber || (only !== undefined && epoch !== only)) continue;
    if (!isAsked(state, round, slave) || (isQuiesced && ownerOf(state, partition) !== slave)) continue;
    const byNumber = asked[isQuiesced ? 'calm' : 'fence'];
    addTo(byNumber, epoch, partition);
  }
  for (const kind of ['fence', 'calm'] as const) {
    for (const [epoch, partitions] of asked[kind]) sendTo(state, slave, { kind, epoch, partitions });
  }
}

function isAsked(state: State, { intention, replies }: FenceRound, slave: SlaveId): boolean {
  const store = state.sessions.get(slave)?.store;
  const isMember = intention.ask.some((member) => member.slave === slave && member.store === store);
  return isMember && !replies.has(slave);
}

const ownerOf = (state: State, partition: Partition): SlaveId | undefined =>
  configurationAt(state, partition).members[0]?.slave;

/** Sends the fences to the other members, once the owner has finished its writes or has timed out. */
function endQuiesce(state: State, rounds: readonly FenceRound[]): void {
  const slaves = new Set<SlaveId>();
  for (const round of rounds) {
    round.isQuiesced = false;
    // The others hear of the fence only now, so their failure timeout begins here.
    round.until = after(state.now, replyTimeoutMsOf(state));
    for (const { slave } of round.intention.ask) slaves.add(slave);
  }
  for (const slave of slaves) askFence(state, slave);
}

export function onFenced(state: State, slave: SlaveId, epoch: Epoch, replies: readonly FenceReply[]): void {
  const session = state.sessions.get(slave);
  if (session === undefined) return;
  const { store, nonce } = session;
  const quiesce: FenceRound[] = [];
  for (const reply of replies) {
    const round = state.fences.get(reply.partition);
    if (round?.epoch !== epoch || round.replies.has(slave)) continue;
    round.replies.set(slave, { reply, at: state.now, store, nonce });
    if (round.isQuiesced) quiesce.push(round);
  }
  if (quiesce.length > 0) endQuiesce(state, quiesce);
  concludeFences(state);
}

/** Ends every fence that has all the replies it can get, and for which no lease can still be relied on (F3). */
export function concludeFences(state: State): void {
  const late = [...state.fences.values()].filter((round) => round.isQuiesced && isQuiesceOver(state, round));
  if (late.length > 0) endQuiesce(state, late);
  const results = new Map<Partition, Configuration>();
  for (const [partition, round] of state.fences) {
    if (state.intentions.get(partition)?.epoch !== round.epoch || state.concluding.has(partition)) continue;
    if (isWaiting(state, round) || round.replies.size === 0) continue;
    if (state.now < leasesEnd(round.replies)) continue;
    const result = bestResultOf(state, partition, round);
    round.hold = result && holdOf(state, round, result);
    if (result === undefined) giveUp(state, partition);
    else if (round.hold === undefined) results.set(partition, result);
  }
  concludeWithPasts(state, results);
}

function concludeWithPasts(state: State, results: ReadonlyMap<Partition, Configuration>): void {
  if (results.size === 0) return;
  const starts = startsOf(state);
  const { partitions } = state.view.settings;
  const pasts = new Map<Partition, Removals>();
  for (const [partition, result] of results) {
    const outcome = outcomeOf(state, partition, result);
    pasts.set(partition, pastAfter(state.removals.get(partition), outcome, starts, partitions));
  }
  conclude(state, results, pasts);
  expelOtherHistories(state, new Set(results.keys()));
}

function outcomeOf(state: State, partition: Partition, result: Configuration): FenceOutcome {
  const round = state.fences.get(partition);
  invariant(round, 'it is the result of a fence');
  // Ignore the replies of removed members, since their log entries and configurations are not carried forward.
  const staying = new Map(
    [...round.replies].filter(([slave]) => result.members.some((one) => one.slave === slave)),
  );
  const isWhole = result.members.some(({ slave }) => state.sessions.get(slave)?.keepsAll === true);
  const ends = Array.from(staying.values(), ({ reply }) => reply.end);
  return {
    partition,
    asked: round.intention.ask,
    before: effectiveOf(configurationAt(state, partition), staying),
    result,
    endSeq: isWhole ? Math.max(...ends.map(({ seq }) => seq)) : undefined,
    best: ends.reduce(betterOf),
    at: state.wall,
  };
}

const betterOf = (one: LogEnd, other: LogEnd): LogEnd =>
  one.epoch > other.epoch || (one.epoch === other.epoch && one.seq > other.seq) ? one : other;

function isQuiesceOver({ now, tally }: State, { quiescedUntil, intention }: FenceRound): boolean {
  if (now < quiescedUntil) return false;
  return (
    now >= after(quiescedUntil, QUIESCE_MORE_MS) || !intention.ask.every(({ slave }) => isHeard(tally, slave))
  );
}

/**
 * Whether to keep waiting for a member's reply. Removing a member that is merely slow would cost a full resync. So a
 * member gets extra time if it sends heartbeats, and the fence is not meant to exclude it.
 */
function isWaiting(state: State, { intention, replies, until }: FenceRound): boolean {
  if (state.now >= after(until, SLOW_MS)) return false;
  return intention.ask.some((member) => {
    if (replies.has(member.slave) || !isAwaited(state, member)) return false;
    if (isPassedOver(state, member.slave, { intention, replies })) return false;
    const isSlow = isHeard(state.tally, member.slave) && !intention.without.includes(member.slave);
    return isSlow || state.now < until;
  });
}

/**
 * Whether to stop waiting for a sick member (one with a bad disk or network) because a healthy member has answered. A
 * member that is only slow is still waited for if it is to stay in the new configuration (U4).
 */
function isPassedOver(
  state: State,
  slave: SlaveId,
  { intention, replies }: Pick<FenceRound, 'intention' | 'replies'>,
): boolean {
  const sick = state.view.slaves.get(slave)?.sick;
  if (sick === undefined || !(isBlocking(sick) || intention.without.includes(slave))) return false;
  const avoided = avoidedIn(state);
  return avoided.has(slave) && [...replies.keys()].some((other) => !avoided.has(other));
}

export const isAwaited = (state: State, { slave, store }: Member): boolean =>
  isAlive(state, slave) && state.view.slaves.get(slave)?.store === store;

/**
 * When the last lease expires that is held by a slave which has not answered the fence. Slaves that have answered no
 * longer use their leases (F2). Each reported duration counts from the arrival of its reply, plus clock drift.
 */
function leasesEnd(replies: ReadonlyMap<SlaveId, HeardReply>): Instant {
  let end = 0;
  for (const { reply, at } of replies.values()) {
    end = Math.max(end, at + reply.unknownLeasesMs * (1 + DRIFT));
    for (const { slave, ms } of reply.leases) {
      if (!replies.has(slave)) end = Math.max(end, at + ms * (1 + DRIFT));
    }
  }
  return end as Instant; // A sum of an instant and a duration.
}

/**
 * The fence's result. A member that was to be excluded is kept if it has answered, and the partition would otherwise
 * have too few members. If it is still cut off or sick, another fence follows, at most once per failure timeout.
 */
function bestResultOf(state: State, partition: Partition, round: FenceRound): Configuration | undefined {
  const result = resultOf(state, partition, round);
  if (result === undefined || state.now < round.until || !isTooFew(state, round, result)) return result;
  const without = [...(state.unfit.get(partition) ?? [])];
  return resultOf(state, partition, { ...round, intention: { ...round.intention, without } });
}

/** The configuration that follows from the replies; undefined if no slave that answered has all data. */
function resultOf(state: State, partition: Partition, round: FenceRound): Configuration | undefined {
  const effective = effectiveOf(configurationAt(state, partition), round.replies);
  // A slave may have answered, and have returned with an empty store since.
  const full = effective.members.filter(
    ({ slave, store }) => round.replies.get(slave)?.store === store && isAwaited(state, { slave, store }),
  );
  if (full.length === 0) return undefined;
  const members = chooseMembers(full, round.intention);
  const ownerNonce = (members[0] && round.replies.get(members[0].slave)?.nonce) ?? '';
  return { epoch: round.epoch, members, ownerNonce, ...historyOf(effective) };
}

/**
 * The newest configuration that any member has adopted. The owner may have added a replica that the metadata log does
 * not list yet.
 */
function effectiveOf(recorded: Configuration, replies: ReadonlyMap<SlaveId, HeardReply>): Configuration {
  let effective = recorded;
  for (const { reply } of replies.values())
    if (reply.adopted.epoch > effective.epoch) effective = reply.adopted;
  return effective;
}

/** Abandons a failed fence. The planner finds its intention, and retries under a new epoch. */
function giveUp(state: State, partition: Partition): void {
  state.fences.delete(partition);
  state.resting.set(partition, after(state.now, replyTimeoutMsOf(state)));
  state.mustPlan = true;
}
