/**
 * Listpacks, in which Redis keeps small collections from 7.0 on. Numbers have their lowest byte first.
 *
 *     u32 bytes │ u16 items │ item … │ 255
 *     item = its kind and length │ its bytes │ the length of both, in as many bytes as that takes
 *
 *     0nnnnnnn             the integer n         1110nnnn nnnnnnnn  n bytes follow
 *     10nnnnnn             n bytes follow        11110000 u32       so many bytes follow
 *     110nnnnn nnnnnnnn    the integer n         11110001 and up    an integer of 2, 3, 4 or 8 bytes follows
 */
import { digitsOf, packed, type Place, takeInteger, takeText } from './unpack.ts';

const HEAD_BYTES = 6;

const LONG = 0xf0;
const INTEGERS = 0xf1;
const INTEGER_BYTES = [2, 3, 4, 8];

/** The greatest lengths that fit into one, two, three and four bytes of seven bits. */
const LENGTHS_MAX = [127, 16_383, 2_097_151, 268_435_455];

/**
 * How many bytes the length of an item takes. `first` is the first of them: for the greatest lengths of two bytes or more, earlier
 * servers write a zero before them and later ones do not, and the format of the dump does not tell which.
 */
function lengthBytes(length: number, first: number | undefined): number {
  let bytes = 1;
  while (length > (LENGTHS_MAX[bytes - 1] ?? Infinity)) bytes += 1;
  return first === 0 && length === LENGTHS_MAX[bytes - 1] ? bytes + 1 : bytes;
}

export const listpack = packed(HEAD_BYTES, (bytes, place) => {
  const from = place.at;
  const text = withoutLength(bytes, place);
  place.at += lengthBytes(place.at - from, bytes[place.at]);
  return text;
});

function withoutLength(bytes: Buffer, place: Place): Buffer | undefined {
  const { at } = place;
  const [head = 0, next = 0] = [bytes[at], bytes[at + 1]];
  if (head < 0x80) {
    place.at += 1;
    return digitsOf(head);
  }
  if (head < 0xc0) return takeText(bytes, place, at + 1, head & 0x3f);
  if (head < 0xe0) {
    place.at += 2;
    // The first of 13 bits is the sign.
    return digitsOf(((head << 27) >> 19) | next);
  }
  if (head < LONG) return takeText(bytes, place, at + 2, ((head & 0x0f) << 8) | next);
  if (head === LONG)
    return at + 5 > bytes.length ? undefined : takeText(bytes, place, at + 5, bytes.readUInt32LE(at + 1));
  const size = INTEGER_BYTES[head - INTEGERS];
  return size === undefined ? undefined : takeInteger(bytes, place, at + 1, size);
}
