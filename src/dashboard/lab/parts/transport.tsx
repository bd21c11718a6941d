/** The playback controls of the laboratory (the simulated cluster): play, step, and a time slider. */
import type { Lab } from '../io/lab.ts';

const SPEEDS = [
  [0.02, '1/50'],
  [0.1, '1/10'],
  [0.5, '1/2'],
  [1, '1'],
  [10, '10'],
] as const;

/** The minimum span of the slider, so that its handle does not jump at the beginning. */
const SPAN_MS = 10_000;
/** Labels that are closer than this fraction of the timeline would overlap. */
const APART = 0.08;

/** Simulated time in seconds. */
export const clock = (at: number): string => (at / 1_000).toFixed(3);

export function Transport({ lab }: { readonly lab: Lab }) {
  const { at, deeds, isPlaying, speed } = lab;
  const span = Math.max(SPAN_MS, lab.reached);
  const step = (ms: number) => (): void => void lab.goTo(at + ms);
  return (
    <div class="transport">
      <button aria-label="100 ms back" onClick={step(-100)}>
        −100 ms
      </button>
      <button aria-label="10 ms back" onClick={step(-10)}>
        −10
      </button>
      <button class="main" onClick={() => (isPlaying ? lab.pause() : lab.play())}>
        {isPlaying ? 'Pause' : 'Play'}
      </button>
      <button aria-label="10 ms forward" onClick={step(10)}>
        +10
      </button>
      <button aria-label="100 ms forward" onClick={step(100)}>
        +100 ms
      </button>
      <select
        aria-label="Speed"
        value={speed}
        onChange={({ currentTarget }) => lab.setSpeed(Number(currentTarget.value))}
      >
        {SPEEDS.map(([value, name]) => (
          <option key={value} value={value}>
            {name} × real time
          </option>
        ))}
      </select>
      <div class="timeline">
        <div class="band" aria-hidden="true">
          {deeds.map((deed, index) => (
            <b key={index} style={{ left: `${(100 * deed.at) / span}%` }}>
              {(deeds[index + 1]?.at ?? Infinity) - deed.at < APART * span ? '' : deed.kind}
            </b>
          ))}
        </div>
        <input
          type="range"
          aria-label="Simulated time"
          min={0}
          max={span}
          step={1}
          value={at}
          onInput={({ currentTarget }) => void lab.goTo(Number(currentTarget.value))}
        />
      </div>
      <output>{clock(at)} s</output>
    </div>
  );
}
