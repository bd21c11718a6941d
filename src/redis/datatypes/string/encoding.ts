/** OBJECT ENCODING for strings. Piazza always stores raw bytes, but reports the encoding that Redis would use. */
import { integerOf } from '../../resp/parse/integer.ts';

/** Redis stores a text of up to this length together with its object header. */
const EMBEDDED_BYTES_MAX = 44;

export function encodingOfString(value: Buffer): string {
  if (integerOf(value) !== undefined) return 'int';
  return value.length <= EMBEDDED_BYTES_MAX ? 'embstr' : 'raw';
}
