/**
 * Preserves the insertion order of a hash or set that Redis would keep as a listpack, and so would list in that order.
 * Piazza's B+ tree pages sort the elements by checksum (`names.ts`). So a second tree, `arrivals`, has a short row for
 * each element, at the same position: a number that grows with each new element.
 *
 *     elements    b   c   a
 *     arrivals    1   5   0        listed as a, b, c
 *
 * A new value for a field changes no row. A collection that an earlier release has stored may lack this tree. Its
 * elements are then listed in page order, followed by those that are added later.
 *
 * Invariant: both trees have the same size.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { roomFor } from '../../../common/util/short-copy.ts';
import type { Element } from '../packed.ts';
import type { TreeForm, Trees } from '../stored-type.ts';
import type { Visited } from './items.ts';
import { placesByName } from './names.ts';
import { placesBy, reordered } from './reordered.ts';
import type { Tree } from './tree.ts';

const BYTE = 256;

/**
 * A row is the byte `mark`, then its number in as few bytes as possible. `../weight.ts` recognizes rows by the mark,
 * and does not count them.
 */
const ROW = { mark: 0xff, bytesMax: 7 };

export const isArrivalRow = (bytes: Buffer, from: number, length: number): boolean =>
  bytes[from] === ROW.mark && length > 1 && length <= ROW.bytesMax;

function rowOf(arrival: number): Element {
  let length = 1;
  while (arrival >= BYTE ** length) length += 1;
  const bytes = roomFor(1 + length);
  bytes[0] = ROW.mark;
  bytes.writeUIntBE(arrival, 1, length);
  return [bytes];
}

export const ARRIVALS: TreeForm = {
  width: 1,
  isSorted: false,
  elementsOf: (record) => placesByName(record).map(rowOf),
};

/** Builds the rows from the elements' positions, which are given in insertion order. */
export function arrivalRows(places: readonly number[]): readonly Element[] {
  const rows = new Array<Element>(places.length);
  for (const [arrival, place] of places.entries()) rows[place] = rowOf(arrival);
  return rows;
}

function numbersIn(arrivals: Tree): readonly number[] {
  const numbers: number[] = [];
  arrivals.visit({ from: 0, to: arrivals.size }, (page, from, to) => {
    noteWork();
    const { bytes } = page;
    for (let place = from; place < to; place += 1) {
      let number = 0;
      for (let at = page.textStartAt(place) + 1; at < page.startOf(place + 1); at += 1)
        number = number * BYTE + (bytes[at] ?? 0);
      numbers.push(number);
    }
    return true;
  });
  return numbers;
}

/** Adds the row for the element with this key, which has just been added. */
export function addArrival(
  large: Trees & { nextArrival: number | undefined },
  arrivals: Tree,
  key: Buffer,
): void {
  const next = large.nextArrival ?? 1 + numbersIn(arrivals).reduce((most, one) => Math.max(most, one), -1);
  arrivals.insert(large.elements.placeOf(key), rowOf(next));
  large.nextArrival = next + 1;
}

/** Returns whether there was an element with this key. */
export function deleteNamed({ elements }: Trees, arrivals: Tree | undefined, key: Buffer): boolean {
  if (!elements.delete(key)) return false;
  if (arrivals === undefined) return true;
  const place = elements.placeOf(key);
  arrivals.cut(place, place + 1);
  return true;
}

export const byArrival = (elements: Tree, arrivals: Tree): Visited =>
  reordered(elements, () => placesBy(numbersIn(arrivals), (one, other) => one - other));
