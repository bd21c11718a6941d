/**
 * Detects reordered reports in client-side caching. Each slave (a "source") reports reads and changes in order, but on
 * its own connection. So when a key moves to a new owner, the new owner's report of a change may arrive before the old
 * owner's report of an earlier read.
 */
import type { Key, Slot } from '../../../common/ids.ts';
import { slotOf } from '../../../common/slot.ts';

/**
 * The last reported change in a slot. Time is measured by the number of the latest command (`common/mark.ts`) when a
 * report arrived.
 */
interface LastChange {
  source: string;
  at: number;
  /** The time of the last change from a different source. */
  otherAt: number;
}

export class ReportSources {
  readonly #bySlot = new Map<Slot, LastChange>();

  noteChange(key: Key, source: string, at: number): void {
    const slot = slotOf(key);
    const last = this.#bySlot.get(slot);
    if (last === undefined) return void this.#bySlot.set(slot, { source, at, otherAt: 0 });
    if (last.source !== source) last.otherAt = last.at;
    last.source = source;
    last.at = at;
  }

  /** Whether another source has reported a change in the key's slot since the command with this number came. */
  mayBeOvertaken(key: Key, source: string, number: number): boolean {
    const last = this.#bySlot.get(slotOf(key));
    return last !== undefined && (last.source === source ? last.otherAt : last.at) >= number;
  }
}
