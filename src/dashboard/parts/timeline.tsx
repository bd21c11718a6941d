/** The timeline: the cluster's past states, the deaths of slaves, and a slider that goes back in time. */
import type { ClusterEvent } from '../../common/message/admin.ts';
import { durationText } from '../../common/text/amounts.ts';
import type { Wording } from '../../status/text/wording.ts';
import type { SceneHistory } from '../scene-history.ts';
import { AUTOMATIC, type Playing, SPANS } from '../io/playback.ts';
import { seconds } from '../state-text.ts';
import { named } from '../../common/text/phrase.ts';

export interface TimelineProps {
  readonly sceneHistory: SceneHistory;
  readonly playing: Playing;
  readonly worded: Wording;
}

const STEP_MS = 50;
/** Labels of deaths that are closer than this fraction of the timeline would overlap. */
const APART = 0.08;
/** A label that begins beyond this fraction of the timeline would be cut off. */
const LATE = 0.92;

export function Timeline({ sceneHistory, playing, worded }: TimelineProps) {
  const { at, now, span, isLive, isSlow } = playing;
  const from = now - span;
  const part = (time: number): number => Math.min(1, Math.max(0, (time - from) / span));
  const percent = (time: number): string => `${(100 * part(time)).toFixed(2)}%`;
  const states = sceneHistory.states();
  const deaths = sceneHistory
    .eventsUntil(now)
    .filter((event) => event.kind === 'declared-dead' && event.at > from)
    .reverse();
  return (
    <div class="timeline">
      <div class="band" aria-hidden="true">
        {states.map(({ at: since, state }, index) => {
          const until = states[index + 1]?.at ?? now;
          const width = `${(100 * (part(until) - part(since))).toFixed(2)}%`;
          return until <= from ? undefined : (
            <i key={since} class={state} style={{ left: percent(since), width }} />
          );
        })}
        {deaths.map((death, index) => (
          <b
            key={death.number}
            class={part(death.at) > LATE ? 'late' : ''}
            style={{ left: percent(death.at) }}
          >
            {isCrowded(deaths, index, span) ? '' : `${worded(named(death.slave ?? ''))} died`}
          </b>
        ))}
      </div>
      <select
        aria-label="Time shown"
        value={span}
        onChange={({ currentTarget }) => playing.showSpan(Number(currentTarget.value))}
      >
        <option value={SPANS.short}>2 min</option>
        <option value={SPANS.long}>15 min</option>
      </select>
      <Speed playing={playing} />
      <input
        type="range"
        aria-label="Time"
        aria-valuetext={isLive ? 'now' : `${durationText(now - at)} ago`}
        min={0}
        max={span}
        step={STEP_MS}
        value={isLive ? span : at - from}
        onInput={({ currentTarget: { value } }) => {
          if (Number(value) >= span - 2 * STEP_MS) playing.backToLive();
          else playing.hold(from + Number(value));
        }}
      />
      <small>{isLive ? '' : `${agoText(playing)}${isSlow ? ', slow motion' : ''}`}</small>
      <button class={isLive ? 'live' : ''} disabled={isLive} onClick={playing.backToLive}>
        {isLive ? '● Live' : 'Back to live'}
      </button>
    </div>
  );
}

const Speed = ({ playing }: Pick<TimelineProps, 'playing'>) => (
  <select
    class="speed"
    aria-label="Playback speed"
    value={playing.speed}
    onChange={({ currentTarget }) => playing.setSpeed(Number(currentTarget.value))}
  >
    <option value={AUTOMATIC}>Auto speed</option>
    {[0.1, 0.5, 1, 4, 16].map((speed) => (
      <option key={speed} value={speed}>
        {speed} ×
      </option>
    ))}
  </select>
);

const agoText = ({ at, now }: Playing): string => `${seconds(now - at)} ago`;

const isCrowded = (deaths: readonly ClusterEvent[], index: number, span: number): boolean =>
  ((deaths[index]?.at ?? 0) - (deaths[index - 1]?.at ?? -Infinity)) / span < APART;
