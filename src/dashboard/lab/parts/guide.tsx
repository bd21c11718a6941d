/** The guided tour of the in-browser cluster simulation (the lab): six scenarios, shown one step at a time. */
import { useMemo, useState } from 'preact/hooks';

import type { Lab } from '../io/lab.ts';
import { Tour } from '../io/tour.ts';
import { type GuidedScene, scenes } from '../scenes.ts';

interface TourPosition {
  readonly scene: number;
  readonly step: number;
}

export function Guide({ lab }: { readonly lab: Lab }) {
  const [place, setPlace] = useState<TourPosition>();
  const tour = useMemo(() => new Tour(lab), [lab]);
  const go = (next: TourPosition | undefined): void => {
    setPlace(next);
    const step = next && scenes[next.scene]?.steps[next.step];
    if (step !== undefined) tour.begin(step);
  };
  const scene = place && scenes[place.scene];
  return (
    <section class="guide" aria-label="Guided scenes">
      <nav>
        {scenes.map(({ title }, index) => (
          <button
            key={title}
            aria-current={index === place?.scene ? 'step' : undefined}
            onClick={() => go({ scene: index, step: 0 })}
          >
            {index + 1}. {title}
          </button>
        ))}
      </nav>
      {place === undefined || scene === undefined ? (
        <p>
          This is a cluster that exists only in your browser, with the code of the real one. Choose a scene,
          or break something yourself.
        </p>
      ) : (
        <Caption scene={scene} place={place} go={go} />
      )}
    </section>
  );
}

interface CaptionProps {
  readonly scene: GuidedScene;
  readonly place: TourPosition;
  readonly go: (next: TourPosition | undefined) => void;
}

function Caption({ scene: { steps }, place, go }: CaptionProps) {
  const isLast = place.step === steps.length - 1;
  const next = isLast ? { scene: place.scene + 1, step: 0 } : { ...place, step: place.step + 1 };
  const isEnd = next.scene === scenes.length;
  return (
    <div class="caption">
      <p role="status">{steps[place.step]?.text}</p>
      <button class="main" onClick={() => go(isEnd ? undefined : next)}>
        {isEnd ? 'Try it yourself' : isLast ? `Next: ${scenes[next.scene]?.title ?? ''}` : 'Next'}
      </button>
    </div>
  );
}
