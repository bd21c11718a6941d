/**
 * The index of one vector field. A search scans quantized vectors, and then computes exact distances from the documents
 * for all docs that might be results (protocol, Q18). Results are therefore exact, unless the graphs of an HNSW field
 * choose which vectors are scanned (Q19).
 */
import { invariant } from '../../../common/invariant.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { VectorField } from '../schema/index-schema.ts';
import type { SearchDocument } from '../document.ts';
import type { DocIdList, VisibleDocs } from '../index/visible-docs.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import type { Nearest, VectorRange } from '../query/query.ts';
import { sortedPlaces } from '../results/sorting.ts';
import { Column } from '../structures/column.ts';
import type { ImageReader, ImageWriter } from '../structures/image.ts';
import { NO_DOC_IDS, seek } from '../structures/doc-id-lists.ts';
import type { Work } from '../work.ts';
import { QuantizedVectors } from './quantized-vectors.ts';
import { distanceOf, normalize } from './distance.ts';
import { decodeVector } from './elements.ts';
import { FieldGraphs } from './field-graphs.ts';
import { searchGraph } from './graph-search.ts';
import { rotate } from './quantization.ts';
import { VectorIds } from './vector-ids.ts';
import { VectorReader, type Vectors } from './reading.ts';
import { type Distances, retain, retainNearest } from './doc-distances.ts';
import { scan, type ScanTask } from './scan.ts';
import { fixedThreshold, KthSmallest, type Threshold } from './threshold.ts';

export type { Distances, Vectors };

type Scope = Pick<VisibleDocs, 'memory' | 'visible' | 'end' | 'count'>;

export type VectorScope = Scope & Pick<VisibleDocs, 'documentOf'>;

type Wanted = Pick<Nearest, 'count' | 'efRuntime'>;

const COPIES_PER_STEP = 512;

export class VectorIndex {
  /** Undefined for a FLAT field. */
  readonly graphs: FieldGraphs | undefined;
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
    this.graphs = field.algorithm === 'FLAT' ? undefined : new FieldGraphs(this.#quantized, memory);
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
    const task = this.#taskOf(decodeVector(query.vector, this.#field), snapshot);
    const ids = yield* this.#candidatesOf(query, task, new VectorIds(task.docIds, among, snapshot));
    const count = Math.min(query.count, ids.length);
    if (count === 0) return { docIds: NO_DOC_IDS, distances: new Float64Array(0) };
    const candidates = yield* scan(task, ids, new KthSmallest(count, memory));
    const last = new KthSmallest(count, memory);
    yield* this.#measure(candidates, task, last, snapshot);
    return yield* retainNearest(candidates, count, last.value);
  }

  /** The docs that may be the nearest, for a caller that measures them itself. The `count` nearest lie within `reach`. */
  *candidates(
    target: Float64Array,
    wanted: Wanted,
    scope: Scope,
  ): Work<{ docIds: DocIdList; reach: number }> {
    const task = this.#taskOf(target, scope);
    const ids = yield* this.#candidatesOf(wanted, task, new VectorIds(task.docIds, undefined, scope));
    const threshold = new KthSmallest(wanted.count, scope.memory);
    const { docIds } = yield* scan(task, ids, threshold);
    return { docIds, reach: threshold.value };
  }

  *inRange(query: VectorRange, among: DocIdList | undefined, snapshot: VectorScope): Work<Distances> {
    const task = this.#taskOf(decodeVector(query.vector, this.#field), snapshot);
    // Round the radius like the distances, so that using a returned distance as the radius matches that document.
    const radius = fixedThreshold(this.#field.type === 'FLOAT64' ? query.radius : Math.fround(query.radius));
    const ids = new VectorIds(task.docIds, among, snapshot);
    yield* ids.addRange({ from: 0, to: task.docIds.length });
    const candidates = yield* scan(task, ids.all, radius);
    yield* this.#measure(candidates, task, radius, snapshot);
    return yield* retain(candidates, (distance) => distance <= radius.value);
  }

  save(image: ImageWriter): void {
    this.#quantized.save(image);
    this.#docIds.share(image);
    this.#checksums.share(image);
    this.graphs?.save(image);
  }

  load(image: ImageReader): void {
    for (const part of [this.#quantized, this.#docIds, this.#checksums, this.graphs]) part?.load(image);
  }

  /** The vectors that the graphs choose, and all wanted ones that are in no graph. */
  *#candidatesOf({ count, efRuntime }: Wanted, task: ScanTask, ids: VectorIds): Work<Uint32Array> {
    const isWanted = (docId: number): boolean => ids.isWanted(docId);
    let from = 0;
    for (const graph of this.graphs?.all ?? []) {
      const chosen = yield* searchGraph(graph, task, {
        count,
        efRuntime,
        isWanted,
        share: ids.shareOf(graph),
      });
      if (chosen === undefined) continue;
      for (const id of graph.outliers) if (isWanted(task.docIds[id] ?? 0)) chosen.push(id);
      yield* ids.addRange({ from, to: graph.from });
      ids.add(chosen.sort((one, other) => one - other));
      from = graph.to;
      yield;
    }
    yield* ids.addRange({ from, to: task.docIds.length });
    return ids.all;
  }

  #taskOf(vector: Float64Array, { memory }: Scope): ScanTask {
    const target = normalize(vector, this.#field);
    return {
      quantized: this.#quantized,
      docIds: this.#docIds.values.subarray(0, this.#docIds.length),
      target,
      rotated: rotate(target, new Float64Array(this.#quantized.width)),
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

function checksumOf({ buffer, byteOffset, length }: Vectors): number {
  const words = new Int32Array(buffer, byteOffset, 2 * length);
  let sum = 1;
  for (let at = 0; at < words.length; at += 1) {
    sum = Math.imul(sum ^ (words[at] ?? 0), 0x9e3779b1);
    sum ^= sum >>> 15;
  }
  return sum;
}
