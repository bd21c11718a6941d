/** The container of the data browser, whose code is loaded on demand, so that the dashboard opens fast. */
import { useLayoutEffect, useRef } from 'preact/hooks';

import { useAsked } from '../../io/requests.ts';
import { ErrorMessage } from '../../parts/widgets.tsx';
import type { DataProps } from './data.tsx';

export function LazyData(props: DataProps) {
  const place = useRef<HTMLDivElement>(null);
  const { value: browser, error } = useAsked(() => import('../io/entry.tsx'), []);
  useLayoutEffect(() => {
    if (place.current) browser?.show(place.current, props);
  });
  useLayoutEffect(() => {
    const shownIn = place.current;
    return () => (shownIn ? browser?.hide(shownIn) : undefined);
  }, [browser]);
  return error === undefined ? <div class="lazy" ref={place} /> : <ErrorMessage text={error} />;
}
