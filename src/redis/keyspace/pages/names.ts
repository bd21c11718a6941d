/**
 * Trees whose elements are looked up by name, such as the fields of a hash. An element's sort key is `u32 CRC-32 of the
 * name │ name`.
 *
 * So the cursor of HSCAN, SSCAN and ZSCAN is simply a checksum, which is valid on any server, even after a failover.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { checksum } from '../../../common/util/checksum.ts';
import { putBytes, roomFor } from '../../../common/util/short-copy.ts';
import type { Element, PackedElements } from '../packed.ts';

export const CHECKSUM_BYTES = 4;

/** The sort key for this name. */
export function namedKey(name: Buffer): Buffer {
  const bytes = roomFor(CHECKSUM_BYTES + name.length);
  bytes.writeUInt32BE(checksum(name));
  putBytes(bytes, CHECKSUM_BYTES, name);
  return bytes;
}

export const nameIn = (key: Buffer): Buffer => key.subarray(CHECKSUM_BYTES);

/** The checksums of the names in a record, which is a small collection packed into one buffer instead of a tree. */
export function checksumsOf(record: PackedElements): Uint32Array {
  const sums = new Uint32Array(record.size);
  for (let place = 0; place < record.size; place += 1) {
    noteWork();
    sums[place] = checksum(record.textAt(place));
  }
  return sums;
}

/** The positions of a record's elements, sorted as in a tree of names. */
export function placesByName(record: PackedElements): readonly number[] {
  // Sort by the numeric checksums, which is faster than comparing whole keys.
  const sums = checksumsOf(record);
  return Array.from(sums.keys()).sort((one, other) => {
    noteWork();
    return (sums[one] ?? 0) - (sums[other] ?? 0) || record.compareAt(one, record.textAt(other));
  });
}

/**
 * Converts a record's elements to those of a tree of names, in order. `valueAt` gives each element's second text, if it
 * has one.
 */
export function* byName(record: PackedElements, valueAt?: (place: number) => Buffer): Iterable<Element> {
  for (const place of placesByName(record)) {
    const name = namedKey(record.textAt(place));
    yield valueAt === undefined ? [name] : [name, valueAt(place)];
  }
}
