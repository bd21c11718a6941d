/**
 * Strings in compact (normalized) JSON text. They are UTF-8, and only quotes, backslashes and control characters are
 * escaped, always in the same way. So strings can be compared for equality without unescaping them.
 */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { roomFor } from '../../../../common/util/short-copy.ts';
import { BACKSLASH, END } from './signs.ts';

export const LETTER_U = 0x75;

/** The byte that each letter stands for after a backslash. */
export const ESCAPES: ReadonlyMap<number, number> = new Map(
  Object.entries({ '"': '"', '\\': '\\', '/': '/', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t' }).map(
    ([letter, meant]) => [letter.charCodeAt(0), meant.charCodeAt(0)],
  ),
);

/** The compact text of a string without lone surrogates. */
export const quoted = (string: string): Buffer => Buffer.from(JSON.stringify(string));

/** The UTF-8 bytes that a compact string stands for. */
export function unquoted(text: Buffer): Buffer {
  const inner = text.subarray(1, -1);
  if (!inner.includes(BACKSLASH)) return inner;
  const bytes = roomFor(inner.length);
  let end = 0;
  for (let at = 0; at < inner.length; end += 1) {
    noteWork();
    const byte = inner[at] ?? END;
    const letter = byte === BACKSLASH ? (inner[at + 1] ?? END) : undefined;
    if (letter === LETTER_U) bytes[end] = Number.parseInt(inner.toString('latin1', at + 2, at + 6), 16);
    else bytes[end] = letter === undefined ? byte : (ESCAPES.get(letter) ?? letter);
    at += letter === undefined ? 1 : letter === LETTER_U ? 6 : 2;
  }
  return bytes.subarray(0, end);
}

const isFollower = (byte: number): boolean => (byte & 0xc0) === 0x80;

/** The length of the multi-byte UTF-8 character at offset `at`, or 0 if it is invalid (RFC 3629, section 4). */
export function characterBytesAt(bytes: Buffer, at: number): number {
  const first = bytes[at] ?? 0;
  const length = first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : 2;
  if (first < 0xc2 || first > 0xf4 || !isSecondAllowed(first, bytes[at + 1] ?? 0)) return 0;
  for (let index = 1; index < length; index += 1) if (!isFollower(bytes[at + index] ?? 0)) return 0;
  return length;
}

/** Rules out overlong forms, surrogates, and code points beyond U+10FFFF. */
function isSecondAllowed(first: number, second: number): boolean {
  if (first === 0xe0) return second >= 0xa0;
  if (first === 0xed) return second < 0xa0;
  if (first === 0xf0) return second >= 0x90;
  return first !== 0xf4 || second < 0x90;
}
