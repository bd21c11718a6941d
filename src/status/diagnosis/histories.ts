/** Findings about machines that were refused because they have writes that the cluster lacks (protocol N6). */
import type { ClusterEvent } from '../../common/message/admin.ts';
import type { Finding } from './finding.ts';
import { nameOf, type NamedReport, namedReportsOf, type Observations, whenText } from './observations.ts';

/**
 * How long a forgotten machine's finding is shown: long enough to save its keys. No registration may ever come to end
 * it.
 */
const FORGOTTEN_SHOWN_MS = 7 * 24 * 3_600_000;

const ADVICE =
  'keep its directory, which may have the only copy, and see "two histories" in docs/emergencies.md';

/** By slave, the refusals for another history that no registration has followed. */
function historyRefusalsIn(events: readonly ClusterEvent[]): ReadonlyMap<string, ClusterEvent> {
  const refusals = new Map<string, ClusterEvent>();
  for (const event of events) {
    const { slave, kind, cause } = event;
    if (slave === undefined) continue;
    if (cause === 'other-history') refusals.set(slave, event);
    else if (kind === 'registered' || kind === 'returned') refusals.delete(slave);
  }
  return refusals;
}

/** A `piazza-server` whose slave was forgotten stays listed while it is in `--servers`. */
const isAbout = ({ slave, server, machine }: NamedReport, refusal: ClusterEvent): boolean =>
  slave === undefined
    ? server?.slave === refusal.slave || machine === refusal.address
    : slave.id === refusal.slave;

/** The finding for a listed machine that is down. Undefined if it was not refused for its history. */
export function otherHistoryFinding(report: NamedReport, seen: Observations): Finding | undefined {
  const refusal = [...historyRefusalsIn(seen.events).values()].find((one) => isAbout(report, one));
  if (refusal === undefined && report.slave?.hasOtherHistory !== true) return undefined;
  const who = report.slave === undefined ? `the forgotten machine ${report.machine}` : nameOf(report);
  const text = textOf(who, refusal, seen);
  return { level: 'error', check: 'machines', text, advice: ADVICE, machine: report.machine };
}

/**
 * The findings for machines that are no longer listed. Forgetting a machine does not bring its writes into the cluster.
 */
export function forgottenHistoryFindings(seen: Observations): readonly Finding[] {
  const listed = namedReportsOf(seen.status).filter(({ slave, isAlive }) => slave !== undefined || !isAlive);
  return [...historyRefusalsIn(seen.events)]
    .filter(([, refusal]) => !listed.some((report) => isAbout(report, refusal)))
    .filter(([, { at }]) => seen.now - at < FORGOTTEN_SHOWN_MS)
    .map(([id, refusal]) => ({
      level: 'warning',
      check: 'machines',
      text: textOf(`the forgotten machine ${refusal.address ?? id}`, refusal, seen),
      advice: ADVICE,
    }));
}

const textOf = (who: string, refusal: ClusterEvent | undefined, seen: Observations): string =>
  `there are two histories: ${who} has acknowledged writes that the cluster lacks, and was refused${refusal === undefined ? '' : ` ${whenText(refusal.at, seen)}`}`;
