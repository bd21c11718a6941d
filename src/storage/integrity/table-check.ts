/**
 * The background check of large tables, as run in its thread: audits every record, and builds the in-memory key index
 * (I16).
 */
import type { StoredRecord } from '../../common/store/ordered-store.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import type { Audit } from '../table-store.ts';
import { headOf, KeyIndex, type Shards } from './key-index.ts';

/** The parameters that two threads must share to build compatible key indexes. */
export interface IndexRecipe {
  readonly random: Uint8Array;
  readonly indexBytesMax: number;
}

export type CheckReply =
  | { readonly kind: 'sound'; readonly shards: Shards | undefined; readonly audit: unknown }
  | { readonly kind: 'damaged'; readonly why: string }
  /** The thread has failed, which says nothing about the data. */
  | { readonly kind: 'failed'; readonly why: string };

/** `forEachRecord` throws `BrokenStore` at a damaged page. */
export function checkTables(
  forEachRecord: (take: (record: StoredRecord) => void) => void,
  { random, indexBytesMax }: IndexRecipe,
  audit: Audit,
): CheckReply {
  const index = new KeyIndex(Buffer.from(random), indexBytesMax);
  try {
    forEachRecord((record) => {
      index.set(record.key, headOf(record.value));
      // Drop the index: if the record's key is damaged, the index would wrongly confirm that the original key does not
      // exist.
      if (!audit.take(record)) index.drop();
    });
  } catch (error) {
    if (!(error instanceof BrokenStore)) throw error;
    return { kind: 'damaged', why: error.message };
  }
  return { kind: 'sound', shards: index.shards, audit: audit.result };
}
