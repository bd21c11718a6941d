/** Look-ups that cannot wait for another turn. In a cold store their pages are read from the disk together, not one after the other. */
import type { Key } from '../../common/ids.ts';
import { noteProgress } from '../../common/progress.ts';
import type { TableStore } from '../../common/store/ordered-store.ts';
import { dataKey, type TableId } from '../log/store-layout.ts';

/** About what a disk takes at once. */
export const READS_AT_ONCE = 64;

/** Returns when the records of these keys are in memory. */
export function readAhead(store: TableStore, id: TableId, keys: readonly Key[]): void {
  let open = keys.flatMap((name) => {
    const key = dataKey(id, name);
    const prefetch = store.prefetch?.(key);
    return prefetch === undefined ? [] : [{ key, prefetch }];
  });
  for (let first = open.pop(); first !== undefined; first = open.pop()) {
    noteProgress();
    // This waits for the disk, and the others arrive meanwhile.
    store.get(first.key);
    open = open.filter(({ prefetch }) => !prefetch.isDone());
  }
}
