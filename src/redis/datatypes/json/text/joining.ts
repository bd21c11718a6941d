/** Builds compact (minified) JSON arrays, objects and members from the texts of their parts. */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { putBytes, putText, roomFor } from '../../../../common/util/short-copy.ts';
import { COLON, COMMA } from './signs.ts';

/** Joins texts with commas, and encloses them in `brackets`. */
export function listed(texts: readonly Buffer[], brackets: '' | '[]' | '{}' = ''): Buffer {
  const commas = Math.max(0, texts.length - 1);
  const bytes = roomFor(texts.reduce((sum, { length }) => sum + length, commas + brackets.length));
  let at = putText(bytes, 0, brackets.slice(0, 1));
  texts.forEach((text, index) => {
    noteWork();
    at = putBytes(bytes, index === 0 ? at : bytes.writeUInt8(COMMA, at), text);
  });
  putText(bytes, at, brackets.slice(1));
  return bytes;
}

/** The text `name:value`. `name` must be a JSON string, including its quotes. */
export function member(name: Buffer, value: Buffer): Buffer {
  const bytes = listed([name, value]);
  bytes[name.length] = COLON;
  return bytes;
}
