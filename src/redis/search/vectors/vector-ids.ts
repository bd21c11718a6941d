/** Collects the ids of the vectors that a query must scan: those of the docs that its filter has left. */
import { isVisible, type DocIdList, type VisibleDocs } from '../index/visible-docs.ts';
import { Column } from '../structures/column.ts';
import { seek } from '../structures/doc-id-lists.ts';
import { setBitsIn } from '../../../common/util/bit-count.ts';
import type { Work } from '../work.ts';
import { inSteps } from './doc-distances.ts';
import type { IdRange } from './grid.ts';

type Scope = Pick<VisibleDocs, 'memory' | 'visible' | 'end' | 'count'>;

export class VectorIds {
  readonly #docIds: Uint32Array;
  readonly #among: DocIdList | undefined;
  readonly #scope: Scope;
  readonly #ids: Column<Uint32Array>;

  /** `docIds` maps each vector id to its doc. Without `among`, all visible docs are wanted. */
  constructor(docIds: Uint32Array, among: DocIdList | undefined, scope: Scope) {
    this.#docIds = docIds;
    this.#among = among;
    this.#scope = scope;
    this.#ids = new Column(Uint32Array, scope.memory);
  }

  /** Ascending, provided that they were added in that order. */
  get all(): Uint32Array {
    return this.#ids.values.subarray(0, this.#ids.length);
  }

  isWanted(docId: number): boolean {
    if (this.#among !== undefined) return this.#among[seek(this.#among, docId, 0)] === docId;
    const { visible, end, count } = this.#scope;
    return docId < end && (count === end || isVisible(visible, docId));
  }

  /** An estimate of the fraction of these vectors that is wanted. */
  shareOf(range: IdRange): number {
    const [first, last] = this.#docsOf(range);
    if (this.#among !== undefined) return between(this.#among, first, last).length / (last + 1 - first);
    const { visible, end, count: visibleCount } = this.#scope;
    if (visibleCount === end) return 1;
    let count = 0;
    for (let word = first >>> 5; word <= last >>> 5; word += 1) count += setBitsIn(visible[word] ?? 0);
    return Math.min(1, count / (last + 1 - first));
  }

  add(ids: readonly number[]): void {
    for (const id of ids) this.#ids.push(id);
  }

  /** Adds the wanted vectors of a range. */
  *addRange({ from, to }: IdRange): Work {
    const docIds = this.#docIds.subarray(0, to);
    const ids = this.#ids;
    if (from >= to) return;
    if (this.#among !== undefined) {
      const among = between(this.#among, ...this.#docsOf({ from, to }));
      return yield* inSteps(among.length, (start, end) =>
        addIdsOf(among.subarray(start, end), docIds, from, ids),
      );
    }
    const { visible, end: docsEnd, count } = this.#scope;
    const length = seek(docIds, docsEnd, from) - from;
    ids.reserve(ids.length + length);
    yield* inSteps(length, (start, end) => {
      const { values } = ids;
      for (let id = from + start; id < from + end; id += 1)
        if (count === docsEnd || isVisible(visible, docIds[id] ?? 0)) values[ids.length++] = id;
    });
  }

  #docsOf({ from, to }: IdRange): [first: number, last: number] {
    return [this.#docIds[from] ?? 0, this.#docIds[to - 1] ?? 0];
  }
}

const between = (docIds: DocIdList, first: number, last: number): DocIdList =>
  docIds.subarray(seek(docIds, first, 0), seek(docIds, last + 1, 0));

function addIdsOf(among: DocIdList, docIds: Uint32Array, from: number, ids: Column<Uint32Array>): void {
  let id = from;
  for (const docId of among)
    for (id = seek(docIds, docId, id); id < docIds.length && docIds[id] === docId; id += 1) ids.push(id);
}
