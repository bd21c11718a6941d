/** Bytes as readable text, escaped as in redis-cli and MONITOR. */
const ESCAPES: ReadonlyMap<number, string> = new Map([
  [0x22, '\\"'],
  [0x5c, '\\\\'],
  [0x0a, '\\n'],
  [0x0d, '\\r'],
  [0x09, '\\t'],
  [0x07, '\\a'],
  [0x08, '\\b'],
]);

/** The text is in quotes, and `splitInline` turns it back into the same bytes. */
export function quoted(bytes: Buffer): string {
  const letters = Array.from(bytes, (byte) => {
    const escape = ESCAPES.get(byte);
    if (escape !== undefined) return escape;
    const plain = byte >= 0x20 && byte < 0x7f;
    return plain ? String.fromCharCode(byte) : `\\x${byte.toString(16).padStart(2, '0')}`;
  });
  return `"${letters.join('')}"`;
}
