/** What the status says about machines, in the dashboard's words. */
import type { ServerState, SlaveStatus, Status } from '../common/message/admin.ts';
import type { ProcessReport } from '../common/message/process-reports.ts';
import { amount } from './words.ts';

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
  down: 'down',
};

/** What a slave does for the data. */
export function roleOf({ state, own, previous }: SlaveStatus, partitions: number): string {
  if (state === 'dead') return 'dead';
  if (own.partitions + previous.partitions === 0) return 'spare';
  if (partitions === 1) return own.partitions > 0 ? 'master' : 'replica';
  return `owner of ${own.partitions}, replica of ${previous.partitions}`;
}

/** A `piazza-server` is known by its address for clients. */
export const addressOf = ({ slave, server, machine }: ProcessReport): string =>
  slave?.address ?? server?.address ?? machine;

/** Undefined if no coordination server is down. The data may be healthy all the same, so nothing else would say it. */
export function downText({ machines = [] }: Status): string | undefined {
  const states = machines.flatMap(({ servers }) => servers.map(({ state }) => state));
  // Only a leader knows who is there.
  if (states.length > 1 && !states.includes('leads')) return 'No coordination server leads.';
  const down = machines.flatMap(({ address, servers }) =>
    servers
      .filter(({ state }) => state === 'down')
      .map((server) => (server.slave === undefined ? server.address : address)),
  );
  if (down.length === 0) return undefined;
  return `${amount(down.length, 'coordination server is', 'coordination servers are')} down: ${down.join(', ')}.`;
}
