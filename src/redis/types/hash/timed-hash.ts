/**
 * A hash whose fields may expire, as commands see it. A field that has expired stays stored until the sweep comes to it.
 *
 * Invariants
 *   1. A field whose time has come is absent for every command (protocol, H1).
 *   2. Whoever runs the command hears of the latest time that was taken for past.
 *   3. It never holds only fields that have expired: the last other one takes them along.
 */
import type { Data } from '../../keyspace/data.ts';
import type { Held } from '../../keyspace/held.ts';
import { Packed } from '../../keyspace/packed.ts';
import type { Items, Part, Scan } from '../../keyspace/pages/items.ts';
import { treesOf } from '../../keyspace/pages/large.ts';
import { isPast, NEVER } from '../../keyspace/time.ts';
import type { Field, Hash } from './hash.ts';
import { ItemsWithout } from './items-without.ts';
import { type StoredTimes, storedTimesOf } from './stored-times.ts';
import { timedHashType } from './type.ts';

/** What it costs to remove a field, counted in keys; and one that shares none of its three pages with the others. */
const FIELD_COST = 2;
const SCATTERED_FIELD_COST = 8;

/** So many bytes of a field cost as much as a key. */
const COST_BYTES = 512;

/** A hash without times needs none of this. */
export const withTimes = (hash: Hash, data: Data): Hash | TimedHash =>
  hash.held.type === timedHashType ? new TimedHash(hash, data) : hash;

export class TimedHash {
  /** How many fields that had expired it has removed or replaced. */
  expired = 0;
  readonly #stored: Hash;
  readonly #held: Held;
  readonly #data: Pick<Data, 'expiredUpTo' | 'answerPart' | 'noteLapse'>;

  /** The hash need not have times yet. */
  constructor(stored: Hash, data: Data) {
    this.#stored = stored;
    this.#held = stored.held;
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
    const { expiredUpTo, answerPart } = this.#data;
    const skipped = answerPart?.skipped ?? this.#times.placesDueAt(expiredUpTo);
    if (answerPart !== undefined) answerPart.skipped = skipped;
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

  /** NEVER if it has no time; undefined if there is no such field. */
  timeOf(field: Buffer): number | undefined {
    if (this.#stored.get(field) === undefined) return undefined;
    const time = this.#times.timeOf(field);
    return this.#isPast(time) ? undefined : time;
  }

  /** Without a time it loses the one that it had. A time must not have come yet. */
  set(field: Buffer, value: Buffer, time = NEVER): void {
    if (this.#isPast(this.#times.timeOf(field))) this.expired += 1;
    this.#stored.set(field, value);
    this.setTime(field, time);
  }

  /** The same, but it keeps its time. */
  update(field: Buffer, value: Buffer): void {
    this.set(field, value, this.timeOf(field));
  }

  /** Of a field that is there. */
  setTime(field: Buffer, time: number): void {
    if (time !== NEVER) this.#held.addTimes(timedHashType);
    this.#times.put(field, time);
    this.#held.noteChange(field.length);
  }

  /** Returns whether the field was there. */
  delete(field: Buffer): boolean {
    if (this.timeOf(field) === undefined) return false;
    this.#remove(field);
    if (this.#stored.size > 0 && this.size === 0) this.#clear();
    return true;
  }

  /** Removes fields that have expired, until they cost so much. Returns what they cost. */
  removeExpired(budget: number): number {
    let cost = 0;
    while (cost < budget) {
      const { fields, areScattered } = this.#times.fieldsDueAt(
        this.#data.expiredUpTo,
        Math.ceil((budget - cost) / FIELD_COST),
      );
      if (fields.length === 0) break;
      // Each search leads to other pages.
      if (cost > 0) cost += SCATTERED_FIELD_COST;
      for (const field of fields) {
        const bytes = field.length + (this.#stored.get(field)?.length ?? 0);
        cost += (areScattered ? SCATTERED_FIELD_COST : FIELD_COST) + Math.floor(bytes / COST_BYTES);
        this.#remove(field);
        this.expired += 1;
        if (cost >= budget) break;
      }
    }
    return cost;
  }

  /** Any use may move the hash to pages, so this is not kept. */
  get #times(): StoredTimes {
    return storedTimesOf(this.#held);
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
    const { form, size } = this.#held;
    this.expired += size;
    if (form instanceof Packed) form.cut(0, size);
    else for (const tree of treesOf(form)) tree.cut(0, tree.size);
  }
}
