/** Estimates where the vectors of a field lie, from a sample of them. */
import { dotOf } from './distance.ts';
import { addMultiple } from './quantization.ts';

/** A centre leaves out the vectors whose squared length is above this multiple of the median. */
const OUTLIER_FACTOR = 16;

/** Ids from `from` to below `to`. An irrational stride keeps them from aligning with any period in the data. */
export const spreadOver = (from: number, to: number, length: number): number[] =>
  Array.from({ length }, (_, at) => from + Math.floor(((at * Math.SQRT2) % 1) * (to - from)));

/** The value that this fraction of the values is below. */
export const quantileOf = (values: readonly number[], share: number): number =>
  Float64Array.from(values).sort()[Math.floor(share * values.length)] ?? 0;

/**
 * Adds the mean of the samples, without outliers, to `target`. One huge vector would pull a plain mean far from all
 * others, and their byte codes would lose all precision.
 */
export function addCentre(target: Float64Array, samples: readonly Float64Array[]): Float64Array {
  const median = quantileOf(
    samples.map((sample) => dotOf(sample, sample)),
    0.5,
  );
  const usual = samples.filter((sample) => dotOf(sample, sample) <= OUTLIER_FACTOR * median);
  return usual.reduce((sum, sample) => addMultiple(sum, sample, 1 / usual.length), target);
}
