/** What a slave measures of its machine, and what the coordination server concludes from that (protocol U1 to U8). */
import type { SlaveId } from '../ids.ts';

export interface LinkDelay {
  readonly slave: SlaveId;
  /** How much longer the last round trips took than the link's fastest. */
  readonly delayMs: number;
}

export interface HealthReport {
  readonly kind: 'health';
  /** When the report was made, by the slave's monotonic clock. */
  readonly atMs: number;
  /** `wallMs` is the slave's own steady wall time (W4); `systemWallMs` is what its system clock shows. */
  readonly wallMs: number;
  readonly systemWallMs: number;
  /** The time that the slave uses instead, if the coordination server has overruled its clock. */
  readonly toldWallMs?: number | undefined;
  /** How long the last commits took. Left out if none was measured lately. */
  readonly diskMs?: number | undefined;
  /** The next report is due within this time. */
  readonly nextMs?: number | undefined;
  /** The links that were measured lately. */
  readonly links: readonly LinkDelay[];
  /** The longest stall of the slave's event loop since the last report. */
  readonly lagMs?: number | undefined;
  /** The slave gets no answers to its heartbeats. */
  readonly isUnanswered?: boolean | undefined;
}

/** From the mildest to the worst. Programs read these words in the status, so they must not change. */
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

/** 0 for a sound slave. Of two slaves, the one with the lower number is the better owner, and the better leader. */
export const severityOf = (sickness: Sickness | undefined): number =>
  sickness === undefined ? 0 : 1 + SICKNESSES.indexOf(sickness);

/** Whether writes would wait in vain for a member with this sickness. */
export const isBlocking = (sickness: Sickness | undefined): boolean =>
  sickness === 'network' || sickness === 'disk-hung';

/** Whether a member with this sickness slows down the others. */
export const isSlowing = (sickness: Sickness | undefined): boolean =>
  sickness === 'disk-slow' || isBlocking(sickness);
