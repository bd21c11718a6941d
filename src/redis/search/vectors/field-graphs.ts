/**
 * The HNSW graphs of a vector field. The vectors are divided into *blocks* of consecutive ids, and each block has at
 * most one graph, which covers its first vectors. All others are scanned.
 *
 * A graph is an immutable file. To take in more vectors it is replaced by a larger one, and dead vectors stay in it
 * until the index is compacted. The slave builds and opens the files (`slave/search/cache`).
 */
import type { MemoryAccount } from '../../../common/memory/account.ts';
import type { ImageReader, ImageWriter } from '../structures/image.ts';
import type { Duplicates } from './duplicates.ts';
import type { Grid, IdRange } from './grid.ts';
import type { QuantizedVectors } from './quantized-vectors.ts';

export interface GraphFile {
  readonly name: string;
  readonly bytes: number;
  readonly checksum: number;
}

/** The nearest first. A distance is the square of the codes' distance, or for IP one minus their product. */
export interface Neighbours {
  readonly ids: ArrayLike<number | bigint>;
  readonly distances: ArrayLike<number>;
}

export interface OpenGraph {
  /** The number of vectors that a scan takes in the time that the graph needs for each result. */
  readonly resultCost: number;
  search(codes: Int8Array, count: number): Neighbours;
  close(): void;
}

export interface Graph extends IdRange {
  readonly grid: Grid;
  /** The ids of the vectors that lie outside the grid, in ascending order. They are scanned. */
  readonly outliers: Uint32Array;
  readonly duplicates: Duplicates;
  readonly file: GraphFile;
  /** Undefined until the file of a loaded graph is checked, and after the graph is dropped. */
  open: OpenGraph | undefined;
}

/**
 * What the library takes for each vector beyond the size of the file, in padding and lookup tables. These grow in powers
 * of two, so between 100 and 180 bytes were measured.
 */
export const VECTOR_OVERHEAD_BYTES = 180;

const libraryBytesOf = ({ from, to, file }: Pick<Graph, 'from' | 'to' | 'file'>): number =>
  file.bytes + (to - from) * VECTOR_OVERHEAD_BYTES;

function bytesOf(graph: Graph): number {
  const { grid, outliers, duplicates } = graph;
  return libraryBytesOf(graph) + grid.centre.byteLength + outliers.byteLength + 2 * duplicates.ids.byteLength;
}

export class FieldGraphs {
  readonly quantized: QuantizedVectors;
  /** In the order of their blocks. The list is replaced, never changed, since paused queries hold it. */
  all: readonly Graph[] = [];
  /** Counts the calls of `drop`, after which a build that is under way must be given up. */
  drops = 0;
  readonly #memory: MemoryAccount;
  #reservedBytes = 0;

  constructor(quantized: QuantizedVectors, memory: MemoryAccount) {
    this.quantized = quantized;
    this.#memory = memory;
  }

  get bytes(): number {
    return this.all.reduce((sum, graph) => sum + bytesOf(graph), this.#reservedBytes);
  }

  /** The number of vectors that no graph covers. */
  get uncovered(): number {
    return this.all.reduce((left, { from, to }) => left - (to - from), this.quantized.count);
  }

  /** Sets the memory that a build takes. */
  reserve(bytes: number): void {
    if (bytes > this.#reservedBytes) this.#memory.take(bytes - this.#reservedBytes);
    else this.#memory.release(this.#reservedBytes - bytes);
    this.#reservedBytes = bytes;
  }

  /** Takes the place of the graph that the block had. */
  add(graph: Graph): void {
    const old = this.all.find(({ from }) => from === graph.from);
    if (old !== undefined) this.delete(old);
    this.#memory.take(bytesOf(graph));
    this.all = [...this.all, graph].sort((one, other) => one.from - other.from);
  }

  delete(graph: Graph): void {
    graph.open?.close();
    graph.open = undefined;
    this.#memory.release(bytesOf(graph));
    this.all = this.all.filter((one) => one !== graph);
  }

  drop(): void {
    for (const graph of this.all) this.delete(graph);
    this.reserve(0);
    this.drops += 1;
  }

  save(image: ImageWriter): void {
    image.list(this.all, ({ from, to, grid, outliers, duplicates, file }) => {
      for (const value of [from, to, grid.step, file.bytes, file.checksum]) image.number(value);
      image.text(file.name);
      for (const values of [grid.centre, outliers, duplicates.originals, duplicates.ids]) image.share(values);
    });
  }

  load(image: ImageReader): void {
    this.all = image.list(() => {
      const from = image.number();
      const to = image.number();
      const step = image.number();
      const file = { bytes: image.number(), checksum: image.number(), name: image.text() };
      this.#memory.take(libraryBytesOf({ from, to, file }));
      const grid = { step, centre: image.array(Float64Array).values };
      const nextIds = (): Uint32Array => image.array(Uint32Array).values;
      const outliers = nextIds();
      const originals = nextIds();
      const ids = nextIds();
      return { from, to, grid, file, outliers, duplicates: { originals, ids }, open: undefined };
    });
  }
}
