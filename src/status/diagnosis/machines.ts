/** Presents a single-partition `piazza-server` cluster as its operator sees it: one Redis master with replicas. */
import type { Status } from '../../common/message/admin.ts';
import type { ProcessReport } from '../../common/message/process-reports.ts';

/**
 * Whether the cluster acts as one Redis. Texts then say machine, master and replica instead of slave, owner and
 * partition.
 */
export const isOneRedis = ({ partitions, machines }: Status): boolean =>
  partitions === 1 && machines.some(({ servers }) => servers.some(({ slave }) => slave !== undefined));

/**
 * Whether the cluster has a leader with a quorum. If not, the status shows only the last stored state, so liveness and
 * roles are unknown.
 */
export function isLed({ journal, machines }: Status): boolean {
  const leads = machines.some(({ servers }) => servers.some(({ state }) => state === 'leads'));
  return leads && journal.trouble === undefined;
}

export type Role = 'master' | 'replica' | 'spare' | 'down' | 'unknown';

export function roleOf({ server, slave, isAlive }: ProcessReport, status: Status): Role {
  if (!isLed(status)) return server?.state === 'down' ? 'down' : 'unknown';
  if (slave === undefined) return isAlive ? 'spare' : 'down';
  if (slave.state === 'dead') return 'down';
  if (slave.own.partitions > 0) return 'master';
  return slave.previous.partitions > 0 ? 'replica' : 'spare';
}

/** Whether this slave's key count is known. The status shows 0 keys for a slave that has not reported yet. */
export const hasCounted = (slave: ProcessReport['slave'], status: Status): boolean =>
  isLed(status) && slave !== undefined && slave.state !== 'dead' && slave.commands !== undefined;
