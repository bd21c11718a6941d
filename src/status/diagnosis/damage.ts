/** Findings about corrupted data, and about replicas that differ. */
import type { Status } from '../../common/message/admin.ts';
import { type Finding, listed } from './finding.ts';
import {
  nameOf,
  type Observations,
  recentEvents,
  whenText,
  type NamedReport,
  namedReportsOf,
} from './observations.ts';
import { wordingOf } from '../text/wording.ts';
import { joined, named } from '../../common/text/phrase.ts';
import { setAsideAdvice } from '../../common/text/set-aside.ts';

export const damageFindings = (seen: Observations): readonly Finding[] => [
  ...namedReportsOf(seen.status).flatMap((report) => damaged(report) ?? rebuilt(report, seen) ?? []),
  ...diverged(seen.status),
];

function damaged(report: NamedReport): Finding | undefined {
  const { slave, machine } = report;
  if (slave?.damage === undefined) return undefined;
  const effect = 'writes to its keys, and reads of damaged ones, fail with DAMAGED';
  return {
    level: 'error',
    check: 'damage',
    text: `${nameOf(report)} has damaged data: ${slave.damage.why}`,
    advice:
      'it is rebuilt by itself from sound replicas: start the machines that are down. ' +
      'If there are none, save what is intact with piazza-client backup --salvage (docs/emergencies.md)',
    machine,
    ...(slave.own.partitions > 0 && { impact: { condition: 'read-only', effect } }),
  };
}

/** Warns of a recent rebuild. The repair may take only seconds, but the cause of the damage is still there. */
function rebuilt(report: NamedReport, seen: Observations): Finding | undefined {
  const { slave, machine } = report;
  const event = recentEvents(seen).findLast((one) => one.kind === 'rebuilding' && one.slave === slave?.id);
  if (event === undefined) return undefined;
  const isDone = report.isAlive && seen.status.state === 'healthy';
  return {
    level: 'warning',
    check: 'damage',
    text: `${nameOf(report)} found damaged data ${whenText(event.at, seen)}, and ${isDone ? 'was' : 'is being'} rebuilt from the others`,
    advice: `check its disk and its memory, and ${setAsideAdvice('damaged.1 in its directory')}`,
    machine,
  };
}

function diverged(status: Status): readonly Finding[] {
  const { diverged: partitions = [] } = status;
  if (partitions.length === 0) return [];
  const worded = wordingOf(status);
  const names = partitions.map(
    ({ partition, slaves }) => `${partition} (${worded(joined(slaves.map(named)))})`,
  );
  const text = `replicas hold different data, and no majority says which is right, in partition ${listed(names)}`;
  const advice =
    'make a backup, then stop the replica that you trust less and empty its directory (docs/troubleshooting.md)';
  return [{ level: 'error', check: 'damage', text, advice }];
}
