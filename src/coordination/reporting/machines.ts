/**
 * Groups coordination servers and slaves into machines: sets of processes that fail together.
 *
 *     piazza-server         each process is one machine, even if several share a host
 *     separate programs     slaves by their machine (`failure-domains.ts`), each server with a slave at its source address
 */
import { machineOf } from '../../common/failure-domains.ts';
import type { SlaveId, StoreId } from '../../common/ids.ts';
import type { List } from '../../common/metadata-log/votes.ts';
import type { MachineStatus, ServerStatus } from '../../common/message/admin.ts';
import type { Usage } from '../../common/message/usage.ts';
import type { View } from '../../common/view.ts';

/** What a coordination server knows about one process: itself, another coordination server, or a slave. */
export interface Contact {
  /** The source address: all programs at one address have the same value. */
  readonly host: string;
  /** The process's id as a voter (replica) of the metadata log, whether or not it currently has a vote. */
  readonly voter: StoreId | undefined;
  /** Whether the process is connected and, if a liveness check was sent, has answered it. */
  readonly isHeard: boolean;
  /** Whether the process has stored every change of the metadata log. */
  readonly isUpToDate: boolean;
  readonly usage?: Usage | undefined;
}

export interface ServerContact extends Contact, ServerStatus {
  /** The slave in the same process. */
  readonly beside: SlaveId | undefined;
}

export interface Contacts {
  /** All coordination servers, also those that are down. */
  readonly servers: readonly ServerContact[];
  /** All slaves in the cluster, including dead slaves. */
  readonly slaves: ReadonlyMap<SlaveId, Contact>;
  /** The voters of the metadata log: one list, or two during a membership change. */
  readonly lists: readonly List[];
}

export interface Machine {
  readonly address: string;
  readonly servers: ServerContact[];
  readonly slaves: SlaveId[];
}

/** Sorts s2 before s10. */
export const compareNames = new Intl.Collator('en', { numeric: true }).compare;

/** Replaces the source addresses by the names of the slaves' machines. */
function byMachine(view: View, { servers, slaves }: Contacts): Pick<Contacts, 'servers' | 'slaves'> {
  const names = new Map<string, string>();
  const named = [...slaves].map(([slave, contact]) => {
    const host = machineOf(view.slaves.get(slave) ?? contact);
    names.set(contact.host, host);
    return [slave, { ...contact, host }] as const;
  });
  return {
    servers: servers.map((server) => ({ ...server, host: names.get(server.host) ?? server.host })),
    slaves: new Map(named),
  };
}

export function machinesOf(view: View, contacts: Contacts): readonly Machine[] {
  const { servers, slaves } = byMachine(view, contacts);
  const machines: Machine[] = [];
  const byHost = new Map<string, Machine>();
  const add = (host: string, machine: Machine): Machine => {
    machines.push(machine);
    if (!byHost.has(host)) byHost.set(host, machine);
    return machine;
  };
  const at = (host: string): Machine =>
    byHost.get(host) ?? add(host, { address: host, servers: [], slaves: [] });
  const separate = new Map(slaves);
  const isListed = ({ beside }: ServerContact): boolean => beside !== undefined && view.slaves.has(beside);
  for (const server of [...servers.filter(isListed), ...servers.filter((one) => !isListed(one))]) {
    if (server.beside === undefined) continue;
    const record = view.slaves.get(server.beside);
    const address =
      record === undefined
        ? (clientAddressOf(server, machines[0]) ?? server.address)
        : `${record.host}:${record.port}`;
    add(server.host, {
      address,
      servers: [server],
      slaves: separate.delete(server.beside) ? [server.beside] : [],
    });
  }
  for (const server of servers.filter(({ beside }) => beside === undefined)) {
    // For a `piazza-server` that has never connected, `host` is just its listed address.
    const address = server.host === server.address ? clientAddressOf(server, machines[0]) : undefined;
    const machine =
      address === undefined ? at(server.host) : add(server.host, { address, servers: [], slaves: [] });
    machine.servers.push(server);
  }
  for (const [slave, { host }] of separate) at(host).slaves.push(slave);
  return machines.sort((a, b) => compareNames(a.address, b.address));
}

/**
 * Guesses the client address of a `piazza-server` whose slave is unknown. The offset between its client port and its
 * peer port is assumed to be the same as on the machine `other`.
 */
function clientAddressOf({ address }: ServerContact, other: Machine | undefined): string | undefined {
  const sibling = other?.servers[0];
  if (other === undefined || sibling?.beside === undefined) return undefined;
  const port = portIn(address) - portIn(sibling.address) + portIn(other.address);
  return port > 0 ? address.replace(/\d+$/, String(port)) : undefined;
}

const portIn = (address: string): number => Number(/\d+$/.exec(address)?.[0]);

/** The zones configured for a machine's processes. More than one zone is a misconfiguration. */
export function zonesAt(view: View, { servers, slaves }: Machine): readonly string[] {
  const programs = [...servers, ...slaves.map((slave) => view.slaves.get(slave))];
  return [...new Set(programs.flatMap((program) => program?.zone ?? []))].sort(compareNames);
}

/** Processes that fail together: those of one machine, or of one zone. */
export interface FailureDomain extends Pick<Machine, 'servers' | 'slaves'> {
  /** The name in messages for operators. */
  readonly name: string;
}

export const domainOf = ({ address, servers, slaves }: Machine): FailureDomain => ({
  name: `machine ${address}`,
  servers,
  slaves,
});

/** Groups machines by zone. Each machine without a zone counts as a zone of its own. */
export function zoneDomainsOf(view: View, machines: readonly Machine[]): readonly FailureDomain[] {
  const domains = new Map<string, FailureDomain>();
  for (const machine of machines) {
    const [name = domainOf(machine).name] = zonesAt(view, machine);
    const { servers = [], slaves = [] } = domains.get(name) ?? {};
    domains.set(name, {
      name,
      servers: [...servers, ...machine.servers],
      slaves: [...slaves, ...machine.slaves],
    });
  }
  return [...domains.values()].sort((a, b) => compareNames(a.name, b.name));
}

const serverStatusOf = ({ address, state, version, beside, zone, usage }: ServerContact): ServerStatus => ({
  address,
  state,
  ...(version !== undefined && { version }),
  ...(beside !== undefined && { slave: beside }),
  ...(zone !== undefined && { zone }),
  ...(usage && { usage }),
});

export const machineStatusOf = ({ address, servers, slaves }: Machine): MachineStatus => ({
  address,
  servers: servers.map(serverStatusOf),
  slaves: [...slaves].sort(compareNames),
});
