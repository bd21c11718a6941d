/**
 * Brings the commands of a dump roughly into the order of their slots, in bounded memory, as an elevator does with requests to a disk.
 *
 * A table is sorted by slot. In the order of a dump, nearly each key would dirty a page of its own at every replica. So commands wait
 * by slot, and a cursor sweeps through the slots of all partitions side by side, as fast as commands are added.
 *
 * Invariants
 *   1. The commands of a slot keep their order.
 *   2. The order depends only on what was added, so it is the same at each start.
 *   3. A command is due within one sweep.
 */
import { type Slot, SLOTS } from '../../common/ids.ts';
import { partitionOf } from '../../common/slot.ts';
import type { Part } from '../../redis/commands/part.ts';
import { type Packed, Packer } from '../../redis/session/transactions/packed-commands.ts';

/**
 * The size of a sweep. With many partitions a checkpoint holds about as many keys as a long sweep, so a long sweep
 * would gain nothing. Applied offsets count commands in sweep order, so changing these sizes changes the spool's
 * format.
 */
export const sweepBytesFor = (partitions: number, sources: number): number =>
  (partitions < 16 ? 64 << 20 : 1 << 20) / sources;

/** What a waiting command takes in memory besides its bytes. */
const COMMAND_BYTES = 80;

/** Commands of one slot. */
export interface Run {
  readonly partition: number;
  readonly commands: readonly Packed[];
}

export class SlotOrder {
  readonly #partitions: number;
  readonly #bytesPerStep: number;
  readonly #packer = new Packer();
  /** The waiting commands, indexed by their slot's place in a sweep. The partitions take turns in a sweep. */
  readonly #waiting = new Array<Packed[] | undefined>(SLOTS).fill(undefined);
  #addedBytes = 0;
  /** How many steps the cursor has made, and how many it should have made. */
  #steps = 0;
  #stepsDue = 0;

  constructor(partitions: number, sweepBytes: number) {
    this.#partitions = partitions;
    this.#bytesPerStep = sweepBytes / SLOTS;
  }

  /** The command's words are copied. */
  add(slot: Slot, part: Part): void {
    const command = this.#packer.pack(part);
    const partitions = this.#partitions;
    const place = (slot % (SLOTS / partitions)) * partitions + partitionOf(slot, partitions);
    (this.#waiting[place] ??= []).push(command);
    this.#addedBytes += command.to - command.from + COMMAND_BYTES;
    this.#stepsDue = Math.floor(this.#addedBytes / this.#bytesPerStep);
  }

  /** Ends the input, which makes all waiting commands due. */
  end(): void {
    this.#stepsDue += SLOTS;
  }

  /** The next run that is due. Take all of them before the next `add`. */
  take(): Run | undefined {
    while (this.#steps < this.#stepsDue) {
      const place = this.#steps % SLOTS;
      const commands = this.#waiting[place];
      this.#steps += 1;
      if (commands === undefined) continue;
      this.#waiting[place] = undefined;
      return { partition: place % this.#partitions, commands };
    }
    return undefined;
  }
}
