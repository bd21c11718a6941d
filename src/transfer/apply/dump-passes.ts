/**
 * The two passes over the dump that a source has sent: the first validates it without writing, and the second copies
 * it.
 */
import { key } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import { type Sharding, slotOfKey } from '../../common/slot.ts';
import { commandOf } from '../../redis/commands/registry.ts';
import type { Part } from '../../redis/commands/part.ts';
import { TYPE_NAME as VECTOR_SET } from '../../redis/datatypes/vector-set/layout.ts';
import { DumpError } from '../../redis/rdb/dump-error.ts';
import type { DumpReader, DumpRecord } from '../../redis/dumps/reader.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { DumpedLibraries } from '../cluster/dumped-libraries.ts';
import { BAD_LIBRARY, type Kind, misfitOf, UnsupportedData, MISSING } from '../unsupported-data.ts';
import type { Args } from '../../client/args.ts';
import type { IsSkipped } from '../skipped-keys.ts';
import { ApplyError } from './apply-error.ts';
import { offsetAt } from './positions.ts';
import { SlotOrder } from './slot-order.ts';
import type { BatchSender } from './batch-sender.ts';
import { commandsOf } from './record-commands.ts';
import type { SpoolReader } from './spool-reader.ts';
import { vectorSetRefusal } from './vector-sets.ts';
import type { CatalogItem } from '../../redis/dumps/indexes/catalog-item.ts';
import { withoutSkipped, obstacleIn } from '../indexes/compatibility.ts';

export interface DumpDeps extends Sharding {
  readonly spool: SpoolReader;
  readonly signal: AbortSignal;
  readonly isSkipped: IsSkipped;
  /** Undefined if this dump's search indexes are ignored, because they are copied from another source server. */
  readonly isIndexSkipped: IsSkipped | undefined;
  /** The number of databases in the cluster. */
  readonly databases: number;
  readonly sweepBytes: number;
  readonly splitsHeavy: boolean;
}

const isLibrary = ({ type }: DumpRecord): boolean => type === 'function library';

export class DumpPass {
  readonly counts = { dumpBytes: 0, keys: 0, skipped: 0 };
  readonly #deps: DumpDeps;
  readonly #reader: DumpReader;
  readonly #libraries = new DumpedLibraries();
  readonly #unsupported = new UnsupportedData();

  constructor(deps: DumpDeps, reader: DumpReader) {
    this.#reader = reader;
    this.#deps = deps;
  }

  /**
   * Returns an error if Piazza cannot hold everything in the dump.
   *
   * @throws ApplyError if the dump is damaged, or has a vector set.
   */
  async check(): Promise<ApplyError | undefined> {
    await this.#read((records) => {
      for (const record of records)
        if (
          record.goesOn !== true &&
          this.#isWanted(record) &&
          this.#fits(record) &&
          record.type === VECTOR_SET
        )
          throw new ApplyError(vectorSetRefusal(record.key));
    });
    if (this.#unsupported.count > 0) return this.#unfit();
    const obstacle = obstacleIn(this.#catalog);
    return obstacle === undefined ? undefined : new ApplyError(obstacle);
  }

  /** Queues the whole dump. Resolves with the database that is selected when the replication stream begins. */
  async copy(sender: BatchSender, load: (library: Buffer) => Promise<void>): Promise<number> {
    const { queues } = sender;
    // If an earlier run has begun to apply the replication stream, do not reload the dump's function libraries: the
    // stream may have replaced them.
    const hasLibraries = offsetAt(queues.appliedOffsetMax) !== undefined;
    const order = new SlotOrder(queues.partitions, this.#deps.sweepBytes);
    let position = 0;
    /** Queues the commands that are due. Returns false if the queues filled up first. */
    const queueDue = (): boolean => {
      while (!queues.isFull) {
        const run = order.take();
        if (run === undefined) return true;
        for (const command of run.commands) {
          queues.add(run.partition, command);
          position += 1;
          queues.endAt(position);
        }
      }
      return false;
    };
    await this.#read(async (records) => {
      for (const record of records) {
        if (!this.#isWanted(record)) continue;
        if (!this.#fits(record)) throw this.#unfit();
        if (!isLibrary(record)) addCommands(order, record, this.#deps);
        else if (!hasLibraries) await load(record.value ?? EMPTY);
        while (!queueDue()) await sender.untilRoom();
      }
      sender.sendDue();
    });
    order.end();
    while (!queueDue()) await sender.untilRoom();
    for (const { command } of this.#catalog) {
      queues.add(0, partOf(command, 0));
      position += 1;
      queues.endAt(position);
      await sender.untilRoom();
    }
    sender.sendDue();
    return this.#reader.streamDatabase;
  }

  get #catalog(): readonly CatalogItem[] {
    const { isIndexSkipped } = this.#deps;
    return isIndexSkipped === undefined ? [] : withoutSkipped(this.#reader.catalog, isIndexSkipped);
  }

  /** `take` gets the records a chunk at a time, since a promise per record would cost as much as parsing it. */
  async #read(take: (records: Iterable<DumpRecord>) => Promise<void> | void): Promise<void> {
    const { spool, signal } = this.#deps;
    try {
      for await (const chunk of spool.readDump(signal)) {
        signal.throwIfAborted();
        await take(this.#reader.push(chunk));
        this.counts.dumpBytes += chunk.length;
      }
      signal.throwIfAborted();
      this.#reader.end();
    } catch (error) {
      throw error instanceof DumpError ? new ApplyError(`the dump ${error.message}`) : error;
    }
    const lack = this.#reader.unknown ?? this.#reader.gap;
    if (lack !== undefined) throw new ApplyError(`the dump ${lack}`);
  }

  /** Whether `--skip` lets the record through. Also counts its key, as wanted or as skipped. */
  #isWanted(record: DumpRecord): boolean {
    if (isLibrary(record)) return true;
    const isSkipped = this.#deps.isSkipped(key(record.key));
    if (record.goesOn !== true) this.counts[isSkipped ? 'skipped' : 'keys'] += 1;
    return !isSkipped;
  }

  /** Whether Piazza can hold the record. If not, the reason is added to `#unsupported`. */
  #fits(record: DumpRecord): boolean {
    const refusal = this.#libraries.refusalOf(record);
    const kind = refusal === undefined ? this.#misfitOf(record) : BAD_LIBRARY;
    if (kind !== undefined) this.#unsupported.add(kind, record.key, refusal);
    return kind === undefined;
  }

  #misfitOf(record: DumpRecord): Kind | undefined {
    return record.database >= this.#deps.databases ? MISSING : misfitOf(record);
  }

  #unfit(): ApplyError {
    return new ApplyError(`Piazza cannot hold ${this.#unsupported.text}; --skip leaves keys out`);
  }
}

function addCommands(order: SlotOrder, record: DumpRecord, deps: DumpDeps): void {
  const slot = slotOfKey(key(record.key), deps, record.database);
  for (const args of commandsOf(record, deps.splitsHeavy)) order.add(slot, partOf(args, record.database));
}

export function partOf(argv: Args, database: number): Part {
  const args = argv.map((arg) => (typeof arg === 'string' ? Buffer.from(arg, 'latin1') : arg));
  const spec = commandOf(args[0] ?? EMPTY);
  invariant(spec !== undefined, 'a record is stored with known commands');
  return { spec, args, database };
}
