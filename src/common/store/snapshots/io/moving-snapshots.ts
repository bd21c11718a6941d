/** The long snapshots of one store (`moving-snapshot.ts`), from their beginning until their files are closed. */
import type { LongSnapshot, StoreSnapshot } from '../../ordered-store.ts';
import { MovingSnapshot } from './moving-snapshot.ts';

export class MovingSnapshots {
  readonly #dir: string;
  readonly #view: () => StoreSnapshot;
  readonly #all = new Set<MovingSnapshot>();

  constructor(dir: string, view: () => StoreSnapshot) {
    this.#dir = dir;
    this.#view = view;
  }

  open(isNeeded: (key: Buffer) => boolean): LongSnapshot {
    const snapshot: MovingSnapshot = new MovingSnapshot({
      dir: this.#dir,
      view: this.#view,
      isNeeded,
      onEnd: () => this.#all.delete(snapshot),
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
