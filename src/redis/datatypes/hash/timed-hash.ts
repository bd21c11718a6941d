/**
 * A hash whose fields may expire, as commands see it. An expired field stays stored until the background expiry sweep
 * removes it.
 *
 * Invariants
 *   1. Every command treats an expired field as absent (protocol, H1).
 *   2. The latest expiry time that a command treated as past is reported to the command's caller (`noteLapse`).
 *   3. Deleting the last live field also removes all expired fields, so that the hash becomes empty.
 */
import type { Data } from '../../keyspace/data.ts';
import type { CollectionStorage } from '../../keyspace/collection-storage.ts';
import { PackedElements } from '../../keyspace/packed.ts';
import type { Items, Part, Scan } from '../../keyspace/pages/items.ts';
import { treesOf } from '../../keyspace/pages/large.ts';
import { isPast, NEVER } from '../../keyspace/time.ts';
import type { Field, Hash } from './hash.ts';
import { ItemsWithout } from './items-without.ts';
import { type StoredTimes, storedTimesOf } from './stored-times.ts';
import { timedHashType } from './type.ts';

/**
 * The cost of removing a field, in units of one key deletion. A removal changes three B+ tree pages. A field is
 * "scattered", and costs more, if it shares none of these pages with the other removed fields.
 */
const FIELD_COST = 2;
const SCATTERED_FIELD_COST = 8;

/** The number of bytes in a field and its value that add 1 to the cost. */
const COST_BYTES = 512;

/** Wraps a hash in a `TimedHash`, but only if it has expiry times. */
export const withTimes = (hash: Hash, data: Data): Hash | TimedHash =>
  hash.storage.type === timedHashType ? new TimedHash(hash, data) : hash;

export class TimedHash {
  /** The number of expired fields that were removed or replaced through this object. */
  expired = 0;
  /** The names of those fields, except for the ones that were removed with the last live field. */
  readonly expiredNames: Buffer[] = [];
  readonly #stored: Hash;
  readonly #storage: CollectionStorage;
  readonly #data: Pick<Data, 'expiredUpTo' | 'replyPart' | 'noteLapse'>;

  /** `stored` may be a hash that has no expiry times yet. */
  constructor(stored: Hash, data: Data) {
    this.#stored = stored;
    this.#storage = stored.storage;
    this.#data = data;
  }

  get size(): number {
    const { count, latest } = this.#times.dueAt(this.#data.expiredUpTo);
    if (count > 0) this.#data.noteLapse(latest);
    return this.#stored.size - count;
  }

  get fields(): Items<Field> {
    const { fields } = this.#stored;
    if (this.size === fields.length) return fields;
    const { expiredUpTo, replyPart } = this.#data;
    const skipped = replyPart?.skipped ?? this.#times.placesDueAt(expiredUpTo);
    if (replyPart !== undefined) replyPart.skipped = skipped;
    return new ItemsWithout(fields, skipped);
  }

  part(scan: Scan): Part<Field> {
    const { next, items } = this.#stored.part(scan);
    return { next, items: items.filter(([field]) => !this.#isPast(this.#times.timeOf(field))) };
  }

  get(field: Buffer): Buffer | undefined {
    const value = this.#stored.get(field);
    return value === undefined || this.#isPast(this.#times.timeOf(field)) ? undefined : value;
  }

  /** A field's expiry time: NEVER if it has none, and undefined if the field does not exist. */
  timeOf(field: Buffer): number | undefined {
    if (this.#stored.get(field) === undefined) return undefined;
    const time = this.#times.timeOf(field);
    return this.#isPast(time) ? undefined : time;
  }

  /**
   * Sets a field and its expiry time, which must be in the future. Without `time`, any earlier expiry time is removed.
   */
  set(field: Buffer, value: Buffer, time = NEVER): void {
    if (this.#isPast(this.#times.timeOf(field))) this.noteExpired(field);
    this.#stored.set(field, value);
    this.setTime(field, time);
  }

  noteExpired(field: Buffer): void {
    this.expired += 1;
    // The name may be a part of the stored record, which changes.
    this.expiredNames.push(Buffer.from(field));
  }

  /** Sets a field, and keeps its expiry time. */
  update(field: Buffer, value: Buffer): void {
    this.set(field, value, this.timeOf(field));
  }

  /** Sets the expiry time of an existing field. */
  setTime(field: Buffer, time: number): void {
    if (time !== NEVER) this.#storage.addTimes(timedHashType);
    this.#times.put(field, time);
    this.#storage.noteChange(field.length);
  }

  /** Returns whether the field was there. */
  delete(field: Buffer): boolean {
    if (this.timeOf(field) === undefined) return false;
    this.#remove(field);
    if (this.#stored.size > 0 && this.size === 0) this.#clear();
    return true;
  }

  /** Removes expired fields until their cost reaches `budget`. Returns the cost. */
  removeExpired(budget: number): number {
    let cost = 0;
    while (cost < budget) {
      const { fields, areScattered } = this.#times.fieldsDueAt(
        this.#data.expiredUpTo,
        Math.ceil((budget - cost) / FIELD_COST),
      );
      if (fields.length === 0) break;
      // Each further search reads different pages, which costs extra.
      if (cost > 0) cost += SCATTERED_FIELD_COST;
      for (const field of fields) {
        const bytes = field.length + (this.#stored.get(field)?.length ?? 0);
        cost += (areScattered ? SCATTERED_FIELD_COST : FIELD_COST) + Math.floor(bytes / COST_BYTES);
        this.noteExpired(field);
        this.#remove(field);
        if (cost >= budget) break;
      }
    }
    return cost;
  }

  /** The result is not cached, because any access may convert the hash from a single record to B+ tree pages. */
  get #times(): StoredTimes {
    return storedTimesOf(this.#storage);
  }

  #isPast(time: number): boolean {
    if (!isPast(time, this.#data.expiredUpTo)) return false;
    this.#data.noteLapse(time);
    return true;
  }

  #remove(field: Buffer): void {
    this.#times.put(field, NEVER);
    this.#stored.delete(field);
  }

  #clear(): void {
    const { form, size } = this.#storage;
    this.expired += size;
    if (form instanceof PackedElements) form.cut(0, size);
    else for (const tree of treesOf(form)) tree.cut(0, tree.size);
  }
}
