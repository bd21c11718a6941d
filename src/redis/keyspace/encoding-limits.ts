/**
 * The sizes up to which Redis keeps a collection in a compact encoding, a listpack or an intset. Clients can observe
 * the encoding: a compact collection has an order, and one scan returns all of it. How Piazza stores a collection does
 * not depend on these limits.
 */

export interface ListpackLimits {
  readonly entries: number;
  /** The maximum length of each field, value or member. */
  readonly valueBytes: number;
}

export interface EncodingLimits {
  readonly hash: ListpackLimits;
  readonly set: ListpackLimits;
  readonly zset: ListpackLimits;
  readonly intsetEntries: number;
  /** `list-max-listpack-size`: a number of elements, or a size class if negative. */
  readonly listSize: number;
  /** `stream-node-max-entries` and `stream-node-max-bytes`. A limit of 0 is none. */
  readonly streamNode: { readonly entries: number; readonly bytes: number };
  /** `hll-sparse-max-bytes` */
  readonly sparseBytes: number;
}

export const ENCODING_LIMITS_PRESET: EncodingLimits = {
  hash: { entries: 512, valueBytes: 64 },
  set: { entries: 128, valueBytes: 64 },
  zset: { entries: 128, valueBytes: 64 },
  intsetEntries: 512,
  listSize: -2,
  streamNode: { entries: 100, bytes: 4_096 },
  sparseBytes: 3_000,
};

/** Whether `size` elements are too many for a listpack, or `text` is too long for one. */
export const exceeds = ({ entries, valueBytes }: ListpackLimits, size: number, text: Buffer): boolean =>
  size > entries || text.length > valueBytes;
