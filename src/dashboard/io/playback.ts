/**
 * The playback state of the dashboard: live, paused at a past time, or replaying.
 *
 * A replay slows down while keys are unavailable, because a failover is otherwise too quick to follow.
 */
import { useEffect, useState } from 'preact/hooks';

import { FILM_MS } from '../scene-history.ts';
import type { LiveUpdates } from './live.ts';
import { countsOf, type Scene } from '../scene.ts';

export interface Playing {
  readonly at: number;
  readonly now: number;
  readonly isLive: boolean;
  /** How much of the past the timeline shows. */
  readonly span: number;
  readonly showSpan: (ms: number) => void;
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

const FRAME_MS = 50;
const SLOWED = 1 / 8;

interface Past {
  readonly at: number;
  readonly isPlaying: boolean;
}

export function usePlaying(live: LiveUpdates): Playing {
  const [past, setPast] = useState<Past>();
  const isPlaying = past?.isPlaying === true;
  useEffect(() => {
    if (!isPlaying) return undefined;
    const timer = setInterval(() => setPast((before) => before && next(before, live)), FRAME_MS);
    return () => clearInterval(timer);
  }, [isPlaying]);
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
    isSlow: past !== undefined && isPlaying && isTroubled(live.sceneHistory.sceneAt(past.at)),
    hold: (at) => setPast({ at, isPlaying: false }),
    play: (from) => setPast({ at: from, isPlaying: true }),
    backToLive: () => setPast(undefined),
  };
}

function next(past: Past, live: LiveUpdates): Past | undefined {
  // The replay may have been paused since the timer was set.
  if (!past.isPlaying) return past;
  const { at } = past;
  const step = isTroubled(live.sceneHistory.sceneAt(at)) ? FRAME_MS * SLOWED : FRAME_MS;
  return at + step >= live.now() ? undefined : { at: at + step, isPlaying: true };
}

function isTroubled(scene: Scene | undefined): boolean {
  if (scene === undefined) return false;
  const { unavailable, readOnly } = countsOf(scene);
  return unavailable + readOnly > 0;
}
