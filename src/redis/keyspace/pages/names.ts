/**
 * Trees whose elements are looked up by name, such as the fields of a hash. An element's sort key is `u32 CRC-32 of the
 * name │ name`.
 *
 * So the cursor of HSCAN, SSCAN and ZSCAN is simply a checksum, which is valid on any server, even after a failover.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { checksum } from '../../../common/util/checksum.ts';
import { putBytes, putPart, roomFor } from '../../../common/util/short-copy.ts';
import { placesByNumber } from '../../../common/util/radix-sort.ts';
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

export const nameAt = (page: PackedElements, place: number): Buffer => page.textAt(place, CHECKSUM_BYTES);

export const checksumAt = (page: PackedElements, place: number): number =>
  page.bytes.readUInt32BE(page.textStartAt(place));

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
export function placesByName(record: PackedElements, sums = checksumsOf(record)): readonly number[] {
  return placesByNumber(sums, (one, other) => record.compareAt(one, record.textAt(other)));
}

/**
 * Converts a record's elements to those of a tree of names, in order. `valueAt` gives each element's second text, if it
 * has one.
 */
export function* byName(record: PackedElements, valueAt?: (place: number) => Buffer): Iterable<Element> {
  const sums = checksumsOf(record);
  for (const place of placesByName(record, sums)) {
    const name = roomFor(CHECKSUM_BYTES + record.textEndAt(place) - record.textStartAt(place));
    name.writeUInt32BE(sums[place] ?? 0);
    putPart(name, CHECKSUM_BYTES, record.partAt(place));
    yield valueAt === undefined ? [name] : [name, valueAt(place)];
  }
}
