/** Builds and opens the file of one graph. */
import { checksum } from '../../../common/util/checksum.ts';
import type { Task } from '../../../common/task.ts';
import type { FieldGraphs, Graph, GraphFile } from '../../../redis/search/vectors/field-graphs.ts';
import { DuplicateFinder } from '../../../redis/search/vectors/duplicates.ts';
import { type IdRange, GridEncoder, gridFor, stillFits } from '../../../redis/search/vectors/grid.ts';
import type { CacheFiles, GraphBatch, GraphLibrary } from './cache-files.ts';
import { type GraphPlan, optionsOf } from './graph-plan.ts';
import { damaged, PIECE_BYTES } from './image-file.ts';

/** Encoding a batch takes the serving thread about a millisecond, and adding it takes the other thread a hundred. */
const BATCH_BYTES = 128 << 10;
const BATCH_VECTORS_MAX = 512;

/** The vectors of the old graph that are looked at between two batches, to find duplicates of them. */
const RECALLED_MAX = 4_096;

/** The graphs of the field were dropped during the build. */
export class BuildGivenUp extends Error {
  override readonly name = 'BuildGivenUp';
}

export interface GraphTools {
  readonly files: CacheFiles;
  readonly library: GraphLibrary;
}

/** Reads a whole file, which also brings it into the page cache. */
function* describe(files: CacheFiles, name: string): Task<GraphFile> {
  const piece = Buffer.alloc(PIECE_BYTES);
  for (let file = { name, bytes: 0, checksum: 0 }; ;) {
    const length = yield* files.read(name, piece, file.bytes);
    file = { name, bytes: file.bytes + length, checksum: checksum(piece.subarray(0, length), file.checksum) };
    if (length < piece.length) return file;
  }
}

/** @throws CacheFailure if the file is not as it was written. */
export function* verify(files: CacheFiles, file: GraphFile): Task {
  const found = yield* describe(files, file.name);
  if (found.bytes !== file.bytes || found.checksum !== file.checksum) throw damaged(file.name);
}

/** Adds a graph to `graphs`. It begins with the block's old one, unless the new vectors need another grid. */
export function* buildGraph(
  { files, library }: GraphTools,
  graphs: FieldGraphs,
  plan: GraphPlan,
  name: string,
): Task {
  const { quantized, drops } = graphs;
  const { from, to, old } = plan;
  const base = old !== undefined && stillFits(old.grid, quantized, plan) ? old : undefined;
  const grid = base?.grid ?? gridFor(quantized, plan);
  const batches = new Batches(new GridEncoder(grid, quantized), plan, base);
  const checkWanted = (): void => {
    if (graphs.drops !== drops) throw new BuildGivenUp();
  };
  const nextBatch = (): GraphBatch | undefined => {
    checkWanted();
    return batches.next();
  };
  if (base !== undefined) yield* verify(files, base.file);
  yield* library.build({ options: optionsOf(graphs), name, base: base?.file.name, nextBatch });
  const file = yield* describe(files, name);
  checkWanted();
  const outliers = Uint32Array.from([...(base?.outliers ?? []), ...batches.outliers]);
  const graph: Graph = {
    from,
    to,
    grid,
    outliers,
    duplicates: batches.finder.finish(),
    file,
    open: undefined,
  };
  graphs.reserve(0);
  graphs.add(graph);
  graph.open = library.open(name, optionsOf(graphs));
}

class Batches {
  readonly outliers: number[] = [];
  readonly finder: DuplicateFinder;
  readonly #encoder: GridEncoder;
  readonly #baseEnd: number;
  readonly #to: number;
  #next: number;

  constructor(encoder: GridEncoder, range: IdRange, base: Graph | undefined) {
    this.finder = new DuplicateFinder(encoder, range, base?.duplicates);
    this.#encoder = encoder;
    this.#baseEnd = base?.to ?? range.from;
    this.#next = range.from;
    this.#to = range.to;
  }

  next(): GraphBatch | undefined {
    const recalledEnd = Math.min(this.#baseEnd, this.#next + RECALLED_MAX);
    for (; this.#next < recalledEnd; this.#next += 1) this.finder.recall(this.#next);
    if (this.#next < this.#baseEnd) return { ids: [], codes: new Int8Array(0) };
    return this.#next < this.#to ? this.#encoded() : undefined;
  }

  #encoded(): GraphBatch {
    const { width } = this.#encoder;
    const count = Math.min(this.#to - this.#next, Math.ceil(BATCH_BYTES / width), BATCH_VECTORS_MAX);
    const codes = new Int8Array(count * width);
    const ids: number[] = [];
    for (const end = this.#next + count; this.#next < end; this.#next += 1) {
      const id = this.#next;
      const place = codes.subarray(ids.length * width, (ids.length + 1) * width);
      if (!this.#encoder.encode(id, place)) this.outliers.push(id);
      else if (this.finder.add(id, place)) ids.push(id);
    }
    return { ids, codes: codes.subarray(0, ids.length * width) };
  }
}
