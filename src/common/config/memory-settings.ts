/** The setting that bounds a server's own memory, shared by all server programs. */
import type { Settings } from './setting.ts';

export const memorySettings = {
  memoryLimitBytes: {
    kind: 'integer',
    option: 'memory-limit',
    group: 'Advanced',
    preset: 0,
    min: 0,
    max: 1_099_511_627_776,
    unit: 'bytes',
    isMemoryValue: true,
    what: 'memory that this process may use, such as 1gb; 0: that of the machine or container',
    why: 'For a limit that the server cannot see, or a shared machine. Unlike `maxmemory`, it does not limit the data.',
  },
} as const satisfies Settings;
