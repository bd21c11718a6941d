/**
 * The index of one vector field. No HNSW graph is built: a search scans quantized vectors, and then computes exact
 * distances from the documents for all docs that might be results (protocol, Q18). Results are therefore exact, except
 * in large searches on HNSW fields, which first preselect candidates by their sign bits (Q19).
 */
import { invariant } from '../../../common/invariant.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { VectorField } from '../schema/index-schema.ts';
import type { SearchDocument } from '../document.ts';
import { isVisible, type DocIdList, type VisibleDocs } from '../index/visible-docs.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import type { Nearest, VectorRange } from '../query/query.ts';
import { sortedPlaces } from '../results/sorting.ts';
import { Column } from '../structures/column.ts';
import { NO_DOC_IDS, seek } from '../structures/doc-id-lists.ts';
import type { Work } from '../work.ts';
import { QuantizedVectors } from './quantized-vectors.ts';
import { distanceOf, normalize } from './distance.ts';
import { decodeVector } from './elements.ts';
import { VectorReader, type Vectors } from './reading.ts';
import { type Distances, inSteps, retain, retainNearest } from './doc-distances.ts';
import { scan, type ScanTask } from './scan.ts';
import { fixedThreshold, KthSmallest, type Threshold } from './threshold.ts';

export type { Distances, Vectors };

export type VectorScope = Pick<VisibleDocs, 'memory' | 'visible' | 'end' | 'documentOf'>;

/** The minimum number of vectors, after the filter, for which candidates are preselected by their sign bits. */
const BITS_VECTORS_MIN = 50_000;
/**
 * The preselection keeps this fraction of the docs for K = 10, and at least `CHOSEN_PER_RESULT_MIN` docs per requested
 * result.
 */
const SHARE_FOR_TEN = 0.02;
const CHOSEN_PER_RESULT_MIN = 20;
/** A preselection that keeps more than this fraction of the docs saves no time. */
const SHARE_MAX = 0.2;

const COPIES_PER_STEP = 512;

export class VectorIndex {
  readonly #field: VectorField;
  readonly #reader: VectorReader;
  readonly #quantized: QuantizedVectors;
  /** For each vector, its doc and a checksum of all vectors of that doc. */
  readonly #docIds: Column<Uint32Array>;
  readonly #checksums: Column<Uint32Array>;

  constructor(field: VectorField, memory: MemoryAccount) {
    this.#field = field;
    this.#reader = new VectorReader(field);
    this.#quantized = new QuantizedVectors(field, memory);
    this.#docIds = new Column(Uint32Array, memory);
    this.#checksums = new Column(Uint32Array, memory);
  }

  /** Docs must be added in ascending order. `vectors` may be modified in place. */
  *add(docId: number, vectors: Vectors): Work {
    const checksum = checksumOf(vectors);
    for (const vector of this.#normalized(vectors)) {
      if (vector.byteOffset > vectors.byteOffset) yield;
      this.#quantized.push(vector);
      this.#docIds.push(docId);
      this.#checksums.push(checksum);
    }
  }

  *nearest(query: Nearest, among: DocIdList | undefined, snapshot: VectorScope): Work<Distances> {
    const { memory } = snapshot;
    const task = this.#taskOf(query.vector, snapshot);
    let ids = yield* idsOf(task.docIds, among, snapshot);
    const count = Math.min(query.count, ids.length);
    if (count === 0) return { docIds: NO_DOC_IDS, distances: new Float64Array(0) };
    const chosen = chosenCountOf(query, ids.length);
    if (this.#quantized.bitBytes > 0 && ids.length >= BITS_VECTORS_MIN && chosen <= SHARE_MAX * ids.length) {
      const { docIds } = yield* scan(task, ids, 'bits', new KthSmallest(chosen, memory));
      ids = yield* idsOf(task.docIds, docIds, snapshot);
    }
    const candidates = yield* scan(task, ids, 'bytes', new KthSmallest(count, memory));
    const last = new KthSmallest(count, memory);
    yield* this.#measure(candidates, task, last, snapshot);
    return yield* retainNearest(candidates, count, last.value);
  }

  *inRange(query: VectorRange, among: DocIdList | undefined, snapshot: VectorScope): Work<Distances> {
    const task = this.#taskOf(query.vector, snapshot);
    // Round the radius like the distances, so that using a returned distance as the radius matches that document.
    const radius = fixedThreshold(this.#field.type === 'FLOAT64' ? query.radius : Math.fround(query.radius));
    const candidates = yield* scan(task, yield* idsOf(task.docIds, among, snapshot), 'bytes', radius);
    yield* this.#measure(candidates, task, radius, snapshot);
    return yield* retain(candidates, (distance) => distance <= radius.value);
  }

  #taskOf(blob: Buffer, { memory }: VectorScope): ScanTask {
    const target = normalize(decodeVector(blob, this.#field), this.#field);
    return {
      quantized: this.#quantized,
      docIds: this.#docIds.values.subarray(0, this.#docIds.length),
      target,
      memory,
    };
  }

  /**
   * Replaces lower bounds with exact distances, smallest bound first, until the remaining bounds exceed the threshold.
   * Docs with the same checksum and exactly the same bound are treated as duplicates, and only one of their documents
   * is read.
   */
  *#measure(
    { docIds, distances }: Distances,
    task: ScanTask,
    threshold: Threshold,
    snapshot: VectorScope,
  ): Work {
    const byBound = (a: number, b: number): number => (distances[a] ?? 0) - (distances[b] ?? 0) || a - b;
    const order = yield* sortedPlaces(docIds.length, docIds.length, byBound, snapshot.memory);
    let known = { lower: NaN, checksum: 0, distance: NaN };
    for (const [index, place] of order.entries()) {
      const docId = docIds[place] ?? 0;
      const lower = distances[place] ?? 0;
      if (lower > threshold.value) return;
      const checksum = this.#checksums.at(seek(task.docIds, docId, 0));
      const isCopy = lower === known.lower && checksum === known.checksum && lower > -Infinity;
      if (!isCopy)
        known = {
          lower,
          checksum,
          distance: lower === Infinity ? NaN : this.#distanceTo(snapshot.documentOf(docId), task.target),
        };
      distances[place] = known.distance;
      threshold.offer(known.distance);
      if (!isCopy || index % COPIES_PER_STEP === 0) yield;
    }
  }

  #distanceTo(document: SearchDocument, target: Float64Array): number {
    const vectors = this.#reader.read(document);
    invariant(typeof vectors === 'object', 'a row has the vectors with which it was indexed');
    let least = NaN;
    for (const vector of this.#normalized(vectors)) {
      const distance = distanceOf(vector, target, this.#field);
      if (distance < least || Number.isNaN(least)) least = distance;
    }
    return least;
  }

  *#normalized(vectors: Vectors): Iterable<Float64Array> {
    const { dimensions } = this.#field;
    for (let at = 0; at < vectors.length; at += dimensions) {
      noteProgress();
      yield normalize(vectors.subarray(at, at + dimensions), this.#field);
    }
  }
}

function chosenCountOf({ count, efRuntime }: Nearest, vectors: number): number {
  const asked = Math.max(count, efRuntime, 10);
  return Math.ceil(Math.max(vectors * SHARE_FOR_TEN * Math.sqrt(asked / 10), asked * CHOSEN_PER_RESULT_MIN));
}

/**
 * The vector ids of the docs in `among`, or of all visible docs if `among` is undefined. `docIds` maps each vector id
 * to its doc.
 */
function* idsOf(
  docIds: Uint32Array,
  among: DocIdList | undefined,
  { memory, visible, end }: VectorScope,
): Work<Uint32Array> {
  const ids = new Column(Uint32Array, memory);
  const length = among?.length ?? seek(docIds, end, 0);
  ids.reserve(length);
  yield* inSteps(length, (from, to) => {
    if (among !== undefined) return addIdsOf(among.subarray(from, to), docIds, ids);
    const { values } = ids;
    for (let id = from; id < to; id += 1) if (isVisible(visible, docIds[id] ?? 0)) values[ids.length++] = id;
  });
  return ids.values.subarray(0, ids.length);
}

function addIdsOf(among: DocIdList, docIds: Uint32Array, ids: Column<Uint32Array>): void {
  let id = 0;
  for (const docId of among)
    for (id = seek(docIds, docId, id); id < docIds.length && docIds[id] === docId; id += 1) ids.push(id);
}

function checksumOf({ buffer, byteOffset, length }: Vectors): number {
  const words = new Int32Array(buffer, byteOffset, 2 * length);
  let sum = 1;
  for (let at = 0; at < words.length; at += 1) {
    sum = Math.imul(sum ^ (words[at] ?? 0), 0x9e3779b1);
    sum ^= sum >>> 15;
  }
  return sum;
}
