/** The header of every page: the title, the page's own controls, the navigation, and the light/dark switch. */
import { useState } from 'preact/hooks';

import { choose, schemeNow } from '../io/theme.ts';

export interface HeaderProps {
  /** The current page, or undefined to hide the navigation. */
  readonly page: Page | undefined;
  readonly onScheme: () => void;
  readonly children?: preact.ComponentChildren;
}

export const PAGES = [
  { page: 'ring', name: 'Overview', address: './#ring' },
  { page: 'machines', name: 'Machines', address: './#machines' },
  { page: 'data', name: 'Data', address: './#data' },
  { page: 'search', name: 'Search', address: './#search' },
  { page: 'clients', name: 'Clients', address: './#clients' },
  { page: 'statistics', name: 'Statistics', address: './#statistics' },
  { page: 'slowlog', name: 'Slow log', address: './#slowlog' },
  { page: 'hotkeys', name: 'Hot keys', address: './#hotkeys' },
  { page: 'cli', name: 'Command line', address: './#cli' },
  { page: 'lab', name: 'Lab', address: 'lab' },
] as const;

export type Page = (typeof PAGES)[number]['page'];

export function Header({ page, onScheme, children }: HeaderProps) {
  const [scheme, setScheme] = useState(schemeNow());
  const other = scheme === 'dark' ? 'light' : 'dark';
  return (
    <header class="top">
      <h1>Piazza</h1>
      {children}
      {page === undefined ? undefined : (
        <nav>
          {PAGES.map((one) => (
            <a key={one.page} href={one.address} aria-current={one.page === page ? 'page' : undefined}>
              {one.name}
            </a>
          ))}
        </nav>
      )}
      <button
        class="scheme"
        aria-label={`${other} colours`}
        onClick={() => {
          choose(other);
          setScheme(other);
          onScheme();
        }}
      >
        {scheme === 'dark' ? '☀' : '☾'}
      </button>
    </header>
  );
}
