/** The machines of a `piazza-server` with one partition, which its operator knows as one Redis with replicas. */
import type { Status } from '../../common/message/admin.ts';
import type { ProcessReport } from '../../common/message/process-reports.ts';

/**
 * Whether the cluster acts as one Redis. Texts then say machine, master and replica instead of slave, owner and
 * partition.
 */
export const isOneRedis = ({ partitions, machines = [] }: Status): boolean =>
  partitions === 1 && machines.some(({ servers }) => servers.some(({ slave }) => slave !== undefined));

/** Without a leader that has a quorum, the status is what was last written down: nobody knows who is alive or master. */
export function isLed({ journal, machines = [] }: Status): boolean {
  const servers = machines.flatMap((machine) => machine.servers);
  // A leader of an earlier version names no servers.
  const leads = servers.length === 0 || servers.some(({ state }) => state === 'leads');
  return leads && journal?.trouble === undefined;
}

export type Role = 'master' | 'replica' | 'spare' | 'down' | 'unknown';

export function roleOf({ server, slave, isAlive }: ProcessReport, status: Status): Role {
  if (!isLed(status)) return server?.state === 'down' ? 'down' : 'unknown';
  if (slave === undefined) return isAlive ? 'spare' : 'down';
  if (slave.state === 'dead') return 'down';
  if (slave.own.partitions > 0) return 'master';
  return slave.previous.partitions > 0 ? 'replica' : 'spare';
}

/** Whether the keys of this slave are known. The status has 0 for one that has not reported. */
export const hasCounted = (slave: ProcessReport['slave'], status: Status): boolean =>
  isLed(status) && slave !== undefined && slave.state !== 'dead' && slave.commands !== undefined;
