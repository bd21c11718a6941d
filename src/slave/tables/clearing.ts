/** Deletes the records of an obsolete table, a slice at a time. A large store does this in its worker thread. */
import { type Change, keyAbove } from '../../common/store/ordered-store.ts';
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
import { type Limits, LIMITS } from '../limits.ts';
import { longDedupEntriesSpan } from './long-dedup-entries.ts';
import type { Job, ReadableTree, Work, WritableTree } from '../../storage/table-store.ts';

export interface ClearingPlan {
  readonly clears: TableId;
  readonly slice: Limits['clearingSlice'];
}

const spanOf = (key: Buffer): Span => ({ from: key, to: keyAbove(key) });

/**
 * The key ranges to delete, in order. The checkpoint record (sum) goes last, since recovery needs it to identify any
 * remaining records.
 */
const spansOf = (id: TableId): readonly Span[] => [
  longDedupEntriesSpan(id),
  dataSpan(id),
  ...expirySpans(id),
  spanOf(totalsKey(id)),
  spanOf(sumKey(id)),
];

/** The changes that delete a whole table in one commit. */
export const deletionsOf = (id: TableId): readonly Change[] =>
  spansOf(id).map((span) => ({ kind: 'delete-range', ...span }));

export interface Slice {
  records: number;
  isLast: boolean;
}

export const clearingJob = (
  id: TableId,
  onResult: (slice: Slice) => void,
  { clearingSlice } = LIMITS,
): Job => ({
  kind: 'job',
  plan: { clears: id, slice: clearingSlice } satisfies ClearingPlan,
  memory: [],
  keys: clearingSlice.keys,
  bytes: 0,
  isAlone: true,
  mayChange: (key) => isOfTable(key, id),
  onResult: (result) => onResult(result as Slice), // The result of `TableDeletion`.
});

export class TableDeletion implements Work {
  readonly result: Slice = { records: 0, isLast: false };
  readonly #plan: ClearingPlan;
  readonly #keys: Buffer[] = [];

  constructor(plan: ClearingPlan) {
    this.#plan = plan;
  }

  read(tree: ReadableTree): void {
    const { clears, slice } = this.#plan;
    let bytes = 0;
    for (const { from, to } of spansOf(clears))
      for (const key of tree.keys(from, to)) {
        if (this.#keys.length === slice.keys || bytes > slice.bytes) return;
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
