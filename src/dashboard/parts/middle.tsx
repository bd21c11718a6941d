/**
 * The summary in the centre of the ring diagram: the cluster's state in one word, its effect on clients, and the
 * progress of recovery.
 */
import type { Headline } from '../../status/diagnosis/headline.ts';
import { countsOf, keysIn, type Scene } from '../scene.ts';
import {
  amount,
  replicasText,
  doneText,
  lostWith,
  meaningOf,
  paceText,
  sentence,
  stateWord,
} from '../state-text.ts';

interface MiddleProps {
  readonly scene: Scene;
  readonly leftMs: number | undefined;
  /**
   * The headline of the live diagnosis. It is absent in replays and simulations, where the text is derived from
   * `scene`.
   */
  readonly headline?: Headline | undefined;
}

export function Middle({ scene, leftMs, headline: diagnosed }: MiddleProps) {
  const { settings } = scene;
  const counts = countsOf(scene);
  const seen = stateWord(scene, counts);
  const headline = isOutdated(diagnosed, seen) ? undefined : diagnosed;
  const state = headline?.condition ?? seen;
  return (
    <div class={`middle ${state} ${headline?.tone ?? ''}`}>
      <strong>{state}</strong>
      <p role="status">{headline ? sentence(headline.effect) : meaningOf(scene, counts, lostWith(scene))}</p>
      {state === 'healing' ? (
        <>
          {settings.partitions === 1 ? undefined : (
            <>
              <progress max={settings.partitions} value={counts.done} aria-label="partitions done" />
              <p class="number">{doneText(scene, counts)}</p>
            </>
          )}
          <p class="number">{paceText(scene, leftMs)}</p>
        </>
      ) : (
        <p class="number">{figuresOf(scene, state).join(' · ')}</p>
      )}
    </div>
  );
}

/** The diagnosis is polled, so it may still say "healthy" when the scene already shows a failure. */
const isOutdated = (headline: Headline | undefined, seen: string): boolean =>
  headline?.condition === 'healthy' && seen !== 'healthy';

function figuresOf(scene: Scene, state: string): readonly string[] {
  const keys = keysIn(scene);
  const isCounted = keys !== undefined && !['unavailable', 'unknown', 'starting'].includes(state);
  return [
    ...(isCounted ? [amount(keys, 'key', 'keys')] : []),
    ...(state === 'healthy' ? [replicasText(scene.settings)] : []),
  ];
}
