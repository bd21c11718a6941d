/** Findings about data that is not what was written. */
import type { SlaveStatus, Status } from '../message/admin.ts';
import { type Finding, listed } from './finding.ts';
import type { Observations } from './observations.ts';

export const damageFindings = ({ status }: Observations): readonly Finding[] => [
  ...status.slaves.flatMap(damaged),
  ...diverged(status),
];

function damaged({ id, damage }: SlaveStatus): readonly Finding[] {
  if (damage === undefined) return [];
  const advice =
    'it is rebuilt by itself when sound replicas have all its partitions: start the slaves that are down. ' +
    'If there are none, save what is intact with piazza-client backup --salvage (docs/troubleshooting.md)';
  const text = `slave ${id} has damaged data, and refuses writes: ${damage.why}`;
  return [{ level: 'error', check: 'damage', text, advice }];
}

function diverged({ diverged: partitions = [] }: Status): readonly Finding[] {
  if (partitions.length === 0) return [];
  const names = partitions.map(({ partition, slaves }) => `${partition} (${slaves.join(', ')})`);
  const text = `replicas hold different data, and no majority says which is right, in partition ${listed(names)}`;
  const advice =
    'make a backup, then stop the slave that you trust less and empty its directory (docs/troubleshooting.md)';
  return [{ level: 'error', check: 'damage', text, advice }];
}
