/** The migration of a log from LMDB into segment files, on a simulated disk, with a crash in each of its system calls. */
import { expect } from 'chai';

import { invariant } from '../../../../src/common/invariant.ts';
import type { StoredRecord } from '../../../../src/common/store/ordered-store.ts';
import { runTask } from '../../../../src/common/task.ts';
import type { StorageEngine } from '../../../../src/storage/engine.ts';
import { noteTransaction } from '../../../support/format-2.ts';
import { MachineClock } from '../../../simulation/clock.ts';
import { Process } from '../../../simulation/process.ts';
import { World } from '../../../simulation/world.ts';
import { newStorageCounts } from '../../../simulation/storage/counts.ts';
import { LMDB_FILE } from '../../../simulation/storage/files.ts';
import { Crash, type DiskConditions, Kernel } from '../../../simulation/storage/kernel.ts';
import { allOf } from '../../../simulation/storage/records.ts';
import { drawSizes } from '../../../simulation/storage/sizes.ts';
import { SimulatedStore } from '../../../simulation/storage/store.ts';
import { LOG_KEY_LETTER, REWRITES } from '../../../simulation/storage/workload.ts';

const SEEDS = 3;

/** Small records, and records of the log between them, in the order of their keys. */
const RECORDS: readonly StoredRecord[] = ['a', 'i', 'l1', 'l2', 'l3', 'm', 'z'].map((name) => ({
  key: Buffer.from(name),
  value: Buffer.alloc(300, name),
}));

/** A directory whose log is in LMDB's tree, and the process that opens it. */
class OldDirectory {
  readonly store: SimulatedStore;
  readonly #world: World;
  readonly #process: Process;
  readonly #logLetter: string | undefined;

  constructor(seed: number, logLetter: string | undefined) {
    this.#world = new World(seed);
    this.#process = new Process(this.#world, new MachineClock(this.#world));
    this.#logLetter = logLetter;
    this.store = new SimulatedStore(this.#world, RECORDS);
  }

  /** Migrates the store, closes it, and copies its records back into the tree, as 0.5.0 does with a metadata log. */
  copyBack(): void {
    const { lmdb, volume } = this.store;
    const kernel = this.#boot();
    let isClosed = false;
    runTask(this.#open(kernel).close(), undefined, () => (isClosed = true));
    this.#world.runUntil(this.#world.now + 1_000, () => isClosed);
    invariant(isClosed, 'a stop ends');
    lmdb.commit(volume.inodeOf(LMDB_FILE), []);
    lmdb.earlier = RECORDS;
    noteTransaction(kernel.files, lmdb.transaction);
    for (const file of volume.names.values()) file.flush(file.dirtySectors, file.size);
    volume.flushNames();
    this.#process.end();
  }

  /** Starts the store, and ends its process after so many system calls. Returns whether the start was cut short. */
  crashAfter(calls: number, isPowerLost: boolean): boolean {
    const kernel = this.#boot();
    kernel.crashAfter(calls, () => this.#process.end());
    try {
      this.#open(kernel);
    } catch (error) {
      if (!(error instanceof Crash)) throw error;
    }
    const isCut = !kernel.isAlive;
    this.#process.end();
    if (isPowerLost) this.store.volume.losePower();
    return isCut;
  }

  recover(): readonly StoredRecord[] {
    return allOf(this.#open(this.#boot()));
  }

  #boot(): Kernel {
    const disk: DiskConditions = {
      after: (_, then) => this.#process.in(1, then),
      errorOf: () => undefined,
      freeBytes: () => 1e9,
      socketReads: () => 0,
    };
    this.#process.begin();
    return new Kernel(this.#process, this.store.volume, disk);
  }

  #open(kernel: Kernel): StorageEngine {
    const engine = this.store.open({
      kernel,
      sizes: drawSizes(this.#world),
      counts: newStorageCounts(),
      program: REWRITES,
      damaged: () => undefined,
      onTransaction: () => undefined,
      options: {
        durability: 'fsync',
        logLetter: this.#logLetter,
        isDirect: this.#world.chance(50),
        onFailure: (failure) => expect.fail(failure.message),
      },
    });
    expect(engine.tables.damage).to.equal(undefined);
    return engine;
  }
}

/** Crashes in each call of a start, and then in each call of the next start. */
function crashEverywhere(create: () => OldDirectory, isPowerLost: boolean): void {
  for (let first = 0, isFirstCut = true; isFirstCut; first += 1) {
    for (let second = 0, isSecondCut = true; isSecondCut; second += 1) {
      const directory = create();
      isFirstCut = directory.crashAfter(first, isPowerLost);
      isSecondCut = directory.crashAfter(second, isPowerLost);
      expect(directory.recover(), `crashes in calls ${first} and ${second}`).to.deep.equal(RECORDS);
      expect(directory.store.lmdb.earlier).to.equal(undefined);
    }
    if (!isFirstCut) expect(first, 'the calls of a migration').to.be.above(5);
  }
}

describe('the migration of a log from LMDB', () => {
  for (const [end, isPowerLost] of Object.entries({ kills: false, 'power failures': true })) {
    it(`of format 2 loses nothing in two ${end}, wherever they come`, () => {
      for (let seed = 1; seed <= SEEDS; seed += 1)
        crashEverywhere(() => new OldDirectory(seed, LOG_KEY_LETTER), isPowerLost);
    });

    it(`that 0.5.0 has closed loses nothing in two ${end}, wherever they come`, () => {
      const closedBy050 = (seed: number): OldDirectory => {
        const directory = new OldDirectory(seed, undefined);
        directory.copyBack();
        return directory;
      };
      for (let seed = 1; seed <= SEEDS; seed += 1) crashEverywhere(() => closedBy050(seed), isPowerLost);
    });
  }
});
