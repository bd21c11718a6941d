/** Findings about machines that the cluster has found to be sick. Damaged data and a full disk have their own. */
import type { Sickness } from '../message/health.ts';
import { processReportsOf } from '../message/process-reports.ts';
import { sicknessText } from '../text/sickness-text.ts';
import type { Check, Finding } from './finding.ts';
import { nameOf, type Observations } from './observations.ts';

const RETURNS = 'The others go on without it, and it returns by itself when it is well';

const ADVICE: Readonly<Record<Exclude<Sickness, 'damaged' | 'disk-full'>, readonly [Check, string]>> = {
  udp: ['udp', 'allow UDP in both directions between it and the ports of the coordination servers'],
  clock: ['clocks', "set its clock, and run NTP. Until then it goes by the others' time"],
  'disk-slow': ['fsync', `check its disk, and which other programs write to it. ${RETURNS}`],
  network: ['network', `check its link and its MTU. ${RETURNS}`],
  'disk-hung': ['disk', `check its disk, and the free space on it. ${RETURNS}`],
};

export function sicknessFindings({ status }: Observations): readonly Finding[] {
  return processReportsOf(status).flatMap((report) => {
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
