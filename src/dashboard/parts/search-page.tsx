/** The place of the page about search. The page's code is loaded only now, so that the dashboard opens fast. */
import { useEffect, useRef } from 'preact/hooks';

import type { Status } from '../../common/message/admin.ts';
import { useAsked } from '../io/asking.ts';
import { Refusal } from './widgets.tsx';

export function SearchPage({ status }: { readonly status: Status | undefined }) {
  const place = useRef<HTMLElement>(null);
  const { value: page, error } = useAsked(() => import('../search/io/entry.tsx'), []);
  useEffect(() => {
    if (place.current) page?.show(place.current, status);
  }, [page, status]);
  return error === undefined ? <main class="page report" ref={place} /> : <Refusal text={error} />;
}
