/** Scores as bytes that have the same order. Before a member, they say where it is in its sorted set. */
import { EMPTY } from '../../../common/util/empty.ts';
import { putBytes, roomFor } from '../../../common/util/short-copy.ts';
import type { Packed } from '../../keyspace/packed.ts';

export const SCORE_BYTES = 8;

export function rankOf(score: number, member = EMPTY): Buffer {
  const bytes = roomFor(SCORE_BYTES + member.length);
  // A zero has no sign: this takes it away.
  bytes.writeDoubleBE(score + 0);
  turn(bytes, score < 0);
  putBytes(bytes, SCORE_BYTES, member);
  return bytes;
}

/** Of an element in the record of a sorted set. A dump may have brought a zero with a sign. */
export const scoreAt = (record: Packed, place: number): number =>
  record.bytes.readDoubleBE(record.startOf(place)) + 0;

const turned = Buffer.alloc(SCORE_BYTES);

/** `from`: where the rank begins in these bytes. */
export function scoreIn(rank: Buffer, from = 0): number {
  for (let at = 0; at < SCORE_BYTES; at += 1) turned[at] = rank[from + at] ?? 0;
  turn(turned, (turned[0] ?? 0) < 0x80);
  // An earlier version has stored a zero with a sign as bytes that are no number.
  return turned.readDoubleBE() || 0;
}

/** `score`: a rank without a member. */
export function rankWith(score: Buffer, member: Buffer): Buffer {
  const bytes = roomFor(SCORE_BYTES + member.length);
  putBytes(bytes, putBytes(bytes, 0, score), member);
  return bytes;
}

export const memberIn = (rank: Buffer): Buffer => rank.subarray(SCORE_BYTES);

/** Positive numbers are in the order of their bytes but for the sign, and negative ones in the opposite order. */
function turn(bytes: Buffer, isNegative: boolean): void {
  const count = isNegative ? SCORE_BYTES : 1;
  for (let at = 0; at < count; at += 1) bytes[at] = (bytes[at] ?? 0) ^ (isNegative ? 0xff : 0x80);
}
