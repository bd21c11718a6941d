/** A view of the elements of a tree or record in an order other than their storage order. */
import { noteWork } from '../../../common/memory/drawing.ts';
import type { PackedElements } from '../packed.ts';
import type { Visited } from './items.ts';
import type { Visit } from './tree.ts';

/** The indices of these values, in ascending order of value. */
export const placesBy = <Value>(
  values: readonly Value[],
  compare: (one: Value, other: Value) => number,
): readonly number[] =>
  Array.from(values.keys()).sort((one, other) => {
    noteWork();
    return compare(values[one] as Value, values[other] as Value); // In bounds.
  });

/**
 * `placesOf` returns the elements' stored positions in the new order. It is called once, at the first visit. Visits go
 * forwards only.
 */
export function reordered(elements: Visited, placesOf: () => readonly number[]): Visited {
  const { size } = elements;
  let places: readonly number[] | undefined;
  return {
    size,
    visit({ from, to }, visit) {
      places ??= placesOf();
      if (from === 0 && to >= size) visitAll(elements, places, visit);
      else visitEach(elements, places.slice(from, to), from, visit);
    },
  };
}

/** Visits all elements in the new order, after locating them in a single pass. */
function visitAll(elements: Visited, places: readonly number[], visit: Visit): void {
  const pages: PackedElements[] = [];
  const onPage: number[] = [];
  elements.visit({ from: 0, to: elements.size }, (page, from, to) => {
    for (let place = from; place < to; place += 1) {
      pages.push(page);
      onPage.push(place);
    }
    return true;
  });
  places.every((stored, at) => {
    const place = onPage[stored] as number; // In bounds.
    return visit(pages[stored] as PackedElements, place, place + 1, at - place);
  });
}

/**
 * Looks up each element separately, so that a part of a long reply reads only its own pages. `first` is where the part
 * begins.
 */
function visitEach(elements: Visited, places: readonly number[], first: number, visit: Visit): void {
  let goesOn = true;
  places.every((stored, at) => {
    elements.visit(
      { from: stored, to: stored + 1 },
      (page, from, to) => (goesOn = visit(page, from, to, first + at - from)),
    );
    return goesOn;
  });
}
