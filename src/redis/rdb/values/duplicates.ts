/**
 * Detects duplicate fields or members without allocating an object for each: their hashes go into a table, and only
 * texts with equal hashes are compared.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { HEAD_BYTES, type Layout, lengthAt } from '../../keyspace/record.ts';

const FNV_OFFSET = 0x811c9dc5;
const FNV_PRIME = 0x01000193;

/** The hash table that all small collections reuse, since allocating a new table would take longer than the check. */
const SHARED = new Uint32Array(1_024);

/** Whether a serialized collection has a duplicate field or member. `count` is its total number of strings. */
export function hasTwice(record: Buffer, layout: Layout, count: number): boolean {
  // A hash table with open addressing, at most half full. 0 marks an empty slot.
  const size = 2 * count + 1;
  const sums = size <= SHARED.length ? SHARED.fill(0, 0, size) : new Uint32Array(size);
  const alike = new Set<number>();
  eachName(record, layout, (from, to) => {
    const sum = sumOf(record, from, to);
    let at = sum % size;
    while (sums[at] !== 0 && sums[at] !== sum) at = (at + 1) % size;
    if (sums[at] === sum) alike.add(sum);
    sums[at] = sum;
  });
  if (alike.size === 0) return false;
  const names = new Set<string>();
  let compared = 0;
  eachName(record, layout, (from, to) => {
    if (!alike.has(sumOf(record, from, to))) return;
    names.add(record.toString('latin1', from, to));
    compared += 1;
  });
  return names.size < compared;
}

/** Calls `visit` with the byte range of each field name or member in the record. */
function eachName(
  record: Buffer,
  { fixedBytes, width }: Layout,
  visit: (from: number, to: number) => void,
): void {
  const place = { at: HEAD_BYTES };
  for (let index = 0; place.at < record.length; index += 1) {
    noteWork();
    const isFirst = index % width === 0;
    if (isFirst) place.at += fixedBytes;
    const length = lengthAt(record, place) ?? 0;
    if (isFirst) visit(place.at, place.at + length);
    place.at += length;
  }
}

function sumOf(bytes: Buffer, from: number, to: number): number {
  let sum = FNV_OFFSET;
  for (let index = from; index < to; index += 1) sum = Math.imul(sum ^ (bytes[index] ?? 0), FNV_PRIME);
  return Math.max(1, sum >>> 0);
}
