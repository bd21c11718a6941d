/**
 * The large collections that a slave keeps decoded between writes, so that a write neither looks up nor decodes the
 * pages that earlier ones have used (protocol, D6 to D8). The least recently written collection gives way first.
 *
 * A write *takes* a collection out, and changes it in place. The collection comes back only once the write is in a log
 * entry, so a write that fails, waits or is dropped needs no undoing here.
 */
import type { Key } from '../../common/ids.ts';
import { MemoryAccount, type MemoryPool } from '../../common/memory/account.ts';
import { KeyMap } from '../../common/util/key-map.ts';
import { keptBytesMax, type OpenCollection } from './open-collection.ts';

interface Kept {
  readonly open: OpenCollection;
  readonly keeper: Keeper;
}

/** The kept collections of one partition. */
export interface Keeper {
  take(key: Key): OpenCollection | undefined;
  keep(open: OpenCollection): void;
}

const OVERDRAWN = new Error('kept collections give way before their share of the memory is exceeded');

export class KeptCollections {
  readonly #pool: MemoryPool = { bytes: 0, bytesMax: keptBytesMax(), refusal: OVERDRAWN };
  readonly #account = new MemoryAccount(this.#pool);
  /** Least recently written first. */
  readonly #kept = new KeyMap<Kept>();

  get bytes(): number {
    return this.#account.bytes;
  }

  /**
   * A keeper returns only what it has kept itself. Each stretch of a partition's log that only this owner's writes
   * extend needs a new one, since after a cut of the log an equal record can have different pages.
   */
  newKeeper(): Keeper {
    const keeper: Keeper = {
      take: (key) => {
        const kept = this.#remove(key);
        return kept?.keeper === keeper ? kept.open : undefined;
      },
      keep: (open) => this.#add({ open, keeper }),
    };
    return keeper;
  }

  #add(kept: Kept): void {
    const { open } = kept;
    open.detach();
    this.#remove(open.key);
    if (!this.#fits(open)) this.#makeRoomFor(open);
    this.#account.take(open.weight);
    this.#kept.set(open.key, kept);
  }

  #fits(open: OpenCollection): boolean {
    return this.#pool.bytes + open.weight <= this.#pool.bytesMax;
  }

  #makeRoomFor(open: OpenCollection): void {
    for (const oldest of this.#kept.keys()) {
      this.#remove(oldest);
      if (this.#fits(open)) return;
    }
  }

  #remove(key: Key): Kept | undefined {
    const kept = this.#kept.get(key);
    if (kept === undefined) return undefined;
    this.#kept.delete(key);
    this.#account.release(kept.open.weight);
    return kept;
  }
}
