/** Undoes the changes of an array that never shrinks. Only the slots that are overwritten are copied. */
import type { Meter } from '../../common/memory/meter.ts';
import { noteProgress } from '../../common/progress.ts';

const SLOT_BYTES = 48;

export class SavedSlots<T> {
  readonly #slots: (T | undefined)[];
  readonly #length: number;
  #before: Map<number, T | undefined> | undefined;

  constructor(slots: (T | undefined)[]) {
    this.#slots = slots;
    this.#length = slots.length;
  }

  /** Must be called before a slot is overwritten. An array that has replaced the saved one is ignored. */
  save(meter: Meter, slots: readonly (T | undefined)[], at: number): void {
    if (slots !== this.#slots || at >= this.#length || this.#before?.has(at) === true) return;
    meter.take(SLOT_BYTES);
    (this.#before ??= new Map()).set(at, slots[at]);
  }

  /** Returns the array, which is again as it was when it was saved. */
  restore(): (T | undefined)[] {
    this.#slots.length = this.#length;
    for (const [at, value] of this.#before ?? []) {
      noteProgress();
      this.#slots[at] = value;
    }
    return this.#slots;
  }
}
