/**
 * Scans quantized vectors for the rows whose distance may be within a threshold. The scan yields after each page of
 * vectors.
 */
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Column } from '../structures/column.ts';
import type { Work } from '../work.ts';
import type { Codes } from './codes.ts';
import { dotOf } from './distance.ts';
import { type Bounds, Probe } from './probe.ts';
import { rotate } from './quantization.ts';
import { type Distances, retain } from './row-distances.ts';
import type { Threshold } from './threshold.ts';

export interface ScanTask {
  readonly codes: Codes;
  /** The row (document number) to which each vector of the index belongs. */
  readonly rows: Uint32Array;
  readonly target: Float64Array;
  readonly memory: MemoryAccount;
}

/**
 * Scans the vectors with these ids, which must be ascending. Returns the candidate rows, each with a lower bound on its
 * distance.
 */
export function* scan(
  task: ScanTask,
  ids: Uint32Array,
  by: 'bytes' | 'bits',
  threshold: Threshold,
): Work<Distances> {
  const { codes, target } = task;
  const rotated = rotate(target, new Float64Array(codes.width));
  const square = dotOf(target, target);
  const size = Math.min(ids.length, codes.vectorsPerPage);
  const room = new Uint32Array(size);
  const bounds = { sums: new Int32Array(size), lower: new Float64Array(size), upper: new Float64Array(size) };
  const candidates = new Candidates(task, threshold);
  let probe: Probe | undefined;
  for (let at = 0; at < ids.length;) {
    const id = ids[at] ?? 0;
    const page = codes.pageOf(id);
    const places = placesOf(ids, at, codes.vectorsPerPage, room);
    if (probe?.centre !== page.centre) probe = new Probe(rotated, square, page.centre, codes);
    // A scan by `bits` compares only the signs of the components. That is unreliable for the first page, whose vectors
    // are not mean-centred, so that page is always scanned by `bytes`.
    if (by === 'bytes' || id < codes.vectorsPerPage) probe.boundByBytes(page, places, bounds);
    else probe.estimateByBits(page, places, bounds);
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
 * Collects candidate rows. A row's distance is that of its nearest vector. So each row is offered to the threshold only
 * once, after all its vectors have been seen.
 */
class Candidates {
  readonly #rowsOfVectors: Uint32Array;
  readonly #threshold: Threshold;
  readonly #rows: Column<Uint32Array>;
  readonly #lower: Column<Float64Array>;
  #lastUpper = Infinity;

  constructor({ rows, memory }: ScanTask, threshold: Threshold) {
    this.#rowsOfVectors = rows;
    this.#threshold = threshold;
    this.#rows = new Column(Uint32Array, memory);
    this.#lower = new Column(Float64Array, memory);
  }

  add(ids: Uint32Array, { lower, upper }: Bounds): void {
    const threshold = this.#threshold;
    for (let at = 0; at < ids.length; at += 1) {
      const least = lower[at] ?? 0;
      if (least <= threshold.value)
        this.#addVector(this.#rowsOfVectors[ids[at] ?? 0] ?? 0, least, upper[at] ?? 0);
    }
  }

  finish(): Distances {
    const { length } = this.#rows;
    this.#threshold.offer(this.#lastUpper);
    return { rows: this.#rows.values.subarray(0, length), distances: this.#lower.values.subarray(0, length) };
  }

  #addVector(row: number, lower: number, upper: number): void {
    const last = this.#rows.length - 1;
    if (last >= 0 && this.#rows.at(last) === row) {
      this.#lower.set(last, Math.min(this.#lower.at(last), lower));
      this.#lastUpper = Math.min(this.#lastUpper, upper);
      return;
    }
    this.#threshold.offer(this.#lastUpper);
    this.#lastUpper = upper;
    this.#rows.push(row);
    this.#lower.push(lower);
  }
}
