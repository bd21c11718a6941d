/**
 * The quantized vectors of a field, numbered from 0 and stored in pages. Each vector is rotated, has its page's centre
 * subtracted, and is rounded to one byte per dimension.
 *
 * A page's centre is the mean of earlier vectors, so no vector is ever re-encoded. The centre of the first page is the
 * origin.
 */
import { invariant } from '../../../common/invariant.ts';
import type { VectorField } from '../schema/index-schema.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Column } from '../structures/column.ts';
import type { ImageReader, ImageWriter } from '../structures/image.ts';
import { dotOf } from './distance.ts';
import { PAGE_BYTES_MAX, PAGE_VECTORS_MAX } from './loops.ts';
import { addCentre, spreadOver } from './sampling.ts';
import { addMultiple, aligned, isBounded, quantize, rotate } from './quantization.ts';

export interface VectorBlock {
  readonly centre: Float64Array;
  readonly bytes: Column<Uint8Array>;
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

const CENTRE_SAMPLES = 128;

export class QuantizedVectors {
  readonly field: VectorField;
  /** The number of dimensions after padding and rotation. */
  readonly width: number;
  readonly vectorsPerPage: number;
  readonly #memory: MemoryAccount;
  readonly #pages: VectorBlock[] = [];
  #rotated: Float64Array | undefined;
  #count = 0;

  constructor(field: VectorField, memory: MemoryAccount) {
    this.field = field;
    this.width = aligned(field.dimensions);
    this.vectorsPerPage = Math.min(Math.floor(PAGE_BYTES_MAX / this.width), PAGE_VECTORS_MAX);
    this.#memory = memory;
  }

  get count(): number {
    return this.#count;
  }

  pageOf(id: number): VectorBlock {
    const page = this.#pages[Math.floor(id / this.vectorsPerPage)];
    invariant(page !== undefined, 'each vector has a page');
    return page;
  }

  push(vector: Float64Array): void {
    const place = this.#count % this.vectorsPerPage;
    if (place === 0) this.#addPage(() => this.#newCentre());
    const page = this.pageOf(this.#count);
    // The first page grows gradually, so that a small index stays small.
    const capacity = this.#pages.length === 1 ? place + 1 : this.vectorsPerPage;
    page.bytes.reserve(capacity * this.width);
    page.figures.reserve(capacity * FIGURES);
    page.figures.values.set(this.#encode(vector, page, place), place * FIGURES);
    page.bytes.length += this.width;
    page.figures.length += FIGURES;
    this.#count += 1;
  }

  /** Returns the rotated vector as it was rounded. */
  decode(id: number, target: Float64Array = new Float64Array(this.width)): Float64Array {
    const { centre, bytes } = this.pageOf(id);
    const codes = new Int8Array(bytes.values.buffer, (id % this.vectorsPerPage) * this.width, this.width);
    const step = this.figureOf(id, STEP);
    for (let at = 0; at < target.length; at += 1) target[at] = (centre[at] ?? 0) + step * (codes[at] ?? 0);
    return target;
  }

  figureOf(id: number, figure: number): number {
    return this.pageOf(id).figures.at((id % this.vectorsPerPage) * FIGURES + figure);
  }

  save(image: ImageWriter): void {
    let last: Float64Array | undefined;
    image.number(this.#count);
    image.list(this.#pages, ({ centre, bytes, figures }) => {
      if (centre !== last) image.share((last = centre));
      bytes.share(image);
      figures.share(image);
    });
  }

  load(image: ImageReader): void {
    this.#count = image.number();
    image.list(() => {
      const { bytes, figures } = this.#addPage(() => image.array(Float64Array).values);
      bytes.load(image);
      figures.load(image);
    });
  }

  /** Writes a vector's bytes into the page, and returns its STEP, LENGTH, ERROR and PRODUCT. */
  #encode(vector: Float64Array, { centre, bytes }: VectorBlock, place: number): number[] {
    const square = dotOf(vector, vector);
    if (!isBounded(square, this.field)) return [0, 0, Number.isNaN(square) ? NaN : Infinity, 0];
    const centred = addMultiple(rotate(vector, (this.#rotated ??= this.#newVector())), centre, -1);
    const { step, length, error } = quantize(centred, bytes.values.subarray(place * this.width), CODE_MAX);
    const product = this.field.metric === 'IP' ? dotOf(centred, centre) : square;
    return [step, length, error + DOUBLE_ERROR * Math.sqrt(square), product];
  }

  /**
   * Adds a page. It gets a new centre only when the number of pages has doubled. This keeps the centres few, since a
   * query vector must be encoded once for each.
   */
  #addPage(newCentre: () => Float64Array): VectorBlock {
    const { length } = this.#pages;
    const page = {
      centre:
        (length & (length - 1)) === 0 ? newCentre() : this.pageOf((length - 1) * this.vectorsPerPage).centre,
      bytes: new Column(Uint8Array, this.#memory),
      figures: new Column(Float64Array, this.#memory),
    };
    this.#pages.push(page);
    return page;
  }

  #newCentre(): Float64Array {
    const length = Math.min(CENTRE_SAMPLES, this.vectorsPerPage, this.#count);
    const samples = spreadOver(0, this.#count, length).map((id) => this.decode(id));
    return addCentre(this.#newVector(), samples);
  }

  #newVector(): Float64Array {
    this.#memory.take(this.width * Float64Array.BYTES_PER_ELEMENT);
    return new Float64Array(this.width);
  }
}
