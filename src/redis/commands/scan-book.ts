/**
 * The cursors of SCAN. Clients expect a 64-bit number, which is too small for a position between two keys. So a
 * position within a slot gets a number, under which it is remembered:
 *
 *     slot 77, from its start         77
 *     slot 77, after key `k`          77 + 16384 × that number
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

/** The largest number of positions within slots that are remembered. Beyond it the oldest is forgotten. */
const PLACES_MAX = 10_000;

/** The same for the bytes of their keys. */
const BYTES_MAX = 16 << 20;

export const BEGIN_OR_END = '0';

export class ScanBook {
  readonly #places = new Map<number, ScanPosition>();
  #serial: number;
  #bytes = 0;

  /** `start` is a random number from 1 to 2^31, so that two processes do not use the same numbers. */
  constructor(start: number) {
    this.#serial = start;
  }

  recall(cursor: bigint): ScanPosition {
    const slot = Number(cursor % BigInt(SLOTS)) as Slot; // The remainder is a slot.
    return this.#places.get(Number(cursor)) ?? { slot, after: undefined };
  }

  /** The cursor for this place; undefined means that the scan is complete. */
  note(place: ScanPosition | undefined): string {
    if (place === undefined) return BEGIN_OR_END;
    if (place.after === undefined) return `${place.slot}`;
    this.#serial += 1;
    const cursor = this.#serial * SLOTS + place.slot;
    this.#places.set(cursor, place);
    this.#bytes += place.after.length;
    for (const [oldest, { after }] of this.#places) {
      if (this.#places.size <= PLACES_MAX && this.#bytes <= BYTES_MAX) break;
      this.#places.delete(oldest);
      this.#bytes -= after?.length ?? 0;
    }
    return `${cursor}`;
  }
}
