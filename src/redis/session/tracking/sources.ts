/**
 * Each slave reports in order, but on a link of its own. So when a key gets another owner, the new one's report of a change may
 * overtake the old one's report of a read. This file notices where that may have happened.
 */
import type { Key, Slot } from '../../../common/ids.ts';
import { slotOf } from '../../../common/slot.ts';

/** Times are the numbers of commands (`common/mark.ts`): that of the latest when the report came. */
interface LastChange {
  source: string;
  at: number;
  /** Of the last one from another source. */
  otherAt: number;
}

export class Sources {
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
