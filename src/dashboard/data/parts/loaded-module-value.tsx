/** The container of a Bloom filter, a time series or a vector set, whose code is loaded on demand. */
import { useEffect, useRef } from 'preact/hooks';

import { useAsked } from '../../io/requests.ts';
import { ErrorMessage } from '../../parts/widgets.tsx';
import type { ModuleProps } from './module-value.tsx';

export function LoadedModuleValue(props: ModuleProps) {
  const place = useRef<HTMLDivElement>(null);
  const { value: reports, error } = useAsked(() => import('../../reports/io/entry.tsx'), []);
  useEffect(() => {
    if (place.current) reports?.showValue(place.current, props);
  }, [reports, props.facts]);
  return error === undefined ? <div class="module" ref={place} /> : <ErrorMessage text={error} />;
}
