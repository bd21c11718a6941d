/**
 * Sends the commands of a live migration (a move) to the cluster in batches. The commands are read from the spool, the
 * local copy of the source's dump and replication stream. The spool's reader can wait here for the replies.
 */
import { invariant, unreachable } from '../../common/invariant.ts';
import type { MoveApi } from '../cluster/move-api.ts';
import { ConditionVariable } from '../condition.ts';
import { ApplyError, commandText } from './apply-error.ts';
import type { Batch, PartitionQueues } from './partition-queues.ts';

export interface Sending {
  readonly api: Pick<MoveApi, 'apply'>;
  readonly id: string;
  readonly source: string;
  readonly signal: AbortSignal;
  nowMs(): number;
  /** No batch is sent while this returns true. */
  isHeld(): boolean;
  onReply(): void;
  /**
   * Removes the command that made its batch fail from the queues. Returns false if the move cannot do without the
   * command.
   */
  onRefused(batch: Batch, index: number, error: string): boolean;
  /** Must abort `signal`. */
  onFailure(error: unknown): void;
}

export class BatchSender {
  readonly queues: PartitionQueues;
  readonly #sending: Sending;
  readonly #replies = new ConditionVariable();

  constructor(queues: PartitionQueues, sending: Sending) {
    this.queues = queues;
    this.#sending = sending;
  }

  sendDue(): void {
    const sending = this.#sending;
    while (!sending.signal.aborted && !sending.isHeld()) {
      const batch = this.queues.take(sending.nowMs());
      if (batch === undefined) return;
      this.#send(batch).catch((error: unknown) => sending.onFailure(error));
    }
  }

  /** Resolves when more may be added to the queues. */
  untilRoom(): Promise<void> {
    return this.until(() => !this.queues.isFull);
  }

  /** Resolves when every partition has committed everything that was read from the spool. */
  untilSettled(): Promise<void> {
    return this.until(() => this.queues.isSettled);
  }

  /** Waits for a condition, which is checked after each reply. Throws when the signal aborts. */
  async until(isReached: () => boolean): Promise<void> {
    const { signal } = this.#sending;
    this.sendDue();
    await this.#replies.until(isReached, signal);
    signal.throwIfAborted();
  }

  async #send(batch: Batch): Promise<void> {
    const { api, id, source } = this.#sending;
    const { partition, to } = batch;
    const reply = await api.apply({ id, source, ...batch });
    switch (reply.kind) {
      case 'done':
        this.queues.onAppliedOffset(partition, to);
        break;
      case 'other-offset':
        this.queues.onAppliedOffset(partition, reply.appliedOffset);
        break;
      case 'too-large':
        if (!this.queues.onTooLarge(batch)) this.#leaveOut(batch, 0, reply.error);
        break;
      case 'failed':
        this.#leaveOut(batch, reply.index, reply.error);
        break;
      default:
        return unreachable(reply);
    }
    // Send first, so that the slave has its next batch before the reader continues.
    this.sendDue();
    this.#sending.onReply();
    this.#replies.notify();
  }

  #leaveOut(batch: Batch, index: number, error: string): void {
    if (!this.#sending.onRefused(batch, index, error)) throw refused(batch, index, error);
  }
}

/**
 * The fatal error for a refused command. The source has executed the command, so skipping it would make the data
 * diverge.
 */
function refused({ commands }: Batch, index: number, error: string): ApplyError {
  const command = commands[index];
  invariant(command !== undefined, 'only a command of the batch can fail');
  return new ApplyError(`Piazza refuses ${commandText(command)}: ${error}`);
}
