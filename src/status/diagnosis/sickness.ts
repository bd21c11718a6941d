/**
 * Findings about sick machines, which run but have a bad disk, network or clock. Damaged data and full disks are
 * covered by `damage.ts` and `resources.ts`.
 */
import type { Sickness } from '../../common/message/health.ts';
import type { SlaveStatus } from '../../common/message/admin.ts';
import { sicknessText } from '../text/sickness-text.ts';
import type { Check, Finding } from './finding.ts';
import { nameOf, type Observations, type NamedReport, namedReportsOf } from './observations.ts';

const RETURNS = 'The others go on without it, and it returns by itself when it is well';

const ADVICE: Readonly<Record<Exclude<Sickness, 'damaged' | 'disk-full'>, readonly [Check, string]>> = {
  udp: ['udp', 'allow UDP in both directions between it and the ports of the coordination servers'],
  clock: ['clocks', "set its clock, and run NTP. Until then it goes by the others' time"],
  'disk-slow': ['fsync', `check its disk, and which other programs write to it. ${RETURNS}`],
  network: ['network', `check its link and its MTU. ${RETURNS}`],
  'disk-hung': ['disk', `check its disk, and the free space on it. ${RETURNS}`],
};

export function sicknessFindings({ status }: Observations): readonly Finding[] {
  return namedReportsOf(status).flatMap((report) => {
    if (holdsUpWrites(report.slave, status.slaves)) return hungFinding(report);
    const sick = report.slave?.sick;
    if (sick === undefined || sick === 'damaged' || sick === 'disk-full') return [];
    const [check, advice] = ADVICE[sick];
    return {
      level: 'error',
      check,
      text: sicknessText(nameOf(report), sick),
      advice,
      machine: report.machine,
    };
  });
}

/**
 * Whether writes are blocked by this slave's hung disk. That happens when no other slave has taken over, because this
 * is the only slave, or most disks hang.
 */
function holdsUpWrites(slave: SlaveStatus | undefined, all: readonly SlaveStatus[]): boolean {
  if (slave?.isHung !== true) return false;
  const members = all.filter(({ own, previous }) => own.partitions + previous.partitions > 0);
  const areMostHung = 2 * members.filter(({ isHung }) => isHung).length > members.length;
  return slave.own.partitions > 0 || (slave.previous.partitions > 0 && areMostHung);
}

const hungFinding = (report: NamedReport): Finding => ({
  level: 'error',
  check: 'disk',
  text: sicknessText(nameOf(report), 'disk-hung'),
  advice: 'check its disk, the free space on it, and any storage that the machines share',
  machine: report.machine,
  impact: { condition: 'read-only', effect: 'writes wait for a disk, and may end as UNCERTAIN' },
});
