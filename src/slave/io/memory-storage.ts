/**
 * `--storage memory`: stores in memory, which act like a disk that is never slow.
 *
 * The commits of one event-loop turn complete in the next turn, in order. Nothing survives the process.
 */
import type { DurableStore } from '../../storage/io/durable-store.ts';
import { createMemoryStore } from '../../storage/memory/memory-store.ts';
import type { TableStore } from '../../storage/table-store.ts';

export function openMemoryStorage(): DurableStore {
  const log = quick();
  const flush = (): Promise<void> => new Promise((resolve) => log.commit([], resolve));
  return {
    get: (key) => log.get(key),
    range: (from, to, limit) => log.range(from, to, limit),
    commit: (changes, done) => log.commit(changes, done),
    tables: quick(),
    flush,
    close: flush,
  };
}

function quick(): TableStore {
  let scheduled = false;
  const completeAll = (): void => {
    scheduled = false;
    // A `done` callback may submit more commits. They are completed on the next turn.
    for (let left = store.pending; left > 0; left -= 1) store.completeNext();
  };
  const store = createMemoryStore(() => {
    if (!scheduled) setImmediate(completeAll);
    scheduled = true;
  });
  return store;
}
