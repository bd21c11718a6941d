/**
 * CRC-32 checksums (as in zlib) of records and log entries: LMDB has none of its own (protocol I5).
 *
 * This is the only file outside `io/` that imports a Node module. It may, because the function is pure.
 */
// eslint-disable-next-line eslint-js/no-restricted-imports -- a pure function that happens to live in a Node library
import { crc32 } from 'node:zlib';

import { SLICE_BYTES, slicesOf } from './slices.ts';

/** `seed` is the checksum of the bytes before these, so that several pieces can be summed without joining them. */
export function checksum(bytes: Buffer, seed = 0): number {
  if (bytes.length <= SLICE_BYTES) return crc32(bytes, seed);
  let sum = seed;
  for (const slice of slicesOf(bytes)) sum = crc32(slice, sum);
  return sum;
}
