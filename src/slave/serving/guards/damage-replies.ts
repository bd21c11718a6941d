/**
 * The errors with which a slave refuses commands because its store is damaged (K3). The command has had no effect.
 *
 *     another member can take over     TRYAGAIN: the gateway sends the command again, to the next owner
 *     none can                         DAMAGED, with advice on recovery
 */
import { fault } from '../../../common/fault.ts';
import type { Failure } from '../../../common/reply.ts';
import { noteBroken } from '../../replication/table-damage.ts';
import type { Replica } from '../../replication/replica.ts';
import { replicasOf, type State } from '../../state.ts';
import { hasLiveOthers } from '../../integrity/damage-reports.ts';

const untilFailover = fault('TRYAGAIN', 'this slave has damaged data, and a sound replica is to take over');

/** Whether another slave will soon answer for the partition, or does already. */
export const isReplaceable = (state: State, replica: Replica): boolean =>
  replica.role.kind !== 'owner' ||
  (hasLiveOthers(state, replica) && state.host.damage?.irreplaceable.has(replica.partition) !== true);

/** `replica` is undefined if the command concerns all partitions. */
export function refusalForDamage(state: State, replica: Replica | undefined): Failure {
  const concerned = replica === undefined ? replicasOf(state) : [replica];
  if (concerned.every((one) => isReplaceable(state, one))) return untilFailover;
  return fault(
    'DAMAGED',
    `the data on the disk of ${state.host.self.slave} is damaged, and no sound replica can take over: ` +
      'save what is intact with piazza-client backup --salvage (docs/emergencies.md)',
  );
}

/** The reply to a command whose evaluation has thrown. Anything but damage is thrown again. */
export function refusalAfter(state: State, replica: Replica | undefined, error: unknown): Failure {
  noteBroken(state.host, replica?.table, error);
  return refusalForDamage(state, replica);
}

/** Runs a read, and turns any damage that it hits into an error reply. */
export function unlessDamaged<Answer>(
  state: State,
  replica: Replica | undefined,
  read: () => Answer,
): Answer | Failure {
  try {
    return read();
  } catch (error) {
    return refusalAfter(state, replica, error);
  }
}
