/** The stems of words. */
import { CHINESE } from '../schema/languages.ts';
import { transformed } from './case.ts';
import { type Snowball, snowballOf } from './snowball.ts';

/** Words shorter than this are indexed without their stems. Words in queries are stemmed at any length. */
export const STEMMED_LENGTH_MIN = 4;

/** Words longer than this are not stemmed, because some stemmers take quadratic time. */
const STEMMED_LENGTH_MAX = 256;

/** Returns the stem of a lower-case word. A call costs about ten microseconds. */
export type Stemmer = (word: string) => string;

/** Matches an ï unless it begins the ending of a French verb in -ir, as in "haïssait". Snowball keeps those. */
const I_OUTSIDE_VERB_ENDING = /ï(?!(?:[st]|es?|r.*|ss(?!ement).*)?$)/g;

/**
 * RediSearch has Snowball 2, and the library an earlier version. Version 2 reads the Russian ё as е. It also finds French
 * suffixes that begin with a diaeresis, by writing that as an H before the vowel.
 */
const AS_IN_SNOWBALL_2: Readonly<Record<string, (snowball: Snowball, word: string) => string>> = {
  russian: (snowball, word) => snowball.stem(word.replaceAll('ё', 'е')),
  french: (snowball, word) =>
    snowball
      .stem(word.replaceAll('ë', 'He').replace(I_OUTSIDE_VERB_ENDING, 'Hi').replace(/ïs$/, 'ï'))
      .replaceAll('He', 'ë')
      .replaceAll('Hi', 'ï')
      .replaceAll('H', ''),
};

/** The Snowball library is loaded lazily, when the first word is stemmed. */
export function stemmerOf(language: string): Stemmer {
  if (language === CHINESE) return (word) => word;
  let snowball: Snowball | undefined;
  const stem = (characters: string): string => {
    snowball ??= snowballOf(language);
    return AS_IN_SNOWBALL_2[language]?.(snowball, characters) ?? snowball.stem(characters);
  };
  return (word) => {
    if (word.length > STEMMED_LENGTH_MAX || /^\d*$/.test(word)) return word;
    return transformed(word, stem) ?? word;
  };
}
