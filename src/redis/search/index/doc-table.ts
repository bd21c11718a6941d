/** The docs of a segment, each with its key and weight. */
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Column } from '../structures/column.ts';
import type { ImageReader, ImageWriter } from '../structures/image.ts';
import type { LiveDocs } from './live-docs.ts';

export class DocTable {
  readonly #keyIds: Column<Uint32Array>;
  readonly #weights: Column<Uint32Array>;
  /**
   * Linked lists of each key's docs: the previous doc for each doc, and the last doc for each key. Stored as doc id +
   * 1; 0 means none.
   */
  readonly #earlierDocIds: Column<Uint32Array>;
  readonly #lastDocIds: Column<Uint32Array>;

  constructor(memory: MemoryAccount) {
    this.#keyIds = new Column(Uint32Array, memory);
    this.#weights = new Column(Uint32Array, memory);
    this.#earlierDocIds = new Column(Uint32Array, memory);
    this.#lastDocIds = new Column(Uint32Array, memory);
  }

  /** The number of docs, dead ones included. */
  get end(): number {
    return this.#keyIds.length;
  }

  keyIdOf(docId: number): number {
    return this.#keyIds.at(docId);
  }

  weightOf(docId: number): number {
    return this.#weights.at(docId);
  }

  /** The doc that a key has in a snapshot. */
  docIdAmong(visible: LiveDocs, keyId: number): number | undefined {
    let docId = this.#lastDocIds.at(keyId) - 1;
    while (docId >= 0 && !visible.has(docId)) docId = this.#earlierDocIds.at(docId) - 1;
    return docId < 0 ? undefined : docId;
  }

  push(keyId: number, weight: number): void {
    this.#earlierDocIds.push(this.#lastDocIds.at(keyId));
    this.#lastDocIds.set(keyId, this.end + 1);
    this.#weights.push(weight);
    this.#keyIds.push(keyId);
  }

  save(image: ImageWriter): void {
    for (const column of [this.#keyIds, this.#weights, this.#earlierDocIds]) column.share(image);
    this.#lastDocIds.copy(image);
  }

  load(image: ImageReader): void {
    for (const column of [this.#keyIds, this.#weights, this.#earlierDocIds, this.#lastDocIds])
      column.load(image);
  }
}
