/**
 * Which slaves fail together: those on one machine, and those in one zone. Placement, the rule for writes, the status
 * and `/safez` all ask here (protocol Z7, F9).
 */
import { isLoopback } from './address.ts';
import type { SlaveId } from './ids.ts';
import type { SlaveRecord, View } from './view.ts';

export interface Location {
  readonly machine: string;
  readonly zone: string;
}

/** A slave's machine is named by the host that the slave advertises, unless the machine already has another name. */
export const machineOf = ({ host, machine = host }: Pick<SlaveRecord, 'host' | 'machine'>): string =>
  isLoopback(machine) ? '127.0.0.1' : machine;

/** A slave's zone is its machine, unless it is given one. The space avoids a clash with the name of a zone. */
export function locationOf(record: SlaveRecord): Location {
  const machine = machineOf(record);
  return { machine, zone: record.zone ?? `machine ${machine}` };
}

export const locationsIn = ({ slaves }: Pick<View, 'slaves'>): ReadonlyMap<SlaveId, Location> =>
  new Map([...slaves].map(([id, record]) => [id, locationOf(record)]));

/** On how many machines these slaves run. */
export function machineCountOf({ slaves }: View, ids: readonly SlaveId[]): number {
  const records = ids.flatMap((id) => slaves.get(id) ?? []);
  return new Set(records.map(machineOf)).size;
}

/** How many replicas these slaves count as for a write. Where writes need several machines, one machine counts as one. */
export const copyCountOf = (view: View, ids: readonly SlaveId[]): number =>
  view.settings.machinesMin !== undefined && machineCountOf(view, ids) === 1 ? 1 : ids.length;
