/**
 * Zipmaps, in which Redis kept small hashes before 2.6. All later versions still load them.
 *
 *     u8 fields │ field, value … │ 255
 *     field = length │ bytes        value = length │ u8 padding length │ bytes │ padding
 *
 * A length is a byte below 254, or 254 followed by a little-endian u32.
 */
import { type ReadPosition, takeText, type Unpack, unpackFrom } from './unpack.ts';

const HEAD_BYTES = 1;
const LONG = 254;

export const zipmap: Unpack = (bytes, add) => {
  let taken = 0;
  const take = (_: Buffer, place: ReadPosition): Buffer | undefined => {
    taken += 1;
    return textIn(bytes, place, taken % 2 === 0);
  };
  return unpackFrom(bytes, HEAD_BYTES, take, add);
};

function textIn(bytes: Buffer, place: ReadPosition, isValue: boolean): Buffer | undefined {
  const head = bytes[place.at] ?? 0;
  const from = place.at + (head === LONG ? 5 : 1);
  if (head > LONG || from >= bytes.length) return undefined;
  const length = head === LONG ? bytes.readUInt32LE(place.at + 1) : head;
  if (!isValue) return takeText(bytes, place, from, length);
  const text = takeText(bytes, place, from + 1, length);
  place.at += bytes[from] ?? 0;
  return text;
}
