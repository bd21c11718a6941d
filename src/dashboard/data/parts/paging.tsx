/** The controls for paging through elements: a search field, and buttons. */
import { useState } from 'preact/hooks';

import { Form } from '../../parts/widgets.tsx';
import { grouped } from '../../state-text.ts';
import { type Page, PAGE_ROWS, type Reader } from '../kind.ts';

/** The current search and page. `trail` is the paging history: the start position of each page after the first. */
export interface PagePosition {
  readonly search: string;
  readonly trail: readonly string[];
}

export const FIRST_PAGE: PagePosition = { search: '', trail: [] };

export interface Shown<Found = unknown> extends Page<Found>, Pick<Reader, 'manner'> {
  readonly from: string;
  readonly place: PagePosition;
}

interface SearchProps {
  readonly hint: string;
  readonly go: (place: PagePosition) => void;
  readonly children?: preact.ComponentChildren;
}

export function Search({ hint, go, children }: SearchProps) {
  const [typed, type] = useState('');
  return (
    <Form class="tools" onSubmit={() => go({ search: typed, trail: [] })}>
      <input
        type="search"
        value={typed}
        placeholder={hint}
        aria-label={hint}
        onInput={({ currentTarget: { value } }) => {
          type(value);
          if (value === '') go({ search: '', trail: [] });
        }}
      />
      <button>Find</button>
      {children}
    </Form>
  );
}

interface PagerProps {
  readonly page: Shown;
  readonly size: number;
  readonly go: (place: PagePosition) => void;
}

export function Pager({ page, size, go }: PagerProps) {
  const { from, next, manner, place } = page;
  const { search, trail } = place;
  const to = (position: number): readonly string[] => [`${Math.max(0, position)}`];
  const forward = next === undefined ? undefined : [...trail, next];
  const isIndexed = manner === 'indexed';
  const isFirst = isIndexed ? from === '0' : trail.length === 0;
  const button = (name: string, target: readonly string[] | undefined): preact.JSX.Element => (
    <button disabled={target === undefined} onClick={() => go({ search, trail: target ?? [] })}>
      {name}
    </button>
  );
  const [first, previous] = isIndexed ? [to(0), to(Number(from) - PAGE_ROWS)] : [[], trail.slice(0, -1)];
  return (
    <div class="tools pager">
      <span class="soft gap" role="status">
        {pageText(page, size)}
      </span>
      {button('First', isFirst ? undefined : first)}
      {button('Previous', isFirst ? undefined : previous)}
      {button('Next', forward)}
      {isIndexed ? button('Last', forward && to(size - PAGE_ROWS)) : undefined}
    </div>
  );
}

function pageText({ rows, from, next, manner, place }: Shown, size: number): string {
  if (rows.length === 0)
    return next === undefined ? 'Nothing found.' : 'Nothing found so far. Next scans further.';
  if (manner !== 'indexed') return `Page ${place.trail.length + 1} · ${rows.length} shown`;
  return `${grouped(Number(from) + 1)}–${grouped(Number(from) + rows.length)} of ${grouped(size)}`;
}
