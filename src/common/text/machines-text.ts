/** What a status says about machines: both as text at HTTP and in the terminal. */
import type { MachineStatus, ServerState, SlaveState, Status } from '../message/admin.ts';

/** Whether it is safe to lose a machine. Undefined: the server is of an earlier version, and does not say. */
export function safetyText({ safety }: Status): string | undefined {
  if (safety === undefined) return undefined;
  return safety.isSafe ? 'safe to lose any one machine' : `not safe to lose a machine: ${safety.why}`;
}

/** The same for a zone. Undefined also if none is named. */
export function zoneSafetyText({ zoneSafety }: Status): string | undefined {
  if (zoneSafety === undefined) return undefined;
  return zoneSafety.isSafe ? 'safe to lose any one zone' : `not safe to lose a zone: ${zoneSafety.why}`;
}

/** The zones that the programs of a cluster, or of some machines, name. */
export function zonesIn({ slaves, machines = [] }: Pick<Status, 'slaves' | 'machines'>): readonly string[] {
  const programs = [...slaves, ...machines.flatMap(({ servers }) => servers)];
  return [...new Set(programs.flatMap(({ zone }) => zone ?? []))];
}

/** May give a state a colour. */
type Shown = (state: ServerState | SlaveState) => string;

/** The table of machines with its head; empty if the server does not know of machines. */
export function machineRows(status: Status, shown: Shown = String): readonly (readonly string[])[] {
  const { machines = [], partitions } = status;
  if (machines.length === 0) return [];
  const byId = new Map(status.slaves.map((slave) => [slave.id, slave]));
  const hasZones = zonesIn(status).length > 0;
  const rowOf = (machine: MachineStatus): readonly string[] => {
    const { address, servers, slaves: ids } = machine;
    const slaves = ids.flatMap((id) => byId.get(id) ?? []);
    const roles = slaves.flatMap(({ state, own, previous }) => {
      if (state === 'dead' || own.partitions + previous.partitions === 0) return [];
      return own.partitions > 0 ? 'master' : 'replica';
    });
    return [
      address,
      ...(hasZones ? [cellOf(zonesIn({ slaves, machines: [machine] }))] : []),
      cellOf(servers.map(({ state }) => shown(state))),
      cellOf(slaves.map(({ id, state }) => `${id} ${shown(state)}`)),
      ...(partitions === 1 ? [cellOf(roles)] : []),
    ];
  };
  return [
    [
      'MACHINE',
      ...(hasZones ? ['ZONE'] : []),
      'COORDINATION',
      'SLAVES',
      ...(partitions === 1 ? ['ROLE'] : []),
    ],
    ...machines.map(rowOf),
  ];
}

const cellOf = (items: readonly string[]): string => items.join(', ') || '-';
