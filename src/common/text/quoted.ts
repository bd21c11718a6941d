/** Bytes as readable text, escaped as in redis-cli and MONITOR. */
import { noteProgress } from '../progress.ts';

const ESCAPES: ReadonlyMap<number, string> = new Map([
  [0x22, '\\"'],
  [0x5c, '\\\\'],
  [0x0a, '\\n'],
  [0x0d, '\\r'],
  [0x09, '\\t'],
  [0x07, '\\a'],
  [0x08, '\\b'],
]);

const isPlain = (byte: number): boolean => byte >= 0x20 && byte < 0x7f;

const FORMS = Array.from(
  { length: 256 },
  (_, byte) =>
    ESCAPES.get(byte) ??
    (isPlain(byte) ? String.fromCharCode(byte) : `\\x${byte.toString(16).padStart(2, '0')}`),
);

/** Each of `FORMS` packed into a little-endian word of up to four bytes. */
const PACKED = Uint32Array.from(FORMS, (form) => Buffer.from(form.padEnd(4)).readUInt32LE());
const LENGTHS = Uint8Array.from(FORMS, ({ length }) => length);

const SLICE_BYTES = 1 << 16;

/** Escapes the bytes and wraps them in double quotes. `splitInline` parses the result back into the same bytes. */
export function quoted(bytes: Buffer): string {
  const room = Buffer.alloc(4 * Math.min(bytes.length, SLICE_BYTES));
  let text = '"';
  for (let from = 0; from < bytes.length; from += SLICE_BYTES) {
    noteProgress();
    const to = Math.min(bytes.length, from + SLICE_BYTES);
    let end = 0;
    for (let at = from; at < to; at += 1) {
      const byte = bytes[at] ?? 0;
      room.writeUInt32LE(PACKED[byte] ?? 0, end);
      end += LENGTHS[byte] ?? 0;
    }
    text += room.toString('latin1', 0, end);
  }
  return `${text}"`;
}
