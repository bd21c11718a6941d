/** The settings that limit the size of the data, named as in Redis. */
import { NO_MAXMEMORY, POLICIES } from '../maxmemory.ts';
import type { Settings } from './setting.ts';

export const maxmemorySettings = {
  maxmemoryBytes: {
    kind: 'integer',
    option: 'maxmemory',
    group: 'Storage',
    preset: NO_MAXMEMORY.bytes,
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    unit: 'bytes',
    isMemoryValue: true,
    what: 'bound on the data of the cluster, without replicas, such as 100mb or 2gb; 0: none',
    why: '`CONFIG SET` overrides it, also across restarts, until the option gets another value.',
  },
  maxmemoryPolicy: {
    kind: 'choice',
    option: 'maxmemory-policy',
    group: 'Storage',
    choices: POLICIES,
    preset: NO_MAXMEMORY.policy,
    what: 'which keys are evicted at --maxmemory',
    why: 'Default: As in Redis: queues must not lose keys.',
  },
} as const satisfies Settings;
