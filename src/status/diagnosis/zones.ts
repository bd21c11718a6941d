/** Findings about availability zones, if the cluster has zones configured. */
import type { Status } from '../../common/message/admin.ts';
import { zoneSafetyText, zonesIn } from '../text/machines-text.ts';
import { type Finding, listed } from './finding.ts';
import { nameOf, type Observations, namedReportsOf } from './observations.ts';

export const zoneFindings = ({ status }: Observations): readonly Finding[] =>
  status.zoneSafety === undefined ? [] : [...withoutZone(status), ...safety(status)];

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
