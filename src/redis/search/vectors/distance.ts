/**
 * Exact vector distances. Rounding follows RediSearch, since replies print a 32-bit float with twelve digits. For
 * high-dimensional vectors, RediSearch's last bits depend on the CPU, so we sum in double precision and round once.
 */
import { isIntegerType, type VectorField } from '../schema/index-schema.ts';
import { ELEMENT_TYPES } from './elements.ts';

/** Below this number of dimensions, RediSearch sums the elements sequentially, as 32-bit floats. */
const LONG_DIMENSIONS_MIN = 16;

const { fround } = Math;

export function dotOf(a: Float64Array, b: Float64Array): number {
  let sum = 0;
  for (let at = 0; at < a.length; at += 1) sum += (a[at] ?? 0) * (b[at] ?? 0);
  return sum;
}

/** Scales the vector to length 1 in place, if the metric is COSINE. A zero vector becomes all NaN. */
export function normalize(vector: Float64Array, { metric, type }: VectorField): Float64Array {
  if (metric !== 'COSINE') return vector;
  const { round } = ELEMENT_TYPES[isIntegerType(type) ? 'FLOAT64' : type];
  const exact = Math.sqrt(dotOf(vector, vector));
  const length = type === 'FLOAT64' ? exact : fround(exact);
  for (let at = 0; at < vector.length; at += 1) vector[at] = round((vector[at] ?? 0) / length);
  return vector;
}

/** Both vectors must have been through `normalize`. L2 is the square of the Euclidean distance. */
export function distanceOf(a: Float64Array, b: Float64Array, { metric, type }: VectorField): number {
  const isL2 = metric === 'L2';
  if (type === 'FLOAT64') return isL2 ? squaresOf(a, b) : 1 - dotOf(a, b);
  const sum =
    a.length < LONG_DIMENSIONS_MIN ? floatSumOf(a, b, isL2) : fround((isL2 ? squaresOf : dotOf)(a, b));
  return isL2 ? sum : fround(1 - sum);
}

function squaresOf(a: Float64Array, b: Float64Array): number {
  let sum = 0;
  for (let at = 0; at < a.length; at += 1) {
    const difference = (a[at] ?? 0) - (b[at] ?? 0);
    sum += difference * difference;
  }
  return sum;
}

function floatSumOf(a: Float64Array, b: Float64Array, isL2: boolean): number {
  let sum = 0;
  for (let at = 0; at < a.length; at += 1) {
    const x = a[at] ?? 0;
    const y = b[at] ?? 0;
    sum = fround(sum + fround(isL2 ? fround(x - y) * fround(x - y) : x * y));
  }
  return sum;
}
