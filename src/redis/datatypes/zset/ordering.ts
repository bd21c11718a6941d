/** Sorts members into sorted set order: by score, then lexicographically. */
import { noteWork } from '../../../common/memory/drawing.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { placesByNumber } from '../../../common/util/radix-sort.ts';
import type { Scored } from './sorted-set.ts';

/** The number of bytes that fit exactly into a double. */
const START_BYTES = 6;

/**
 * Sorts by score, then by bytes. Numbers compare many times faster than buffers, so each member's first bytes after the
 * common prefix are packed into a number.
 */
export function inOrder(members: readonly Buffer[], scores: readonly number[]): readonly Scored[] {
  const memberAt = (place: number): Buffer => members[place] ?? EMPTY;
  const shared = sharedBytesOf(members);
  const starts = members.map((member) => {
    noteWork();
    let start = 0;
    for (let at = shared; at < shared + START_BYTES; at += 1) start = start * 256 + (member[at] ?? 0);
    return start;
  });
  const places = placesByNumber(
    new Uint32Array(scores.length).map((_, place) => leadOf(scores[place] ?? 0)),
    (one, other) => {
      const a = scores[one] ?? 0;
      const b = scores[other] ?? 0;
      if (a !== b) return a < b ? -1 : 1;
      return (starts[one] ?? 0) - (starts[other] ?? 0) || Buffer.compare(memberAt(one), memberAt(other));
    },
  );
  return places.map((place) => {
    noteWork();
    return { member: memberAt(place), score: scores[place] ?? 0 };
  });
}

const double = new DataView(new ArrayBuffer(8));

/** The first 32 bits of a score, in a form that sorts as the scores do. */
function leadOf(score: number): number {
  // Adding 0 turns -0 into 0.
  double.setFloat64(0, score + 0);
  return double.getInt32(0) ^ (score < 0 ? -1 : 1 << 31);
}

/** The length of the prefix that all members share. */
function sharedBytesOf(members: readonly Buffer[]): number {
  const [first = EMPTY] = members;
  let shared = first.length;
  for (const member of members) {
    noteWork();
    let same = 0;
    while (same < shared && member[same] === first[same]) same += 1;
    shared = same;
  }
  return shared;
}
