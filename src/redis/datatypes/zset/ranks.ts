/**
 * Encodes scores as bytes that sort in numeric order. In this file, a *rank* is a member's sort key (its encoded score
 * followed by its name), not its position.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { putBytes, roomFor } from '../../../common/util/short-copy.ts';
import type { PackedElements } from '../../keyspace/packed.ts';

export const SCORE_BYTES = 8;

export function rankOf(score: number, member = EMPTY): Buffer {
  const bytes = roomFor(SCORE_BYTES + member.length);
  // Adding 0 turns -0 into 0.
  bytes.writeDoubleBE(score + 0);
  turn(bytes, score < 0);
  putBytes(bytes, SCORE_BYTES, member);
  return bytes;
}

/** The score of an element in a sorted set's record. Adding 0 normalizes a -0, which may have come from a dump. */
export const scoreAt = (record: PackedElements, place: number): number =>
  record.bytes.readDoubleBE(record.startOf(place)) + 0;

const turned = new DataView(new ArrayBuffer(SCORE_BYTES));

/** Decodes the score of the sort key that begins at offset `from`. */
export function scoreIn(rank: Buffer, from = 0): number {
  const flipped = (rank[from] ?? 0) < 0x80 ? 0xff : 0;
  turned.setUint8(0, (rank[from] ?? 0) ^ (flipped | 0x80));
  for (let at = 1; at < SCORE_BYTES; at += 1) turned.setUint8(at, (rank[from + at] ?? 0) ^ flipped);
  // An earlier version of Piazza stored -0 as bytes that decode to NaN.
  return turned.getFloat64(0) || 0;
}

/** Builds a sort key from an already encoded score and a member. */
export function rankWith(score: Buffer, member: Buffer): Buffer {
  const bytes = roomFor(SCORE_BYTES + member.length);
  putBytes(bytes, putBytes(bytes, 0, score), member);
  return bytes;
}

export const memberIn = (rank: Buffer): Buffer => rank.subarray(SCORE_BYTES);

/** Flips the sign bit of a positive double, and all bits of a negative one, so that the bytes sort like the numbers. */
function turn(bytes: Buffer, isNegative: boolean): void {
  const count = isNegative ? SCORE_BYTES : 1;
  for (let at = 0; at < count; at += 1) bytes[at] = (bytes[at] ?? 0) ^ (isNegative ? 0xff : 0x80);
}
