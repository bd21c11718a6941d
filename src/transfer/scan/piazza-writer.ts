/** Writes to a Piazza that is the target of a move. Commands are batched, with one batch in flight per partition. */
import { partitionOfKey } from '../../common/slot.ts';
import { BatchWriter } from '../apply/batch-writer.ts';
import { partOf } from '../apply/dump-passes.ts';
import type { MoveApi } from '../cluster/move-api.ts';
import { type KeyCommand, notStored, type Writer } from './store-destination.ts';

export class PiazzaWriter implements Writer {
  readonly dialect = 'piazza';
  readonly #api: MoveApi;
  readonly #id: string;
  /** The mover bounds how many commands wait here. */
  readonly #batches: BatchWriter<KeyCommand>;

  /**
   * Opens a writer, and shuts out any earlier one. A partition accepts a batch only if it names the partition's current
   * offset for `source`. So an empty batch is sent to change each offset, after which an earlier writer's delayed
   * batches are rejected. Concurrent writers each need their own `source`.
   */
  static async open(api: MoveApi, id: string, source = ''): Promise<PiazzaWriter> {
    const partitions = Array.from({ length: api.partitions }, (_, partition) => partition);
    await Promise.all(partitions.map((partition) => api.write({ id, source, partition, commands: [] })));
    return new PiazzaWriter(api, id, source);
  }

  private constructor(api: MoveApi, id: string, source: string) {
    this.#api = api;
    this.#id = id;
    this.#batches = new BatchWriter({
      api,
      id,
      source,
      onRefused(command, error, { database = 0 }) {
        throw notStored(database, command, error);
      },
    });
  }

  async send(database: number, commands: readonly KeyCommand[]): Promise<void> {
    for (const command of commands) {
      const args = command.args.map((arg) => (typeof arg === 'string' ? Buffer.from(arg) : arg));
      this.#batches.add(partitionOfKey(command.key, this.#api, database), partOf(args, database), command);
    }
    await this.#batches.untilCommitted();
  }

  restoreFunctions(dump: Buffer): Promise<void> {
    return this.#api.changeFunctions(this.#id, ['RESTORE', dump, 'FLUSH']);
  }

  async changeIndex(command: readonly Buffer[]): Promise<string | undefined> {
    await this.#batches.untilCommitted();
    const outcome = await this.#api.write({
      id: this.#id,
      partition: 0,
      commands: [{ args: command, database: 0 }],
    });
    return outcome.kind === 'done' ? undefined : outcome.error;
  }

  /** Nothing to check: a Piazza evicts no keys during a move. */
  check(): Promise<void> {
    return Promise.resolve();
  }
}
