/** Brings members into the order of a sorted set. */
import { EMPTY } from '../../../common/util/empty.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { Scored } from './sorted-set.ts';

/** So many bytes are a number without loss. */
const START_BYTES = 6;

/** Numbers are compared many times faster than bytes, so the members' first bytes are one. */
export function inOrder(members: readonly Buffer[], scores: readonly number[]): readonly Scored[] {
  const memberAt = (place: number): Buffer => members[place] ?? EMPTY;
  const shared = sharedBytesOf(members);
  const starts = members.map((member) => {
    noteProgress();
    let start = 0;
    for (let at = shared; at < shared + START_BYTES; at += 1) start = start * 256 + (member[at] ?? 0);
    return start;
  });
  const places = Array.from(members.keys()).sort((one, other) => {
    noteProgress();
    const a = scores[one] ?? 0;
    const b = scores[other] ?? 0;
    if (a !== b) return a < b ? -1 : 1;
    return (starts[one] ?? 0) - (starts[other] ?? 0) || Buffer.compare(memberAt(one), memberAt(other));
  });
  return places.map((place) => {
    noteProgress();
    return { member: memberAt(place), score: scores[place] ?? 0 };
  });
}

/** With how many bytes all of them begin alike, as names with a prefix do. */
function sharedBytesOf(members: readonly Buffer[]): number {
  const [first = EMPTY] = members;
  let shared = first.length;
  for (const member of members) {
    noteProgress();
    let same = 0;
    while (same < shared && member[same] === first[same]) same += 1;
    shared = same;
  }
  return shared;
}
