/** Whether a fault may destroy what a slave holds without any loss of data. */
import { traits } from '../../src/common/replication.ts';
import { type Cluster } from './cluster.ts';
import type { SlaveProcess } from './slave.ts';
import { majorityOf } from '../../src/slave/replication/majority.ts';
import { isInSync } from '../../src/slave/replication/replica.ts';

/** Whether everything that this slave's store holds is held, whole and durably, by another that is up. */
export function canSpare(cluster: Cluster, slave: SlaveProcess): boolean {
  const { state, isUp } = cluster.coordination;
  if (!isUp || !cluster.isLed || state.intentions.size > 0 || state.concluding.size > 0) return false;
  const governsItself = traits[state.view.settings.replication].isSelfGoverned;
  return state.view.configurations.every(({ epoch, members }, partition) => {
    // It may be about to be founded on this store.
    if (epoch === 0 || (governsItself && isElecting(cluster, partition, epoch))) return false;
    if (!members.some((member) => member.slave === slave.id)) return true;
    const others = members.filter((member) => member.slave !== slave.id);
    const held = members.map((member) => cluster.slaves.get(member.slave)?.state.replicas[partition]);
    const committed = Math.max(...held.map((replica) => replica?.committed ?? 0));
    const whole = others.filter((member) => {
      const other = cluster.slaves.get(member.slave);
      if (other === undefined || !other.isUp || other.directory.store !== member.store) return false;
      const replica = other.state.replicas[partition];
      // A majority can commit what a caught-up copy does not have yet.
      return replica?.configuration.epoch === epoch && isInSync(replica) && replica.durable >= committed;
    });
    const quorum = governsItself ? majorityOf(members.length) : 1;
    return whole.length >= quorum;
  });
}

/** Whether members have elected an owner of whom the coordination server does not know yet, perhaps with other members. */
function isElecting(cluster: Cluster, partition: number, known: number): boolean {
  return [...cluster.slaves.values()].some(
    ({ state }) => (state.replicas[partition]?.configuration.epoch ?? 0) > known,
  );
}
