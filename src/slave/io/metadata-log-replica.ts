/**
 * A slave's replica of the metadata log, which may still be empty: a separate store in a subdirectory. Its commits
 * always fsync, whatever the slave's `--durability`.
 */
import { join } from 'node:path';

import type { Log } from '../../common/io/log.ts';
import { proverOf, type Prove } from '../../common/io/store-key.ts';
import {
  METADATA_LOG_CHECK_MS,
  type OwnDirectory,
  takeDirectory,
} from '../../common/metadata-log/io/own-directory.ts';
import { type VoterReply, Voter, type Question } from '../../common/metadata-log/voter.ts';
import { voterClaim } from '../../common/message/claims.ts';
import type { Registration } from '../../common/message/control.ts';
import { type DiskStore, openDiskStore } from '../../storage/io/disk-store.ts';
import {
  deleteSetAside,
  finishSettingAside,
  isDamage,
  setAside,
} from '../../storage/integrity/io/set-aside.ts';
import type { StoreFailure } from '../../common/store/ordered-store.ts';

/** `dir`: the slave's directory. */
export const metadataLogDirectory = (dir: string): string => join(dir, 'journal');

/** Two files of this size are allocated in advance, so that the replica also starts and votes on a full disk. */
const SEGMENT_BYTES = 256 << 10;

interface Events {
  readonly log: Log;
  readonly onFailure: (error: StoreFailure) => void;
}

export class MetadataLogReplica {
  readonly #store: DiskStore;
  readonly #voter: Voter;
  readonly #prove: Prove;

  private constructor(store: DiskStore, { store: id, secret }: OwnDirectory) {
    this.#store = store;
    this.#voter = new Voter(id, store);
    this.#prove = proverOf(secret);
  }

  /** Opens the replica. A damaged store is set aside, and its empty replacement counts as a different voter (J5). */
  static async open(dir: string, events: Events): Promise<MetadataLogReplica> {
    const own = metadataLogDirectory(dir);
    finishSettingAside(own);
    try {
      return await MetadataLogReplica.#openAt(own, events);
    } catch (error) {
      if (!isDamage(error)) throw error;
      events.log.warn(
        `the metadata log in ${own} is damaged (${error.message}), and was moved to ${setAside(own)}`,
      );
      await deleteSetAside(own, 1);
      return MetadataLogReplica.#openAt(own, events);
    }
  }

  static async #openAt(dir: string, { log, onFailure }: Events): Promise<MetadataLogReplica> {
    const onDamage = (why: string): void => log.warn(`the metadata log in ${dir}: ${why}. Check the disk`);
    const store = openDiskStore({
      dir,
      durability: 'fsync',
      segmentBytes: SEGMENT_BYTES,
      isReserved: true,
      checkEveryMs: METADATA_LOG_CHECK_MS,
      onDamage,
      onFailure,
    });
    try {
      return new MetadataLogReplica(store, await takeDirectory(store));
    } catch (error) {
      await store.close();
      throw error;
    }
  }

  /** The signed description of this voter for the slave's registration. */
  claimFor(registration: Registration): Registration['voter'] {
    const { store, durable: mark } = this.#voter;
    return { store, mark, proof: this.#prove(voterClaim(store, registration)).toString('base64') };
  }

  hear(question: Question, answer: (reply: VoterReply) => void): void {
    this.#voter.hear(question, answer);
  }

  close(): Promise<void> {
    return this.#store.close();
  }
}
