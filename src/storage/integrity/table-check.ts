/** The work of the deferred check's thread: it audits every record, and builds the key index (I16). */
import type { StoredRecord } from '../../common/store/ordered-store.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import type { Audit } from '../table-store.ts';
import { headOf, KeyIndex, type Shards } from './key-index.ts';

/** What two threads need to make the same index. */
export interface IndexRecipe {
  readonly random: Uint8Array;
  readonly indexBytesMax: number;
}

export type CheckAnswer =
  | { readonly kind: 'sound'; readonly shards: Shards | undefined; readonly audit: unknown }
  | { readonly kind: 'damaged'; readonly why: string }
  /** The thread has failed, which says nothing about the data. */
  | { readonly kind: 'failed'; readonly why: string };

/** `forEachRecord` throws `BrokenStore` at a damaged page. */
export function checkTables(
  forEachRecord: (take: (record: StoredRecord) => void) => void,
  { random, indexBytesMax }: IndexRecipe,
  audit: Audit,
): CheckAnswer {
  const index = new KeyIndex(Buffer.from(random), indexBytesMax);
  try {
    forEachRecord((record) => {
      index.set(record.key, headOf(record.value));
      // An index with a damaged key would attest the absence of the right one.
      if (!audit.take(record)) index.drop();
    });
  } catch (error) {
    if (!(error instanceof BrokenStore)) throw error;
    return { kind: 'damaged', why: error.message };
  }
  return { kind: 'sound', shards: index.shards, audit: audit.result };
}
