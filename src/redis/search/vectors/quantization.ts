/** Quantizes a vector to small integers. */
import type { VectorField } from '../schema/index-schema.ts';
import { ALIGNMENT } from './loops.ts';

/** Describes a quantized (rounded) vector, whose elements are its integer codes multiplied by `step`. */
export interface Rounding {
  readonly step: number;
  /** The Euclidean length of the rounded vector. */
  readonly length: number;
  /** The Euclidean distance between the original vector and the rounded vector. */
  readonly error: number;
}

/** The smallest quantization step, which keeps `1 / step` finite. */
export const STEP_MIN = 1e-100;

export const aligned = (bytes: number): number => Math.ceil(bytes / ALIGNMENT) * ALIGNMENT;

/**
 * Whether distances to a vector with this squared length are safe from floating-point overflow. Only then can the exact
 * distance be bounded from the quantized vector (`query-vector.ts`).
 */
export const isBounded = (square: number, { type }: VectorField): boolean =>
  square < (type === 'FLOAT64' ? 1e200 : 1e36);

/**
 * Writes a fixed rotation of the vector to `target`: pseudo-random sign flips, then Hadamard transforms over
 * interleaved elements. The rotation preserves distances and evens out the elements, so that each quantized byte
 * carries about the same information.
 */
export function rotate(vector: Float64Array, target: Float64Array): Float64Array {
  const width = target.length;
  const powerOfTwo = width & -width;
  const scale = 1 / Math.sqrt(powerOfTwo);
  let random = 1;
  for (let at = 0; at < vector.length; at += 1) {
    random = (Math.imul(random, 1664525) + 1013904223) | 0;
    target[at] = (vector[at] ?? 0) * scale * ((random >> 31) | 1);
  }
  target.fill(0, vector.length);
  for (let stride = width / powerOfTwo; stride < width; stride *= 2) mixPairs(target, stride | 0);
  return target;
}

function mixPairs(vector: Float64Array, stride: number): void {
  for (let start = 0; start < vector.length; start += 2 * stride) {
    for (let at = start; at < start + stride; at += 1) {
      const a = vector[at] ?? 0;
      const b = vector[at + stride] ?? 0;
      vector[at] = a + b;
      vector[at + stride] = a - b;
    }
  }
}

export function addMultiple(target: Float64Array, vector: Float64Array, factor: number): Float64Array {
  for (let at = 0; at < target.length; at += 1) target[at] = (target[at] ?? 0) + factor * (vector[at] ?? 0);
  return target;
}

/** The greatest absolute value of an element. */
export function largestOf(vector: Float64Array): number {
  let largest = 0;
  for (let at = 0; at < vector.length; at += 1) {
    const size = Math.abs(vector[at] ?? 0);
    if (size > largest) largest = size;
  }
  return largest;
}

/** Writes integers from `-codeMax` to `codeMax`. */
export function quantize(vector: Float64Array, codes: Uint8Array | Int16Array, codeMax: number): Rounding {
  const step = Math.max(largestOf(vector) / codeMax, STEP_MIN);
  const inverse = 1 / step;
  let squares = 0;
  let errors = 0;
  for (let at = 0; at < vector.length; at += 1) {
    const exact = (vector[at] ?? 0) * inverse;
    const code = Math.floor(exact + 0.5);
    codes[at] = code;
    squares += code * code;
    errors += (exact - code) * (exact - code);
  }
  return { step, length: step * Math.sqrt(squares), error: step * Math.sqrt(errors) };
}
