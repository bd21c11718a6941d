/**
 * `replicate()`: the planner. Every join, departure, death or return shows up as a difference between a partition's
 * current members and its target placement. A *grow* adds a replica. A *fence* starts a new epoch, and can remove
 * members or change the owner, which is listed first.
 *
 *     is:  {A B}   should be: {C A}      grow C ─► {A B C}      fence, reorder ─► {C A}
 *     is:  {A B}   A died               fence ─► {B}           grow D ─► {B D}
 *     is:  {A B}   both died            lost: wait until one returns. Never start empty, never guess.
 *
 * The planner returns the next *safe* step for each partition. It is stateless, so it can be called again at any time.
 * `director.ts` carries the steps out.
 *
 * Replacing a lost owner has priority over restoring missing replicas, which has priority over rebalancing.
 */
import { copyCountOf } from '../../common/failure-domains.ts';
import type { Partition, SlaveId } from '../../common/ids.ts';
import { traits } from '../../common/replication.ts';
import { type Configuration, type Member, sameMember } from '../../common/view.ts';
import { selfGovernedStep } from './raft-planner.ts';
import {
  type Intention,
  isLive,
  mayLearn,
  memberOf,
  type Situation,
  sounderOf,
  type Step,
} from './situation.ts';
import { soundMinOf } from '../health/avoidance.ts';
import { isBlocking } from '../../common/message/health.ts';

export function replicate(situation: Situation): readonly Step[] {
  const steps: Step[] = [];
  situation.view.configurations.forEach((configuration, index) => {
    const partition = index as Partition; // `configurations` is indexed by partition.
    const step = stepOf(situation, partition, configuration);
    if (step !== undefined) steps.push(step);
  });
  return steps;
}

function stepOf(situation: Situation, partition: Partition, configuration: Configuration): Step | undefined {
  const wanted = situation.target[partition] ?? [];
  if (configuration.epoch === 0)
    return situation.underWay.has(partition) ? undefined : found(situation, partition, wanted);
  if (traits[situation.view.settings.replication].isSelfGoverned)
    return selfGovernedStep(situation, partition, configuration);
  const intention = situation.intentions.get(partition);
  if (intention !== undefined) return onward(situation, partition, configuration, intention);
  const live = configuration.members.filter((member) => isLive(situation, member));
  if (live.length === 0)
    return { kind: 'lost', partition, slaves: configuration.members.map(({ slave }) => slave) };
  const without = excluded(situation, partition, live);
  const isWhole = live.length === configuration.members.length && without.length === 0;
  if (!isWhole || isOwnerNew(situation, configuration)) {
    return fenceStep(partition, configuration.members, { want: wanted, without, urgency: 'heal' });
  }
  return toward(situation, partition, configuration, wanted);
}

function found(situation: Situation, partition: Partition, wanted: readonly SlaveId[]): Step | undefined {
  const members = wanted.flatMap((slave) => memberOf(situation, slave) ?? []);
  return members.length === 0 ? undefined : { kind: 'found', partition, members };
}

/** An owner that has restarted is not the owner until a fence has given it a new epoch (F5). */
function isOwnerNew({ view }: Situation, { members, ownerNonce }: Configuration): boolean {
  const owner = members[0] && view.slaves.get(members[0].slave);
  return owner?.boot.nonce !== ownerNonce;
}

/**
 * The live members to remove because they are out of sync, sick (a faulty disk or network), or cut off from another
 * member. If that applies to all members, none is removed.
 */
function excluded(situation: Situation, partition: Partition, live: readonly Member[]): readonly SlaveId[] {
  const unfit = situation.unfit.get(partition);
  const slaves = live.map(({ slave }) => slave);
  const gone = new Set(slaves.filter((slave) => unfit?.has(slave)));
  const { view, avoided, replicasToWrite } = situation;
  const sound =
    avoided.size === 0
      ? 0
      : copyCountOf(
          view,
          slaves.filter((slave) => !gone.has(slave) && !avoided.has(slave)),
        );
  // A member that is merely slow stays until enough others have the partition (U4).
  for (const slave of sound === 0 ? [] : slaves.filter((one) => avoided.has(one)))
    if (sound >= soundMinOf(view, replicasToWrite) || isBlocking(view.slaves.get(slave)?.sick))
      gone.add(slave);
  for (const slave of slaves) {
    const yields = [...(situation.cut.get(slave) ?? [])].some(
      (other) => slaves.includes(other) && !gone.has(other),
    );
    if (yields) gone.add(slave);
  }
  return gone.size < slaves.length ? [...gone] : [];
}

/** Plans for a partition with a pending fence or grow: lets that continue, cancels it, or retries under a new epoch. */
function onward(
  situation: Situation,
  partition: Partition,
  configuration: Configuration,
  intention: Intention,
): Step | undefined {
  const isUnderWay = situation.underWay.has(partition);
  if (intention.kind === 'fence') {
    const step = takeUp(situation, partition, configuration, {
      ask: intention.ask,
      without: intention.without,
    });
    return isUnderWay && step.kind !== 'lost' ? undefined : step;
  }
  // A partition that has lost a member, or must lose one, is unavailable until it is fenced. So the fence does not wait
  // for the pending grow to finish.
  const live = configuration.members.filter((member) => isLive(situation, member));
  const without = excluded(situation, partition, live);
  const isWhole = live.length === configuration.members.length && without.length === 0;
  if (!isWhole || isOwnerNew(situation, configuration))
    return takeUp(situation, partition, configuration, { ask: intention.members, without });
  const isOwnerSick = sounderOf(situation, live, partition) !== undefined;
  const goesOn = isUnderWay && isLearning(situation, intention) && !isOwnerSick;
  return goesOn ? undefined : { kind: 'drop-grow', partition, epoch: intention.epoch };
}

const isLearning = (situation: Situation, { learner, learnerNonce }: Intention & { kind: 'grow' }): boolean =>
  isLive(situation, learner) &&
  situation.view.slaves.get(learner.slave)?.boot.nonce === learnerNonce &&
  !situation.avoided.has(learner.slave);

/** Plans a new fence, which includes every slave that an earlier attempt may have made a member. */
function takeUp(
  situation: Situation,
  partition: Partition,
  { members }: Configuration,
  { ask, without }: { readonly ask: readonly Member[]; readonly without: readonly SlaveId[] },
): Step {
  const asked = union(members, ask);
  const canAnswer = !situation.resting.has(partition) && asked.some((member) => isLive(situation, member));
  if (!canAnswer) return { kind: 'lost', partition, slaves: members.map(({ slave }) => slave) };
  return fenceStep(partition, asked, { want: situation.target[partition] ?? [], without, urgency: 'heal' });
}

interface Fence {
  readonly want: readonly SlaveId[];
  readonly without: readonly SlaveId[];
  readonly urgency: 'heal' | 'balance';
}

const fenceStep = (partition: Partition, ask: readonly Member[], fence: Fence): Step => ({
  kind: 'fence',
  partition,
  ask,
  ...fence,
});

function union(members: readonly Member[], more: readonly Member[]): readonly Member[] {
  return [...members, ...more.filter((one) => !members.some((other) => sameMember(one, other)))];
}

/**
 * Plans the next step towards the placement when all members are alive. Missing slaves are added first, one at a time.
 * Then a fence removes surplus members and sets the owner.
 */
function toward(
  situation: Situation,
  partition: Partition,
  { members }: Configuration,
  wanted: readonly SlaveId[],
): Step | undefined {
  const holds = new Set(members.map(({ slave }) => slave));
  const missing = wanted.filter((slave) => !holds.has(slave));
  const urgency = members.length < wanted.length ? 'heal' : 'balance';
  if (!situation.serving.has(partition)) return undefined;
  const transfer = { want: wanted, without: [], urgency: 'balance' } as const;
  if (sounderOf(situation, members, partition) !== undefined) return fenceStep(partition, members, transfer);
  for (const slave of missing) {
    const learner = mayLearn(situation, slave, members) ? memberOf(situation, slave) : undefined;
    if (learner !== undefined)
      return { kind: 'grow', partition, learner, members: [...members, learner], urgency };
  }
  if (missing.length > 0) return undefined;
  const isSurplus = members.length > wanted.length;
  const isOwnerElsewhere = wanted[0] !== undefined && wanted[0] !== members[0]?.slave;
  return isSurplus || isOwnerElsewhere ? fenceStep(partition, members, transfer) : undefined;
}

/**
 * Chooses the members after a fence, in placement order, from those that answered and have all data (`full`). Surplus
 * members are removed only if all wanted slaves are available.
 */
export function chooseMembers(
  full: readonly Member[],
  { want, without }: Pick<Fence, 'want' | 'without'>,
): readonly Member[] {
  const fit = full.filter(({ slave }) => !without.includes(slave));
  const chosen = fit.length > 0 ? fit : full;
  const wanted = want.flatMap((slave) => chosen.find((member) => member.slave === slave) ?? []);
  if (wanted.length === want.length && wanted.length > 0) return wanted;
  return [...wanted, ...chosen.filter(({ slave }) => !want.includes(slave))];
}
