/** Reads documents from several tables as if they were one. */
import { isHidden, type Key, type Partition, partition as partitionAt } from '../../../common/ids.ts';
import { partitionOfKey, type Sharding } from '../../../common/slot.ts';
import type { Entry } from '../../../redis/keyspace/entry.ts';

type FindIn = (partition: Partition, key: Key) => Entry | undefined;

/**
 * The key of a page says nothing about its partition. But a document's key is read before its pages, and no document
 * stays open while another is read (`redis/search/document.ts`). So a page is in the table of the last key.
 */
export class RingFinder {
  /** The partition of the document that is being read. */
  partition = partitionAt(0);
  readonly #sharding: Sharding;
  readonly #findIn: FindIn;

  constructor(sharding: Sharding, findIn: FindIn) {
    this.#sharding = sharding;
    this.#findIn = findIn;
  }

  find(key: Key): Entry | undefined {
    if (!isHidden(key)) this.partition = partitionOfKey(key, this.#sharding);
    return this.#findIn(this.partition, key);
  }
}
