/**
 * A bar chart of one slave's heartbeats. Each bar shows how many arrived in one time window of the failure detector.
 *
 * This shows the failure detector's rule: a window without a heartbeat, in red, means that the slave is dead. All bars
 * of a colour are one SVG path, because there may be hundreds of slaves.
 */
import type { SceneHistory } from '../scene-history.ts';

export const WINDOWS = 34;
const STEP = 4;
const WIDTH = 2.4;
const HEIGHT = 16;
/** The minimum height of a bar, and the height of the thin line for a window in which no heartbeat was expected. */
const LEAST = 3;
const NONE = 1.5;

export interface HeartbeatsProps {
  readonly slave: string;
  readonly windows: ReturnType<SceneHistory['windowsUntil']>;
  /** The expected number of heartbeats per window, which gives a bar its full height. */
  readonly usual: number;
}

export function Heartbeats({ slave, windows, usual }: HeartbeatsProps) {
  const free = WINDOWS - windows.length;
  const heard: string[] = [];
  const missed: string[] = [];
  const none: string[] = [];
  windows.forEach((window, index) => {
    const count = window.heard.get(slave);
    const bars = count === undefined ? none : count === 0 ? missed : heard;
    const share = count === undefined ? 0 : count === 0 ? 1 : Math.min(1, count / usual);
    const height = count === undefined ? NONE : LEAST + share * (HEIGHT - LEAST - 1);
    bars.push(`M${(index + free) * STEP} ${HEIGHT}v${-height}h${WIDTH}v${height}z`);
  });
  const label =
    missed.length === 0 ? 'no window without a heartbeat' : `${missed.length} windows without a heartbeat`;
  return (
    <svg class="heartbeats" viewBox={`0 0 ${WINDOWS * STEP} ${HEIGHT}`} role="img" aria-label={label}>
      <path d={heard.join('')} />
      <path class="missed" d={missed.join('')} />
      <path class="none" d={none.join('')} />
    </svg>
  );
}
