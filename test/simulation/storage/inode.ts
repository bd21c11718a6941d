/**
 * A file on a simulated disk: its bytes in the page cache, and those on the medium.
 *
 *      write ─► dirty ─┬─ a flush, or written back at any time ─► durable
 *                      ├─ a flush that fails ─► durable or not, and clean all the same, as on Linux
 *                      └─ power loss ─► durable or not
 *
 * Each sector takes its way by itself, so writes are torn and reordered. A sector is never torn.
 */
import { invariant } from '../../../src/common/invariant.ts';
import type { World } from '../world.ts';

const WRITE_BACK_PERCENT = 10;

export class Inode {
  size = 0;
  readonly #world: World;
  readonly #sectorBytes: number;
  #cache = Buffer.alloc(0);
  #medium = Buffer.alloc(0);
  #durableSize = 0;
  readonly #dirty = new Set<number>();

  constructor(world: World, sectorBytes: number) {
    this.#world = world;
    this.#sectorBytes = sectorBytes;
  }

  get dirtySectors(): readonly number[] {
    return [...this.#dirty];
  }

  read(into: Buffer, position: number): number {
    return position >= this.size ? 0 : this.#cache.copy(into, 0, position, this.size);
  }

  /** Returns the sectors that it has changed. */
  write(bytes: Buffer, position: number): readonly number[] {
    const end = position + bytes.length;
    if (this.#dirty.size > 0 && this.#world.chance(WRITE_BACK_PERCENT)) this.#writeBack(50);
    this.#makeRoom(end);
    bytes.copy(this.#cache, position);
    this.size = Math.max(this.size, end);
    return this.#soil(position, end);
  }

  truncate(size: number): void {
    invariant(size <= this.size, 'no file is lengthened with a hole');
    this.#cache.fill(0, size, this.size);
    this.#soil(size, this.size);
    this.size = size;
  }

  /** Makes these sectors durable, and this size. */
  flush(sectors: readonly number[], size: number): void {
    for (const sector of sectors) if (this.#dirty.has(sector)) this.#persist(sector);
    this.#durableSize = Math.min(this.size, Math.max(size, this.#durableSize));
  }

  /** The returned function ends the flush. What is written meanwhile is no part of it, not even within one of its sectors. */
  beginFlush(): () => void {
    const { size, dirtySectors } = this;
    const contents = dirtySectors.map((sector) => Buffer.from(this.#cached(sector)));
    return () => {
      dirtySectors.forEach((sector, at) => {
        if (this.#dirty.has(sector)) contents[at].copy(this.#medium, sector * this.#sectorBytes);
      });
      this.flush(
        dirtySectors.filter((sector, at) => contents[at].equals(this.#cached(sector))),
        size,
      );
    };
  }

  /** The kernel forgets some clean sectors, so reads show what the medium has. */
  evict(): void {
    for (let sector = 0; sector * this.#sectorBytes < this.size; sector += 1)
      if (!this.#dirty.has(sector) && this.#world.chance(50)) this.#copy(sector, this.#medium, this.#cache);
  }

  /** Reads go on showing what was dropped, unless the kernel has evicted it. */
  failFlush(): void {
    this.#writeBack(this.#world.pick([0, 50, 90]));
    if (this.#world.chance(30))
      for (const sector of this.#dirty) this.#copy(sector, this.#medium, this.#cache);
    this.#dirty.clear();
  }

  /** Each dirty sector survives with this chance. */
  losePower(percent: number): void {
    this.#writeBack(percent);
    this.#dirty.clear();
    if (this.#world.chance(percent)) this.#durableSize = this.size;
    this.size = this.#durableSize;
    this.#medium.fill(0, this.size).copy(this.#cache);
  }

  #cached(sector: number): Buffer {
    return this.#cache.subarray(sector * this.#sectorBytes, (sector + 1) * this.#sectorBytes);
  }

  #soil(from: number, to: number): readonly number[] {
    const sectors: number[] = [];
    for (let sector = Math.floor(from / this.#sectorBytes); sector * this.#sectorBytes < to; sector += 1) {
      this.#dirty.add(sector);
      sectors.push(sector);
    }
    return sectors;
  }

  #writeBack(percent: number): void {
    for (const sector of this.#dirty) if (this.#world.chance(percent)) this.#persist(sector);
  }

  #persist(sector: number): void {
    this.#copy(sector, this.#cache, this.#medium);
    this.#dirty.delete(sector);
  }

  #copy(sector: number, source: Buffer, target: Buffer): void {
    const from = sector * this.#sectorBytes;
    source.copy(target, from, from, from + this.#sectorBytes);
  }

  #makeRoom(bytes: number): void {
    if (bytes <= this.#cache.length) return;
    this.#cache = Buffer.concat([this.#cache, Buffer.alloc(bytes)]);
    this.#medium = Buffer.concat([this.#medium, Buffer.alloc(bytes)]);
  }
}
