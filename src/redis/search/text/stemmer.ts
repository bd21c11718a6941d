/** The stems of words. */
import { transformed } from './case.ts';
import { type Snowball, snowballOf } from './snowball.ts';

/** A document's word of fewer bytes is indexed without its stem. The words of queries are stemmed at any length. */
export const STEMMED_LENGTH_MIN = 4;

/** A longer word is its own stem, because some stemmers take quadratic time. */
const STEMMED_LENGTH_MAX = 256;

/** Takes a word in lower case, and about ten microseconds. */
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
