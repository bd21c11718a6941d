/**
 * A decoded ("open") collection, which commands change in place. A large one can outlive its request
 * (`kept-collections.ts`), so it reaches pages and settings through whichever request has it now.
 */
import type { Key } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import { scaledToMemory } from '../../common/memory/limits.ts';
import { copyOfPart } from '../../common/util/short-copy.ts';
import { CollectionStorage, type Rules, type StorageContext } from './collection-storage.ts';
import type { Effect, Entry } from './entry.ts';
import type { Pages } from './pages/open-pages.ts';
import type { PageId } from './pages/page.ts';
import type { StoredType } from './stored-type.ts';
import { NEVER } from './time.ts';

/** The memory that decoded collections may keep between requests, all together. */
export const keptBytesMax = (): number => scaledToMemory(64 << 20);

/** The most that a usual page keeps: the whole pool of buffers that it was cut from, and its offsets. */
const PAGE_WEIGHT = Buffer.poolSize + 4_096;

/** A collection with a longer page than this is not kept, so that its huge elements are never copied. */
const PAGE_BYTES_MAX = 64 << 10;

export class OpenCollection implements StorageContext, Pages {
  readonly key: Key;
  readonly storage: CollectionStorage;
  expiresAt = NEVER;
  /** False once the key has been overwritten or deleted. Changes are then no longer written. */
  isCurrent = true;
  /** An upper bound for the memory of the decoded pages. It never shrinks. */
  weight: number;
  /** The key's value when the collection was last read or written; undefined if the key has no entry. */
  #record: Buffer | undefined;
  /** The value of `storage.changes` when the collection was last written. */
  #written = 0;
  #request: StorageContext | undefined;
  /** Whether the collection may outlive its request. */
  readonly #isLasting: boolean;

  /** @throws CommandError if the record is damaged. */
  constructor(key: Key, type: StoredType, found: Entry | undefined, request: Opener) {
    this.key = key;
    this.weight = PAGE_WEIGHT + key.length;
    this.expiresAt = found?.expiresAt ?? NEVER;
    this.#record = found?.value;
    this.#request = request;
    this.#isLasting = request.keepsCollections;
    this.storage = new CollectionStorage(type, found?.value, this);
  }

  /** Whether the decoded pages are exactly those of the last record, and are few enough to be kept. */
  get isResumable(): boolean {
    return this.#record !== undefined && this.storage.isSavedOnPages && this.weight <= keptBytesMax();
  }

  /**
   * Goes on with this collection if the key still has the same record, and returns whether it has. Each change of a
   * page also changes the record (protocol, D1 and D7).
   */
  resume(found: Entry | undefined, request: StorageContext): boolean {
    if (found === undefined || !this.isResumable || this.#record?.equals(found.value) !== true) return false;
    this.expiresAt = found.expiresAt;
    this.isCurrent = true;
    this.#request = request;
    return true;
  }

  /** Lets go of the request's memory, and of the log entry that the record may be a part of. */
  detach(): void {
    this.#request = undefined;
    this.#record &&= copyOfPart(this.#record, 0, this.#record.length);
  }

  get isUnwritten(): boolean {
    return this.#written !== this.storage.changes && this.isCurrent;
  }

  /** Writes the changed pages, and returns the effect on the key, if any. */
  save(): Effect | undefined {
    const { key, storage, expiresAt } = this;
    this.#written = storage.changes;
    const wasThere = this.#record !== undefined;
    const value = storage.save();
    this.#record = storage.exists ? value : undefined;
    if (storage.exists) return { kind: 'put', key, value, isCollection: true, expiresAt };
    return wasThere ? { kind: 'delete', key, isEmptied: true } : undefined;
  }

  get #context(): StorageContext {
    invariant(this.#request !== undefined, 'a collection is used only by a request');
    return this.#request;
  }

  get rules(): Rules {
    return this.#context.rules;
  }

  get pages(): Pages {
    return this;
  }

  notePlanted(roots: readonly PageId[]): void {
    this.#context.notePlanted(roots);
  }

  fresh(): PageId {
    this.weight += PAGE_WEIGHT;
    return this.#context.pages.fresh();
  }

  /** A page may be a part of a large log entry, which a kept collection must not hold on to. */
  read(id: PageId): Buffer {
    const bytes = this.#context.pages.read(id);
    this.weight += PAGE_WEIGHT;
    this.weigh(bytes);
    return this.#isLasting && this.weight <= keptBytesMax() ? copyOfPart(bytes, 0, bytes.length) : bytes;
  }

  write(id: PageId, bytes: Buffer): void {
    this.weigh(bytes);
    this.#context.pages.write(id, bytes);
  }

  delete(id: PageId): void {
    this.#context.pages.delete(id);
  }

  abandon(id: PageId): void {
    this.#context.pages.abandon(id);
  }

  weigh({ length }: Buffer): void {
    if (length > Buffer.poolSize / 2) this.weight += length > PAGE_BYTES_MAX ? Infinity : length;
  }
}

/** The request that opens a collection. */
export interface Opener extends StorageContext {
  readonly keepsCollections: boolean;
}
