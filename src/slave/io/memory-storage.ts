/**
 * `--storage memory`: stores in memory, which act like a disk that is never slow.
 *
 * All commits of a turn are completed on the next one, in order. Nothing survives the process.
 */
import type { DurableStore } from '../../storage/io/durable-store.ts';
import { createMemoryStore } from '../../storage/memory/memory-store.ts';
import type { TableStore } from '../../common/store/ordered-store.ts';

export function openMemoryStorage(): DurableStore {
  const log = quick();
  const flush = (): Promise<void> => new Promise((resolve) => log.commit([], resolve));
  return { ...log, tables: quick(), flush, close: flush };
}

function quick(): TableStore {
  const store = createMemoryStore();
  let scheduled = false;
  const completeAll = (): void => {
    scheduled = false;
    // A `done` may hand in more. That is completed on the next turn.
    for (let left = store.pending; left > 0; left -= 1) store.completeNext();
  };
  return {
    get: (key) => store.get(key),
    has: (key) => store.has(key),
    range: (from, to, limit) => store.range(from, to, limit),
    checkedRange: (from, to, limit) => store.checkedRange(from, to, limit),
    salvageRange: (from, to, limit) => store.salvageRange(from, to, limit),
    snapshot: () => store.snapshot(),
    commit: (changes, done) => {
      store.commit(changes, done);
      if (scheduled) return;
      scheduled = true;
      setImmediate(completeAll);
    },
  };
}
