/** A store in the simulation: its files and LMDB's pages, on which the real storage engine is started, and the model of its log. */
import type { StoredRecord } from '../../../src/common/store/ordered-store.ts';
import { type EngineOptions, StorageEngine } from '../../../src/storage/engine.ts';
import type { World } from '../world.ts';
import { CommitHistory } from './commit-history.ts';
import { LmdbData } from './lmdb-data.ts';
import { type LmdbParts, SimulatedLmdb } from './lmdb.ts';
import { SimulatedPaging } from './page-cache.ts';
import { allOf } from './records.ts';
import { Volume } from './volume.ts';

export interface Opening extends Pick<
  LmdbParts,
  'kernel' | 'sizes' | 'program' | 'counts' | 'damaged' | 'onTransaction'
> {
  readonly options: EngineOptions;
}

export class SimulatedStore {
  readonly volume: Volume;
  readonly lmdb: LmdbData;
  readonly log: CommitHistory;

  /** Records are given as an old version would have left them, so the first start brings the log over. */
  constructor(world: World, log: readonly StoredRecord[] = [], tables: readonly StoredRecord[] = []) {
    this.volume = new Volume(world);
    this.lmdb = new LmdbData(tables, log);
    this.log = new CommitHistory('the log', log);
  }

  /** Starts the engine, and holds what it has recovered against the model. */
  open({ options, ...opening }: Opening): StorageEngine {
    const { kernel, sizes, counts } = opening;
    const { volume, lmdb: data, log } = this;
    const paging = new SimulatedPaging(volume.world, sizes.residentMs, counts);
    const parts = { ...opening, volume, data, paging };
    const engine = new StorageEngine(
      {
        platform: kernel,
        limits: sizes.limits,
        openLmdb: (disk, check) => new SimulatedLmdb(parts, disk, check),
      },
      {
        ...options,
        isIntact: opening.program.isIntact,
        onFull: (isFull) => (counts.waitsForSpace += Number(isFull)),
      },
    );
    const { durableCount, pendingCount } = log;
    log.recovered(allOf(engine));
    const kept = log.durableCount - durableCount;
    counts.unreportedCommitsKept += kept;
    counts.unreportedCommitsLost += pendingCount - kept;
    return engine;
  }
}
