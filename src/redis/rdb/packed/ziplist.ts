/**
 * Ziplists, in which Redis kept small collections before 7.0.
 *
 *     u32 bytes │ u32 offset of the last item │ u16 items │ item … │ 255
 *     item = length of the previous item (one byte, or 254 and a u32) │ encoding and length │ data
 *
 *     00nnnnnn             n bytes follow        11000000, 11010000, 11100000  an integer of 2, 4 or 8 bytes follows
 *     01nnnnnn nnnnnnnn    n bytes follow        11110000, 11111110            an integer of 3 bytes or 1 byte follows
 *     10000000 u32 n       n bytes follow        1111nnnn                      the integer n - 1
 *
 * String lengths are big-endian. All other numbers are little-endian.
 */
import { digitsOf, packed, takeInteger, takeText } from './unpack.ts';

const HEAD_BYTES = 10;

const LONG_BEFORE = 254;

const LONG = 0x80;
const INTEGER_BYTES: ReadonlyMap<number, number> = new Map([
  [0xc0, 2],
  [0xd0, 4],
  [0xe0, 8],
  [0xf0, 3],
  [0xfe, 1],
]);

export const ziplist = packed(HEAD_BYTES, (bytes, place) => {
  const at = place.at + (bytes[place.at] === LONG_BEFORE ? 5 : 1);
  const head = bytes[at] ?? 0;
  const next = bytes[at + 1] ?? 0;
  if (head < 0x40) return takeText(bytes, place, at + 1, head);
  if (head < LONG) return takeText(bytes, place, at + 2, ((head & 0x3f) << 8) | next);
  if (head === LONG)
    return at + 5 > bytes.length ? undefined : takeText(bytes, place, at + 5, bytes.readUInt32BE(at + 1));
  const size = INTEGER_BYTES.get(head);
  if (size !== undefined) return takeInteger(bytes, place, at + 1, size);
  if (head <= 0xf0 || head > 0xfd) return undefined;
  place.at = at + 1;
  return digitsOf((head & 0x0f) - 1);
});
