/**
 * Converts between the numbers that clients send and a stored vector (`layout.ts`). A vector is scaled to length 1, and
 * its *norm* is the length that it had. Its components are then stored in one of three ways:
 *
 *     f32     as they are
 *     int8    from -127 to 127, where 127 stands for the *range*: the largest magnitude among them
 *     bin     one bit each, which is set for a positive component; the lowest bit of a byte comes first
 *
 * Every step is rounded to 32 bits, and sums are grouped as in Redis. So the same VADD stores the same bytes in both,
 * which the comparison after a move relies on.
 */
import { viewOf } from '../../../common/util/short-copy.ts';
import { COMPONENTS_AT, type Header, normIn, RANGE_AT, rangeIn, vectorBytesOf } from './layout.ts';

const { fround } = Math;

export const INT8_MAX = 127;

/** `numbers` must have the set's dimensions. */
export function encodeVector(header: Header, numbers: Float32Array): Buffer {
  const vector = Buffer.alloc(vectorBytesOf(header));
  const norm = normOf(numbers);
  const unit = numbers.map((number) => number / norm);
  vector.writeFloatLE(norm);
  if (header.quantization === 'int8') putIntegers(vector, unit);
  else if (header.quantization === 'bin') putBits(vector, unit);
  else putFloats(vector, unit);
  return vector;
}

/** A vector of zeros has the norm 1. */
function normOf(numbers: Float32Array): number {
  const grouped = numbers.length - (numbers.length % 4);
  let sum = 0;
  for (let from = 0; from < numbers.length;) {
    let group = 0;
    for (const to = from + (from < grouped ? 4 : 1); from < to; from += 1) {
      const number = numbers[from] ?? 0;
      group = fround(group + fround(number * number));
    }
    sum = fround(sum + group);
  }
  return sum === 0 ? 1 : fround(Math.sqrt(sum));
}

function putFloats(vector: Buffer, unit: Float32Array): void {
  const view = viewOf(vector);
  unit.forEach((number, index) => view.setFloat32(COMPONENTS_AT + 4 * index, number, true));
}

function putIntegers(vector: Buffer, unit: Float32Array): void {
  let range = 0;
  for (const number of unit) if (Math.abs(number) > range) range = Math.abs(number);
  if (range === 0) return;
  vector.writeFloatLE(range, RANGE_AT);
  const scale = fround(INT8_MAX / range);
  // A half is rounded away from zero.
  unit.forEach((number, index) => {
    vector[COMPONENTS_AT + index] = Math.sign(number) * Math.round(Math.abs(fround(number * scale)));
  });
}

function putBits(vector: Buffer, unit: Float32Array): void {
  unit.forEach((number, index) => {
    const at = COMPONENTS_AT + (index >> 3);
    if (number > 0) vector[at] = (vector[at] ?? 0) | (1 << (index & 7));
  });
}

/** The components of a stored vector, without its norm. A bit becomes 1 or -1. */
export function directionOf({ quantization, dimensions }: Header, vector: Buffer): Float32Array {
  const numbers = new Float32Array(dimensions);
  const view = viewOf(vector);
  const range = rangeIn(vector);
  for (let index = 0; index < dimensions; index += 1) {
    if (quantization === 'f32') numbers[index] = view.getFloat32(COMPONENTS_AT + 4 * index, true);
    else if (quantization === 'int8')
      numbers[index] = fround(view.getInt8(COMPONENTS_AT + index) * range) / INT8_MAX;
    else numbers[index] = 2 * ((view.getUint8(COMPONENTS_AT + (index >> 3)) >> (index & 7)) & 1) - 1;
  }
  return numbers;
}

/** The numbers that a client has sent, as far as the quantization has kept them. */
export function decodeVector(header: Header, vector: Buffer): Float32Array {
  const norm = header.quantization === 'bin' ? 1 : normIn(vector);
  return directionOf(header, vector).map((number) => number * norm);
}
