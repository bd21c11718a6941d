/** What a status says about machines: both as text at HTTP and in the terminal. */
import type { MachineStatus, ServerState, SlaveState, Status } from '../message/admin.ts';

/** Whether it is safe to lose a machine. Undefined: the server is of an earlier version, and does not say. */
export function safetyText({ safety }: Status): string | undefined {
  if (safety === undefined) return undefined;
  return safety.isSafe ? 'safe to lose any one machine' : `not safe to lose a machine: ${safety.why}`;
}

/** May give a state a colour. */
type Shown = (state: ServerState | SlaveState) => string;

/** The table of machines with its head; empty if the server does not know of machines. */
export function machineRows(status: Status, shown: Shown = String): readonly (readonly string[])[] {
  const { machines = [], partitions } = status;
  if (machines.length === 0) return [];
  const byId = new Map(status.slaves.map((slave) => [slave.id, slave]));
  const rowOf = ({ address, servers, slaves: ids }: MachineStatus): readonly string[] => {
    const slaves = ids.flatMap((id) => byId.get(id) ?? []);
    const roles = slaves.flatMap(({ state, own, previous }) => {
      if (state === 'dead' || own.partitions + previous.partitions === 0) return [];
      return own.partitions > 0 ? 'master' : 'replica';
    });
    return [
      address,
      cellOf(servers.map(({ state }) => shown(state))),
      cellOf(slaves.map(({ id, state }) => `${id} ${shown(state)}`)),
      ...(partitions === 1 ? [cellOf(roles)] : []),
    ];
  };
  return [
    ['MACHINE', 'COORDINATION', 'SLAVES', ...(partitions === 1 ? ['ROLE'] : [])],
    ...machines.map(rowOf),
  ];
}

const cellOf = (items: readonly string[]): string => items.join(', ') || '-';
