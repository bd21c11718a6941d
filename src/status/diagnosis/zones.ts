/** Findings about machines that fail together: those of one host, and those of one availability zone. */
import { isLoopback, parseRedisAddress } from '../../common/address.ts';
import type { Status } from '../../common/message/admin.ts';
import { type ProcessReport, processReportsOf } from '../../common/message/process-reports.ts';
import { addTo } from '../../common/util/add-to.ts';
import { zoneSafetyText, zonesIn } from '../text/machines-text.ts';
import { type Finding, listed } from './finding.ts';
import { nameOf, type Observations, namedReportsOf } from './observations.ts';

export const zoneFindings = ({ status }: Observations): readonly Finding[] => [
  ...(status.zoneSafety === undefined ? [] : [...withoutZone(status), ...safety(status)]),
  ...sharedKernels(status),
];

function withoutZone(status: Status): readonly Finding[] {
  // The zone of a coordination server that is down may just be unknown.
  const lacking = namedReportsOf(status).filter(
    ({ isAlive, slave, server }) => isAlive && (slave ?? server)?.zone === undefined,
  );
  if (lacking.length === 0) return [];
  const text = `no zone is set for ${listed(lacking.map(nameOf))}, although other servers have one`;
  const advice = 'restart each with its --zone: without one, it counts as a zone by itself';
  return [{ level: 'warning', check: 'zones', text, advice }];
}

function safety(status: Status): readonly Finding[] {
  // If losing a machine is unsafe, so is losing its zone, and there is a finding already.
  if (!status.safety.isSafe || status.zoneSafety?.isSafe !== false) return [];
  // A single zone is the operator's choice, so it only gets a note.
  const level = zonesIn(status).length > 1 ? 'warning' : 'note';
  const advice = 'to survive that, have replicas in two zones or more, and coordination servers in three';
  return [{ level, check: 'zones', text: zoneSafetyText(status) ?? '', advice }];
}

function sharedKernels(status: Status): readonly Finding[] {
  const byKernel = new Map<string, string[]>();
  // A loopback address already tells the operator that the machine is no host of its own.
  for (const { machine, usage } of processReportsOf(status).filter((report) => !isAtLoopback(report)))
    if (usage?.kernelBoot !== undefined) addTo(byKernel, usage.kernelBoot, machine);
  return Array.from(byKernel.values(), (machines) => [...new Set(machines)])
    .filter((machines) => machines.length > 1)
    .map((machines) => ({
      level: 'note',
      check: 'machines',
      text: `the machines ${listed(machines)} share a kernel, so they run on one host, and fail together`,
      advice: 'to survive the loss of that host, give each a host of its own, or give them the same --zone',
    }));
}

const isAtLoopback = ({ slave, server }: ProcessReport): boolean =>
  isLoopback(parseRedisAddress((slave ?? server)?.address ?? '')?.host ?? '');
