/** Findings about data that is not what was written. */
import type { SlaveStatus } from '../../common/message/admin.ts';
import type { Finding } from './finding.ts';
import type { Observations } from './observations.ts';

export const damageFindings = ({ status }: Observations): readonly Finding[] =>
  status.slaves.flatMap(damaged);

function damaged({ id, damage }: SlaveStatus): readonly Finding[] {
  if (damage === undefined) return [];
  const advice =
    'it is rebuilt by itself when sound replicas have all its partitions: start the slaves that are down. ' +
    'If there are none, save what is intact with piazza-client backup --salvage (docs/troubleshooting.md)';
  const text = `slave ${id} has damaged data, and refuses writes: ${damage.why}`;
  return [{ level: 'error', check: 'damage', text, advice }];
}
