/**
 * Turns observations of a cluster into findings, as a pure function. The status, `doctor`, the dashboard and the
 * metrics all show these findings, so they cannot disagree.
 */
import { processReportsOf } from '../../common/message/process-reports.ts';
import type { Status } from '../../common/message/admin.ts';
import { zonesIn } from '../text/machines-text.ts';
import { archivedText, archiveFindings } from './archive.ts';
import { availabilityFindings } from './availability.ts';
import { errorFindings } from './client-errors.ts';
import { damageFindings } from './damage.ts';
import { dnsFindings } from './dns.ts';
import { type Finding, levels } from './finding.ts';
import { gatewayFindings } from './gateways.ts';
import { guardFindings } from './guards.ts';
import { type Headline, headlineOf } from './headline.ts';
import { indexFindings } from './indexes.ts';
import { isLed } from './machines.ts';
import { lossyLinkFindings } from './lossy-links.ts';
import { maintenanceFindings } from './maintenance.ts';
import type { Observations } from './observations.ts';
import { partitionFindings } from './partitions.ts';
import { quorumFindings } from './quorum.ts';
import { resourceFindings } from './resources.ts';
import { saturationFindings } from './saturation.ts';
import { zoneFindings } from './zones.ts';
import { sicknessFindings } from './sickness.ts';
import { roundFindings } from './rounds.ts';
import { usersFindings } from './users.ts';

/** Below this uptime, a coordination server may not have heard from all other processes yet. */
const YOUNG_MS = 10_000;

export interface Diagnosis {
  readonly headline: Headline;
  /** The most urgent finding is first. */
  readonly findings: readonly Finding[];
  /** Says up to when writes have been archived. Absent if there is no archive. */
  readonly archived?: string;
}

type FindingsOf = (seen: Observations) => readonly Finding[];

/** The checks that need to know who is alive, or who holds what. Only a leader knows that. */
const withLeader = (networkFindings: FindingsOf): readonly FindingsOf[] => [
  damageFindings,
  sicknessFindings,
  lossyLinkFindings,
  availabilityFindings,
  gatewayFindings,
  zoneFindings,
  partitionFindings,
  networkFindings,
  dnsFindings,
  resourceFindings,
  saturationFindings,
  indexFindings,
  roundFindings,
  archiveFindings,
];

const ALWAYS = [quorumFindings, guardFindings, maintenanceFindings, usersFindings, errorFindings];

/** A caller that probes ports passes the checks of `network.ts`. The dashboard cannot probe, and so need not load them. */
export function diagnose(seen: Observations, networkFindings: FindingsOf = () => []): Diagnosis {
  const { status } = seen;
  const findings = [...(isLed(status) ? withLeader(networkFindings) : []), ...ALWAYS]
    .flatMap((findingsOf) => findingsOf(seen))
    .sort((a, b) => rankOf(a) - rankOf(b));
  const archived = isLed(status) ? archivedText(seen) : undefined;
  return { headline: headlineOf(status, findings), findings, ...(archived !== undefined && { archived }) };
}

/** A finding's sort key: outages first, then other problems that affect clients, then the rest by level. */
function rankOf({ level, impact }: Finding): number {
  if (impact === undefined) return levels.indexOf(level);
  return impact.condition === 'read-only' || impact.condition === 'degraded' ? -1 : -2;
}

/** Whether the cluster has just started, and has problems that may resolve themselves in a moment. */
export function isStarting(status: Status): boolean {
  const { coordination, state, safety, zoneSafety, machines } = status;
  if (coordination.uptimeMs >= YOUNG_MS) return false;
  return (
    state !== 'healthy' ||
    (machines.length > 1 && !safety.isSafe) ||
    (zonesIn(status).length > 2 && zoneSafety?.isSafe === false) ||
    processReportsOf(status).some(({ isAlive, usage }) => isAlive && usage === undefined)
  );
}
