/**
 * A query vector, encoded for comparison with pages of quantized vectors. Each stored vector is relative to its page's
 * *centre*, a mean of earlier vectors (`quantized-vectors.ts`), so an encoded query serves only the pages with one
 * centre. A stored vector's codes (one byte per dimension) give lower and upper bounds on its exact distance (protocol,
 * Q18).
 *
 * L2 and COSINE are derived from the Euclidean distance, which quantization changes by at most the sum of both vectors'
 * quantization errors. For IP, the query's component along the centre is multiplied exactly, and the Cauchy-Schwarz
 * inequality bounds the error of the rest.
 */
import {
  CODE_MAX,
  type QuantizedVectors,
  DOUBLE_ERROR,
  ERROR,
  FIGURES,
  LENGTH,
  type VectorBlock,
  PRODUCT,
  STEP,
} from './quantized-vectors.ts';
import { dotOf } from './distance.ts';
import { dotProducts } from './loops.ts';
import { addMultiple, isBounded, quantize, type Rounding } from './quantization.ts';

/**
 * Output buffers, with one element for each compared vector of a page (the `places` argument). Both bounds are infinite
 * for a distance that is known to be NaN.
 */
export interface Bounds {
  readonly sums: Int32Array;
  readonly lower: Float64Array;
  readonly upper: Float64Array;
}

/**
 * Upper bounds on the relative error and the underflow of the 32-bit floats with which exact distances are computed.
 */
const FLOAT_ERROR = 2e-6;
const UNDERFLOW = 1e-40;

export class QueryVector {
  readonly centre: Float64Array;
  readonly #codes: Int16Array;
  readonly #rounding: Rounding;
  readonly #isIp: boolean;
  /**
   * A distance is `constant + productFactor * PRODUCT + factor * (the centred vectors' product or squared distance)`.
   * PRODUCT is stored with each vector: for IP, the centred vector's dot product with the centre; otherwise the
   * original vector's squared length.
   */
  readonly #terms: { constant: number; productFactor: number; factor: number };
  /**
   * The floating-point error is at most `fixed + perLength * (the centred vector's length)`. L2 also has a relative
   * error, which `#marginOf` adds.
   */
  readonly #slack: { fixed: number; perLength: number };

  constructor(
    rotated: Float64Array,
    square: number,
    centre: Float64Array,
    { field, width }: QuantizedVectors,
  ) {
    this.#isIp = field.metric === 'IP';
    const along = this.#isIp ? dotOf(rotated, centre) : 0;
    const centreSquare = this.#isIp ? dotOf(centre, centre) : 0;
    const share = this.#isIp ? along / (centreSquare + UNDERFLOW) : 1;
    const centred = addMultiple(rotated.slice(), centre, -share);
    this.centre = centre;
    this.#codes = new Int16Array(width);
    // Limit the size of the codes, so that the whole dot product fits into 32 bits.
    const { step, length, error } = quantize(
      centred,
      this.#codes,
      Math.min(0x7fff, Math.floor(0x7fffffff / CODE_MAX / width)),
    );
    const size = Math.sqrt(square);
    // If the query's distances cannot be bounded, the error is Infinity, or NaN if the query contains NaN.
    this.#rounding = {
      step,
      length,
      error: isBounded(square, field) ? error + DOUBLE_ERROR * size : square * Infinity,
    };
    if (field.metric === 'IP') {
      this.#terms = { constant: 1 - along, productFactor: -share, factor: -1 };
      this.#slack = {
        fixed: FLOAT_ERROR * (1 + size * Math.sqrt(centreSquare)),
        perLength: FLOAT_ERROR * size,
      };
    } else if (field.metric === 'COSINE') {
      this.#terms = { constant: 1 - square / 2, productFactor: -0.5, factor: 0.5 };
      this.#slack = { fixed: 2 * FLOAT_ERROR, perLength: 0 };
    } else {
      this.#terms = { constant: 0, productFactor: 0, factor: 1 };
      this.#slack = { fixed: UNDERFLOW, perLength: 0 };
    }
  }

  bound(page: VectorBlock, places: Uint32Array, bounds: Bounds): void {
    const { sums, lower, upper } = bounds;
    const { constant, productFactor, factor } = this.#terms;
    const figures = page.figures.values;
    dotProducts(this.#codes, page.bytes.values, places, sums);
    for (let index = 0; index < places.length; index += 1) {
      const at = (places[index] ?? 0) * FIGURES;
      const length = figures[at + LENGTH] ?? 0;
      const error = figures[at + ERROR] ?? 0;
      const measure = this.#measureOf(
        (sums[index] ?? 0) * (figures[at + STEP] ?? 0) * this.#rounding.step,
        length,
      );
      const middle = constant + productFactor * (figures[at + PRODUCT] ?? 0) + factor * measure;
      const margin = this.#marginOf(measure, length, error);
      lower[index] = middle - margin;
      upper[index] = middle + margin;
      widenIfUnbounded(bounds, index, error + this.#rounding.error);
    }
  }

  #measureOf(product: number, length: number): number {
    const own = this.#rounding.length;
    return this.#isIp ? product : Math.abs(length * length + own * own - 2 * product);
  }

  #marginOf(measure: number, length: number, error: number): number {
    const own = this.#rounding;
    const { fixed, perLength } = this.#slack;
    if (this.#isIp) return fixed + error * own.length + (length + error) * (own.error + perLength);
    // The last term covers both the relative floating-point error, and the precision lost to cancellation in
    // `#measureOf`.
    const errors = error + own.error + FLOAT_ERROR * (length + own.length);
    return fixed + this.#terms.factor * errors * (2 * Math.sqrt(measure) + errors);
  }
}

function widenIfUnbounded({ lower, upper }: Bounds, index: number, error: number): void {
  if (error < Infinity) return;
  lower[index] = Number.isNaN(error) ? Infinity : -Infinity;
  upper[index] = Infinity;
}
