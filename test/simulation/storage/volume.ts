/** A directory on a simulated disk, with all that outlives a process. A name is durable only after a flush of the directory. */
import type { World } from '../world.ts';
import { Inode } from './inode.ts';

export class Volume {
  readonly world: World;
  readonly sectorBytes: number;
  readonly names = new Map<string, Inode>();
  #durableNames = new Map<string, Inode>();

  constructor(world: World) {
    this.world = world;
    // Smaller than on a real disk, since records are.
    this.sectorBytes = world.pick([64, 128, 512]);
  }

  /** Creates the file if it is missing. */
  inodeOf(name: string): Inode {
    const inode = this.names.get(name) ?? new Inode(this.world, this.sectorBytes);
    this.names.set(name, inode);
    return inode;
  }

  flushNames(): void {
    this.#durableNames = new Map(this.names);
  }

  /** Each name and each sector that was not flushed survives with this chance. */
  losePower(percent = this.world.pick([0, 50, 90, 100])): void {
    for (const name of new Set([...this.names.keys(), ...this.#durableNames.keys()])) {
      const inode = (this.world.chance(percent) ? this.names : this.#durableNames).get(name);
      if (inode === undefined) this.names.delete(name);
      else this.names.set(name, inode);
      inode?.losePower(percent);
    }
    this.flushNames();
  }
}
