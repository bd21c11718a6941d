/** The state of the cluster in the middle of the ring: one word, what it means for clients, and how far healing has got. */
import { countsOf, type Scene } from '../scene.ts';
import { copiesText, doneText, grouped, lostWith, meaningOf, paceText, stateWord } from '../words.ts';

export function Middle({ scene, leftMs }: { readonly scene: Scene; readonly leftMs: number | undefined }) {
  const { settings, slaves } = scene;
  const counts = countsOf(scene);
  const state = stateWord(scene, counts);
  const keys = slaves.reduce((sum, { ownKeys }) => sum + ownKeys, 0);
  return (
    <div class={`middle ${state}`}>
      <strong>{state}</strong>
      <p role="status">{meaningOf(scene, counts, lostWith(scene))}</p>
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
          {keys > 0 ? `${grouped(keys)} keys · ` : ''}
          {copiesText(settings)}
        </p>
      )}
    </div>
  );
}
