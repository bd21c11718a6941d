/** The stems of words. */
import { transformed } from './case.ts';
import { type Snowball, snowballOf } from './snowball.ts';

/** A shorter word in a document is indexed without its stem. Words in queries are stemmed at any length. */
export const STEMMED_LENGTH_MIN = 4;

/** A longer word is its own stem, because some stemmers take quadratic time. */
const STEMMED_LENGTH_MAX = 256;

/** Returns the stem of a lower-case word. A call costs about ten microseconds. */
export type Stemmer = (word: string) => string;

/** The library is loaded for the first word that needs it. */
export function stemmerOf(language: string): Stemmer {
  let snowball: Snowball | undefined;
  const stem = (characters: string): string => (snowball ??= snowballOf(language)).stem(characters);
  return (word) => {
    if (word.length > STEMMED_LENGTH_MAX || /^\d*$/.test(word)) return word;
    return transformed(word, stem) ?? word;
  };
}
