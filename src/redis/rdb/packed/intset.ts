/** Intsets, in which Redis keeps small sets of integers: `u32 integer size │ u32 count │ integer …`, little-endian. */
import { integerAt, type Unpack } from './unpack.ts';

const HEAD_BYTES = 8;
const SIZES: readonly number[] = [2, 4, 8];

export const intset: Unpack = (bytes, add) => {
  if (bytes.length < HEAD_BYTES) return false;
  const size = bytes.readUInt32LE();
  if (!SIZES.includes(size) || bytes.length !== HEAD_BYTES + size * bytes.readUInt32LE(4)) return false;
  for (let at = HEAD_BYTES; at < bytes.length; at += size) add(integerAt(bytes, at, size));
  return true;
};
