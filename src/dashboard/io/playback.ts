/**
 * The playback state of the dashboard: live, paused at a past time, or replaying.
 *
 * Unless a speed is chosen, a replay slows down at the start of an outage, because a failover is too quick to follow.
 */
import { useEffect, useState } from 'preact/hooks';

import { FILM_MS, type SceneHistory } from '../scene-history.ts';
import type { LiveUpdates } from './live.ts';
import { countsOf, type Scene } from '../scene.ts';

export interface Playing {
  readonly at: number;
  readonly now: number;
  readonly isLive: boolean;
  /** How much of the past the timeline shows. */
  readonly span: number;
  readonly showSpan: (ms: number) => void;
  /** Recorded seconds per real second, or `AUTOMATIC`. */
  readonly speed: number;
  readonly setSpeed: (speed: number) => void;
  readonly isSlow: boolean;
  /** Pauses at this time. */
  readonly hold: (at: number) => void;
  /** Replays from this time on. */
  readonly play: (from: number) => void;
  readonly backToLive: () => void;
}

/**
 * The time spans that the timeline can show. `short` resolves a tenth of a second; `long` covers the whole recording.
 */
export const SPANS = { short: 2 * 60_000, long: FILM_MS };

export const AUTOMATIC = 0;

const FRAME_MS = 50;
const SLOWED = 1 / 8;
/** How much of an outage is slowed down. That covers a usual failover, and a longer outage has little more to show. */
const SLOWED_MS = 1_000;
/** A replay advances by no more real time than this at once, so that a busy or hidden page skips no failover. */
const FRAME_MS_MAX = 250;

interface Past {
  readonly at: number;
  readonly isPlaying: boolean;
}

export function usePlaying(live: LiveUpdates): Playing {
  const [past, setPast] = useState<Past>();
  const isPlaying = past?.isPlaying === true;
  const [speed, setSpeed] = useState(AUTOMATIC);
  useEffect(() => {
    if (!isPlaying) return undefined;
    let last = performance.now();
    const timer = setInterval(() => {
      const ms = Math.min(FRAME_MS_MAX, performance.now() - last);
      last = performance.now();
      setPast((before) => before && next(before, live, { ms, speed }));
    }, FRAME_MS);
    return () => clearInterval(timer);
  }, [isPlaying, speed]);
  const [span, showSpan] = useState(SPANS.short);
  const now = live.now();
  const isOutside = past !== undefined && now - past.at > span;
  useEffect(() => {
    if (isOutside) showSpan(SPANS.long);
  }, [isOutside]);
  return {
    at: past?.at ?? now,
    now,
    span,
    showSpan,
    isLive: past === undefined,
    speed,
    setSpeed,
    isSlow: isPlaying && speedAt(past.at, live.sceneHistory, speed) < 1,
    hold: (at) => setPast({ at, isPlaying: false }),
    play: (from) => setPast({ at: from, isPlaying: true }),
    backToLive: () => setPast(undefined),
  };
}

function next(
  past: Past,
  live: LiveUpdates,
  { ms, speed }: Readonly<Record<'ms' | 'speed', number>>,
): Past | undefined {
  // The replay may have been paused since the timer was set.
  if (!past.isPlaying) return past;
  const { at } = past;
  const step = ms * speedAt(at, live.sceneHistory, speed);
  return at + step >= live.now() ? undefined : { at: at + step, isPlaying: true };
}

function speedAt(at: number, sceneHistory: SceneHistory, chosen: number): number {
  if (chosen !== AUTOMATIC) return chosen;
  return isTroubled(sceneHistory.sceneAt(at)) && !isTroubled(sceneHistory.sceneAt(at - SLOWED_MS))
    ? SLOWED
    : 1;
}

function isTroubled(scene: Scene | undefined): boolean {
  if (scene === undefined) return false;
  const { unavailable, readOnly } = countsOf(scene);
  return unavailable + readOnly > 0;
}
