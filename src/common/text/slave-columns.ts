/** The columns about slaves that a status shows only if they say something: both as text at HTTP and in the terminal. */
import type { SlaveStatus, Status } from '../message/admin.ts';

interface SlaveColumn {
  readonly head: string;
  readonly of: (slave: SlaveStatus) => string;
}

export const slaveColumns = (status: Status): readonly SlaveColumn[] => [
  ...(status.slaves.some(({ zone }) => zone !== undefined)
    ? [{ head: 'ZONE', of: ({ zone = '-' }: SlaveStatus) => zone }]
    : []),
  ...(status.slaves.some(({ sick }) => sick !== undefined)
    ? [{ head: 'SICK', of: ({ sick }: SlaveStatus) => sick ?? '-' }]
    : []),
  ...(isMixed(status) ? [{ head: 'VERSION', of: ({ version = '-' }: SlaveStatus) => version }] : []),
];

/** Whether several versions of Piazza are at work, as during an upgrade. */
export const isMixed = ({ slaves, coordination }: Status): boolean =>
  new Set([coordination, ...slaves].flatMap((server) => server?.version ?? [])).size > 1;
