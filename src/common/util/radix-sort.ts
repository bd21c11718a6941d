/** Sorts by a 32-bit number without comparisons, which is several times as fast as `Array.sort` for long arrays. */
import { noteWork } from '../memory/drawing.ts';

const DIGIT_BITS = 11;
const DIGITS = 1 << DIGIT_BITS;

/** Fewer numbers than this are quicker to compare. */
const RADIX_MIN = 256;

/** The indices of these numbers, in ascending order of number. `compareTied` orders those with the same number. */
export function placesByNumber(
  numbers: Uint32Array,
  compareTied: (one: number, other: number) => number,
): readonly number[] {
  const numberAt = (place = 0): number => numbers[place] ?? 0;
  const compare = (one: number, other: number): number => {
    noteWork();
    return numberAt(one) - numberAt(other) || compareTied(one, other);
  };
  let places = new Array<number>(numbers.length).fill(0).map((_, place) => place);
  if (places.length < RADIX_MIN) return places.sort(compare);
  for (let shift = 0; shift < 32; shift += DIGIT_BITS) places = byDigit(numbers, places, shift);
  // This merge sort finds the long runs that are in order already.
  return places.sort(compare);
}

/** A stable counting sort by the digit that begins at bit `shift`. */
function byDigit(numbers: Uint32Array, places: readonly number[], shift: number): number[] {
  const digitAt = (place: number): number => ((numbers[place] ?? 0) >>> shift) % DIGITS;
  const starts = new Int32Array(DIGITS + 1);
  for (const place of places) starts[digitAt(place) + 1] = (starts[digitAt(place) + 1] ?? 0) + 1;
  for (let digit = 1; digit < DIGITS; digit += 1)
    starts[digit] = (starts[digit] ?? 0) + (starts[digit - 1] ?? 0);
  const sorted = places.slice();
  for (const place of places) {
    noteWork();
    const digit = digitAt(place);
    const at = starts[digit] ?? 0;
    sorted[at] = place;
    starts[digit] = at + 1;
  }
  return sorted;
}
