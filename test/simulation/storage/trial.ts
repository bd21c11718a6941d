/**
 * A trial of stores without a cluster: many short lives, each ended by a power loss or a kill in any system call, by a failing
 * disk, or by a clean stop. The disk is full now and then. A cluster's seed has a few such ends, and takes fifty times as long.
 *
 * What must hold: each start succeeds unless the disk refuses it, and finds no damage. The log and the tables are as their
 * models allow (`commit-history.ts`), and the tables are not ahead of the log. On a sound disk, every commit and every stop ends.
 */

import { invariant } from '../../../src/common/invariant.ts';
import { runTask } from '../../../src/common/task.ts';
import { codeOf } from '../../../src/common/util/thrown.ts';
import type { EngineOptions, StorageEngine } from '../../../src/storage/engine.ts';
import { MachineClock } from '../clock.ts';
import { Process } from '../process.ts';
import { World } from '../world.ts';
import { CommitHistory } from './commit-history.ts';
import { newStorageCounts, type StorageCounts } from './counts.ts';
import { Crash, type DiskConditions, type DiskWork, Kernel } from './kernel.ts';
import { allOf } from './records.ts';
import { drawSizes } from './sizes.ts';
import { SimulatedStore } from './store.ts';
import { LOG_KEY_LETTER, positionIn, REWRITES, StoreWorkload } from './workload.ts';

/** How many lives each store of a seed has. */
const LIVES = [3, 3, 3, 4, 12];

/** A store first repeats a call that found no space a little before this. */
const RETRY_MS = 300;

/** A store that has waited for space tries again within this time. */
const STOP_MS_MAX = 60_000;

/** Throws if something does not hold. `story` gets a line for each start and each end. */
export function tryStore(seed: number, counts = newStorageCounts(), story: string[] = []): void {
  const world = new World(seed);
  // A young store makes new files, and reuses each at once. An old one has many to spare.
  for (const lives of LIVES) {
    const trial = new StoreTrial(world, counts, story);
    story.push('a new store');
    for (let life = 0; life < lives; life += 1) trial.live();
  }
}

class StoreTrial implements DiskConditions {
  readonly #world: World;
  readonly #counts: StorageCounts;
  readonly #story: string[];
  readonly #process: Process;
  readonly #store: SimulatedStore;
  readonly #tables = new CommitHistory('the tree');
  /** A store without a log is that of a coordination server. */
  readonly #hasLog: boolean;
  #kernel: Kernel;
  #workload: StoreWorkload | undefined;
  /** With 'os', what is done survives a kill, unless a flush fails or the power does. */
  #survivor = 0;
  #hasDropped = false;
  #trouble = { code: 'ENOSPC' as 'ENOSPC' | 'EIO', percent: 0 };
  #diskMs = 1;
  /** When the store has probably repeated the last call that failed. */
  #retryAt = 0;

  constructor(world: World, counts: StorageCounts, story: string[]) {
    this.#world = world;
    this.#counts = counts;
    this.#story = story;
    this.#process = new Process(world, new MachineClock(world));
    this.#store = new SimulatedStore(world);
    this.#hasLog = world.chance(80);
  }

  after(work: DiskWork, then: () => void): void {
    this.#process.in(this.#world.random.next() * this.#diskMs * (work === 'pages' ? 5 : 1), then);
  }

  errorOf(call: 'write' | 'flush'): 'ENOSPC' | 'EIO' | undefined {
    const { code, percent } = this.#trouble;
    if (!this.#world.chance(call === 'flush' ? percent : percent / 4)) return undefined;
    this.#hasDropped ||= call === 'flush';
    if (this.#world.chance(50)) this.#trouble.percent = 0;
    this.#retryAt = this.#world.now + RETRY_MS;
    this.#say(`a ${call} fails with ${code}`);
    return code;
  }

  /** Most can go wrong when a file is reused, so many crashes come right then. */
  onSegment(): void {
    if (this.#world.chance(10)) this.#crashWithin(3);
  }

  /** A thin volume claims to have space. */
  freeBytes(): number {
    return this.#world.chance(this.#trouble.percent) ? 0 : 1e9;
  }

  socketReads(): number {
    return 0;
  }

  live(): void {
    const world = this.#world;
    this.#process.begin();
    const kernel = (this.#kernel = new Kernel(this.#process, this.#store.volume, this));
    this.#crashWithin(world.pick([20, 300, 3_000, 3_000]));
    this.#diskMs = world.pick([1, 20]);
    this.#trouble = { code: world.chance(10) ? 'EIO' : 'ENOSPC', percent: world.chance(10) ? 20 : 0 };
    const engine = this.#start(kernel);
    if (kernel.isAlive) this.#work(kernel);
    if (kernel.isAlive && world.chance(50)) this.#stop(engine, kernel);
    if (kernel.isAlive) this.#end('the process ends');
  }

  #crashWithin(calls: number): void {
    this.#kernel.crashAfter(this.#world.between(0, calls), () => {
      this.#counts.crashesInSystemCalls += 1;
      this.#end('a crash in a system call');
    });
  }

  #start(kernel: Kernel): StorageEngine | undefined {
    const world = this.#world;
    const options = this.#drawOptions();
    const drawn = drawSizes(world);
    const lower = {
      transactionChanges: world.pick([3, 64]),
      segmentBytes: world.pick([1 << 10, 1 << 12, 1 << 14]),
    };
    const sizes = { ...drawn, limits: { ...drawn.limits, ...lower } };
    const { log, lmdb } = this.#store;
    this.#say(`starts with ${JSON.stringify({ ...options, ...sizes })}`);
    const nothing = (): undefined => undefined;
    let engine: StorageEngine;
    try {
      const parts = { kernel, sizes, counts: this.#counts, program: REWRITES };
      engine = this.#store.open({ ...parts, options, damaged: nothing, onTransaction: nothing });
    } catch (error) {
      this.#onError(error, this.#trouble.code);
      return undefined;
    }
    this.#tables.recovered(allOf(lmdb.records), true);
    invariant(this.#hasDropped || log.durableCount >= this.#survivor, 'a kill loses no commit that is done');
    invariant(positionIn(lmdb.records) <= positionIn(engine), 'the tables are not ahead of the log');
    this.#hasDropped = false;
    this.#workload = new StoreWorkload({ world, engine, options, log, tables: this.#tables, kernel });
    return engine;
  }

  #drawOptions(): EngineOptions {
    const world = this.#world;
    const onDamage = (why: string): void => invariant(false, `nobody has damaged the store, but ${why}`);
    return {
      durability: world.pick(['fsync', 'os'] as const),
      logLetter: this.#hasLog ? LOG_KEY_LETTER : undefined,
      isReserved: !this.#hasLog,
      isDirect: world.chance(70),
      checkEveryMs: world.chance(50) ? 200 : undefined,
      onDamage,
      onLogDamage: onDamage,
      onFailure: (failure) => this.#onError(failure.cause ?? failure, 'EIO'),
    };
  }

  #onError(error: unknown, expectedCode: string): void {
    if (error instanceof Crash) return;
    if (codeOf(error) !== expectedCode) throw error;
    this.#end(`the store fails with ${expectedCode}`);
  }

  #work(kernel: Kernel): void {
    const world = this.#world;
    const pausesMs = world.pick([
      [0, 2, 5],
      [0, 2, 2, 30, 300],
    ]);
    const troubles = world.pick([[0], [0, 0, 20, 70]]);
    for (let left = world.between(0, world.pick([10, 60, 400])); left > 0 && kernel.isAlive; left -= 1) {
      if (world.chance(10)) this.#trouble.percent = world.pick(troubles);
      this.#workload.act();
      const next = world.now + world.between(0, world.pick(pausesMs));
      world.runUntil(world.chance(30) ? Math.max(next, this.#retryAt) : next, () => !kernel.isAlive);
    }
  }

  #stop(engine: StorageEngine, kernel: Kernel): void {
    let isClosed = false;
    this.#trouble.percent = 0;
    runTask(engine.close(), undefined, () => (isClosed = true));
    this.#world.runUntil(this.#world.now + STOP_MS_MAX, () => isClosed || !kernel.isAlive);
    if (!kernel.isAlive) return;
    invariant(isClosed && this.#workload.open === 0, 'a stop ends, and all commits are done then');
    this.#store.log.confirm(this.#workload.logDone);
    this.#say('is closed');
  }

  #end(why: string): void {
    const isPowerLost = this.#world.chance(60);
    this.#process.end();
    this.#survivor = this.#workload?.logDone ?? 0;
    this.#hasDropped ||= isPowerLost;
    if (isPowerLost) this.#store.volume.losePower();
    else if (this.#world.chance(20)) for (const file of this.#store.volume.names.values()) file.evict();
    this.#say(`── ${why}${isPowerLost ? ', and the power fails' : ''}; commit ${this.#survivor} was done`);
  }

  #say(text: string): void {
    this.#story.push(`${this.#world.now.toFixed(1).padStart(9)} ${text}`);
  }
}
