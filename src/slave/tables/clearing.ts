/** Deletes the records of an obsolete table, a slice at a time. In a large store that is a job for its thread. */
import {
  type Change,
  type Job,
  keyAbove,
  type ReadableTree,
  type Work,
  type WritableTree,
} from '../../common/store/ordered-store.ts';
import {
  dataSpan,
  expirySpans,
  isDataKey,
  isOfTable,
  type Span,
  sumKey,
  type TableId,
  totalsKey,
} from '../log/store-layout.ts';
import { longDedupEntriesSpan } from './long-dedup-entries.ts';

/** A checkpoint waits for at most one slice. */
const SLICE = { keys: 8_192, bytes: 16 << 20 };

export interface ClearingPlan {
  readonly clears: TableId;
}

const spanOf = (key: Buffer): Span => ({ from: key, to: keyAbove(key) });

/** The sum goes last: while it is there, it says what the rest belongs to. */
const spansOf = (id: TableId): readonly Span[] => [
  longDedupEntriesSpan(id),
  dataSpan(id),
  ...expirySpans(id),
  spanOf(totalsKey(id)),
  spanOf(sumKey(id)),
];

/** All of it, as one commit. */
export const deletionsOf = (id: TableId): readonly Change[] =>
  spansOf(id).map((span) => ({ kind: 'delete-range', ...span }));

export interface Slice {
  records: number;
  isLast: boolean;
}

export const clearingJob = (id: TableId, onResult: (slice: Slice) => void): Job => ({
  kind: 'job',
  plan: { clears: id } satisfies ClearingPlan,
  memory: [],
  keys: SLICE.keys,
  bytes: 0,
  isAlone: true,
  mayChange: (key) => isOfTable(key, id),
  onResult: (result) => onResult(result as Slice), // It is that of `Clearing`.
});

export class Clearing implements Work {
  readonly result: Slice = { records: 0, isLast: false };
  readonly #id: TableId;
  readonly #keys: Buffer[] = [];

  constructor({ clears }: ClearingPlan) {
    this.#id = clears;
  }

  read(tree: ReadableTree): void {
    let bytes = 0;
    for (const { from, to } of spansOf(this.#id))
      for (const key of tree.keys(from, to)) {
        if (this.#keys.length === SLICE.keys || bytes > SLICE.bytes) return;
        this.#keys.push(key);
        if (isDataKey(key)) this.result.records += 1;
        bytes += tree.get(key)?.length ?? 0;
      }
    this.result.isLast = true;
  }

  write(tree: WritableTree): void {
    for (const key of this.#keys) tree.remove(key);
  }
}
