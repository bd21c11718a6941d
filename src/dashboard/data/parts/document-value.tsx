/** The container of a JSON document's tree. The tree's code is loaded on demand, so that the dashboard opens fast. */
import { useEffect, useRef } from 'preact/hooks';

import { useAsked } from '../../io/requests.ts';
import { ErrorMessage } from '../../parts/widgets.tsx';
import type { ValueProps } from './fields.tsx';

export function DocumentValue(props: ValueProps) {
  const place = useRef<HTMLDivElement>(null);
  const { value: tree, error } = useAsked(() => import('../tree/io/entry.tsx'), []);
  useEffect(() => {
    if (place.current) tree?.show(place.current, props);
  }, [tree, props.facts, props.isReadOnly]);
  return error === undefined ? <div class="rows" ref={place} /> : <ErrorMessage text={error} />;
}
