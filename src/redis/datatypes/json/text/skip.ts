/**
 * Finds where a value ends in compact text (`compact.ts`), without decoding it.
 *
 * Stored text is valid, so nothing is checked. Even so, every loop stops at the end of the buffer.
 */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { BACKSLASH, COMMA, END, isClosing, isOpening, QUOTE } from './signs.ts';

/** `from` is the offset of the opening quote. Returns the offset after the closing quote. */
export function endOfString(bytes: Buffer, from: number): number {
  const { length } = bytes;
  for (let at = from + 1; at < length; at += 1) {
    const byte = bytes[at];
    if (byte === QUOTE) return at + 1;
    if (byte === BACKSLASH) at += 1;
    if ((at & 0xff_fe) === 0) noteWork();
  }
  return length;
}

/** The offset after a number, `true`, `false` or `null`. */
function endOfWord(bytes: Buffer, from: number): number {
  for (let at = from + 1; ; at += 1) {
    const byte = bytes[at] ?? END;
    if (byte === COMMA || byte === END || isClosing(byte)) return at;
  }
}

function endOfContainer(bytes: Buffer, from: number): number {
  const { length } = bytes;
  let depth = 0;
  for (let at = from; at < length; at += 1) {
    const byte = bytes[at] ?? END;
    if (byte === QUOTE) at = endOfString(bytes, at) - 1;
    else if (byte === COMMA) noteWork();
    else if (isOpening(byte)) depth += 1;
    else if (isClosing(byte) && (depth -= 1) === 0) return at + 1;
  }
  return length;
}

export function endOfValue(bytes: Buffer, from: number): number {
  const first = bytes[from] ?? END;
  if (first === QUOTE) return endOfString(bytes, from);
  return isOpening(first) ? endOfContainer(bytes, from) : endOfWord(bytes, from);
}
