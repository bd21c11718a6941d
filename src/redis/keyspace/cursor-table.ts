/**
 * SCAN cursors. Clients expect a 64-bit number, which is too small to encode a key. So the server remembers each
 * position within a slot under a serial number, and the cursor encodes that number:
 *
 *     slot 77, from its start         77
 *     slot 77, after key `k`          77 + 16384 × that number
 *
 * The slot's owner remembers the positions, in its `CursorTable`. So a scan may continue at another gateway, or in a
 * script.
 *
 * If a position was evicted, or its process has ended, SCAN restarts at the beginning of the slot. Some keys are then
 * returned twice, which is allowed, but none is missed. Cursors are small enough for a double to hold exactly.
 */
import { type Key, type Slot, SLOTS } from '../../common/ids.ts';

/** Where to go on: in this slot, after this key, or from the start of the slot if `after` is undefined. */
export interface ScanPosition {
  readonly slot: Slot;
  readonly after: Key | undefined;
}

/** The maximum number of positions in each `Places` map. Beyond it, the oldest is evicted. */
const PLACES_MAX = 10_000;

/** The maximum total size of the keys in each `Places` map. */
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

export class CursorTable {
  /** Where the last RANDOMKEY has stopped, by database and partition (`commands/random-key.ts`). */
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

  /** Remembers a position, and returns its cursor. */
  note(place: ScanPosition): number {
    if (place.after === undefined) return place.slot;
    this.#serial += 1;
    const cursor = this.#serial * SLOTS + place.slot;
    this.#open.set(cursor, place);
    return cursor;
  }
}
