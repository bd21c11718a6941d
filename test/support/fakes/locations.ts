/** Slaves in zones, each on a machine of its own. */
import type { SlaveId } from '../../../src/common/ids.ts';
import type { Locations } from '../../../src/coordination/placement/failure-distance.ts';

export const inZones = (zones: ReadonlyMap<SlaveId, string>): Locations =>
  new Map([...zones].map(([slave, zone]) => [slave, { machine: slave, zone }]));
