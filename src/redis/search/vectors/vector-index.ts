/** The index of one vector field. */
import type { VectorField } from '../definition/definition.ts';
import type { SearchDocument } from '../document.ts';
import type { RowList, Snapshot } from '../index/snapshot.ts';
import type { MemoryAccount } from '../memory.ts';
import type { Nearest, VectorRange } from '../query/query.ts';
import { Column } from '../structures/column.ts';
import { restricted } from '../structures/row-lists.ts';
import type { Work } from '../work.ts';
import { distanceOf, normalize } from './distance.ts';
import { decodeVector } from './elements.ts';
import { VectorReader, type Vectors } from './reading.ts';

export type { Vectors };

export interface Distances {
  readonly rows: RowList;
  readonly distances: Float64Array;
}

export class VectorIndex {
  readonly #field: VectorField;
  readonly #reader: VectorReader;
  readonly #rows: Column<Uint32Array>;

  constructor(field: VectorField, memory: MemoryAccount) {
    this.#field = field;
    this.#reader = new VectorReader(field);
    this.#rows = new Column(Uint32Array, memory);
  }

  read(document: SearchDocument): Vectors | undefined | string {
    return this.#reader.read(document);
  }

  add(row: number, vectors: Vectors): void {
    if (vectors.length > 0) this.#rows.push(row);
  }

  *nearest(query: Nearest, among: RowList | undefined, snapshot: Snapshot): Work<Distances> {
    const all = yield* this.#measure(query.vector, among, snapshot);
    return distancesOf(
      all
        .sort((a, b) => a[1] - b[1])
        .slice(0, query.count)
        .sort((a, b) => a[0] - b[0]),
    );
  }

  *inRange(query: VectorRange, among: RowList | undefined, snapshot: Snapshot): Work<Distances> {
    const all = yield* this.#measure(query.vector, among, snapshot);
    return distancesOf(all.filter(([, distance]) => distance <= query.radius));
  }

  *#measure(blob: Buffer, among: RowList | undefined, snapshot: Snapshot): Work<[number, number][]> {
    const field = this.#field;
    const target = normalize(decodeVector(blob, field), field);
    const all: [number, number][] = [];
    for (const row of yield* restricted(this.#rows.values.subarray(0, this.#rows.length), among, snapshot)) {
      const vectors = this.read(snapshot.documentOf(row));
      if (typeof vectors !== 'object') continue;
      let least = Infinity;
      for (let at = 0; at < vectors.length; at += field.dimensions)
        least = Math.min(
          least,
          distanceOf(normalize(vectors.subarray(at, at + field.dimensions), field), target, field),
        );
      all.push([row, least]);
      yield;
    }
    return all;
  }
}

const distancesOf = (pairs: readonly [number, number][]): Distances => ({
  rows: Uint32Array.from(pairs, ([row]) => row),
  distances: Float64Array.from(pairs, ([, distance]) => distance),
});
