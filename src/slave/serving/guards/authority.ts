/**
 * Decides whether this slave may answer a request, and what confirmation it needs first. An owner (primary) is *fenced*
 * while the coordination server changes the partition's members.
 *
 *     it owns the partition, leases hold      it answers at once
 *     it owns it, leases have run out         it answers once all other members have answered a ping that was sent
 *                                             after the request came (P4)
 *     it owned it, and is fenced or brings    it answers reads once the coordination server, asked after the request
 *     its members in sync                     came, confirms that there is no other owner (P7)
 *     it does not own it                      it redirects to the owner
 */
import { copyCountOf } from '../../../common/failure-domains.ts';
import type { Partition } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import type { Instant } from '../../../common/time.ts';
import { masterPortOf, membersMinOf, ownerOf } from '../../../common/view.ts';
import { CLUSTERDOWN, TRYAGAIN } from '../../replication/history.ts';
import {
  hasLapsed,
  isAuthority,
  isConfirmed,
  isCaughtUp,
  isOpen,
  type Replica,
} from '../../replication/replica.ts';
import type { KeyLocation } from '../../request.ts';
import type { State } from '../../state.ts';
import { slotOf, slotOfKey } from '../../../common/slot.ts';

/** The properties of a request that determine which replicas may answer it. */
export interface Access {
  readonly isRead: boolean;
  /** Whether the client accepts reads from followers (READONLY). */
  readonly isReadOnly: boolean;
}

export const WRITE: Access = { isRead: false, isReadOnly: false };

/** The error if this slave may not answer for the slot as its owner. `since` is when the request arrived. */
export function refusalOf(state: State, place: KeyLocation, now: Instant, since = now): Failure | undefined {
  const replica = state.replicas[place.partition];
  if (replica !== undefined && isOwnerNow(replica, now, since)) return undefined;
  // An owner that cannot serve yet answers TRYAGAIN, not MOVED: being sent back and forth between slaves would exhaust
  // a client's limit on redirections (F2).
  return replica?.role.kind === 'owner' ? TRYAGAIN : redirect(state, place);
}

/** Like `refusalOf`, for a read, which this slave may answer as long as nobody else owns the partition (P7). */
export function readRefusalOf(
  state: State,
  place: KeyLocation,
  now: Instant,
  since: Instant,
): Failure | undefined {
  const replica = state.replicas[place.partition];
  return replica !== undefined && isConfirmedOwner(replica, since)
    ? undefined
    : refusalOf(state, place, now, since);
}

/** Whether this slave may write and read as the owner, for a request that came at `since`. */
export const isOwnerNow = (replica: Replica, now: Instant, since: Instant): boolean =>
  isAuthority(replica, now) || (isOpen(replica) && isConfirmed(replica, since));

/** Whether the coordination server has said, since the request came, that nobody else owns the partition (P7). */
export const isConfirmedOwner = ({ role }: Replica, since: Instant): boolean =>
  role.kind === 'owner' && role.isEstablished && role.confirmedAt >= since;

/** Whether this slave, as a follower, may answer a READONLY client's request that came at `since`. */
export function mayReadHere(state: State, index: Partition, now: Instant, since = now): boolean {
  const replica = state.replicas[index];
  return replica !== undefined && state.host.protocol.mayReadFollower(replica, now, since);
}

/** Whether a request that would be refused now may succeed after a confirmation from other servers. */
export function isWorthAsking(state: State, index: Partition, access: Access, now: Instant): boolean {
  const replica = state.replicas[index];
  if (replica === undefined) return false;
  const { role } = replica;
  if (role.kind !== 'owner') return access.isRead && access.isReadOnly && isCaughtUp(replica);
  return hasLapsed(replica, now) || (access.isRead && role.isEstablished && state.isRegistered);
}

/** Whether this slave owns a partition that stays fenced until a dead member returns or is replaced (F9). */
export function lacksMembers({ view }: State, { role, configuration }: Replica): boolean {
  if (role.kind !== 'owner' || view === undefined || membersMinOf(view.settings) === 1) return false;
  const alive = configuration.members.filter(({ slave }) => view.slaves.get(slave)?.stage !== 'dead');
  return (
    copyCountOf(
      view,
      alive.map(({ slave }) => slave),
    ) < membersMinOf(view.settings)
  );
}

export function redirect(state: State, place: KeyLocation): Failure {
  const moved = movedToOwner(state, place);
  const owner = state.view && ownerOf(state.view, place.partition);
  if (moved === CLUSTERDOWN || owner?.slave !== state.host.self.slave) return moved;
  // The view names this slave, but the configuration has not arrived yet, or this slave is fenced.
  return owner.store === state.host.self.store ? TRYAGAIN : CLUSTERDOWN;
}

/**
 * A redirect to the owner's port in the topology, even if the owner is this slave. A key under a slot rule gets ASK: after
 * MOVED, a cluster client would compute Redis' slot again, and come back.
 */
export function movedToOwner({ view }: State, { partition, slot, keys: [first] = [] }: KeyLocation): Failure {
  const owner = view && ownerOf(view, partition);
  const record = owner && view.slaves.get(owner.slave);
  // A client that is sent to a dead slave would only lose time.
  if (record === undefined || record.stage === 'dead') return CLUSTERDOWN;
  const code =
    first !== undefined && view !== undefined && slotOfKey(first, view.settings) !== slotOf(first)
      ? 'ASK'
      : 'MOVED';
  return new Failure(`${code} ${slot} ${record.host}:${masterPortOf(record)}`);
}

/** The coordination server confirms that this slave still owns these partitions (P7). */
export function onConfirmed(state: State, askedAt: Instant, partitions: readonly Partition[]): void {
  for (const index of partitions) {
    const replica = state.replicas[index];
    if (replica === undefined) continue;
    const { role } = replica;
    if (role.kind === 'owner' && askedAt > role.confirmedAt) role.confirmedAt = askedAt;
    state.host.released.add(replica);
  }
}
