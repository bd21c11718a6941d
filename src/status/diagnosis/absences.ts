/** Findings about servers that are down, refused, or keep dying. */
import type { ClusterEvent } from '../../common/message/admin.ts';
import { replicasAt } from '../../common/message/process-reports.ts';
import { forcedAtOf } from '../../common/view.ts';
import type { Finding } from './finding.ts';
import { forgottenHistoryFindings, otherHistoryFinding } from './histories.ts';
import { isOneRedis } from './machines.ts';
import {
  nameOf,
  type Observations,
  reachOf,
  recentEvents,
  whenText,
  type NamedReport,
  namedReportsOf,
  quotedEvent,
} from './observations.ts';
import { wordingOf } from '../text/wording.ts';
import { named } from '../../common/text/phrase.ts';

/** A slave that dies this often within an hour is flapping. */
const FLAPPING_DEATHS = 3;

const NEW_CLUSTER =
  'If your keys are missing here, stop the clients, and see "a new cluster" in docs/emergencies.md';

const IF_STUCK = 'If its process hangs, try kill -CONT, and then kill -9 and a new start';

/** The events that say whether a slave is in the cluster. */
const MEMBERSHIP = [
  'registered',
  'returned',
  'refused',
  'declared-dead',
  'stepped-down',
  'forgotten',
  'drained',
];

export function absenceFindings(seen: Observations): readonly Finding[] {
  const latest = latestOf(seen.events);
  const down = namedReportsOf(seen.status).filter((report) => !report.isAlive && !isOnlySick(report));
  return [
    ...refused(seen),
    ...forgottenHistoryFindings(seen),
    ...down.map(
      (report) =>
        otherHistoryFinding(report, seen) ?? missing(report, latest.get(report.slave?.id ?? ''), seen),
    ),
  ];
}

/**
 * Whether the machine's slave is still alive, and only its coordination server is cut off by a bad network. That case
 * is reported as a network problem instead.
 */
const isOnlySick = ({ slave }: NamedReport): boolean => slave?.sick === 'network' && slave.state !== 'dead';

const latestOf = (events: readonly ClusterEvent[]): ReadonlyMap<string, ClusterEvent> =>
  new Map(
    events.flatMap((event) =>
      event.slave !== undefined && MEMBERSHIP.includes(event.kind) ? [[event.slave, event] as const] : [],
    ),
  );

/** The finding for a process that is down. `latest`: the last membership event of its slave. */
function missing(report: NamedReport, latest: ClusterEvent | undefined, seen: Observations): Finding {
  const { server, slave } = report;
  const last = slave?.state === 'dead' ? latest : undefined;
  if (reachOf(report, seen) === 'open' || (server && server.state !== 'down'))
    return excluded(report, last, seen);
  if (slave === undefined && hasOnlyWholeMachines(seen)) return stranger(report, seen);
  const successor = last && successorAfter(last, seen);
  const who = successor === undefined ? nameOf(report) : `the master ${report.machine}`;
  return {
    level: 'error',
    check: 'machines',
    text: `${who} ${endText(last, seen)}${successor === undefined ? '' : `, and ${successor} took over`}`,
    advice: `${diskAdvice(last)}${forcedAdvice(report, seen)}start ${nameOf(report)} again${hasEnded(last) ? '' : `, or mend its network. ${IF_STUCK}`}${goneAdvice(report, seen)}`,
    machine: report.machine,
  };
}

const diskAdvice = (last: ClusterEvent | undefined): string =>
  last?.cause === 'disk' ? 'read its log, and mend the disk. Then ' : '';

/**
 * Advice for a machine that is down after `force-quorum`, which forms a new quorum without the missing servers. Its
 * directory should be moved aside before it starts, because the abandoned servers could otherwise elect a leader from
 * their old metadata log. The advice begins with "if", since events do not show which servers were abandoned: each new
 * leader declares all dead slaves dead again.
 *
 * The advice is omitted if the directory may hold a partition's last replica. That includes a `piazza-server` with no
 * matching slave, whose slave may be listed under another address.
 */
function forcedAdvice({ slave }: NamedReport, seen: Observations): string {
  const { epoch, lost = [] } = seen.status;
  const forcedAt = forcedAtOf(epoch);
  const isNeeded =
    slave === undefined
      ? lost.length > 0 && namedReportsOf(seen.status).some((other) => other.server?.slave !== undefined)
      : replicasAt(slave) > 0 || lost.some(({ slaves }) => slaves.includes(slave.id));
  if (forcedAt === undefined || isNeeded) return '';
  const isGivenUp = `it was already missing when the quorum was forced (${whenText(forcedAt, seen)}) and has not been back since`;
  return `if ${isGivenUp}, first stop it, move its directory aside, and keep that. Then `;
}

/**
 * Whether the cluster acts as a single Redis, and every slave is matched with its coordination server. If not, a
 * server's slave may be listed under another address.
 */
const hasOnlyWholeMachines = ({ status }: Observations): boolean =>
  isOneRedis(status) && namedReportsOf(status).every(({ server }) => server !== undefined);

/**
 * The finding for a machine that is in `--servers`, but has no slave in the cluster. Its slave was removed with
 * `forget`, or was down when the other machines created the cluster, perhaps after losing their data.
 */
const stranger = (report: NamedReport, seen: Observations): Finding => ({
  level: 'error',
  check: 'machines',
  text: `machine ${report.machine} is in --servers, but has not joined this cluster`,
  advice: `${forcedAdvice(report, seen)}start it, or take it out of --servers. ${NEW_CLUSTER}`,
  machine: report.machine,
});

/** Whether the process is known to have ended, rather than being cut off. */
const hasEnded = (last: ClusterEvent | undefined): boolean =>
  last?.kind === 'stepped-down' || last?.cause === 'exited' || last?.cause === 'disk';

function endText(last: ClusterEvent | undefined, seen: Observations): string {
  if (last?.kind === 'stepped-down') return `was stopped ${whenText(last.at, seen)}`;
  if (last?.kind !== 'declared-dead')
    return last?.level === 'warn' ? `is down (${quotedEvent(last, seen.status)})` : 'is down';
  const when = whenText(last.since ?? last.at, seen);
  if (last.cause === 'disk') return `died ${when}, because its disk failed`;
  return hasEnded(last)
    ? `died ${when}`
    : `was declared dead ${when} (${last.why ?? quotedEvent(last, seen.status)})`;
}

/** The slave that became the master because of this death, if the cluster acts as a single Redis. */
function successorAfter(death: ClusterEvent, { events, status }: Observations): string | undefined {
  if (!isOneRedis(status)) return undefined;
  const promotion = events.find(({ number, kind }) => number > death.number && kind === 'promoted');
  const [successor] = promotion?.previousOwner === death.slave ? Object.keys(promotion?.shares ?? {}) : [];
  return successor && wordingOf(status)(named(successor));
}

function goneAdvice({ server, slave }: NamedReport, { status }: Observations): string {
  if (slave === undefined) return '';
  return server !== undefined && isOneRedis(status)
    ? '. If it is gone for good, replace it (docs/operating.md)'
    : `. If it is gone for good: piazza-client forget ${slave.id}`;
}

function excluded(report: NamedReport, last: ClusterEvent | undefined, seen: Observations): Finding {
  const why = last?.level === 'warn' ? ` (${quotedEvent(last, seen.status)})` : '';
  const isUdp = last?.cause === 'udp';
  return {
    level: 'error',
    check: isUdp ? 'udp' : 'machines',
    text: `${nameOf(report)} runs, but is not part of the cluster${why}`,
    advice: isUdp
      ? 'allow UDP in both directions between it and the ports of the coordination servers'
      : `read its log: it is refused, stuck, or cut off from the others. ${IF_STUCK}`,
    machine: report.machine,
  };
}

/** Findings about refused slaves that never joined, and so are not in the status. They may have given up since. */
function refused(seen: Observations): readonly Finding[] {
  const known = new Set(seen.status.slaves.map(({ id }) => id));
  return [...latestOf(recentEvents(seen))]
    .filter(([id, { kind, cause }]) => kind === 'refused' && (cause === 'clone' || !known.has(id)))
    .filter(([, { cause }]) => cause !== 'other-history')
    .map(([, event]) => refusal(event, seen));
}

/**
 * The finding for a refused slave. It is an error if the slave has another cluster's data while a configured machine
 * has never joined: the other machines may have lost their data, and created a new cluster without that machine.
 */
function refusal(event: ClusterEvent, { status }: Observations): Finding {
  const { slave = '', brief, cause } = event;
  const text = quotedEvent(event, status);
  const isNeverSeen = ({ server, slave }: NamedReport): boolean =>
    server?.state === 'down' && slave === undefined;
  if (namedReportsOf(status).some(isNeverSeen) && cause === 'other-cluster')
    return {
      level: 'error',
      check: 'machines',
      text: `this may be a new, empty cluster: ${brief === undefined ? text : `${slave} refused: ${brief}`}`,
      advice: `keep its directory. ${NEW_CLUSTER}`,
    };
  return {
    level: 'warning',
    check: cause === 'udp' ? 'udp' : 'machines',
    text: `within the last hour, ${text}`,
    advice: 'mend that, and start it again',
  };
}

export function flappingFindings(seen: Observations): readonly Finding[] {
  const deaths = recentEvents(seen).filter(({ kind, level }) => kind === 'declared-dead' && level === 'warn');
  return namedReportsOf(seen.status).flatMap((report) => {
    const own = deaths.filter(({ slave }) => slave === report.slave?.id);
    if (own.length < FLAPPING_DEATHS) return [];
    return {
      level: 'warning',
      check: 'machines',
      text: `${nameOf(report)} was declared dead ${own.length} times within an hour, last: ${own.at(-1)?.why ?? ''}`,
      advice: 'read its log. If it only stalls or loses UDP datagrams, mend that or raise --failure-timeout',
      machine: report.machine,
    };
  });
}
