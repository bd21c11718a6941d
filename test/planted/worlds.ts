/** Worlds in which one kind of thing happens all the time. They show in a few seeds what mixed ones show in hundreds. */
import type { Replication } from '../../src/common/replication.ts';
import { type Choice, LONG_LEASES } from '../simulation/plan.ts';
import type { Manner } from '../simulation/workload.ts';
import type { Bug } from './bug.ts';

/** The same bugs, hunted only in worlds with this replication. */
export const under = (replication: Replication, bugs: readonly Bug[]): readonly Bug[] =>
  bugs.map((bug) => ({ ...bug, worlds: { ...bug.worlds, replication } }));

/** Few machines, so that much happens to each, and that a world is quickly over. */
const SMALL = { servers: 1, slaves: 4, partitions: 8, everyMs: 1_000 } satisfies Choice;

export const MORTALS: readonly Manner[] = [
  'gateway-mortal',
  'direct-mortal',
  'gateway-mortal',
  'direct-mortal',
];

/** Machines lose their power, mostly just behind a message. */
export const CRASHES: Choice = {
  ...SMALL,
  kinds: ['crash-behind', 'crash-behind', 'crash', 'slow-disk', 'rush'],
};

/** Owners are replaced while they live. */
export const CUTS: Choice = {
  ...SMALL,
  pace: LONG_LEASES,
  kinds: ['cut-off', 'cut-one-way', 'slow-control', 'slow-link', 'pause', 'stall'],
};

/** Slaves come and go, and partitions are copied, under load. */
export const COPYING: Choice = {
  ...SMALL,
  kinds: ['crash', 'wipe', 'drain', 'join', 'storm', 'break-link', 'rush'],
};

/** Writes hang between the copies, and are sent again. */
export const RESENDING: Choice = {
  ...SMALL,
  clients: [
    'gateway',
    'gateway',
    'gateway-ahead',
    'gateway-ahead',
    'numbered',
    'numbered',
    'direct',
    'direct',
  ],
  kinds: [
    'crash-behind',
    'cut',
    'cut-off',
    'slow-link',
    'slow-control',
    'break-control',
    'slow-disk',
    'rush',
  ],
};

/** The metadata log's voters and those who write to it crash. */
export const KEEPING: Choice = {
  ...SMALL,
  kinds: ['crash-coordination-behind', 'slow-metadata-log', 'lose-coordination', 'crash-behind', 'crash-all'],
};
