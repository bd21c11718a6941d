/**
 * The cosine distance between stored vectors (`vectors.ts`): 0 for the same direction, and 2 for the opposite one. The
 * vectors are read where they lie on their pages, since a search compares every member.
 */
import { viewOf } from '../../../common/util/short-copy.ts';
import { setBitsIn } from '../../../common/util/bit-count.ts';
import { COMPONENTS_AT, componentBytesOf, type Header, RANGE_AT, rangeIn } from './layout.ts';
import { directionOf, INT8_MAX } from './vectors.ts';

const { fround, imul } = Math;

/** The distance of a query from the vector that begins at `at`. */
export type Distance = (page: DataView, at: number) => number;

export function distanceFrom(header: Header, query: Buffer): Distance {
  if (header.quantization === 'bin') return bitDistanceFrom(header, query);
  if (header.quantization === 'f32') {
    const numbers = directionOf(header, query);
    return (page, at) => distanceOf(floatProduct(numbers, page, at + COMPONENTS_AT));
  }
  const integers = Int32Array.from(
    new Int8Array(query.buffer, query.byteOffset + COMPONENTS_AT, header.dimensions),
  );
  const step = fround(rangeIn(query) / INT8_MAX);
  return (page, at) => {
    const scale = fround(step * fround(page.getFloat32(at + RANGE_AT, true) / INT8_MAX));
    return distanceOf(fround(integerProduct(integers, page, at + COMPONENTS_AT)) * scale);
  };
}

/** What replies call the score: 1 for the same direction, and 0 for the opposite one. */
export const similarityOf = (distance: number): number => 1 - distance / 2;

/** A vector with an infinite component has no direction, and is as far from all others as a vector of zeros. */
function distanceOf(cosine: number): number {
  if (Number.isNaN(cosine)) return 1;
  return Math.min(2, Math.max(0, fround(1 - fround(cosine))));
}

function floatProduct(query: Float32Array, page: DataView, from: number): number {
  const { length } = query;
  let even = 0;
  let odd = 0;
  let index = 0;
  for (let at = from; index + 1 < length; index += 2, at += 8) {
    even += (query[index] as number) * page.getFloat32(at, true); // In bounds.
    odd += (query[index + 1] as number) * page.getFloat32(at + 4, true); // In bounds.
  }
  return even + odd + (index < length ? (query[index] ?? 0) * page.getFloat32(from + 4 * index, true) : 0);
}

/** Four components are read at once. The sum fits into 32 bits at any number of dimensions that a set may have. */
function integerProduct(query: Int32Array, page: DataView, from: number): number {
  const { length } = query;
  let sum = 0;
  let index = 0;
  for (; index + 3 < length; index += 4) {
    const word = page.getInt32(from + index, true);
    const low =
      imul(query[index] as number, (word << 24) >> 24) + imul(query[index + 1] as number, (word << 16) >> 24); // In bounds.
    const high =
      imul(query[index + 2] as number, (word << 8) >> 24) + imul(query[index + 3] as number, word >> 24); // In bounds.
    sum = (sum + low + high) | 0;
  }
  for (; index < length; index += 1) sum += (query[index] ?? 0) * page.getInt8(from + index);
  return sum;
}

function bitDistanceFrom(header: Header, query: Buffer): Distance {
  const view = viewOf(query);
  const end = COMPONENTS_AT + componentBytesOf(header);
  return (page, from) => {
    let different = 0;
    for (let at = COMPONENTS_AT; at < end; at += 4)
      different += setBitsIn(view.getInt32(at, true) ^ page.getInt32(from + at, true));
    return Math.min(2, fround((2 * different) / header.dimensions));
  };
}
