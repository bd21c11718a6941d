/** Reads the colours of the style sheet, so that the canvas can use them. */
import { options } from 'preact';
import { useMemo, useState } from 'preact/hooks';

import type { Theme } from '../hues.ts';

/** The `localStorage` key of the user's choice of light or dark. Without a choice, the system decides. */
const KEY = 'piazza-colours';

export type Scheme = 'light' | 'dark';

const root = document.documentElement;
const isDark = matchMedia('(prefers-color-scheme: dark)');

export const schemeNow = (): Scheme =>
  root.style.colorScheme === 'dark' || (root.style.colorScheme === '' && isDark.matches) ? 'dark' : 'light';

export function choose(scheme: Scheme): void {
  root.style.colorScheme = scheme;
  withStorage((storage) => storage.setItem(KEY, scheme));
}

/** A browser with storage disabled throws on access. The choice then holds for this page only. */
function withStorage<Value>(use: (storage: Storage) => Value): Value | undefined {
  try {
    return use(localStorage);
  } catch {
    return undefined;
  }
}

/** Applies the saved colour scheme and the reduced-motion preference. Must be called before the first render. */
export function prepare(): void {
  // Preact requests an animation frame after each change. With reduced motion, a plain timer is enough.
  if (isStill()) options.requestAnimationFrame = (then) => void setTimeout(then);
  const kept = withStorage((storage) => storage.getItem(KEY));
  if (kept === 'light' || kept === 'dark') root.style.colorScheme = kept;
}

function themeNow(): Theme {
  // A CSS custom property would be read back as its source text, so a probe element resolves it to a colour.
  const probe = root.appendChild(document.createElement('i'));
  const colour = (name: string): string => {
    probe.style.color = `var(--${name})`;
    return getComputedStyle(probe).color;
  };
  const theme = {
    hues: ['hue-1', 'hue-2', 'hue-3', 'hue-4', 'hue-5', 'hue-6'].map(colour),
    greys: ['grey-1', 'grey-2'].map(colour),
    ink: colour('ink'),
    faint: colour('faint'),
    hole: colour('hole'),
    danger: colour('danger'),
    warn: colour('warn'),
  };
  probe.remove();
  return theme;
}

/** The current theme, and a function to call after the colour scheme has changed. */
export function useTheme(): readonly [theme: Theme, changed: () => void] {
  const [changes, turn] = useState(0);
  return [useMemo(themeNow, [changes]), () => turn((before) => before + 1)];
}

export const isStill = (): boolean => matchMedia('(prefers-reduced-motion: reduce)').matches;
