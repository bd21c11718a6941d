/** The long snapshots of one store (`moving-snapshot.ts`), from their beginning until their files are closed. */
import type { LongSnapshot } from '../../../common/store/ordered-store.ts';
import { MovingSnapshot, type SnapshotSource } from './moving-snapshot.ts';

type Store = Pick<SnapshotSource, 'dir' | 'view' | 'isStoreClosed'>;

export class MovingSnapshots {
  readonly #store: Store;
  readonly #all = new Set<MovingSnapshot>();

  constructor(store: Store) {
    this.#store = store;
  }

  open(isNeeded: (key: Buffer) => boolean): LongSnapshot {
    const snapshot: MovingSnapshot = new MovingSnapshot({
      isNeeded,
      onEnd: () => this.#all.delete(snapshot),
      ...this.#store,
    });
    this.#all.add(snapshot);
    return snapshot;
  }

  /** To be called after each transaction, and before the next. `written` returns its keys (`key-heads.ts`). */
  follow(written: () => Uint8Array): void {
    if (this.#all.size === 0) return;
    const heads = written();
    for (const snapshot of this.#all) snapshot.follow(heads);
  }

  async close(): Promise<void> {
    for (const snapshot of this.#all) snapshot.close();
    await Promise.all(Array.from(this.#all, ({ settled }) => settled));
  }
}
