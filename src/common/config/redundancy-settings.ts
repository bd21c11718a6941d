/** The settings for how many replicas a cluster keeps, and how many a write needs. All programs take them from here. */
import { type Replication, traits } from '../replication.ts';
import type { Settings } from './setting.ts';

/** From this many machines on, a cluster can lose any one, and still have every write on two. */
export const MACHINES_SAFE = 3;

export const redundancySettings = {
  replicas: {
    kind: 'integer-or-all',
    option: 'replicas',
    group: 'Replication',
    preset: 0,
    min: 0,
    max: 16,
    what: 'replication factor: how many slaves hold each key, including its owner; or all; 0: three on three machines or more, otherwise two',
    why: 'With 0, two-phase takes all, raft three, and a single `piazza-server` one; a ring that was created with another number keeps it. A write waits for the slowest replica.',
  },
  minCopies: {
    kind: 'integer',
    option: 'min-replicas',
    alias: 'min-copies',
    group: 'Replication',
    preset: 0,
    min: 0,
    max: 16,
    what: 'replicas that a partition needs to accept writes, including its owner; with fewer, writes get NOREPLICAS; 0: two on three machines or more, otherwise one',
    why: "With 1, the last replica keeps accepting writes. Redis' `min-replicas-to-write` is one less.",
  },
  rejoinGraceMs: {
    kind: 'integer',
    option: 'rejoin-grace',
    group: 'Replication',
    isOptional: true,
    shownPreset: '2 to 60 s',
    min: 0,
    max: 3_600_000,
    unit: 'ms',
    what: 'ms to wait for a dead slave before its replicas are rebuilt elsewhere; by default about as long as copying its data would take',
    why: 'Failover does not wait, and neither does a partition that has too few replicas for writes.',
  },
} as const satisfies Settings;

/** The default number of replicas; 0 means all. A cluster that lists its slaves passes their number as `slavesMax`. */
export function replicasFor(
  { replication, minCopies }: { readonly replication: Replication; readonly minCopies: number },
  machines: number,
  slavesMax = Infinity,
): number {
  if (replication === 'two-phase') return 0;
  if (traits[replication].isMajorityEnough) return Math.max(minCopies, MACHINES_SAFE);
  return Math.max(minCopies, Math.min(slavesMax, machines < MACHINES_SAFE ? 2 : MACHINES_SAFE));
}

/** Whether these options leave it to the cluster that no write is on a single machine, once there are three (F9). */
export const wantsTwoMachines = (options: {
  readonly replicas: number | 'all';
  readonly minCopies: number;
}): boolean => options.replicas !== 1 && options.minCopies !== 1;
