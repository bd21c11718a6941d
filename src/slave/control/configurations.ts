/**
 * Handles the announcement of a partition's configuration (its epoch and member list).
 *
 * The members adopt the configuration, and every other slave releases its replica. An announcement may arrive twice,
 * late, or after the owner has already sent the same configuration (in a `probe` frame). It is ignored if the replica
 * has promised to reject that epoch (is fenced at a newer one).
 */
import type { Partition } from '../../common/ids.ts';
import { type Configuration, hasMember } from '../../common/view.ts';
import { adopt, release } from '../replication/hard-state.ts';
import { takeOffice } from '../replication/owner.ts';
import type { Replica } from '../replication/replica.ts';
import { replicaAt, type State } from '../state.ts';

export function onConfiguration(state: State, index: Partition, configuration: Configuration): void {
  if (configuration.epoch === 0) return;
  const isMine = hasMember(configuration, state.host.self);
  const replica = isMine ? replicaAt(state, index) : state.replicas[index];
  if (replica === undefined) return;
  if (isMine) takeUp(replica, configuration, state);
  else leave(replica, configuration, state);
}

/**
 * Handles a configuration without this slave. Its replica is released as outdated, unless the replica is being synced
 * to join the partition in a later epoch.
 */
function leave(replica: Replica, configuration: Configuration, { host }: State): void {
  const { role } = replica;
  const isLearning = role.kind === 'learner' && role.learns > configuration.epoch;
  const isOlder = configuration.epoch > replica.configuration.epoch;
  if (role.kind !== 'absent' && !isLearning && isOlder) release(replica, configuration.epoch, host);
}

function takeUp(replica: Replica, configuration: Configuration, { host }: State): void {
  if (configuration.epoch < replica.fence || configuration.epoch <= replica.configuration.epoch) return;
  adopt(replica, configuration, host);
  takeOffice(replica, host);
}
