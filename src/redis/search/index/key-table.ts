/** The keys of a segment, each with its live doc, and the queue of those that are stale. A key's id never changes. */
import type { Key } from '../../../common/ids.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Deque } from '../../../common/util/deque.ts';
import { Column } from '../structures/column.ts';
import type { ImageReader, ImageWriter } from '../structures/image.ts';
import { Dictionary } from '../structures/dictionary.ts';

const STALE_BYTES = 16;

/** What an index has of a key's current version. */
export interface KeyState {
  readonly docId: number | undefined;
  /** The digest of the doc's values, or 0 without a doc. */
  readonly digest: number;
  /** The key's share of the segment's live weight. It is 0 for a key that does not exist. */
  readonly weight: number;
}

export class KeyTable {
  readonly names: Dictionary;
  readonly #memory: MemoryAccount;
  /** By key id: its `KeyState`, with the doc id + 1, and the number of times that the key is in `#stale`. */
  readonly #docIds: Column<Uint32Array>;
  readonly #digests: Column<Float64Array>;
  readonly #weights: Column<Uint32Array>;
  readonly #marks: Column<Uint32Array>;
  /** 1 for a key whose document has counted as an indexing failure. */
  readonly #failures: Column<Uint8Array>;
  readonly #stale = new Deque<number>();

  constructor(memory: MemoryAccount) {
    this.#memory = memory;
    this.names = new Dictionary(memory);
    this.#docIds = new Column(Uint32Array, memory);
    this.#digests = new Column(Float64Array, memory);
    this.#weights = new Column(Uint32Array, memory);
    this.#marks = new Column(Uint32Array, memory);
    this.#failures = new Column(Uint8Array, memory);
  }

  get size(): number {
    return this.names.size;
  }

  get staleCount(): number {
    return this.#stale.length;
  }

  /** In the order of their writes. */
  get staleIds(): Iterable<number> {
    return this.#stale;
  }

  nameOf(id: number): Key {
    return this.names.textOf(id) as Key; // The dictionary contains nothing but key names.
  }

  docIdOf(id: number): number | undefined {
    return this.#docIds.at(id) === 0 ? undefined : this.#docIds.at(id) - 1;
  }

  digestOf(id: number): number {
    return this.#digests.at(id);
  }

  weightOf(id: number): number {
    return this.#weights.at(id);
  }

  isStale(id: number): boolean {
    return this.#marks.at(id) > 0;
  }

  set(id: number, { docId, digest, weight }: KeyState): void {
    this.#docIds.set(id, docId === undefined ? 0 : docId + 1);
    if (digest !== this.digestOf(id)) this.#digests.set(id, digest);
    this.#weights.set(id, weight);
  }

  noteFailure(id: number, hasFailed: boolean): void {
    if (this.#failures.at(id) !== Number(hasFailed)) this.#failures.set(id, Number(hasFailed));
  }

  mark(id: number): void {
    this.#memory.take(STALE_BYTES);
    this.#marks.set(id, this.#marks.at(id) + 1);
    this.#stale.push(id);
  }

  /** Dequeues the oldest mark. Returns its key, unless that is queued again further back. */
  takeStale(): number | undefined {
    const id = this.#stale.shift();
    if (id === undefined) return undefined;
    this.#memory.release(STALE_BYTES);
    this.#marks.set(id, this.#marks.at(id) - 1);
    return this.isStale(id) ? undefined : id;
  }

  save(image: ImageWriter): void {
    this.names.save(image);
    for (const column of [this.#docIds, this.#digests, this.#weights, this.#failures]) column.copy(image);
    image.list([...this.#stale], (id) => image.number(id));
  }

  /** Documents that have failed are read again, as in a build: they are counted, and may fit this server. */
  load(image: ImageReader): void {
    this.names.load(image);
    for (const column of [this.#docIds, this.#digests, this.#weights, this.#failures]) column.load(image);
    const { values } = this.#failures;
    for (let id = values.indexOf(1); id >= 0; id = values.indexOf(1, id + 1)) this.mark(id);
    image.list(() => this.mark(image.number()));
  }
}
