/** Findings about machines that were refused because they have writes that the cluster lacks (protocol N6). */
import type { ClusterEvent } from '../../common/message/admin.ts';
import type { Finding } from './finding.ts';
import { nameOf, type NamedReport, namedReportsOf, type Observations, whenText } from './observations.ts';

/**
 * How long the finding is shown for a machine that was removed with `forget`: long enough to rescue its keys. A limit
 * is needed because the machine may never register again, which would otherwise clear the finding.
 */
const FORGOTTEN_SHOWN_MS = 7 * 24 * 3_600_000;

const ADVICE =
  'keep its directory, which may have the only copy, and see "two histories" in docs/emergencies.md';

/** Each slave's last refusal for a diverged history, unless the slave has registered successfully since. */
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

/**
 * Whether the refusal concerns the process in this status report. A `piazza-server` that was removed with `forget` but
 * is still in `--servers` has no `slave` in its report. It is matched by the slave id that its coordination server
 * names, or by its address.
 */
const isAbout = ({ slave, server, machine }: NamedReport, refusal: ClusterEvent): boolean =>
  slave === undefined
    ? server?.slave === refusal.slave || machine === refusal.address
    : slave.id === refusal.slave;

/** The finding for a listed machine that is down because its history has diverged. Undefined for any other machine. */
export function otherHistoryFinding(report: NamedReport, seen: Observations): Finding | undefined {
  const refusal = [...historyRefusalsIn(seen.events).values()].find((one) => isAbout(report, one));
  if (refusal === undefined && report.slave?.hasOtherHistory !== true) return undefined;
  const who = report.slave === undefined ? `the forgotten machine ${report.machine}` : nameOf(report);
  const text = textOf(who, refusal, seen);
  return { level: 'error', check: 'machines', text, advice: ADVICE, machine: report.machine };
}

/** The findings for diverged machines that were removed with `forget`. The cluster still lacks their writes. */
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
