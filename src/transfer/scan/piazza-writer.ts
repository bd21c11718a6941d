/** Writes into a Piazza that is moving in: in batches, one after the other in each partition. */
import { invariant } from '../../common/invariant.ts';
import { partitionOfKey } from '../../common/slot.ts';
import { addTo } from '../../common/util/add-to.ts';
import { runsOf } from '../../redis/types/restore-commands.ts';
import type { MoveApi } from '../cluster/move-api.ts';
import { type KeyCommand, notStored, type Writer } from './store-destination.ts';

export class PiazzaWriter implements Writer {
  readonly dialect = 'piazza';
  readonly #api: MoveApi;
  readonly #id: string;
  readonly #source: string;
  /** The last batch of each partition. The mover bounds how many wait. */
  readonly #last = new Map<number, Promise<void>>();

  /**
   * Afterwards no batch of an earlier writer can be done, since each partition has a new applied offset. Writers beside it need another
   * `source`.
   */
  static async open(api: MoveApi, id: string, source = ''): Promise<PiazzaWriter> {
    const partitions = Array.from({ length: api.partitions }, (_, partition) => partition);
    await Promise.all(partitions.map((partition) => api.write({ id, source, partition, commands: [] })));
    return new PiazzaWriter(api, id, source);
  }

  private constructor(api: MoveApi, id: string, source: string) {
    this.#api = api;
    this.#id = id;
    this.#source = source;
  }

  async send(database: number, commands: readonly KeyCommand[]): Promise<void> {
    const byPartition = new Map<number, KeyCommand[]>();
    for (const command of commands)
      addTo(byPartition, partitionOfKey(command.key, this.#api.partitions), command);
    await Promise.all(
      Array.from(byPartition, ([partition, own]) => {
        const before = this.#last.get(partition) ?? Promise.resolve();
        const sent = before.then(() => this.#sendInRuns(database, partition, own));
        this.#last.set(partition, sent);
        return sent;
      }),
    );
  }

  restoreFunctions(dump: Buffer): Promise<void> {
    return this.#api.changeFunctions(this.#id, ['RESTORE', dump, 'FLUSH']);
  }

  /** It evicts nothing during a move. */
  check(): Promise<void> {
    return Promise.resolve();
  }

  async #sendInRuns(database: number, partition: number, commands: readonly KeyCommand[]): Promise<void> {
    let from = 0;
    for (const { length } of runsOf(commands.map(({ words }) => words))) {
      await this.#sendBatch(database, partition, commands.slice(from, from + length));
      from += length;
    }
  }

  async #sendBatch(database: number, partition: number, commands: readonly KeyCommand[]): Promise<void> {
    const batch = commands.map(({ words }) => ({ database, words }));
    const written = await this.#api.write({
      id: this.#id,
      source: this.#source,
      partition,
      commands: batch,
    });
    if (written.kind === 'done') return;
    const culprit = commands[written.kind === 'failed' ? written.index : 0];
    invariant(culprit, 'a batch fails at one of its commands');
    if (written.kind === 'failed') throw notStored(database, culprit, written.error);
    if (commands.length === 1) throw notStored(database, culprit, `LIMIT ${written.error}`);
    const half = Math.ceil(commands.length / 2);
    await this.#sendBatch(database, partition, commands.slice(0, half));
    await this.#sendBatch(database, partition, commands.slice(half));
  }
}
