/** The container of a page whose code is loaded on demand, so that the dashboard opens fast. */
import { useEffect, useRef } from 'preact/hooks';

import { useAsked } from '../io/requests.ts';
import type { ReportProps } from '../reports/io/entry.tsx';
import { ErrorMessage } from './widgets.tsx';

export function LazyReport(props: ReportProps) {
  const place = useRef<HTMLDivElement>(null);
  const { value: reports, error } = useAsked(() => import('../reports/io/entry.tsx'), []);
  useEffect(() => {
    if (place.current) reports?.show(place.current, props);
  });
  useEffect(() => {
    const element = place.current;
    return element ? () => reports?.hide(element) : undefined;
  }, [reports]);
  return error === undefined ? <div class="lazy" ref={place} /> : <ErrorMessage text={error} />;
}
