/** Case conversion for binary (latin1) strings, in which each character holds one byte of UTF-8. */

export const isAscii = (text: string): boolean => !/[\x80-\xff]/.test(text);

const encoded = (characters: string): string => Buffer.from(characters).toString('latin1');

/** Decodes the text as UTF-8, applies `transform`, and encodes the result. Undefined if the text is not valid UTF-8. */
export function transformed(text: string, transform: (characters: string) => string): string | undefined {
  const characters = Buffer.from(text, 'latin1').toString();
  if (characters.includes('\ufffd') && encoded(characters) !== text) return undefined;
  return encoded(transform(characters));
}

/** RediSearch lower-cases each character in isolation, so Σ becomes σ even at the end of a word, never ς. */
const lowered = (characters: string): string => characters.replaceAll('Σ', 'σ').toLowerCase();

/** If the text is not valid UTF-8, only ASCII letters are lower-cased. */
export function lowerCaseOf(text: string): string {
  if (isAscii(text)) return text.toLowerCase();
  return transformed(text, lowered) ?? text.replace(/[A-Z]+/g, lowered);
}
