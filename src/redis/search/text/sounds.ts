/** The *sound* of a word is the term by which PHONETIC finds it: `<`, and its primary code of Double Metaphone. */
import { doubleMetaphone } from 'double-metaphone';

import { isAscii } from './case.ts';

/** As in RediSearch, shorter words are indexed without their sounds. Words in queries get them at any length. */
export const SOUNDED_LENGTH_MIN = 3;

/** RediSearch keeps four letters of a code, as the original algorithm does. The library computes all. */
const CODE_LENGTH_MAX = 4;
const READ_BYTES_MAX = 64;

/** Words are indexed in lower case, so no word has this form, except for an escaped `<` with only zeros. */
export const isSound = (term: string): boolean => /^<[0A-Z]{1,4}$/.test(term);

/** Undefined for a word without Latin letters, such as a number. */
export function soundOf(word: string): string | undefined {
  const start = word.slice(0, READ_BYTES_MAX);
  const [code] = doubleMetaphone(isAscii(start) ? start : Buffer.from(start, 'latin1').toString());
  return code === '' ? undefined : `<${code.slice(0, CODE_LENGTH_MAX)}`;
}
