/**
 * The machines of a cluster: which coordination servers and slaves are lost together.
 *
 *     piazza-server         its coordination server and the slave beside it, also if several share a host
 *     separate programs     all that connect from one address; if a piazza-server runs there, they are lost with it
 */
import type { SlaveId, StoreId } from '../../common/ids.ts';
import type { List } from '../../common/journal/votes.ts';
import type { MachineStatus, ServerStatus } from '../../common/message/admin.ts';
import type { Usage } from '../../common/message/usage.ts';
import type { View } from '../../common/view.ts';

/** What a coordination server knows about one process: itself, another coordination server, or a slave. */
export interface Contact {
  /** Identifies the machine: all programs at one address have the same value. */
  readonly host: string;
  /** The store id with which the process votes on the journal, or could. */
  readonly voter: StoreId | undefined;
  /** Whether the program is connected, and has answered if it was asked. */
  readonly isHeard: boolean;
  /** Whether the process has stored every change of the journal. */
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
  /** All slaves of the view. */
  readonly slaves: ReadonlyMap<SlaveId, Contact>;
  /** Who has votes on the journal. */
  readonly lists: readonly List[];
}

export interface Machine {
  readonly address: string;
  readonly servers: ServerContact[];
  readonly slaves: SlaveId[];
}

/** Sorts s2 before s10. */
export const compareNames = new Intl.Collator('en', { numeric: true }).compare;

export function machinesOf(view: View, { servers, slaves }: Contacts): readonly Machine[] {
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
 * The client address, as `--servers` lists it, of a `piazza-server` whose slave is not in the view. Its ports are
 * assumed to be as far apart as those of the machine `other`.
 */
function clientAddressOf({ address }: ServerContact, other: Machine | undefined): string | undefined {
  const sibling = other?.servers[0];
  if (other === undefined || sibling?.beside === undefined) return undefined;
  const port = portIn(address) - portIn(sibling.address) + portIn(other.address);
  return port > 0 ? address.replace(/\d+$/, String(port)) : undefined;
}

const portIn = (address: string): number => Number(/\d+$/.exec(address)?.[0]);

/** The zones that a machine's programs name: one at most, unless somebody has made a mistake. */
export function zonesAt(view: View, { servers, slaves }: Machine): readonly string[] {
  const programs = [...servers, ...slaves.map((slave) => view.slaves.get(slave))];
  return [...new Set(programs.flatMap((program) => program?.zone ?? []))].sort(compareNames);
}

/** What is lost together: a machine, or all machines of a zone. */
export interface FailureDomain extends Pick<Machine, 'servers' | 'slaves'> {
  /** The name in messages for operators. */
  readonly name: string;
}

export const domainOf = ({ address, servers, slaves }: Machine): FailureDomain => ({
  name: `machine ${address}`,
  servers,
  slaves,
});

/** A machine without a zone is a zone by itself. */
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
