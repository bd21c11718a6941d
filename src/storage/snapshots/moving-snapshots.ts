/** Tracks a store's long-lived snapshots (`moving-snapshot.ts`) until their files are closed. */
import type { Task } from '../../common/task.ts';
import { pause } from '../platform.ts';
import type { LongSnapshot } from '../table-store.ts';
import { MovingSnapshot, type SnapshotSource } from './moving-snapshot.ts';

type Store = Omit<SnapshotSource, 'isNeeded' | 'onEnd'>;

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

  *close(): Task {
    for (const snapshot of this.#all) snapshot.close();
    while (this.#all.size > 0) yield* pause(this.#store.loop, 1);
  }
}
