/** Derives from a slave's state its registration message, and facts about its peers and leases. */
import type { HeldPartition, Registration } from '../../common/message/control.ts';
import type { Instant } from '../../common/time.ts';
import { damageReportOf } from '../integrity/damage-reports.ts';
import { isSalvaged } from '../replication/table-damage.ts';
import { isAuthority } from '../replication/replica.ts';
import { hardStatesOf, replicasOf, type State } from '../state.ts';

/** The registration fields that come from the process, and that the state machine does not know. */
export type Particulars = Omit<
  Registration,
  'kind' | 'slave' | 'store' | 'isLeaving' | 'epoch' | 'adopted' | 'registeredForMs'
>;

export function registrationOf(state: State, particulars: Particulars): Registration {
  const { slave, store } = state.config.self;
  const hardStates = hardStatesOf(state);
  state.named = hardStates.adopted;
  const damaged = damageReportOf(state);
  const former = replicasOf(state).flatMap(({ partition, former: configuration, committed }) =>
    configuration === undefined ? [] : [{ partition, configuration, committed }],
  );
  return {
    kind: 'register',
    ...particulars,
    slave,
    store,
    isLeaving: state.isLeaving,
    ...hardStates,
    adopted: hardStates.adopted.map((held) => withLast(state, held)),
    ...(former.length > 0 && { former: former.map((held) => withLast(state, held)) }),
    registeredForMs: Math.floor(state.host.now - (state.firstRegisteredAt ?? state.host.now)),
    ...(damaged && { damaged }),
    ...(isSalvaged(state.host) && { isSalvaged: true }),
    ...(state.view?.slaves.get(slave)?.sick === 'network' && { isLosingPackets: true }),
  };
}

/**
 * Adds the position of the replica's last committed entry. The leader checks it against the partition's later changes
 * of owner, to detect a replica whose history has diverged from the cluster's (N6).
 */
function withLast({ replicas }: State, held: HeldPartition): HeldPartition {
  const table = replicas[held.partition]?.table;
  if (table === undefined || table.stamp === 0) return held;
  const { applied, stamp } = table;
  return { ...held, last: { epoch: applied.epoch, seq: applied.seq, stamp } };
}

/** Whether the view lists other live slaves. If not, the cluster cannot have changed without this slave. */
export const hasOthers = ({ view, config }: State): boolean =>
  [...(view?.slaves.values() ?? [])].some(({ id, stage }) => id !== config.self.slave && stage !== 'dead');

/** Whether this slave holds a live lease from any other slave. Also true if it shares no partition. */
export function holdsAnyLease(state: State, now: Instant): boolean {
  const peers = replicasOf(state).flatMap((replica) => [...replica.peers.values()]);
  return peers.length === 0 || peers.some(({ heldUntil }) => heldUntil > now);
}

/**
 * A fingerprint of the partitions that are readable here, with their epochs. When it changes, client-side caches may
 * have missed invalidations.
 */
export const readableOf = (state: State, now: Instant): string =>
  replicasOf(state)
    .map((replica) => {
      const isReadable = isAuthority(replica, now) || state.host.protocol.mayReadFollower(replica, now, now);
      return isReadable ? replica.configuration.epoch : '';
    })
    .join();
