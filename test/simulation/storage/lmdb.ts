/** LMDB in the simulation, as one start has it open. The roots are flushed by the real code. */
import type { Change, StoredRecord } from '../../../src/common/store/ordered-store.ts';
import type { Task } from '../../../src/common/task.ts';
import type { FullDisk } from '../../../src/storage/full-disk.ts';
import { headOf, type KeyIndex } from '../../../src/storage/integrity/key-index.ts';
import {
  type CheckReply,
  checkTables,
  type IndexRecipe,
} from '../../../src/storage/integrity/table-check.ts';
import { LmdbRoots } from '../../../src/storage/lmdb/lmdb-roots.ts';
import type {
  CheckedFile,
  EarlierRecords,
  JobRunner,
  Lmdb,
  MappedTree,
  OpeningCheck,
  RunningCheck,
  StartCheck,
} from '../../../src/storage/lmdb/lmdb.ts';
import { createMemoryStore } from '../../../src/storage/memory/memory-store.ts';
import { nextTurn } from '../../../src/storage/platform.ts';
import type { Paging } from '../../../src/storage/prefetch/prefetcher.ts';
import type { Images } from '../../../src/storage/snapshots/moving-snapshot.ts';
import type { JobProgram } from '../../../src/storage/table-store.ts';
import { ResidentRecords } from '../../../src/storage/wal/records.ts';
import type { StorageCounts } from './counts.ts';
import { recordsAsRead } from './damaged-record.ts';
import { LMDB_FILE } from './files.ts';
import { SimulatedJobThread } from './job-thread.ts';
import { type Kernel, systemError } from './kernel.ts';
import { mappedReads, type ReadParts, SimulatedLmdbFile } from './lmdb-reads.ts';
import { allOf, commitNow, putsOf } from './records.ts';
import type { StoreSizes } from './sizes.ts';
import type { Volume } from './volume.ts';

export interface LmdbParts extends ReadParts {
  readonly kernel: Kernel;
  readonly volume: Volume;
  readonly sizes: StoreSizes;
  readonly program: JobProgram;
  readonly counts: StorageCounts;
  /** Is shown each transaction when reads can see it. */
  readonly onTransaction: (changes: readonly Change[]) => void;
}

export class SimulatedLmdb implements Lmdb {
  readonly tree: MappedTree;
  readonly file: CheckedFile;
  readonly paging: Paging;
  readonly earlier: EarlierRecords;
  readonly damage: string | undefined;
  readonly thread: JobRunner;
  readonly startCheck: StartCheck | undefined;
  readonly #parts: LmdbParts;
  readonly #disk: FullDisk;
  readonly #roots: LmdbRoots;

  constructor(parts: LmdbParts, disk: FullDisk, { index, checkedBytesMax }: OpeningCheck) {
    const { data, kernel, volume } = parts;
    this.#parts = parts;
    this.#disk = disk;
    data.recover(volume.inodeOf(LMDB_FILE));
    this.#roots = new LmdbRoots(kernel.files.open(LMDB_FILE));
    this.#roots.settleNow();
    this.tree = this.#tree();
    this.file = new SimulatedLmdbFile(parts);
    this.paging = parts.paging;
    this.earlier = this.#earlier();
    this.thread = new SimulatedJobThread(parts, (changes) => this.#commit(changes));
    const isDeferred = data.bytes > checkedBytesMax;
    this.startCheck = isDeferred ? (recipe, onReply) => this.#check(recipe, onReply) : undefined;
    this.damage = isDeferred ? undefined : this.#fill(index);
    if (isDeferred || this.damage !== undefined) index.drop();
  }

  openImages(): Images {
    const { kernel } = this.#parts;
    const store = createMemoryStore();
    return {
      has: (key) => store.has(key),
      get: (key) => store.get(key),
      range: (from, to, limit) => store.range(from, to, limit),
      *add(images) {
        yield* kernel.waitFor('pages');
        commitNow(store, putsOf(images));
      },
      close: () => nextTurn(kernel.loop),
    };
  }

  panic(): Task {
    return nextTurn(this.#parts.kernel.loop);
  }

  close(): Task {
    this.#roots.close();
    return nextTurn(this.#parts.kernel.loop);
  }

  /** Returns what is damaged. */
  #fill(index: KeyIndex): string | undefined {
    const { data, damaged } = this.#parts;
    let damage: string | undefined;
    const records = recordsAsRead(allOf(data.records), damaged(), () => (damage = 'a page is unreadable'));
    for (const { key, value } of records) index.set(key, headOf(value));
    return damage;
  }

  #check(recipe: IndexRecipe, onReply: (reply: CheckReply) => void): RunningCheck {
    const { data, damaged, kernel, sizes, program, counts } = this.#parts;
    const records = allOf(data.records);
    const forEachRecord = (take: (record: StoredRecord) => void): void =>
      [...recordsAsRead(records, damaged())].forEach(take);
    counts.deferredChecks += 1;
    // The reply of a thread that is stopped may be on its way already.
    kernel.loop.after(sizes.checkMs, () => onReply(checkTables(forEachRecord, recipe, program.newAudit())));
    return { stop: () => nextTurn(kernel.loop) };
  }

  #tree(): MappedTree {
    const { records } = this.#parts.data;
    return {
      ...mappedReads(records, this.#parts),
      view: () => {
        const version = records.snapshot();
        return { ...mappedReads(version, this.#parts), close: () => version.close() };
      },
      write: (changes) => this.#durably(() => this.#write(changes)),
      writeElsewhere: (transact) => this.#durably(transact),
    };
  }

  *#durably<Result>(transact: () => Task<Result>): Task<Result> {
    const result = yield* this.#disk.attempt(transact);
    yield* this.#roots.settle(this.#disk);
    return result;
  }

  *#write(changes: readonly Change[]): Task {
    yield* this.#parts.kernel.waitFor('pages');
    this.#commit(changes);
  }

  #commit(changes: readonly Change[]): void {
    const { kernel, data, volume, onTransaction } = this.#parts;
    kernel.call();
    const code = kernel.conditions.errorOf('flush');
    if (code !== undefined) throw systemError(code);
    const file = volume.inodeOf(LMDB_FILE);
    // LMDB flushes the pages of a transaction before it writes the root.
    file.flush(file.dirtySectors, file.size);
    data.commit(file, changes);
    onTransaction(changes);
  }

  #earlier(): EarlierRecords {
    const { data } = this.#parts;
    return {
      hasJournals: false,
      records() {
        if (data.earlier === undefined) return undefined;
        const records = new ResidentRecords(undefined);
        records.apply(putsOf(data.earlier));
        return records;
      },
      writeSignposts: () => {
        this.#commit([]);
        data.earlier = undefined;
        this.#roots.settleNow();
        this.file.refresh();
      },
      clear: () => undefined,
    };
  }
}
