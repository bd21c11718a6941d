/**
 * A slave's replica of the metadata log (journal), or the place for one: a store of its own, in a directory beside the
 * data. It always waits for the disk, whatever the slave's `--durability`.
 */
import { join } from 'node:path';

import { proverOf, type Prove } from '../../common/io/store-key.ts';
import { type OwnDirectory, takeDirectory } from '../../common/journal/io/own-directory.ts';
import { type Answer, Keeper, type Question } from '../../common/journal/keeper.ts';
import { keeperClaim } from '../../common/message/claims.ts';
import type { Registration } from '../../common/message/control.ts';
import { type DiskStore, openDiskStore } from '../../common/store/io/disk-store.ts';
import type { StoreFailure } from '../../common/store/ordered-store.ts';

/** `dir`: the slave's directory. */
export const journalDirectory = (dir: string): string => join(dir, 'journal');

export class JournalCopy {
  readonly #store: DiskStore;
  readonly #keeper: Keeper;
  readonly #prove: Prove;

  private constructor(store: DiskStore, { store: id, secret }: OwnDirectory) {
    this.#store = store;
    this.#keeper = new Keeper(id, store);
    this.#prove = proverOf(secret);
  }

  static async open(dir: string, onFailure: (error: StoreFailure) => void): Promise<JournalCopy> {
    const store = openDiskStore({ dir: journalDirectory(dir), durability: 'fsync', onFailure });
    return new JournalCopy(store, await takeDirectory(store));
  }

  /** What the slave says of it when it registers. */
  claimFor(registration: Registration): Registration['keeper'] {
    const { store, durable: mark } = this.#keeper;
    return { store, mark, proof: this.#prove(keeperClaim(store, registration)).toString('base64') };
  }

  hear(question: Question, answer: (answer: Answer) => void): void {
    this.#keeper.hear(question, answer);
  }

  close(): Promise<void> {
    return this.#store.close();
  }
}
