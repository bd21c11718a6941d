/**
 * The cursors of SCAN. Clients expect a 64-bit number, which is too small for a position between two keys. So a
 * position within a slot gets a number, under which it is remembered:
 *
 *     slot 77, from its start         77
 *     slot 77, after key `k`          77 + 16384 × that number
 *
 * The slot's owner remembers the positions, in its `ScanBook`. So a scan may continue at another gateway, or in a
 * script.
 *
 * If a position has been forgotten, or comes from a process that has ended, SCAN goes on from the start of the slot.
 * Some keys are then returned twice, which is allowed, but none is left out. Clients that store cursors in doubles lose
 * nothing.
 */
import { type Key, type Slot, SLOTS } from '../../common/ids.ts';

/** Where to go on: in this slot, after this key, or from the start of the slot if `after` is undefined. */
export interface ScanPosition {
  readonly slot: Slot;
  readonly after: Key | undefined;
}

/** The largest number of positions of one kind that are remembered. Beyond it the oldest is forgotten. */
const PLACES_MAX = 10_000;

/** The maximum total size of the keys in the remembered positions of one kind. */
const BYTES_MAX = 8 << 20;

export const BEGIN_OR_END = 0;

class Places {
  readonly #places = new Map<number, ScanPosition>();
  #bytes = 0;

  get(number: number): ScanPosition | undefined {
    return this.#places.get(number);
  }

  set(number: number, place: ScanPosition): void {
    this.delete(number);
    this.#places.set(number, place);
    this.#bytes += place.after?.length ?? 0;
    while (this.#places.size > PLACES_MAX || this.#bytes > BYTES_MAX) {
      const [oldest = number] = this.#places.keys();
      this.delete(oldest);
    }
  }

  delete(number: number): void {
    this.#bytes -= this.#places.get(number)?.after?.length ?? 0;
    this.#places.delete(number);
  }
}

export const slotOfCursor = (cursor: number): Slot => (cursor % SLOTS) as Slot; // The remainder is a slot.

export class ScanBook {
  /** Where the last RANDOMKEY has stopped, by database and partition (`random-key.ts`). */
  readonly sampled = new Places();
  readonly #open = new Places();
  /**
   * Positions from which a scan has already continued. They are kept separately, so that fast scans do not evict a slow
   * scan's position.
   */
  readonly #used = new Places();
  #serial: number;

  /** `start` is a random number from 1 to 2^31, so that two processes do not use the same numbers. */
  constructor(start: number) {
    this.#serial = start;
  }

  recall(cursor: number): ScanPosition {
    const open = this.#open.get(cursor);
    if (open === undefined) return this.#used.get(cursor) ?? { slot: slotOfCursor(cursor), after: undefined };
    this.#open.delete(cursor);
    this.#used.set(cursor, open);
    return open;
  }

  /** The cursor for this place. */
  note(place: ScanPosition): number {
    if (place.after === undefined) return place.slot;
    this.#serial += 1;
    const cursor = this.#serial * SLOTS + place.slot;
    this.#open.set(cursor, place);
    return cursor;
  }
}
