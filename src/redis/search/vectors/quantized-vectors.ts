/**
 * The quantized vectors of a field, numbered from 0 and stored in pages. Each vector is rotated, has its page's centre
 * subtracted, and is rounded to one byte per dimension. High-dimensional HNSW fields also store one sign bit per
 * dimension.
 *
 * A page's centre is the mean of earlier vectors, so no vector is ever re-encoded. The centre of the first page is the
 * origin.
 */
import { invariant } from '../../../common/invariant.ts';
import type { VectorField } from '../schema/index-schema.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Column } from '../structures/column.ts';
import { dotOf } from './distance.ts';
import { PAGE_BYTES_MAX, PAGE_VECTORS_MAX } from './loops.ts';
import { addMultiple, aligned, isBounded, quantize, rotate, writeSigns } from './quantization.ts';

export interface VectorBlock {
  readonly centre: Float64Array;
  readonly bytes: Column<Uint8Array>;
  readonly bits: Column<Uint8Array>;
  readonly figures: Column<Float64Array>;
}

/**
 * Offsets of the numbers (*figures*) kept per vector. STEP is the quantization step, LENGTH the length of the quantized
 * vector, and ERROR its distance from the exact vector. ERROR is infinite if distances cannot be bounded, and NaN if an
 * element is NaN.
 */
export const STEP = 0;
export const LENGTH = 1;
export const ERROR = 2;
/**
 * For the IP metric, the dot product of the centred vector and the centre. For other metrics, the squared length of the
 * original vector.
 */
export const PRODUCT = 3;
export const FIGURES = 4;

export const CODE_MAX = 127;
/** An upper bound on the relative rounding error of all double-precision arithmetic on one vector. */
export const DOUBLE_ERROR = 1e-11;

/** With fewer dimensions, sign bits estimate a distance too poorly. */
const BITS_DIMENSIONS_MIN = 256;
const CENTRE_SAMPLES = 128;
/** A centre leaves out the vectors whose squared length is above this multiple of the median. */
const OUTLIER_FACTOR = 16;

export class QuantizedVectors {
  readonly field: VectorField;
  /** The number of dimensions after padding and rotation. */
  readonly width: number;
  /** The size of one vector's sign bits, or 0 if the field stores no sign bits. */
  readonly bitBytes: number;
  readonly vectorsPerPage: number;
  readonly #memory: MemoryAccount;
  readonly #pages: VectorBlock[] = [];
  #rotated: Float64Array | undefined;
  #count = 0;

  constructor(field: VectorField, memory: MemoryAccount) {
    const hasBits = field.algorithm === 'HNSW' && field.dimensions >= BITS_DIMENSIONS_MIN;
    this.field = field;
    this.width = aligned(field.dimensions);
    this.bitBytes = hasBits ? aligned(this.width / 8) : 0;
    this.vectorsPerPage = Math.min(Math.floor(PAGE_BYTES_MAX / this.width), PAGE_VECTORS_MAX);
    this.#memory = memory;
  }

  pageOf(id: number): VectorBlock {
    const page = this.#pages[Math.floor(id / this.vectorsPerPage)];
    invariant(page !== undefined, 'each vector has a page');
    return page;
  }

  push(vector: Float64Array): void {
    const place = this.#count % this.vectorsPerPage;
    if (place === 0) this.#addPage();
    const page = this.pageOf(this.#count);
    // The first page grows gradually, so that a small index stays small.
    const capacity = this.#pages.length === 1 ? place + 1 : this.vectorsPerPage;
    page.bytes.reserve(capacity * this.width);
    page.bits.reserve(capacity * this.bitBytes);
    page.figures.reserve(capacity * FIGURES);
    page.figures.values.set(this.#encode(vector, page, place), place * FIGURES);
    this.#count += 1;
  }

  /** Writes a vector's bytes and sign bits into the page, and returns its STEP, LENGTH, ERROR and PRODUCT. */
  #encode(vector: Float64Array, { centre, bytes, bits }: VectorBlock, place: number): number[] {
    const square = dotOf(vector, vector);
    if (!isBounded(square, this.field)) return [0, 0, Number.isNaN(square) ? NaN : Infinity, 0];
    const centred = addMultiple(rotate(vector, (this.#rotated ??= this.#newVector())), centre, -1);
    const { step, length, error } = quantize(centred, bytes.values.subarray(place * this.width), CODE_MAX);
    if (this.bitBytes > 0) writeSigns(centred, bits.values.subarray(place * this.bitBytes));
    const product = this.field.metric === 'IP' ? dotOf(centred, centre) : square;
    return [step, length, error + DOUBLE_ERROR * Math.sqrt(square), product];
  }

  /**
   * Adds a page. It gets a new centre only when the number of pages has doubled. This keeps the centres few, since a
   * query vector must be encoded once for each.
   */
  #addPage(): void {
    const { length } = this.#pages;
    const hasDoubled = (length & (length - 1)) === 0;
    this.#pages.push({
      centre: hasDoubled ? this.#newCentre() : this.pageOf(this.#count - 1).centre,
      bytes: new Column(Uint8Array, this.#memory),
      bits: new Column(Uint8Array, this.#memory),
      figures: new Column(Float64Array, this.#memory),
    });
  }

  /**
   * The mean of a sample without outliers. One huge vector would pull a plain mean far from all others, and their byte
   * codes would lose all precision.
   */
  #newCentre(): Float64Array {
    const length = Math.min(CENTRE_SAMPLES, this.vectorsPerPage, this.#count);
    // An irrational stride keeps the sample from aligning with any period in the data.
    const samples = Array.from({ length }, (_, at) =>
      this.#decode(Math.floor(((at * Math.SQRT2) % 1) * this.#count)),
    );
    const median = Float64Array.from(samples, (sample) => dotOf(sample, sample)).sort()[length >> 1] ?? 0;
    const usual = samples.filter((sample) => dotOf(sample, sample) <= OUTLIER_FACTOR * median);
    return usual.reduce((sum, sample) => addMultiple(sum, sample, 1 / usual.length), this.#newVector());
  }

  #decode(id: number): Float64Array {
    const { centre, bytes, figures } = this.pageOf(id);
    const place = id % this.vectorsPerPage;
    const codes = new Float64Array(new Int8Array(bytes.values.buffer, place * this.width, this.width));
    return addMultiple(centre.slice(), codes, figures.values[place * FIGURES + STEP] ?? 0);
  }

  #newVector(): Float64Array {
    this.#memory.take(this.width * Float64Array.BYTES_PER_ELEMENT);
    return new Float64Array(this.width);
  }
}
