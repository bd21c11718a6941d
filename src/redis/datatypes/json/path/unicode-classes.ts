/**
 * RedisJSON's patterns are those of Rust's crate `regex`, where `\w`, `\d`, `\s` and `\b` know Unicode. In RE2 they know
 * only ASCII, so for other strings the classes are spelled out. RE2 has no such spelling of `\b`.
 */

/** Both kinds of classes agree on a string without such a character. RE2's `\s` lacks the vertical tab. */
const DISPUTED = /[^\p{ASCII}]|\v/u;

const WORD = String.raw`\x{200c}\x{200d}\p{Alphabetic}\p{M}\p{Nd}\p{Pc}`;
const WORD_CHARACTER = /[\p{Join_Control}\p{Alphabetic}\p{M}\p{Nd}\p{Pc}]/u;
const OTHER_WORD_CHARACTER = new RegExp(String.raw`(?!\w)${WORD_CHARACTER.source}`, 'u');

/** What each escape stands for between brackets, except for `\W`. */
const CLASSES: Readonly<Record<string, string>> = {
  '\\w': WORD,
  '\\d': String.raw`\p{Nd}`,
  '\\D': String.raw`\P{Nd}`,
  '\\s': String.raw`\p{White_Space}`,
  '\\S': String.raw`\P{White_Space}`,
};

/** A literal text, an escape, or a class in brackets. */
const PARTS = /\\Q[^]*?(?:\\E|$)|\\[^]|\[\^?\]?(?:\[:\^?\w+:\]|\\[^]|[^\]\\])*\]/g;

const CODE_POINT_MAX = 0x10_ffff;

export const needsUnicode = (string: string): boolean => DISPUTED.test(string);

/** Whether RE2 could find other word boundaries in the string than RedisJSON, and the valid pattern asks for them. */
export const mistakesBoundaries = (source: string, string: string): boolean =>
  source.match(PARTS)?.some((part) => part === '\\b' || part === '\\B') === true &&
  OTHER_WORD_CHARACTER.test(string);

/** Spells out the classes of a valid pattern. With `\W` between brackets, this takes some 30 ms. */
export function withUnicodeClasses(source: string): string {
  let nonWord: string | undefined;
  const inBrackets = (escape: string): string =>
    escape === '\\W' ? (nonWord ??= nonWordRanges()) : (CLASSES[escape] ?? escape);
  return source.replaceAll(PARTS, (part) => {
    if (part.startsWith('[')) return part.replaceAll(/\\[^]/g, inBrackets);
    if (part === '\\W') return `[^${WORD}]`;
    const members = CLASSES[part];
    return members === undefined ? part : `[${members}]`;
  });
}

/** Between brackets RE2 cannot negate a union of classes, so `\W` becomes a list of ranges. */
function nonWordRanges(): string {
  const isWord = (code: number): boolean =>
    code > CODE_POINT_MAX || WORD_CHARACTER.test(String.fromCodePoint(code));
  let nonWord = '';
  for (let code = 0; code <= CODE_POINT_MAX; code += 1) {
    if (isWord(code)) continue;
    const first = code;
    while (!isWord(code + 1)) code += 1;
    nonWord += `\\x{${first.toString(16)}}-\\x{${code.toString(16)}}`;
  }
  return nonWord;
}
