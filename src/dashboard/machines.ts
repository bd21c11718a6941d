/** Derives the dashboard's texts and figures about servers from the cluster status. */
import { roleOf } from '../status/diagnosis/machines.ts';
import type { ServerState, SlaveStatus, Status } from '../common/message/admin.ts';
import type { ProcessReport } from '../common/message/process-reports.ts';
import { bytesText } from '../common/text/amounts.ts';

export function keysByDatabase(slaves: readonly SlaveStatus[]): ReadonlyMap<number, number> {
  const counts = new Map<number, number>();
  const add = (database: number, keys: number): void =>
    void counts.set(database, (counts.get(database) ?? 0) + keys);
  for (const { own, ownElsewhere = [] } of slaves) {
    add(0, own.keys);
    for (const { database, keys } of ownElsewhere) {
      add(database, keys);
      add(0, -keys);
    }
  }
  return counts;
}

export const SERVER_ROLES: Readonly<Record<ServerState, string>> = {
  leads: 'leader',
  standby: 'standby',
  gateway: 'gateway',
  down: 'down',
};

/**
 * A process's replication role, such as master or replica. Undefined for a coordination server, which holds no keys.
 */
export function roleText(report: ProcessReport, status: Status): string | undefined {
  const { slave } = report;
  if (slave === undefined) return undefined;
  const role = roleOf(report, status);
  const isShared = status.partitions > 1 && (role === 'master' || role === 'replica');
  return isShared ? `owner of ${slave.own.partitions}, replica of ${slave.previous.partitions}` : role;
}

/** The address that identifies a process in the dashboard. For a `piazza-server`, this is its client address. */
export const addressOf = ({ slave, server, machine }: ProcessReport): string =>
  slave?.address ??
  (/:\d+$/.test(machine) && server?.state === 'down' ? machine : server?.address) ??
  machine;

export function maxmemoryText({ maxmemory, slaves }: Status): string {
  if (maxmemory === undefined) return 'not set';
  const used = slaves.flatMap(({ own, usage }) => (own.partitions > 0 ? [usage?.usedBytes] : []));
  const known = used.filter((bytes) => bytes !== undefined);
  const isKnown = used.length > 0 && known.length === used.length;
  const use = isKnown ? `, ${bytesText(known.reduce((sum, bytes) => sum + bytes, 0))} used` : '';
  return `${bytesText(maxmemory.bytes)}, ${maxmemory.policy}${use}`;
}
