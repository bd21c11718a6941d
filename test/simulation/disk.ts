/**
 * A slave's directory: its two stores, and who it says that it is. It outlives the process, and may be
 * slow, fail, be wiped, be damaged while nobody looks, or be put back as it was some time ago.
 */
import { storeId, type StoreId } from '../../src/common/ids.ts';
import { createMemoryStore, type MemoryStore } from '../../src/storage/memory/memory-store.ts';
import type { OrderedStore, StoredRecord } from '../../src/common/store/ordered-store.ts';
import { Voter } from '../../src/common/metadata-log/voter.ts';
import { COMMIT_MARK_KEY, tableOfKey, totalsKey } from '../../src/slave/log/store-layout.ts';
import type { StoreName } from '../../src/slave/state.ts';
import type { World } from './world.ts';
import { type DamagedRecord, isStillIn, RECORD_DAMAGES } from './storage/damaged-record.ts';
import { SimulatedStore } from './storage/store.ts';
import { allOf, commitNow, storeWith } from './storage/records.ts';
import { CHECK_MARK_FILE } from '../../src/storage/integrity/check-mark.ts';
import type { Volume } from './storage/volume.ts';
import type { Process } from './process.ts';

/** In so many of a hundred crashes, the machine goes on with its page cache. */
const KILL_PERCENT = 25;

export interface Damaged {
  readonly store: StoreName;
  readonly key: Buffer;
  readonly value: Buffer;
}

/** How many names stores have been given in a world. */
export interface StoreNames {
  given: number;
}

export class Directory {
  readonly store: StoreId;
  boots = 0;
  clusterId: string | undefined;
  /** The mark that a process leaves when its disk fails. */
  hasFailed = false;
  /** Every commit takes so many times as long, until then. */
  slowUntil = 0;
  /** No commit of the tables' store is through before that. */
  tablesStallUntil = 0;
  /** Until then, every flush fails because there is no space. The stores write again and wait. */
  fullUntil = 0;
  /** Nothing becomes durable any more: its machine is about to lose power. */
  isHeld = false;
  /** What was damaged while nobody looked. */
  damaged: Damaged | undefined;
  /** What its slave reads wrong of the tables, though they hold it right (`storage/damaged-record.ts`). */
  damagedRecord: DamagedRecord | undefined;
  data: SimulatedStore;
  /** The folder with the cache of search indexes. Only trials of search have one. */
  indexes: Volume | undefined;
  /**
   * The copy of the coordination server's metadata log. It lies beside the data, and outlives it unless it is lost
   * itself.
   */
  metadataLog: MetadataLogDisk;
  /** An old copy is put back anew for each start, until it is let in or turned away: that it was started twice before anybody saw it cannot be told (I2). */
  #bootsWhenCopied: number | undefined;
  readonly #world: World;
  readonly #names: StoreNames;

  constructor(world: World, names: StoreNames, store = nextName(names)) {
    this.#world = world;
    this.data = new SimulatedStore(world);
    this.#names = names;
    this.store = store;
    this.metadataLog = new MetadataLogDisk(nextName(names));
  }

  /** An old copy, and the cluster has not said yet what it thinks of it. */
  get isOldCopy(): boolean {
    return this.#bootsWhenCopied !== undefined;
  }

  /** Its cluster takes it for this slave's: from now on it is no copy any more. */
  accepted(clusterId: string): void {
    this.clusterId = clusterId;
    this.#bootsWhenCopied = undefined;
  }

  /** What is surely durable of the log. */
  get log(): MemoryStore {
    return this.data.log.durable;
  }

  get tables(): MemoryStore {
    return this.data.lmdb.records;
  }

  storeOf(name: StoreName): MemoryStore {
    return name === 'log' ? this.log : this.tables;
  }

  /** How long a flush takes: one of LMDB's pages is the slower one. */
  flushMs(work: 'log' | 'pages'): number {
    const world = this.#world;
    const stallMs = Math.max(0, this.tablesStallUntil - world.now);
    const usual = work === 'log' ? world.between(1, 40) / 10 : stallMs + world.between(1, 60);
    return this.slowUntil > world.now ? usual + world.between(50, 900) : usual;
  }

  /** How long a commit of the metadata log takes, which waits while the disk is full. */
  metadataLogMs(): number {
    return Math.max(0, this.fullUntil - this.#world.now) + this.flushMs('log');
  }

  /** The voter that this process runs on the copy of the metadata log. */
  openVoter(process: Process): Voter {
    const soon = (then: () => void): void =>
      process.in(this.metadataLogMs() + process.diskDelayMs, () => {
        if (!this.isHeld) then();
      });
    return new Voter(this.metadataLog.store, timed(this.metadataLog.disk, soon));
  }

  get isFull(): boolean {
    return this.fullUntil > this.#world.now;
  }

  /** The log waits for space. */
  get isStuck(): boolean {
    return this.isFull && this.data.log.pendingCount > 0;
  }

  /** The process ends, mostly with a power loss. */
  crash(): void {
    const world = this.#world;
    if (this.isHeld) this.data.volume.losePower(0);
    else if (!world.chance(KILL_PERCENT))
      for (const one of [this.data.volume, this.indexes]) one?.losePower();
    this.metadataLog.crash(world, this.isHeld);
    this.isHeld = false;
    this.boots = this.#bootsWhenCopied ?? this.boots;
  }

  /** What a backup of it would hold now: the durable part, under the same name. */
  copy(): Directory {
    const copy = new Directory(this.#world, this.#names, this.store);
    copy.boots = this.boots;
    copy.clusterId = this.clusterId;
    copy.#bootsWhenCopied = this.boots;
    copy.damaged = this.damaged;
    copy.data = this.#restored();
    return copy;
  }

  /** A copy of everything, which counts its starts on from here. */
  clone(): Directory {
    const clone = this.copy();
    clone.#bootsWhenCopied = undefined;
    clone.metadataLog = this.metadataLog.clone();
    return clone;
  }

  wiped(): Directory {
    const wiped = new Directory(this.#world, this.#names);
    wiped.metadataLog = this.metadataLog;
    return wiped;
  }

  /** Nobody has it open. */
  loseMetadataLog(): void {
    this.metadataLog = new MetadataLogDisk(nextName(this.#names));
  }

  /** Flips a byte somewhere in the values of a store that nobody has open. */
  damage(): void {
    const world = this.#world;
    const name = world.chance(50) ? 'log' : 'tables';
    const store = this.storeOf(name);
    const records = neededIn(store).filter(({ value }) => value.length > 0);
    if (records.length === 0) return;
    const { key, value } = world.pick(records);
    const damaged = withFlippedBit(value, world);
    commitNow(store, [{ kind: 'put', key, value: damaged }]);
    this.damaged = { store: name, key, value: damaged };
    this.data = this.#restored();
  }

  /** Damages one record of the tables, if there is any. Only those with a checksum are changed. */
  damageTable(): DamagedRecord | undefined {
    const world = this.#world;
    const how = world.pick(RECORD_DAMAGES);
    const all = neededIn(this.tables);
    const records = how === 'changed' ? all.filter(({ value }) => value.length > 0) : all;
    if (records.length === 0) return undefined;
    const { key, value } = world.pick(records);
    this.damagedRecord = { how, key, value, wrong: how === 'changed' ? withFlippedBit(value, world) : value };
    return this.damagedRecord;
  }

  /** The same records in new files. If one of them has a flipped byte, the next start does not defer its check. */
  #restored(): SimulatedStore {
    const data = new SimulatedStore(this.#world, allOf(this.log), allOf(this.tables));
    if (this.damaged !== undefined) data.volume.inodeOf(CHECK_MARK_FILE);
    data.volume.flushNames();
    return data;
  }

  get hasDamagedTable(): boolean {
    return this.damagedRecord !== undefined && isStillIn(this.tables, this.damagedRecord);
  }
}

/** A table's totals are left out: a start that finds them damaged counts the records instead. */
const neededIn = (store: MemoryStore): readonly StoredRecord[] =>
  allOf(store).filter(({ key }) => key.equals(COMMIT_MARK_KEY) || !key.equals(totalsKey(tableOfKey(key))));

function withFlippedBit(value: Buffer, world: World): Buffer {
  const flipped = Buffer.from(value);
  const place = world.between(0, value.length - 1);
  flipped[place] = (flipped[place] ?? 0) ^ (1 << world.between(0, 7));
  return flipped;
}

/** A directory that keeps the coordination server's metadata log, or could. */
export class MetadataLogDisk {
  readonly store: StoreId;
  disk: MemoryStore = createMemoryStore();

  constructor(store: StoreId) {
    this.store = store;
  }

  clone(): MetadataLogDisk {
    const clone = new MetadataLogDisk(this.store);
    clone.disk = storeWith(allOf(this.disk));
    return clone;
  }

  crash(world: World, isHeld: boolean): void {
    this.disk = this.disk.crash(isHeld ? 0 : world.between(0, this.disk.pending));
  }
}

/** A store whose commits take their time. `later`: calls back when one of them is through. */
export const timed = (disk: MemoryStore, later: (then: () => void) => void): OrderedStore => ({
  get: (key) => disk.get(key),
  range: (from, to, limit) => disk.range(from, to, limit),
  commit(changes, done) {
    disk.commit(changes, done);
    later(() => {
      if (disk.pending > 0) disk.completeNext();
    });
  },
});

export function nextName(names: StoreNames): StoreId {
  names.given += 1;
  // Slaves tell gateways apart by the first digits.
  return storeId(names.given.toString(16).padStart(16, '0').repeat(2));
}
