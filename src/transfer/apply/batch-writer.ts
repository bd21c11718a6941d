/**
 * Writes arbitrary commands to the cluster, reusing the queues and batching that apply a replication stream.
 *
 * The queues track progress by position in the stream. Here a position is just a count of commands, and is never used
 * to resume after a restart. The offsets by which partitions detect repeated batches are managed by `MoveApi.write`.
 */
import { setMaxListeners } from 'node:events';

import { invariant } from '../../common/invariant.ts';
import { Deque } from '../../common/util/deque.ts';
import type { Part } from '../../redis/commands/part.ts';
import type { Applied, Batch as SentBatch, MoveApi } from '../cluster/move-api.ts';
import { BatchSender } from './batch-sender.ts';
import { type Batch, limitsFor, PartitionQueues } from './partition-queues.ts';

interface Writing<Origin> {
  readonly api: Pick<MoveApi, 'write' | 'partitions'>;
  readonly id: string;
  readonly source: string;
  /** Throws to end all writing. Otherwise the refused command is left out. */
  onRefused(origin: Origin, error: string, command: Part): void;
}

/** `Origin` is what the caller attaches to each command, to identify the command if it is refused. */
export class BatchWriter<Origin extends object> {
  readonly #writing: Writing<Origin>;
  readonly #queues: PartitionQueues;
  readonly #sender: BatchSender;
  /** The origin of each command, starting with the oldest uncommitted command. */
  readonly #origins = new Deque<Origin>();
  #position = 0;

  constructor(writing: Writing<Origin>) {
    const { api, id, source } = writing;
    const failure = new AbortController();
    // Each caller that waits listens for the failure.
    setMaxListeners(0, failure.signal);
    this.#writing = writing;
    this.#queues = new PartitionQueues(
      new Array<number>(api.partitions).fill(0),
      0,
      limitsFor(api.partitions, 1),
    );
    this.#sender = new BatchSender(this.#queues, {
      api: { apply: (batch) => this.#write(batch) },
      id,
      source,
      signal: failure.signal,
      // The clock only schedules empty batches, which only a replication stream needs.
      nowMs: () => 0,
      isHeld: () => false,
      onReply: () => this.#forgetCommitted(),
      onRefused: (batch, index, error) => this.#leaveOut(batch, index, error),
      onFailure: (error) => failure.abort(error),
    });
  }

  get isFull(): boolean {
    return this.#queues.isFull;
  }

  /** Queues a command. Sending starts with the next `untilRoom` or `untilCommitted`. */
  add(partition: number, command: Part, origin: Origin): void {
    this.#position += 1;
    this.#origins.push(origin);
    this.#queues.add(partition, command);
    this.#queues.endAt(this.#position);
  }

  untilRoom(): Promise<void> {
    return this.#sender.untilRoom();
  }

  /** Resolves when all commands that were added so far are committed. */
  untilCommitted(): Promise<void> {
    const position = this.#position;
    return this.#sender.until(() => this.#queues.committed >= position);
  }

  async #write({ partition, commands }: SentBatch): Promise<Applied> {
    const { api, id, source } = this.#writing;
    const reply = await api.write({ id, source, partition, commands });
    return reply.kind === 'too-large' ? { ...reply, error: `LIMIT ${reply.error}` } : reply;
  }

  #forgetCommitted(): void {
    while (this.#origins.length > this.#position - this.#queues.committed) this.#origins.shift();
  }

  #leaveOut(batch: Batch, index: number, error: string): boolean {
    const forgotten = this.#position - this.#origins.length;
    const origin = this.#origins.at(this.#queues.startOf(batch, index) - forgotten);
    const refused = batch.commands[index];
    invariant(origin !== undefined && refused !== undefined, 'only a command of the batch can fail');
    this.#writing.onRefused(origin, error, refused);
    this.#queues.withdraw(batch, index, (command) => command === refused);
    return true;
  }
}
