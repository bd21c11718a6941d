/** Case and characters of texts that have one character for each byte of UTF-8. */

export const isAscii = (text: string): boolean => !/[\x80-\xff]/.test(text);

const encoded = (characters: string): string => Buffer.from(characters).toString('latin1');

/** Applies a function of characters to a text. Undefined if the text is not UTF-8. */
export function transformed(text: string, transform: (characters: string) => string): string | undefined {
  const characters = Buffer.from(text, 'latin1').toString();
  if (characters.includes('\ufffd') && encoded(characters) !== text) return undefined;
  return encoded(transform(characters));
}

/** RediSearch maps each character by itself, so a sigma at the end of a word does not get its final form. */
const lowered = (characters: string): string => characters.replaceAll('Σ', 'σ').toLowerCase();

/** In a text that is not UTF-8, only the letters of ASCII change. */
export function lowerCaseOf(text: string): string {
  if (isAscii(text)) return text.toLowerCase();
  return transformed(text, lowered) ?? text.replace(/[A-Z]+/g, lowered);
}
