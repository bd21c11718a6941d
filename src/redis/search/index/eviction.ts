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

/**
 * Returns the largest loaded index of the first of these groups that has one:
 *
 *   1. those with much garbage, since all indexes may fit without it;
 *   2. those `onTrial`, since applications depend on the others already;
 *   3. those that may have much garbage, if its estimate is too low;
 *   4. all.
 */
export function victimAmong(
  indexes: Iterable<SearchIndex>,
  onTrial: ReadonlySet<SearchIndex>,
  bytesMax: number,
): SearchIndex | undefined {
  const loaded = [...indexes].filter(({ unloaded }) => unloaded === undefined);
  loaded.sort((one, other) => other.bytes - one.bytes);
  const isMuch = (garbage: number, { bytes }: SearchIndex): boolean =>
    garbage > RECLAIMED_SHARE_MIN.ofIndex * bytes && garbage >= RECLAIMED_SHARE_MIN.ofLimit * bytesMax;
  return (
    loaded.find((one) => isMuch(one.bytes - one.liveBytes, one)) ??
    loaded.find((one) => onTrial.has(one)) ??
    loaded.find((one) => isMuch(one.reclaimableBytes, one)) ??
    loaded[0]
  );
}
