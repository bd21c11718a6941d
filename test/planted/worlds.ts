/** Worlds in which one kind of thing happens all the time. They show in a few seeds what mixed ones show in hundreds. */
import { type Choice, type Pace, USUAL_PACE } from '../simulation/plan.ts';
import type { Manner } from '../simulation/workload.ts';

/** Few machines, so that much happens to each, and that a world is quickly over. */
const SMALL = { servers: 1, slaves: 4, partitions: 8, everyMs: 1_000 } satisfies Choice;

/** Whoever is declared dead still has promises for a while. */
export const LONG_PROMISES: Pace = { ...USUAL_PACE, promiseMs: 1_400 };

/** Long enough for clocks that run apart to show. */
export const LONGEST_PROMISES: Pace = { ...USUAL_PACE, heartbeatMs: 500, windowMs: 2_000, promiseMs: 5_000 };

export const MORTALS: readonly Manner[] = [
  'gateway-mortal',
  'direct-mortal',
  'gateway-mortal',
  'direct-mortal',
];

/** Machines lose their power, mostly just behind a word. */
export const CRASHES: Choice = {
  ...SMALL,
  kinds: ['crash-behind', 'crash-behind', 'crash', 'slow-disk', 'rush'],
};

/** Owners are replaced while they live. */
export const CUTS: Choice = {
  ...{ ...SMALL, pace: LONG_PROMISES },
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

/** The journal's keepers and those who write to it crash. */
export const KEEPING: Choice = {
  ...SMALL,
  kinds: ['crash-coordination-behind', 'slow-journal', 'lose-coordination', 'crash-behind', 'crash-all'],
};

/** Three coordination servers take the lead from each other. */
export const RIVALS: Choice = {
  ...{ ...SMALL, servers: 3 },
  kinds: ['cut-server', 'pause-server', 'crash-server-behind', 'slow-server-links', 'crash'],
};
