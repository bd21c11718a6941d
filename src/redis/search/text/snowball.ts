/**
 * Loads the Snowball stemmers. The browser build (the laboratory page) cannot use Node modules, so it replaces this
 * file with `build/snowball.ts`.
 */
// eslint-disable-next-line eslint-js/no-restricted-imports -- it loads pure functions
import { createRequire } from 'node:module';

export interface Snowball {
  stem(word: string): string;
}

interface Library {
  newStemmer(language: string): Snowball;
}

const load = createRequire(import.meta.url);

/** Loads the library on demand, since most processes never need it. Node caches it after the first call. */
export function snowballOf(language: string): Snowball {
  const library = load('snowball-stemmers') as Library; // The package declares no types.
  return library.newStemmer(language);
}
