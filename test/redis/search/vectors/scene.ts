/** A vector index over JSON documents or hashes, without a keyspace. */
import { jsonMeterOf } from '../../../../src/redis/datatypes/json/costs.ts';
import type { VectorField } from '../../../../src/redis/search/schema/index-schema.ts';
import type { SearchDocument } from '../../../../src/redis/search/document.ts';
import { searchError } from '../../../../src/redis/search/errors.ts';
import { MemoryAccount } from '../../../../src/common/memory/account.ts';
import {
  type Distances,
  VectorIndex,
  type VectorScope,
} from '../../../../src/redis/search/vectors/vector-index.ts';
import { VectorReader } from '../../../../src/redis/search/vectors/reading.ts';
import { advance, type Work } from '../../../../src/redis/search/work.ts';
import { nodeOf } from '../../../../src/redis/datatypes/json/document/node.ts';
import { select } from '../../../../src/redis/datatypes/json/path/selection.ts';
import { pathOf } from '../../../../src/redis/search/paths.ts';
import { finished } from '../structures/scopes.ts';

const newAccount = (): MemoryAccount =>
  new MemoryAccount({ bytes: 0, bytesMax: Infinity, refusal: searchError('full') });

export const fieldOf = (changes: Partial<VectorField>): VectorField => ({
  kind: 'VECTOR',
  place: 0,
  identifier: '$[*]',
  name: 'v',
  flags: new Set(),
  algorithm: 'FLAT',
  type: 'FLOAT32',
  dimensions: 2,
  metric: 'L2',
  m: 16,
  efConstruction: 200,
  efRuntime: 10,
  epsilon: 0.01,
  ...changes,
});

export const floats = (values: ArrayLike<number>): Buffer => Buffer.from(new Float32Array(values).buffer);

export const hashOf = (blob: Buffer | undefined): SearchDocument => ({
  kind: 'HASH',
  get: () => blob,
  all: () => [],
});

export function jsonOf(value: unknown): SearchDocument {
  const text = Buffer.from(JSON.stringify(value));
  return {
    kind: 'JSON',
    meter: jsonMeterOf({ timer: () => () => false }),
    text: () => text,
    select: (path) =>
      pathOf(path) ? select(nodeOf(text), pathOf(path).steps, jsonMeterOf({ timer: () => () => false })) : [],
  };
}

export function pairsOf(work: Work<Distances>, betweenSteps = (): void => {}): number[][] {
  const { docIds, distances } = advance(work, () => (betweenSteps(), false)).value as Distances;
  return Array.from(docIds, (docId, at) => [docId, distances[at] ?? 0]);
}

export class Scene {
  readonly memory = newAccount();
  readonly hidden = new Set<number>();
  reads = 0;
  readonly #field: VectorField;
  readonly #index: VectorIndex;
  readonly #documents: SearchDocument[] = [];

  constructor(field: VectorField, documents: readonly SearchDocument[]) {
    this.#field = field;
    this.#index = new VectorIndex(field, this.memory);
    for (const document of documents) this.add(document);
  }

  add(document: SearchDocument): void {
    const vectors = new VectorReader(this.#field).read(document);
    if (typeof vectors === 'object') finished(this.#index.add(this.#documents.length, vectors));
    this.#documents.push(document);
  }

  nearest(vector: Buffer, count: number, among?: Uint32Array, efRuntime = 10): Work<Distances> {
    const query = { field: this.#field, vector, distanceName: undefined, count, efRuntime };
    return this.#index.nearest(
      { kind: 'nearest', filter: { kind: 'all' }, ...query },
      among,
      this.#snapshot(),
    );
  }

  inRange(vector: Buffer, radius: number, among?: Uint32Array): Work<Distances> {
    const query = { field: this.#field, vector, distanceName: undefined, radius };
    return this.#index.inRange({ kind: 'vector-range', ...query }, among, this.#snapshot());
  }

  #snapshot(): VectorScope {
    const end = this.#documents.length;
    const visible = new Uint32Array(Math.ceil(end / 32));
    for (let docId = 0; docId < end; docId += 1)
      if (!this.hidden.has(docId)) visible[docId >>> 5] = (visible[docId >>> 5] ?? 0) | (1 << docId);
    const documentOf = (docId: number): SearchDocument => {
      this.reads += 1;
      return this.#documents[docId] as SearchDocument;
    };
    return { memory: newAccount(), visible, end, documentOf };
  }
}
