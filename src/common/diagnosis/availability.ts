/** Findings about who is missing, and what that means for the data: quorum, machines and replicas. */
import type { ClusterEvent, Status } from '../message/admin.ts';
import { type ProcessReport, processReportsOf } from '../message/process-reports.ts';
import { counted } from '../text/amounts.ts';
import { type Finding, listed } from './finding.ts';
import { nameOf, type Observations, probeName, type Reach } from './observations.ts';

const HOUR_MS = 3_600_000;

/** So many deaths of one slave in an hour are no restart and no accident. */
const FLAPPING_DEATHS = 3;

/** With fewer, the loss of one leaves no majority. */
const MACHINES_MIN = 3;

/** The events that say whether a slave is in the cluster. */
const MEMBERSHIP = ['registered', 'returned', 'refused', 'declared-dead', 'forgotten', 'drained'];

export function availabilityFindings(seen: Observations): readonly Finding[] {
  const { status } = seen;
  const trouble = status.journal?.trouble;
  // Without a leader, nobody knows who is alive.
  if (trouble !== undefined) return [noQuorum(trouble, seen)];
  const latest = latestEvents(seen.events);
  const down = processReportsOf(status).filter(({ isAlive }) => !isAlive);
  const found = [
    ...down.map((report) => missing(report, latest.get(report.slave?.id ?? ''), seen)),
    ...refused(latest, seen),
    ...stalled(seen),
    ...replicas(status),
  ];
  // Whatever was found so far is the reason why no machine may be lost.
  return [...found, ...(found.length === 0 ? safety(status) : []), ...flapping(seen)];
}

function noQuorum(trouble: string, { status, reaches }: Observations): Finding {
  const silent = processReportsOf(status).filter((report) => (reachOf(report, reaches) ?? 'open') !== 'open');
  return {
    level: 'error',
    check: 'quorum',
    text: silent.length === 0 ? trouble : `${trouble} (no answer from ${listed(silent.map(nameOf))})`,
    advice:
      'start the machines that are down, and let them reach each other. If they are gone for good, see piazza-client force-quorum --help',
  };
}

const reachOf = ({ server, slave }: ProcessReport, reaches: Observations['reaches']): Reach | undefined =>
  reaches.get(probeName('tcp', slave?.address ?? server?.address ?? ''));

/** Slaves that cannot reach each other are separated, and then cannot be given each other's partitions. */
function stalled({ status, events }: Observations): readonly Finding[] {
  const last = events.findLast(({ kind }) => ['not-copied', 'copied', 'healthy'].includes(kind));
  if (status.state !== 'healing' || last?.kind !== 'not-copied') return [];
  const ports = status.slaves.flatMap(({ state, peerAddress }) => (state === 'dead' ? [] : peerAddress));
  const advice = `see that the slaves have free space, and reach each other by TCP at ${listed(ports)}`;
  return [{ level: 'error', check: 'replicas', text: last.text, advice }];
}

const latestEvents = (events: readonly ClusterEvent[]): ReadonlyMap<string, ClusterEvent> =>
  new Map(
    events.flatMap((event) =>
      event.slave !== undefined && MEMBERSHIP.includes(event.kind) ? [[event.slave, event] as const] : [],
    ),
  );

/** `last`: the latest news of its slave. */
function missing(report: ProcessReport, last: ClusterEvent | undefined, { reaches }: Observations): Finding {
  const { server, slave } = report;
  const reach = reachOf(report, reaches);
  const why = slave?.state === 'dead' && last?.level === 'warn' ? ` (${last.text})` : '';
  const name = nameOf(report);
  if (reach === 'open' || (server && server.state !== 'down')) return excluded(name, why);
  const start =
    reach === 'refused' ? 'nothing listens at its port: start it' : 'start it, or mend its network';
  const forget = slave === undefined ? '' : `. If it is gone for good: piazza-client forget ${slave.id}`;
  return { level: 'error', check: 'machines', text: `${name} is down${why}`, advice: `${start}${forget}` };
}

function excluded(name: string, why: string): Finding {
  const isUdp = /heartbeats? (do not|has) arrive/.test(why);
  return {
    level: 'error',
    check: isUdp ? 'udp' : 'machines',
    text: `${name} runs, but is not part of the cluster${why}`,
    advice: isUdp
      ? 'allow UDP in both directions between it and the ports of the coordination servers'
      : 'read its log: it is refused, stuck, or cut off from the others',
  };
}

/** Those that never got in, and so are not in the status. They may have given up since. */
function refused(
  latest: ReadonlyMap<string, ClusterEvent>,
  { status, now }: Observations,
): readonly Finding[] {
  const known = new Set(status.slaves.map(({ id }) => id));
  return [...latest]
    .filter(([id, { kind, at }]) => kind === 'refused' && !known.has(id) && now - at < HOUR_MS)
    .map(([, { text }]) => ({
      level: 'warning',
      check: text.includes('UDP') ? 'udp' : 'machines',
      text: `within the last hour, ${text}`,
      advice: 'mend that, and start it again',
    }));
}

function replicas({ state, lost = [], healing, replicas: wanted, slaves }: Status): readonly Finding[] {
  const one = (level: Finding['level'], text: string, advice: string): readonly Finding[] => [
    { level, check: 'replicas', text, advice },
  ];
  if (lost.length > 0)
    return one(
      'error',
      `no live slave has the keys of ${counted(lost.length, 'partition', 'partitions')}`,
      `start one of those that had them: ${listed([...new Set(lost.flatMap((partition) => partition.slaves))])}. ` +
        'If they are gone for good: piazza-client forfeit, and restore a backup',
    );
  if (state === 'unavailable')
    return one('error', 'the cluster serves no keys yet', 'start its slaves, and read their logs');
  if (state === 'healthy') return [];
  const isShort = state === 'degraded' || slaves.some((slave) => slave.state === 'dead');
  if (isShort)
    return one(
      'warning',
      `some keys have fewer replicas than they should (--replicas ${wanted})`,
      'bring back the machines that are down or full, or add one; stop no other meanwhile',
    );
  return one(
    'warning',
    `${counted(healing.partitions, 'partition is', 'partitions are')} being copied or changing owner`,
    'stop no machine until piazza-client status --watch says healthy',
  );
}

function safety(status: Status): readonly Finding[] {
  const { safety: said, machines = [] } = status;
  if (said === undefined || said.isSafe) return [];
  const text = `not safe to lose a machine: ${said.why ?? ''}`;
  // Whoever runs one machine has chosen that.
  const level = machines.length > 1 ? 'warning' : 'note';
  return [{ level, check: 'replicas', text, advice: safetyAdvice(status) }];
}

function safetyAdvice(status: Status): string {
  const { machines = [], replicas: wanted } = status;
  if (machines.length < MACHINES_MIN)
    return 'to survive that, run three machines that all have the data: piazza-server --servers A,B,C';
  const ailing = processReportsOf(status).filter(({ slave }) => (slave?.sick ?? slave?.damage) !== undefined);
  if (ailing.length > 0) return `mend or replace ${listed(ailing.map(nameOf))}, and stop no other meanwhile`;
  if (wanted === 1) return 'to survive that, keep each key on several machines: see --replicas';
  return 'stop no machine until /safez answers ok. If that does not come, mend or add what is named here';
}

function flapping({ events, now, status }: Observations): readonly Finding[] {
  const deaths = events.filter(
    ({ kind, level, at }) => kind === 'declared-dead' && level === 'warn' && now - at < HOUR_MS,
  );
  return status.slaves.flatMap(({ id }) => {
    const own = deaths.filter(({ slave }) => slave === id);
    if (own.length < FLAPPING_DEATHS) return [];
    return {
      level: 'warning',
      check: 'machines',
      text: `slave ${id} was declared dead ${own.length} times within an hour, last: ${own.at(-1)?.why ?? ''}`,
      advice: 'read its log. If it only stalls or loses UDP datagrams, mend that or raise --failure-timeout',
    };
  });
}
