/**
 * Per-partition queues of the commands that were read from a source but are not committed yet, and their batching.
 *
 * The source is a Redis that is being migrated. Its dump and replication stream are buffered on disk, in the spool. A
 * position is a place in that input (`positions.ts`).
 *
 *     add, add, endAt(position) ─► a queue for each partition ─► take ─► a batch ─► onAppliedOffset
 *
 * A command stays queued until its partition's applied offset (the position committed there) reaches the command's end.
 * So it does not matter what advanced the offset: this batch, an attempt whose reply was lost, or a delayed batch from
 * before a restart.
 *
 * Invariants (protocol T5)
 *   1. A queue has its partition's commands that end after its applied offset, up to the position that was read,
 *      unless they are withdrawn.
 *   2. A batch has all commands of its partition between `from` and `to`. The commands of one MULTI share an end
 *      position, so they are never split.
 *   3. A partition has at most one batch in flight.
 */
import { invariant } from '../../common/invariant.ts';
import { Deque } from '../../common/util/deque.ts';
import type { Part } from '../../redis/commands/part.ts';
import { type PackedCommand, CommandPacker } from '../../redis/frontend/transactions/packed-commands.ts';
import { ApplyError } from './apply-error.ts';
import { offsetAt } from './positions.ts';

export interface Batch {
  readonly partition: number;
  readonly from: number;
  readonly to: number;
  readonly commands: readonly PackedCommand[];
}

export interface QueueLimits {
  /**
   * The limits of a batch, which only a single command or transaction may exceed. A slave runs a batch in one go, while
   * other requests wait.
   */
  readonly commandsMax: number;
  /** Weighted bytes: see `weightOf`. */
  readonly bytesMax: number;
  /** The maximum number of batches in flight. The other partitions accumulate larger batches meanwhile. */
  readonly batchesMax: number;
  /**
   * The memory limit for everything read since the oldest uncommitted command. Commands share buffers, so even
   * committed ones may stay in memory.
   */
  readonly windowBytes: number;
}

/** The memory overhead of a queued command, in bytes. */
const COMMAND_BYTES = 160;

/**
 * How long an idle partition waits before an empty batch advances its applied offset, multiplied by the number of
 * partitions. Empty batches cost a write, too.
 */
const IDLE_MS_PER_PARTITION = 4;

/** Twice the size that a slave accepts in one write. */
const TRANSACTION_BYTES_MAX = 512 << 20;

const MIB = 1 << 20;
const WINDOW_BYTES_MAX = 32 << 20;

/**
 * Fewer partitions get a smaller window: they need less read-ahead, and short-lived objects are cheaper to
 * garbage-collect.
 */
export const limitsFor = (partitions: number, sources: number): QueueLimits => ({
  commandsMax: 1_000,
  bytesMax: MIB,
  batchesMax: Math.ceil(32 / sources),
  windowBytes: Math.max(3 * MIB, Math.min(partitions * MIB, WINDOW_BYTES_MAX / sources)),
});

/**
 * The estimated cost of a command. A slave takes far longer to store a megabyte of collection elements than a megabyte
 * of strings.
 */
const weightOf = ({ spec }: Part, bytes: number): number => (spec.name === 'set' ? bytes : 8 * bytes);

interface Queued {
  readonly partition: number;
  readonly command: PackedCommand;
  readonly weight: number;
  /** The values of `#position` and `#taken` before this command was added. */
  readonly start: number;
  readonly takenBefore: number;
  end: number;
}

interface Queue {
  readonly partition: number;
  readonly commands: Deque<Queued>;
  appliedOffset: number;
  isBusy: boolean;
  sentAtMs: number;
  /** The current batch size limit: halved when a batch was too large, and then raised slowly. */
  commandsMax: number;
}

export class PartitionQueues {
  readonly #limits: QueueLimits;
  readonly #queues: readonly Queue[];
  readonly #packer = new CommandPacker();
  /** The commands whose end position is not known yet. */
  #open: Queued[] = [];
  #oldest: Queued | undefined;
  #position: number;
  /** The total memory of all commands ever added. */
  #taken = 0;
  #busy = 0;

  /** `position`: where reading begins. No applied offset is below it. */
  constructor(appliedOffsets: readonly number[], position: number, limits: QueueLimits) {
    this.#limits = limits;
    this.#position = position;
    this.#queues = appliedOffsets.map((appliedOffset, partition) => {
      if (appliedOffset < position) throw lost(partition);
      const { commandsMax } = limits;
      return {
        partition,
        commands: new Deque(),
        appliedOffset,
        isBusy: false,
        sentAtMs: -Infinity,
        commandsMax,
      };
    });
  }

  get partitions(): number {
    return this.#queues.length;
  }

  /** Every command that ends at or before this position is committed. */
  get committed(): number {
    return this.#oldest?.start ?? this.#position;
  }

  get appliedOffsetMin(): number {
    return this.#queues.reduce((least, { appliedOffset }) => Math.min(least, appliedOffset), Infinity);
  }

  get appliedOffsetMax(): number {
    return this.#queues.reduce((most, { appliedOffset }) => Math.max(most, appliedOffset), 0);
  }

  /** Whether nothing more should be read for now. */
  get isFull(): boolean {
    return this.#oldest !== undefined && this.#taken - this.#oldest.takenBefore >= this.#limits.windowBytes;
  }

  /** Whether all applied offsets have reached what was read. */
  get isSettled(): boolean {
    return this.appliedOffsetMin >= this.#position;
  }

  /** Adds a command. Its arguments are copied, unless it is already `PackedCommand`. */
  add(partition: number, part: Part): void {
    const command = this.#packer.pack(part);
    const bytes = command.to - command.from;
    const weight = weightOf(part, bytes);
    this.#open.push({ partition, command, weight, start: this.#position, takenBefore: this.#taken, end: 0 });
    this.#taken += bytes + COMMAND_BYTES;
    if (this.#taken - (this.#open[0]?.takenBefore ?? 0) > TRANSACTION_BYTES_MAX)
      throw new ApplyError(`a transaction has more than ${TRANSACTION_BYTES_MAX / MIB} MiB`);
  }

  /** Records that the spool was read up to `position`, where all commands added since the last call end. */
  endAt(position: number): void {
    invariant(position >= this.#position, 'positions only grow');
    this.#position = position;
    for (const queued of this.#open) {
      const queue = this.#queueOf(queued.partition);
      if (queue.appliedOffset >= position) continue;
      queued.end = position;
      queue.commands.push(queued);
      this.#oldest ??= queued;
    }
    this.#open = [];
  }

  /** The next batch that is due. The oldest commands go first, since `windowBytes` is counted from them. */
  take(nowMs: number): Batch | undefined {
    if (this.#busy >= this.#limits.batchesMax) return undefined;
    const queue = this.#longestWaiting(false) ?? this.#idleAndDue(nowMs);
    if (queue === undefined) return undefined;
    queue.isBusy = true;
    queue.sentAtMs = nowMs;
    this.#busy += 1;
    return this.#batchOf(queue);
  }

  /** Handles the reply to a batch, which carries the partition's new applied offset. */
  onAppliedOffset(partition: number, appliedOffset: number): void {
    const queue = this.#queueOf(partition);
    invariant(queue.isBusy, 'only a batch is answered');
    if (appliedOffset <= queue.appliedOffset) throw lost(partition);
    queue.isBusy = false;
    queue.appliedOffset = appliedOffset;
    queue.commandsMax = Math.min(this.#limits.commandsMax, queue.commandsMax + 1 + (queue.commandsMax >> 3));
    this.#busy -= 1;
    while ((queue.commands.at(0)?.end ?? Infinity) <= appliedOffset) queue.commands.shift();
    if (this.#oldest?.partition === partition) this.#oldest = this.#longestWaiting(true)?.commands.at(0);
  }

  /**
   * Halves the batch size after a batch was rejected as too slow or too large. Returns false if the batch cannot be
   * split.
   */
  onTooLarge({ partition, commands }: Batch): boolean {
    const queue = this.#queueOf(partition);
    if (queue.commands.at(0)?.end === queue.commands.at(Math.max(0, commands.length - 1))?.end) return false;
    queue.isBusy = false;
    queue.commandsMax = commands.length >> 1;
    this.#busy -= 1;
    return true;
  }

  /** The start position of a command in an in-flight batch, or of the command's transaction. */
  startOf({ partition }: Batch, index: number): number {
    return this.#queueOf(partition).commands.at(index)?.start ?? 0;
  }

  /**
   * Handles a rejected batch. Calls `isLeftOut` for the partition's commands from `index` on, in order, and drops those
   * for which it returns true.
   */
  withdraw({ partition }: Batch, index: number, isLeftOut: (command: PackedCommand) => boolean): void {
    const queue = this.#queueOf(partition);
    const rest = [...queue.commands].slice(index);
    queue.commands.truncate(index);
    for (const queued of rest) if (!isLeftOut(queued.command)) queue.commands.push(queued);
    this.#open = this.#open.filter((queued) => queued.partition !== partition || !isLeftOut(queued.command));
    queue.isBusy = false;
    this.#busy -= 1;
    this.#oldest = this.#longestWaiting(true)?.commands.at(0);
  }

  /**
   * Whether the partition's applied offset has reached `position`, which must have been read. If not, a batch becomes
   * due at once, even an empty one.
   */
  advanceTo(partition: number, position: number): boolean {
    const queue = this.#queueOf(partition);
    if (queue.appliedOffset < position) queue.sentAtMs = -Infinity;
    return queue.appliedOffset >= position;
  }

  #longestWaiting(mayBeBusy: boolean): Queue | undefined {
    let found: Queue | undefined;
    let least = Infinity;
    for (const queue of this.#queues) {
      const age = queue.isBusy && !mayBeBusy ? Infinity : (queue.commands.at(0)?.takenBefore ?? Infinity);
      if (age < least) {
        found = queue;
        least = age;
      }
    }
    return found;
  }

  /**
   * Finds an idle queue whose applied offset lags, and so keeps old spool data from being deleted. A lag within the
   * dump is harmless, since the dump is only deleted as a whole.
   */
  #idleAndDue(nowMs: number): Queue | undefined {
    if (offsetAt(this.#position) === undefined) return undefined;
    const latestMs = nowMs - IDLE_MS_PER_PARTITION * this.#queues.length;
    return this.#queues.find(
      (one) => !one.isBusy && one.appliedOffset < this.#position && one.sentAtMs <= latestMs,
    );
  }

  #batchOf({ partition, appliedOffset: from, commands: queued, commandsMax }: Queue): Batch {
    const { bytesMax } = this.#limits;
    const commands: PackedCommand[] = [];
    let bytes = 0;
    // The number of commands that end at or before `to`.
    let whole = 0;
    let to = from;
    for (let next = queued.at(0); next !== undefined; next = queued.at(commands.length)) {
      commands.push(next.command);
      bytes += next.weight;
      if (whole > 0 && (commands.length > commandsMax || bytes > bytesMax))
        return { partition, from, to, commands: commands.slice(0, whole) };
      if (queued.at(commands.length)?.end !== next.end) {
        whole = commands.length;
        to = next.end;
      }
    }
    return { partition, from, to: this.#position, commands };
  }

  #queueOf(partition: number): Queue {
    const queue = this.#queues[partition];
    invariant(queue !== undefined, 'each partition has a queue');
    return queue;
  }
}

const lost = (partition: number): ApplyError =>
  new ApplyError(`partition ${partition} has lost what was copied to it: give up this move, and begin anew`);
