/** The stems of words. */
import { transformed } from './case.ts';
import { type Snowball, snowballOf } from './snowball.ts';

/** Words shorter than this are indexed without their stems. Words in queries are stemmed at any length. */
export const STEMMED_LENGTH_MIN = 4;

/** Words longer than this are not stemmed, because some stemmers take quadratic time. */
const STEMMED_LENGTH_MAX = 256;

/** Returns the stem of a lower-case word. A call costs about ten microseconds. */
export type Stemmer = (word: string) => string;

/** The Snowball library is loaded lazily, when the first word is stemmed. */
export function stemmerOf(language: string): Stemmer {
  let snowball: Snowball | undefined;
  const stem = (characters: string): string => (snowball ??= snowballOf(language)).stem(characters);
  return (word) => {
    if (word.length > STEMMED_LENGTH_MAX || /^\d*$/.test(word)) return word;
    return transformed(word, stem) ?? word;
  };
}
