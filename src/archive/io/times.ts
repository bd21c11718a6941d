/** Times and durations as operators type and read them. */
import { UsageError } from '../../client/errors.ts';
import { zonedTimeIn } from '../../common/io/zoned-time.ts';
import type { Interval } from '../catalog.ts';

const UNIT_MS: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Parses a time. The zone is required, since a machine's zone is seldom the one that its operator has in mind. */
export function timeIn(option: string, text: string): number {
  const time = zonedTimeIn(text);
  if (time !== undefined) return time;
  throw new UsageError(
    `--${option} must be a time with a zone, such as 2026-12-26T14:03:11Z or 2026-12-26T15:03+01:00, not ${JSON.stringify(text)}`,
  );
}

export function durationIn(option: string, text: string): number {
  const [, count, unit = ''] = /^(\d{1,6})([smhd])$/.exec(text.trim()) ?? [];
  const ms = Number(count) * (UNIT_MS[unit] ?? 0);
  if (ms > 0) return ms;
  throw new UsageError(`--${option} must be a duration such as 90m, 12h or 7d, not ${JSON.stringify(text)}`);
}

export const timeText = (time: number): string => new Date(time).toISOString().replace('.000Z', 'Z');

/**
 * Formats an interval to which the archive can be restored. Both ends are rounded inwards to whole seconds where
 * possible, so that each printed time is a valid restore target.
 */
export function intervalText({ from, to }: Interval): string {
  const first = Math.ceil(from / 1_000) * 1_000;
  const last = Math.floor(to / 1_000) * 1_000;
  return first <= last
    ? `from ${timeText(first)} to ${timeText(last)}`
    : `from ${timeText(from)} to ${timeText(to)}`;
}
