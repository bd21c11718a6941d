/**
 * The partition of each key of a segment, in a ring. A slave has one index over all its replicas, and a query sees the
 * live docs of the partitions that it was asked for (protocol, Q22).
 */
import { LRUCache } from 'lru-cache';

import type { Key, Partition } from '../../../common/ids.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { FieldIndexes } from '../fields/field-indexes.ts';
import { Column } from '../structures/column.ts';
import type { DocTable } from './doc-table.ts';
import { LiveDocs } from './live-docs.ts';

export type PartitionOf = (name: Key) => Partition;

/** The usual selection is all that the slave owns. Others are asked for while partitions move. */
const SELECTIONS_MAX = 4;

interface Selection {
  readonly isWanted: readonly boolean[];
  readonly live: LiveDocs;
}

interface Docs {
  readonly memory: MemoryAccount;
  readonly docs: DocTable;
  readonly live: LiveDocs;
  readonly fields: FieldIndexes;
}

export class PartitionDocs {
  readonly #partitionOf: PartitionOf;
  readonly #segment: Docs;
  /** By key id. */
  readonly #partitions: Column<Uint32Array>;
  /** The selections that were used last. They are kept up to date. */
  readonly #selections = new LRUCache<string, Selection>({ max: SELECTIONS_MAX });

  constructor(partitionOf: PartitionOf, segment: Docs) {
    this.#partitionOf = partitionOf;
    this.#segment = segment;
    this.#partitions = new Column(Uint32Array, segment.memory);
  }

  /** Must be called for each key, in the order of their ids. */
  addKey(name: Key): void {
    noteProgress();
    this.#partitions.push(this.#partitionOf(name));
  }

  ofKey(keyId: number): Partition {
    return this.#partitions.at(keyId) as Partition; // `addKey` has stored a partition.
  }

  ofDoc(docId: number): Partition {
    return this.ofKey(this.#segment.docs.keyIdOf(docId));
  }

  /** Must be called when a doc becomes live. */
  add(docId: number, length: number): void {
    const partition = this.ofDoc(docId);
    for (const { isWanted, live } of this.#selections.values())
      if (isWanted[partition] === true) live.add(docId, length);
  }

  delete(docId: number, length: number): void {
    for (const { live } of this.#selections.values()) live.delete(docId, length);
  }

  /** The live docs of these partitions. */
  liveIn(partitions: readonly Partition[]): LiveDocs {
    const name = partitions.join();
    const selection = this.#selections.get(name) ?? this.#select(partitions);
    this.#selections.set(name, selection);
    return selection.live;
  }

  #select(partitions: readonly Partition[]): Selection {
    const { docs, fields, live: all } = this.#segment;
    const isWanted = new Array<boolean>(1 + Math.max(0, ...partitions)).fill(false);
    for (const partition of partitions) isWanted[partition] = true;
    const live = new LiveDocs();
    for (let docId = 0; docId < docs.end; docId += 1) {
      noteProgress();
      if (all.has(docId) && isWanted[this.ofDoc(docId)] === true) live.add(docId, fields.lengthOf(docId));
    }
    return { isWanted, live };
  }
}
