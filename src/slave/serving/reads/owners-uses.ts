/**
 * Keeps a partition's key usage statistics (`key-uses.ts`) in the owner role, so that they are dropped when the role
 * ends.
 */
import { isLfu } from '../../../common/maxmemory.ts';
import { scaledToMemory } from '../../../common/memory/limits.ts';
import type { Instant } from '../../../common/time.ts';
import { fnv1a } from '../../../common/util/hash.ts';
import { Lookups } from '../../../redis/keyspace/lookups.ts';
import type { CommandContext } from '../../../redis/commands/context.ts';
import { isOpen, type Replica } from '../../replication/replica.ts';
import { interestIn } from '../notifications/command-notifications.ts';
import type { State } from '../../state.ts';
import { KeyUses } from '../../owner-state/key-uses.ts';
import { UseTable } from '../../owner-state/use-table.ts';

/**
 * The memory limit for all partitions together, enough for three million keys. Beyond it, the idlest keys are
 * forgotten.
 */
const BYTES_MAX = 64 << 20;

/**
 * The usage statistics, if this slave is the owner. They begin when the partition opens, since another owner may serve
 * until then.
 */
export function usesOf(state: State, replica: Replica, now: Instant): KeyUses | undefined {
  const { role } = replica;
  if (role.kind !== 'owner') return undefined;
  return (role.uses ??= isOpen(replica) ? newUses(state, now) : undefined);
}

function newUses(state: State, now: Instant): KeyUses {
  const mayGrow = (more: number): boolean => {
    let bytes = more;
    for (const replica of state.replicas)
      if (replica?.role.kind === 'owner') bytes += replica.role.uses?.table.bytes ?? 0;
    return bytes <= scaledToMemory(BYTES_MAX);
  };
  const { nonce, random } = state.host;
  return new KeyUses(new UseTable(fnv1a(nonce), mayGrow), state, random, now);
}

/** Creates the tracker for the key lookups of one client request. */
export function lookupsFor(
  state: State,
  replica: Replica,
  now: Instant,
  { isNoTouch, mark }: CommandContext,
): Lookups {
  return new Lookups({
    interest: interestIn(state.host.notifications, mark),
    uses: usesOf(state, replica, now),
    now,
    isNoTouch,
    isLfu: isLfu(state.maxmemory.policy),
    areFollowersRead: state.host.protocol.strongReads !== undefined,
  });
}

/** Adds a request's hits and misses to the statistics. Call it once, however often the request was evaluated. */
export function countLookups({ host }: State, { hits, misses }: Lookups): void {
  host.hits += hits;
  host.misses += misses;
}
