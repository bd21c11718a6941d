/** Sorts the record of a sorted set: by score, and members with equal scores by their bytes. */
import { noteWork } from '../../../common/memory/drawing.ts';
import { HEAD_BYTES, lengthAt, SCORE_BYTES, textAt } from '../../keyspace/record.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { roomFor } from '../../../common/util/short-copy.ts';

/** Returns a sorted copy. Dumps list members in ascending or descending order, so sorting takes only one pass. */
export function inOrder(record: Buffer): Buffer {
  const places: number[] = [];
  for (let at = HEAD_BYTES; at < record.length; at = endOf(record, at)) places.push(at);
  places.sort((a, b) => {
    noteWork();
    const one = record.readDoubleBE(a);
    const other = record.readDoubleBE(b);
    // The scores are not subtracted, because two equal infinities would give NaN.
    return one === other ? Buffer.compare(memberAt(record, a), memberAt(record, b)) : one < other ? -1 : 1;
  });
  const room = roomFor(record.length);
  let to = record.copy(room, 0, 0, HEAD_BYTES);
  for (const place of places) to += record.copy(room, to, place, endOf(record, place));
  return room;
}

function endOf(record: Buffer, from: number): number {
  noteWork();
  const place = { at: from + SCORE_BYTES };
  const length = lengthAt(record, place) ?? 0;
  return place.at + length;
}

const memberAt = (record: Buffer, from: number): Buffer =>
  textAt(record, { at: from + SCORE_BYTES }) ?? EMPTY;
