/**
 * The vectors of a graph are rounded to bytes with one common step, so that the library can compare them as they are.
 * A *grid* is that step, and the centre that is subtracted first. For IP the centre is the origin, since moving the
 * vectors would change their products.
 */
import { addMultiple, largestOf, STEP_MIN } from './quantization.ts';
import { CODE_MAX, ERROR, type QuantizedVectors } from './quantized-vectors.ts';
import { addCentre, quantileOf, spreadOver } from './sampling.ts';

export interface Grid {
  readonly centre: Float64Array;
  readonly step: number;
}

/** The ids of some vectors, from `from` to below `to`. */
export interface IdRange {
  readonly from: number;
  readonly to: number;
}

/** The sample of a grid has about this many elements, and at least `SAMPLES_MIN` vectors. */
const SAMPLE_ELEMENTS = 1 << 17;
const SAMPLES_MIN = 16;
const SAMPLES_MAX = 256;

/** A grid reaches a quarter further than this fraction of the sample needs. */
const COVERED_SHARE = 0.98;
const MARGIN = 1.25;

/** A grid is kept for more vectors as long as no more than this fraction of them lies outside it. */
const OUTSIDE_SHARE_MAX = 1 / 16;

function sampleOf({ width }: QuantizedVectors, { from, to }: IdRange): readonly number[] {
  return spreadOver(
    from,
    to,
    Math.min(Math.max(Math.floor(SAMPLE_ELEMENTS / width), SAMPLES_MIN), SAMPLES_MAX),
  );
}

export function gridFor(quantized: QuantizedVectors, range: IdRange): Grid {
  const samples = sampleOf(quantized, range)
    .filter((id) => quantized.figureOf(id, ERROR) < Infinity)
    .map((id) => quantized.decode(id));
  const centre = new Float64Array(quantized.width);
  if (quantized.field.metric !== 'IP') addCentre(centre, samples);
  const sizes = samples.map((sample) => largestOf(addMultiple(sample, centre, -1)));
  return { centre, step: Math.max((MARGIN * quantileOf(sizes, COVERED_SHARE)) / CODE_MAX, STEP_MIN) };
}

export function stillFits(grid: Grid, quantized: QuantizedVectors, range: IdRange): boolean {
  const encoder = new GridEncoder(grid, quantized);
  const codes = new Int8Array(quantized.width);
  const sample = sampleOf(quantized, range);
  return sample.filter((id) => !encoder.encode(id, codes)).length <= OUTSIDE_SHARE_MAX * sample.length;
}

export class GridEncoder {
  readonly width: number;
  readonly #grid: Grid;
  readonly #quantized: QuantizedVectors;
  readonly #vector: Float64Array;

  constructor(grid: Grid, quantized: QuantizedVectors) {
    this.width = quantized.width;
    this.#grid = grid;
    this.#quantized = quantized;
    this.#vector = new Float64Array(quantized.width);
  }

  /** Writes the first codes of a stored vector, or all, and returns whether they are near enough to stand for it. */
  encode(id: number, codes: Int8Array): boolean {
    const knownError = this.#quantized.figureOf(id, ERROR) / this.#grid.step;
    const vector = this.#quantized.decode(id, this.#vector.subarray(0, codes.length));
    return isNear(knownError + round(vector, this.#grid, codes), codes);
  }
}

/** The codes of a query, or undefined if it lies outside the grid. A query's length does not matter for IP. */
export function codesOfQuery(rotated: Float64Array, grid: Grid, isIp: boolean): Int8Array | undefined {
  const codes = new Int8Array(rotated.length);
  const step = isIp ? largestOf(rotated) / CODE_MAX : grid.step;
  return isNear(round(rotated, { centre: grid.centre, step }, codes), codes) ? codes : undefined;
}

/** Rounding alone causes an error of 0.3 steps for each element. An error of NaN is not near. */
const isNear = (errorInSteps: number, { length }: Int8Array): boolean => errorInSteps <= Math.sqrt(length);

/** Returns the length of the error, in steps. */
function round(vector: Float64Array, { centre, step }: Grid, codes: Int8Array): number {
  const inverse = 1 / step;
  let errors = 0;
  for (let at = 0; at < vector.length; at += 1) {
    const exact = ((vector[at] ?? 0) - (centre[at] ?? 0)) * inverse;
    const code = Math.max(-CODE_MAX, Math.min(CODE_MAX, Math.floor(exact + 0.5)));
    codes[at] = code;
    errors += (exact - code) * (exact - code);
  }
  return Math.sqrt(errors);
}
