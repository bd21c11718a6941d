/** The finding for a cluster without a leader, in which most other checks cannot run. */
import { replicasAt } from '../../common/message/process-reports.ts';
import { type Finding, type Impact, listed } from './finding.ts';
import { otherHistoryFinding } from './histories.ts';
import { isLed, isOneRedis } from './machines.ts';
import { nameOf, type Observations, reachOf, type NamedReport, namedReportsOf } from './observations.ts';

const NOT_KNOWN: Impact = {
  condition: 'unknown',
  effect: 'nothing fails over, and it is not known whether commands succeed',
};

const SEE_HISTORIES = 'keep all directories, and see "two histories" in docs/emergencies.md';

export const STARTING: Impact = { condition: 'starting', effect: 'commands wait, or fail' };

export function quorumFindings(seen: Observations): readonly Finding[] {
  const { status } = seen;
  if (isLed(status)) return [];
  const trouble = status.journal.trouble;
  if (trouble !== undefined) return [noQuorum(trouble, seen)];
  const isNew = status.slaves.length === 0;
  return [
    {
      level: 'error',
      check: 'quorum',
      text: isNew ? 'the cluster is starting' : 'no leader is elected yet',
      advice: `wait a few seconds. If it lasts, ${isNew ? 'see that the first listed server runs' : 'see that this server lists the present machines (--servers)'}, and read the logs of the servers`,
      impact: isNew ? STARTING : NOT_KNOWN,
    },
  ];
}

function noQuorum(trouble: string, seen: Observations): Finding {
  const { status } = seen;
  const isSilent = (report: NamedReport): boolean =>
    report.server?.state === 'down' || (reachOf(report, seen) ?? 'open') !== 'open';
  const silent = namedReportsOf(status).filter(isSilent);
  const names = listed(silent.map(nameOf));
  const why = isOneRedis(status) && status.slaves.length > 0 ? 'there is no quorum' : trouble;
  const refused = silent.filter((report) => otherHistoryFinding(report, seen) !== undefined);
  const others = silent.filter((report) => !refused.includes(report));
  const text = silent.length === 0 ? trouble : `${why} (no answer from ${names})`;
  const impact = status.slaves.length === 0 ? STARTING : impactWithout(silent);
  const finding = { level: 'error', check: 'quorum', text, advice: adviceAbout(others), impact } as const;
  if (refused.length === 0) return finding;
  return {
    ...finding,
    text: `${text}, and there are two histories: the cluster has refused ${listed(refused.map(nameOf))}`,
    advice: others.length === 0 ? SEE_HISTORIES : `${finding.advice}. Before that, ${SEE_HISTORIES}`,
  };
}

const adviceAbout = (silent: readonly NamedReport[]): string =>
  `start ${listed(silent.map(nameOf)) || 'the machines that are down'}, or mend the network. If they run, this server's log says why they refuse it. ` +
  `Only if they are gone for good${silent.length === 0 ? ', or most have lost their directories' : ''}: piazza-client force-quorum explains the way out`;

/** How clients are affected without a leader. Slaves keep serving, unless an unreachable machine holds replicas. */
const impactWithout = (silent: readonly NamedReport[]): Impact =>
  silent.some(({ slave }) => slave !== undefined && replicasAt(slave) > 0)
    ? { condition: 'unavailable', effect: 'commands fail here, and nothing fails over' }
    : NOT_KNOWN;
