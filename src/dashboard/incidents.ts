/**
 * Groups the event log into incidents. An incident is a slave's failure and the recovery that follows.
 *
 *     declared-dead s3 ─► promoted: s1 40, s2 49 ─► healthy          one incident
 *     declared-dead s3 ─► declared-dead s2 ─► … ─► healthy           also one incident: the failures overlap
 */
import type { ClusterEvent, Shares } from '../common/message/admin.ts';

export interface Incident {
  /** The number of the incident's first event. */
  readonly number: number;
  /** The time of the last sign of life from the first slave that failed. */
  readonly since: number;
  readonly deaths: readonly Death[];
  /** When the last failover finished, and how many partitions each slave has taken over. */
  readonly newOwners?: { readonly at: number; readonly shares: Shares };
  /** When the incident ended, and whether there were enough slaves to replace all replicas. */
  readonly end?: { readonly at: number; readonly hasAllReplicas: boolean };
}

export interface Death {
  readonly slave: string;
  readonly why: string;
}

/** Both `events` and the result are ordered newest first. */
export function incidentsOf(events: readonly ClusterEvent[]): readonly Incident[] {
  const incidents: Incident[] = [];
  for (const event of events.toReversed()) {
    const last = incidents.at(-1);
    const open = last?.end === undefined ? last : undefined;
    const next = after(open, event);
    if (next === undefined) continue;
    if (open !== undefined) incidents.pop();
    incidents.push(next);
  }
  return incidents.reverse();
}

/** The open incident after this event. Undefined if the event changes nothing. */
function after(open: Incident | undefined, event: ClusterEvent): Incident | undefined {
  const { kind, at, until = at, shares = {} } = event;
  if (kind === 'declared-dead') return withDeath(open, event);
  if (open === undefined) return undefined;
  if (kind === 'promoted')
    return { ...open, newOwners: { at: until, shares: together(open.newOwners?.shares, shares) } };
  if (kind === 'healthy' || kind === 'degraded')
    return { ...open, end: { at, hasAllReplicas: kind === 'healthy' } };
  return undefined;
}

function withDeath(open: Incident | undefined, event: ClusterEvent): Incident {
  const { number, at, since = at, slave = '', why = '' } = event;
  const before = open ?? { number, since, deaths: [] };
  return { ...before, deaths: [...before.deaths.filter((death) => death.slave !== slave), { slave, why }] };
}

function together(some: Shares = {}, more: Shares): Shares {
  const all: Record<string, number> = { ...some };
  for (const [slave, count] of Object.entries(more)) all[slave] = (all[slave] ?? 0) + count;
  return all;
}
