/** Chooses the index that gives up its memory when `--index-memory` is nearly full (protocol, Q8). */
import type { SearchIndex } from './search-index.ts';

/**
 * An evicted index may hold garbage from changed or deleted documents. If the garbage exceeds the fraction `ofIndex` of
 * the index, the index is rebuilt at once. If the garbage also reaches the fraction `ofLimit` of the memory limit, the
 * index is evicted in preference to larger indexes.
 */
const RECLAIMED_SHARE_MIN = { ofIndex: 0.25, ofLimit: 0.02 };

export const isWorthRebuilding = ({ reclaimableBytes, bytes }: SearchIndex): boolean =>
  reclaimableBytes > RECLAIMED_SHARE_MIN.ofIndex * bytes;

/** An index below this fraction of the memory limit is not unloaded for a larger one, however new it is. */
const LARGE_SHARE = 0.1;

/**
 * Returns the largest index with much garbage, since all may fit without that. Otherwise it returns the newest large
 * index, since applications depend on the older ones already, or else the largest of all.
 */
export function victimAmong(indexes: Iterable<SearchIndex>, bytesMax: number): SearchIndex | undefined {
  const loaded = [...indexes].filter(({ unloaded }) => unloaded === undefined);
  loaded.sort((one, other) => other.bytes - one.bytes);
  const large = loaded.filter(({ bytes }) => bytes >= LARGE_SHARE * bytesMax);
  large.sort((one, other) => other.generation - one.generation);
  const gainMin = RECLAIMED_SHARE_MIN.ofLimit * bytesMax;
  return (
    loaded.find((one) => isWorthRebuilding(one) && one.reclaimableBytes >= gainMin) ?? large[0] ?? loaded[0]
  );
}
