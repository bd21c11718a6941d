/**
 * The summary in the centre of the ring diagram: the cluster's state in one word, its effect on clients, and the
 * progress of recovery.
 */
import type { Headline } from '../../status/diagnosis/headline.ts';
import { countsOf, type Scene } from '../scene.ts';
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

export function Middle({ scene, leftMs, headline }: MiddleProps) {
  const { settings, slaves } = scene;
  const counts = countsOf(scene);
  const state = headline?.condition ?? stateWord(scene, counts);
  const keys = slaves.reduce((sum, { ownKeys }) => sum + ownKeys, 0);
  const isCounted = keys > 0 && state !== 'unavailable' && state !== 'unknown';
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
        <p class="number">
          {[
            ...(isCounted ? [amount(keys, 'key', 'keys')] : []),
            ...(state === 'healthy' ? [replicasText(settings)] : []),
          ].join(' · ')}
        </p>
      )}
    </div>
  );
}
