/**
 * The planner for `--replication raft`, where a partition's members elect their owner and agree on membership changes.
 * Each example shows the current members (the owner first, and x for a dead one), the goal, and the request to the
 * owner:
 *
 *     is: {A B x}   x died, C should come       request: C comes, x goes
 *     is: {A B C}   D should hold it, not C     request: D comes   ─► {A B C D}   request: C goes ─► {A B D}
 *     is: {B A C}   A should own it             request: A leads
 *     is: {A x x}   no majority is alive        lost, until one of them returns
 *
 * Each request makes one change, and the next plan works out what remains. A dead member stays listed until another
 * slave can replace it: it blocks no writes, and if it returns soon, nothing has to be copied.
 */
import type { Partition, SlaveId } from '../../common/ids.ts';
import type { Newcomer, MembersRequest } from '../../common/message/control.ts';
import { type Configuration, type Member, sameMember } from '../../common/view.ts';
import { isLive, mayLearn, memberOf, type Situation, sounderOf, type Step } from './situation.ts';

export function selfGovernedStep(
  situation: Situation,
  partition: Partition,
  configuration: Configuration,
): Step | undefined {
  const { members, epoch } = configuration;
  const live = members.filter((member) => isLive(situation, member));
  if (2 * live.length <= members.length) {
    const dead = members.filter((member) => !live.includes(member));
    return { kind: 'lost', partition, slaves: dead.map(({ slave }) => slave) };
  }
  const [owner] = members;
  // Only a serving owner can change the members. If the owner is dead, the other members elect a new owner first.
  if (owner === undefined || !live.includes(owner) || !situation.serving.has(partition)) return undefined;
  const membersRequest =
    reliefFor(situation, partition, live) ??
    membersRequestFor(situation, partition, { members, live, owner });
  const isReplicaMissing = live.length < (situation.target[partition]?.length ?? 0);
  const urgency = membersRequest?.comes !== undefined && isReplicaMissing ? 'heal' : 'balance';
  return (
    membersRequest && {
      kind: 'wish',
      partition,
      owner: owner.slave,
      membersRequest: { ...membersRequest, partition, epoch },
      urgency,
    }
  );
}

interface Present {
  readonly members: readonly Member[];
  readonly live: readonly Member[];
  readonly owner: Member;
}

type Change = Pick<MembersRequest, 'comes' | 'goes' | 'leads'>;

/** Moves ownership from a sick owner to a healthier member. This takes priority over all other changes (U4). */
function reliefFor(situation: Situation, partition: Partition, live: readonly Member[]): Change | undefined {
  const leads = sounderOf(situation, live, partition);
  return leads === undefined || situation.unfit.get(partition)?.has(leads) === true ? undefined : { leads };
}

function membersRequestFor(situation: Situation, partition: Partition, present: Present): Change | undefined {
  const { members, live, owner } = present;
  const wanted = situation.target[partition] ?? [];
  const unfit = situation.unfit.get(partition);
  const behind = members.find(({ slave }) => unfit?.has(slave) && slave !== owner.slave);
  // An unfit member (one that cannot catch up from the log, or may have lost writes) is removed, since it can follow
  // again only after a full sync.
  if (behind !== undefined) return { goes: behind };
  const dead = members.filter((member) => !live.includes(member));
  const comes = newcomer(situation, present, wanted);
  if (comes !== undefined) {
    const itself = dead.find(({ slave }) => slave === comes.slave);
    return { comes, goes: itself ?? (members.length >= wanted.length ? dead[0] : undefined) };
  }
  const isHere = (slave: SlaveId): boolean => live.some((member) => member.slave === slave);
  if (!wanted.every(isHere)) return undefined;
  const [leads] = wanted;
  if (leads !== undefined && leads !== owner.slave) return { leads };
  // Surplus members include a slave that has returned with a new store, since its old replica can never come back.
  const surplus = members.find(({ slave }) => situation.alive.has(slave) && !wanted.includes(slave));
  const goes = surplus ?? (members.length > listMax(situation, wanted) ? dead[0] : undefined);
  return goes && { goes };
}

/** The maximum number of members, dead ones included. */
const listMax = ({ view }: Situation, wanted: readonly SlaveId[]): number =>
  Math.max(wanted.length, view.settings.replicas);

/** The first wanted slave that is not a member yet, with its current store. */
function newcomer(
  situation: Situation,
  { members, live }: Present,
  wanted: readonly SlaveId[],
): Newcomer | undefined {
  for (const slave of wanted) {
    if (live.some((member) => member.slave === slave)) continue;
    const member = mayLearn(situation, slave, live) ? memberOf(situation, slave) : undefined;
    const start = situation.view.slaves.get(slave)?.boot.nonce;
    if (member === undefined || start === undefined || members.some((other) => sameMember(other, member)))
      continue;
    return { ...member, start };
  }
  return undefined;
}
