/** What the coordination server concludes from a slave's `HealthReport` (protocol U1 to U8). */

/** The problems that a running slave can have, mildest first. They appear in the status, so must not be renamed. */
export const SICKNESSES = [
  'udp',
  'clock',
  'disk-full',
  'disk-slow',
  'damaged',
  'network',
  'disk-hung',
] as const;

export type Sickness = (typeof SICKNESSES)[number];

/** Ranks a sickness; 0 means healthy. A lower rank is preferred when choosing a partition owner or a leader. */
export const severityOf = (sickness: Sickness | undefined): number =>
  sickness === undefined ? 0 : 1 + SICKNESSES.indexOf(sickness);

/** Whether a replica with this sickness blocks writes, because it cannot acknowledge them. */
export const isBlocking = (sickness: Sickness | undefined): boolean =>
  sickness === 'network' || sickness === 'disk-hung';

/** Whether a member with this sickness slows down the others. */
export const isSlowing = (sickness: Sickness | undefined): boolean =>
  sickness === 'disk-slow' || isBlocking(sickness);
