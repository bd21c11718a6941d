/** The Snowball stemmers. The laboratory's page has no Node, and gets `build/snowball.ts` instead. */
// eslint-disable-next-line no-restricted-imports -- it loads pure functions
import { createRequire } from 'node:module';

export interface Snowball {
  stem(word: string): string;
}

interface Library {
  newStemmer(language: string): Snowball;
}

const load = createRequire(import.meta.url);

/** Most processes never need the library, and Node keeps it once it is loaded. */
export function snowballOf(language: string): Snowball {
  const library = load('snowball-stemmers') as Library; // The package declares no types.
  return library.newStemmer(language);
}
