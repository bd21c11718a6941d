/** Sorts the rows of a record by their keys (`sorted-rows.ts`), for a type that Redis dumps in another order. */
import { draw, noteWork } from '../../common/memory/drawing.ts';
import { invariant } from '../../common/invariant.ts';
import { roomFor } from '../../common/util/short-copy.ts';
import { PackedElements } from '../keyspace/packed.ts';
import { HEAD_BYTES, PAIRS } from '../keyspace/record.ts';

export function inOrder(record: Buffer): Buffer {
  const rows = PackedElements.of(record, PAIRS);
  invariant(rows !== undefined, 'a record is whole');
  draw(record.length, 32 * rows.size);
  const places = Array.from({ length: rows.size }, (_, place) => place).sort((one, other) => {
    noteWork();
    const from = rows.textStartAt(other);
    return record.compare(record, from, rows.textEndAt(other), rows.textStartAt(one), rows.textEndAt(one));
  });
  if (places.every((place, index) => place === index)) return record;
  const sorted = roomFor(record.length);
  let at = record.copy(sorted, 0, 0, HEAD_BYTES);
  for (const place of places) {
    noteWork();
    at += record.copy(sorted, at, rows.startOf(place), rows.startOf(place + 1));
  }
  return sorted;
}
