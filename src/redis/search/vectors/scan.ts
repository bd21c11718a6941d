/**
 * Scans quantized vectors for the docs whose distance may be within a threshold. The scan yields after each page of
 * vectors.
 */
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Column } from '../structures/column.ts';
import type { Work } from '../work.ts';
import type { QuantizedVectors } from './quantized-vectors.ts';
import { dotOf } from './distance.ts';
import { type Bounds, QueryVector } from './query-vector.ts';
import { type Distances, retain } from './doc-distances.ts';
import type { Threshold } from './threshold.ts';

export interface ScanTask {
  readonly quantized: QuantizedVectors;
  /** The doc to which each vector of the index belongs. */
  readonly docIds: Uint32Array;
  readonly target: Float64Array;
  readonly rotated: Float64Array;
  readonly memory: MemoryAccount;
}

/**
 * Scans the vectors with these ids, which must be ascending. Returns the candidate docs, each with a lower bound on its
 * distance.
 */
export function* scan(task: ScanTask, ids: Uint32Array, threshold: Threshold): Work<Distances> {
  const { quantized, target, rotated } = task;
  const square = dotOf(target, target);
  const size = Math.min(ids.length, quantized.vectorsPerPage);
  const room = new Uint32Array(size);
  const bounds = { sums: new Int32Array(size), lower: new Float64Array(size), upper: new Float64Array(size) };
  const candidates = new Candidates(task, threshold);
  let queryVector: QueryVector | undefined;
  for (let at = 0; at < ids.length;) {
    const id = ids[at] ?? 0;
    const page = quantized.pageOf(id);
    const places = placesOf(ids, at, quantized.vectorsPerPage, room);
    if (queryVector?.centre !== page.centre)
      queryVector = new QueryVector(rotated, square, page.centre, quantized);
    queryVector.bound(page, places, bounds);
    candidates.add(ids.subarray(at, at + places.length), bounds);
    at += places.length;
    yield;
  }
  return yield* retain(candidates.finish(), (lower) => lower <= threshold.value);
}

/**
 * Takes the run of ids, starting at `ids[from]`, that lie in the same page, and returns their indexes within that page.
 */
function placesOf(ids: Uint32Array, from: number, vectorsPerPage: number, room: Uint32Array): Uint32Array {
  const first = ids[from] ?? 0;
  const start = first - (first % vectorsPerPage);
  let length = 0;
  for (let at = from; at < ids.length; at += 1) {
    const place = (ids[at] ?? 0) - start;
    if (place >= vectorsPerPage) break;
    room[length++] = place;
  }
  return room.subarray(0, length);
}

/**
 * Collects candidate docs. A doc's distance is that of its nearest vector. So each doc is offered to the threshold only
 * once, after all its vectors have been seen.
 */
class Candidates {
  readonly #docIdsOfVectors: Uint32Array;
  readonly #threshold: Threshold;
  readonly #docIds: Column<Uint32Array>;
  readonly #lower: Column<Float64Array>;
  #lastUpper = Infinity;

  constructor({ docIds, memory }: ScanTask, threshold: Threshold) {
    this.#docIdsOfVectors = docIds;
    this.#threshold = threshold;
    this.#docIds = new Column(Uint32Array, memory);
    this.#lower = new Column(Float64Array, memory);
  }

  add(ids: Uint32Array, { lower, upper }: Bounds): void {
    const threshold = this.#threshold;
    for (let at = 0; at < ids.length; at += 1) {
      const least = lower[at] ?? 0;
      if (least <= threshold.value)
        this.#addVector(this.#docIdsOfVectors[ids[at] ?? 0] ?? 0, least, upper[at] ?? 0);
    }
  }

  finish(): Distances {
    const { length } = this.#docIds;
    this.#threshold.offer(this.#lastUpper);
    return {
      docIds: this.#docIds.values.subarray(0, length),
      distances: this.#lower.values.subarray(0, length),
    };
  }

  #addVector(docId: number, lower: number, upper: number): void {
    const last = this.#docIds.length - 1;
    if (last >= 0 && this.#docIds.at(last) === docId) {
      this.#lower.set(last, Math.min(this.#lower.at(last), lower));
      this.#lastUpper = Math.min(this.#lastUpper, upper);
      return;
    }
    this.#threshold.offer(this.#lastUpper);
    this.#lastUpper = upper;
    this.#docIds.push(docId);
    this.#lower.push(lower);
  }
}
