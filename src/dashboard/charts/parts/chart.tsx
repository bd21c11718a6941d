/** A chart with its title, and the values under the pointer. The code that draws it is loaded on demand. */
import { useLayoutEffect, useRef, useState } from 'preact/hooks';

import { useAsked } from '../../io/requests.ts';
import { ErrorMessage } from '../../parts/widgets.tsx';
import type { ChartCanvas } from '../io/entry.tsx';
import type { Listeners, Plot } from '../plot.ts';

interface ChartProps extends Pick<Listeners, 'onZoom'> {
  readonly label: string;
  readonly plot: Plot;
  /** The title. */
  readonly children: preact.ComponentChildren;
}

export function Chart({ label, plot, onZoom, children }: ChartProps) {
  const place = useRef<HTMLDivElement>(null);
  const canvas = useRef<ChartCanvas>(undefined);
  const [reading, onRead] = useState<string>();
  const { value: code, error } = useAsked(() => import('../io/entry.tsx'), []);
  useLayoutEffect(() => {
    if (code === undefined || place.current === null) return undefined;
    const made = new code.ChartCanvas(place.current, plot, { onRead, onZoom });
    canvas.current = made;
    return () => made.remove();
  }, [code, plot.kind, plot.origin, plot.lines.length]);
  useLayoutEffect(() => canvas.current?.update(plot, { onRead, onZoom }), [plot, onZoom]);
  return (
    <div class={`chart of-${plot.kind}`}>
      <h2>{children}</h2>
      <ErrorMessage text={error} />
      <div class="plot" role="img" aria-label={label} tabIndex={0} ref={place} />
      <output class="reading">{reading}</output>
    </div>
  );
}
