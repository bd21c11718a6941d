/**
 * Membership changes and leadership transfers with `raft`. The owner (Raft leader) changes the member list by being
 * re-elected with the new list. The "heir" is the target of a transfer, and "close" means that the owner stops serving.
 *
 *     add       copy everything to the learner ─► it is caught up ─► elected anew, with the longer list
 *     remove    elected anew, with the shorter list
 *     hand over hold writes back ─► the heir has everything ─► close for good ─► "take over" ─► the heir is elected
 *
 * The coordination server requests these changes, one at a time, and the owner carries them out (`MembersRequest`).
 * Consecutive member lists differ in one member, so their majorities overlap; lists further apart may not. Therefore an
 * owner changes nothing before it is *open*, that is, before a majority holds an entry of its epoch (term). From then
 * on, no older list can elect an owner (R13).
 */
import { epoch, type Epoch, type SlaveId } from '../../../common/ids.ts';
import type { Newcomer, MembersRequest } from '../../../common/message/control.ts';
import { after } from '../../../common/time.ts';
import { type Member, sameMember } from '../../../common/view.ts';
import { dropGrow, giveUp, startGrow } from '../../migration/sender.ts';
import type { EpochItem } from '../../peers/messages.ts';
import { fence } from '../../replication/hard-state.ts';
import { type Host, isFenced, isOpen, type Replica } from '../../replication/replica.ts';
import type { Grow, Owner } from '../../replication/role.ts';
import { majorityOf } from '../../replication/majority.ts';
import { epochAfter, nextEpoch, noop, ownerFirst, renew, stand } from './elections.ts';
import { isAnswering } from '../../replication/drain.ts';

/**
 * A learner (new replica) is given an epoch this far ahead of the current epoch. It gives up once a configuration of
 * that epoch or later omits it (G5), so the margin lets the copy survive elections.
 */
const EPOCHS_TO_WAIT = 16;

/** How long new writes may be held back for a leadership transfer. */
const LEADERSHIP_TRANSFER_MS = 1_000;

export function onMembersRequest(replica: Replica, membersRequest: MembersRequest, host: Host): void {
  const { role, configuration, partition } = replica;
  if (role.kind !== 'owner' || role.phase !== 'open' || isFenced(replica)) return;
  // The request may be for an outdated configuration (R15). Then tell the coordination server the current one.
  if (configuration.epoch !== membersRequest.epoch) host.out.elected.push({ partition, configuration });
  else fulfil(replica, role, membersRequest, host);
}

function fulfil(replica: Replica, role: Owner, { comes, goes, leads }: MembersRequest, host: Host): void {
  if (role.grow !== undefined && !isFor(role.grow, comes)) dropGrow(replica, host);
  if (comes !== undefined) copyTo(replica, role, { comes, goes }, host);
  // Ignore a request for the owner to remove itself, or to transfer the leadership to itself (R15).
  else if (goes !== undefined && goes.slave !== host.self.slave)
    change(replica, without(replica, goes), host);
  else if (leads !== undefined && replica.peers.has(leads))
    role.heir = { slave: leads, until: after(host.now, LEADERSHIP_TRANSFER_MS) };
}

const isFor = ({ learner, start }: Grow, comes: Newcomer | undefined): boolean =>
  comes !== undefined && sameMember(learner.member, comes) && start === comes.start;

const without = ({ configuration }: Replica, gone: Member): readonly Member[] =>
  configuration.members.filter((member) => !sameMember(member, gone));

function copyTo(
  replica: Replica,
  role: Owner,
  { comes, goes }: { readonly comes: Newcomer; readonly goes: Member | undefined },
  host: Host,
): void {
  if (role.grow !== undefined) role.grow.instead = goes;
  else {
    const number = epoch(nextEpoch(replica) + EPOCHS_TO_WAIT);
    startGrow(replica, role, { epoch: number, learner: comes, start: comes.start, instead: goes }, host);
  }
}

/**
 * Makes a caught-up learner a member. A dead member that it replaces is removed first, since it raises the quorum
 * (R16).
 */
export function admit(replica: Replica, grow: Grow, host: Host): void {
  const { members } = replica.configuration;
  const { instead, learner } = grow;
  if (epochAfter(replica) > grow.epoch) return giveUp(replica, grow, host);
  // The learner's slave may still be listed as a member with its previous store.
  const replaced = members.find(
    (member) =>
      member.slave === learner.member.slave || (instead !== undefined && sameMember(member, instead)),
  );
  if (replaced !== undefined) change(replica, without(replica, replaced), host, grow);
  else change(replica, [...members, learner.member], host);
}

function change(replica: Replica, members: readonly Member[], host: Host, grow?: Grow): void {
  if (!isOpen(replica) || isFenced(replica) || !canGoOn(replica, members, host)) return;
  renew(replica, members, host, grow);
}

/** Whether a majority of `members` is reachable and in sync, so that the partition can reopen with them. */
function canGoOn({ peers }: Replica, members: readonly Member[], { self, now }: Host): boolean {
  const isHere = ({ slave }: Member): boolean => {
    const peer = peers.get(slave);
    // A slave that is not a peer yet is the learner, which has just caught up.
    const isInSync = peer === undefined || (peer.state === 'streaming' && peer.heldUntil > now);
    return slave === self.slave || isInSync;
  };
  return members.filter(isHere).length >= majorityOf(members.length);
}

/** Hands the partition over once the target has the whole log, or cancels the transfer after a timeout. */
export function transferLeadership(replica: Replica, host: Host): void {
  const { role, peers, log, committed, waiting, partition, configuration } = replica;
  if (role.kind !== 'owner' || role.heir === undefined || role.phase !== 'open') return;
  const { slave, until } = role.heir;
  const isInSync = peers.get(slave)?.acked === log.end.seq && committed === log.end.seq;
  if (isInSync && waiting.length === 0) {
    if (isAnswering(role.heir, host.out.replies)) return;
    const highest = nextEpoch(replica);
    // After the fence, this owner never serves under this epoch again, so its leases no longer block votes (R10).
    fence(replica, highest, host, noop);
    host.out.send(slave, { kind: 'take-over', partition, epoch: configuration.epoch, highest });
  } else if (host.now >= until) {
    role.heir = undefined;
    host.released.add(replica);
  }
}

export function onTakeOver(
  replica: Replica,
  from: SlaveId,
  { epoch: released, highest }: EpochItem & { readonly highest: Epoch },
  host: Host,
): void {
  const { configuration, electionState, role } = replica;
  const isHeir = role.kind === 'follower' && configuration.epoch === released && !isFenced(replica);
  if (!isHeir || configuration.members[0]?.slave !== from) return;
  if (electionState.highest < highest) electionState.highest = highest;
  const members = ownerFirst(configuration, host.self.slave);
  stand(replica, { members, voters: members, released, grow: undefined }, host);
}
