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
  /** `wallMs` is the slave's wall time, ignoring brief forward jumps (W4). `systemWallMs` is its raw system clock. */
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
  /** The slave gets no replies to its heartbeats. */
  readonly isUnanswered?: boolean | undefined;
}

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
