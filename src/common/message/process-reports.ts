/** The status as a table with a row for each process: a `piazza-server`, a coordination server, or a slave. */
import type { MachineStatus, ServerStatus, SlaveStatus, Status } from './admin.ts';
import type { Usage } from './usage.ts';

export interface ProcessReport {
  /** The address of the process's machine, as in `Status.machines`. */
  readonly machine: string;
  /**
   * `server` is set if the process runs a coordination server, `slave` if it runs a slave. `piazza-server` runs both.
   */
  readonly server: ServerStatus | undefined;
  readonly slave: SlaveStatus | undefined;
  readonly isAlive: boolean;
  readonly version: string | undefined;
  /** Undefined if the process is dead, or has not reported lately. */
  readonly usage: Usage | undefined;
}

/** The rows, in the order of the machines. */
export function processReportsOf({ machines, slaves }: Status): readonly ProcessReport[] {
  const byId = new Map(slaves.map((slave) => [slave.id, slave]));
  return machines.flatMap((machine) => reportsAt(machine, byId));
}

function reportsAt(
  { address, servers, slaves }: MachineStatus,
  byId: ReadonlyMap<string, SlaveStatus>,
): readonly ProcessReport[] {
  const separate = slaves.filter((id) => servers.every((server) => server.slave !== id));
  return [
    ...servers.map((server) => reportOf(address, server, byId.get(server.slave ?? ''))),
    ...separate.map((id) => reportOf(address, undefined, byId.get(id))),
  ];
}

const reportOf = (machine: string, server?: ServerStatus, slave?: SlaveStatus): ProcessReport => ({
  machine,
  server,
  slave,
  isAlive: server?.state !== 'down' && slave?.state !== 'dead',
  version: slave?.version ?? server?.version,
  usage: slave?.usage ?? server?.usage,
});

/** The number of partitions of which the slave is a member. */
export const replicasAt = ({ own, previous }: SlaveStatus): number => own.partitions + previous.partitions;
