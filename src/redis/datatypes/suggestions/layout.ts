/**
 * The rows in which a dictionary of suggestions is stored. Each suggestion is one row, and there are no other rows:
 *
 *     folded text │ 0 │ [text]        f32 score │ payload
 *
 * The text is left out if it equals its folded form. Rows are sorted by their keys, so the suggestions that begin with a
 * prefix, in any case, are neighbours. A folded text is always valid UTF-8, whatever bytes the text has.
 */
import { draw } from '../../../common/memory/drawing.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { joined } from '../../../common/util/slices.ts';
import type { SortedRow } from '../sorted-rows.ts';

export const TYPE_NAME = 'trietype0';

export interface Suggestion {
  readonly text: Buffer;
  readonly score: number;
  /** Empty if the suggestion has none. */
  readonly payload: Buffer;
}

/** These limits are those of RediSearch, which drops a longer text when it loads a dump. */
export const TEXT_BYTES_MAX = 512;
export const TEXT_CHARACTERS_MAX = 255;

const SCORE_BYTES = 4;

const SEPARATOR = Buffer.of(0);

/**
 * The letters that are folded: Latin, Greek, Cyrillic and Armenian, except the dotless i. Folded texts are stored, so
 * they must not change with the Unicode version of Node.js, and Unicode keeps the cases of these old blocks stable.
 */
const CASED = /[A-Z\xb5-\u0130\u0132-\u0587\u1e00-\u1fff\uff21-\uff3a]/g;

/** As in RediSearch, a letter that folds to several, such as ß, keeps only the first of them. */
const foldedLetterOf = (letter: string): string => letter.toLowerCase().toUpperCase().toLowerCase().charAt(0);

export const foldedOf = (text: Buffer): string => text.toString().replace(CASED, foldedLetterOf);

/** The number of characters from `from` up to the next zero byte, or to the end. The bytes must be valid UTF-8. */
export function charactersAt(bytes: Buffer, from = 0): number {
  let count = 0;
  for (let at = from; (bytes[at] ?? 0) !== 0; at += 1) if (((bytes[at] ?? 0) & 0xc0) !== 0x80) count += 1;
  return count;
}

export const isStorable = (text: Buffer): boolean =>
  text.length > 0 &&
  text.length <= TEXT_BYTES_MAX &&
  !text.includes(0) &&
  charactersAt(Buffer.from(text.toString())) <= TEXT_CHARACTERS_MAX;

export function rowKeyOf(text: Buffer): Buffer {
  const folded = Buffer.from(foldedOf(text));
  return Buffer.concat([folded, SEPARATOR, folded.equals(text) ? EMPTY : text]);
}

/** The score must not be NaN. */
export function rowOf({ text, score, payload }: Suggestion): SortedRow {
  draw(payload.length);
  const head = Buffer.alloc(SCORE_BYTES);
  head.writeFloatBE(score);
  return [rowKeyOf(text), joined([head, payload])];
}

export const scoreAt = (bytes: Buffer, valueStart: number): number => bytes.readFloatBE(valueStart);

export function suggestionIn([key, value]: SortedRow): Suggestion {
  const end = key.indexOf(0);
  return {
    text: end === key.length - 1 ? key.subarray(0, end) : key.subarray(end + 1),
    score: scoreAt(value, 0),
    payload: value.subarray(SCORE_BYTES),
  };
}
