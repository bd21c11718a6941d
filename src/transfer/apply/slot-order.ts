/**
 * Sorts the commands of a dump roughly by slot, in bounded memory, like a disk's elevator scheduler.
 *
 * Tables are sorted by slot, so in dump order nearly every key would dirty a separate page on every replica. Commands
 * are therefore buffered per slot, and released by a cursor that sweeps the slots of all partitions in parallel. The
 * cursor advances in proportion to the bytes added.
 *
 * Invariants
 *   1. The commands of a slot keep their order.
 *   2. The order depends only on what was added, so it is the same at each start.
 *   3. A command is due within one sweep.
 */
import { type Slot, SLOTS } from '../../common/ids.ts';
import { partitionOf } from '../../common/slot.ts';
import type { Part } from '../../redis/commands/part.ts';
import { type PackedCommand, CommandPacker } from '../../redis/frontend/transactions/packed-commands.ts';

/**
 * The bytes added during one sweep. Sorting helps only if a sweep has more keys than a replica writes in one
 * checkpoint. With many partitions even a long sweep does not, so a short sweep is used.
 *
 * A migration saves its progress as a count of commands in sweep order, so these sizes are part of its on-disk format.
 */
export const sweepBytesFor = (partitions: number, sources: number): number =>
  (partitions < 16 ? 64 << 20 : 1 << 20) / sources;

/** The memory overhead of a buffered command, in bytes. */
const COMMAND_BYTES = 80;

/** Commands of one slot. */
export interface SlotRun {
  readonly partition: number;
  readonly commands: readonly PackedCommand[];
}

export class SlotOrder {
  readonly #partitions: number;
  readonly #bytesPerStep: number;
  readonly #packer = new CommandPacker();
  /** The waiting commands, indexed by their slot's place in a sweep. The partitions take turns in a sweep. */
  readonly #waiting = new Array<PackedCommand[] | undefined>(SLOTS).fill(undefined);
  #addedBytes = 0;
  /** How many steps the cursor has made, and how many it should have made. */
  #steps = 0;
  #stepsDue = 0;

  constructor(partitions: number, sweepBytes: number) {
    this.#partitions = partitions;
    this.#bytesPerStep = sweepBytes / SLOTS;
  }

  /** Buffers a command, copying its arguments. */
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

  /** Removes and returns the next run that is due. Call this until it returns undefined before the next `add`. */
  take(): SlotRun | undefined {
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
