/** From observations to findings. Nothing here asks a server or a clock. */
import { processReportsOf } from '../message/process-reports.ts';
import type { Status } from '../message/admin.ts';
import { zonesIn } from '../text/machines-text.ts';
import { availabilityFindings } from './availability.ts';
import { errorFindings } from './client-errors.ts';
import { damageFindings } from './damage.ts';
import { type Finding, levels } from './finding.ts';
import { guardFindings } from './guards.ts';
import { maintenanceFindings } from './maintenance.ts';
import { networkFindings } from './network.ts';
import type { Observations } from './observations.ts';
import { resourceFindings } from './resources.ts';
import { zoneFindings } from './zones.ts';
import { sicknessFindings } from './sickness.ts';
import { usersFindings } from './users.ts';

/** A coordination server that is younger may not have heard everybody yet. */
const YOUNG_MS = 10_000;

/** The most urgent one is first. */
export const diagnose = (seen: Observations): readonly Finding[] =>
  [
    damageFindings,
    sicknessFindings,
    availabilityFindings,
    zoneFindings,
    networkFindings,
    guardFindings,
    resourceFindings,
    maintenanceFindings,
    usersFindings,
    errorFindings,
  ]
    .flatMap((findingsOf) => findingsOf(seen))
    .sort((a, b) => levels.indexOf(a.level) - levels.indexOf(b.level));

/** Whether the cluster has just started, and what it lacks may come in a moment. */
export function isStarting(status: Status): boolean {
  const { coordination, state, safety, zoneSafety, machines = [] } = status;
  if (coordination === undefined || coordination.uptimeMs >= YOUNG_MS) return false;
  return (
    state !== 'healthy' ||
    (machines.length > 1 && safety?.isSafe === false) ||
    (zonesIn(status).length > 2 && zoneSafety?.isSafe === false) ||
    processReportsOf(status).some(({ isAlive, usage }) => isAlive && usage === undefined)
  );
}
