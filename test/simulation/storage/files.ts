/** The system calls on the files of a simulated disk. */
import { invariant } from '../../../src/common/invariant.ts';
import type { Task } from '../../../src/common/task.ts';
import {
  type DirectFile,
  type Files,
  nextTurn,
  type OpenFile,
  pause,
} from '../../../src/storage/platform.ts';
import type { Inode } from './inode.ts';
import { type Kernel, systemError } from './kernel.ts';
import type { Volume } from './volume.ts';

/** Only the roots of LMDB are in a file (`lmdb-data.ts`). */
export const LMDB_FILE = 'data.mdb';

export function filesOn(volume: Volume, kernel: Kernel): Files {
  return {
    dir: 'a simulated directory',
    names: () => [...volume.names.keys()],
    has: (name) => volume.names.has(name),
    open(name) {
      const code = volume.names.has(name) ? undefined : kernel.conditions.errorOf('write');
      if (code !== undefined) throw systemError(code);
      return new SimulatedFile(volume, name, kernel);
    },
    remove: (name) => void volume.names.delete(name),
    flushNames() {
      kernel.call();
      const code = kernel.conditions.errorOf('flush');
      if (code !== undefined) throw systemError(code);
      volume.flushNames();
    },
    *freeBytes() {
      yield* nextTurn(kernel.loop);
      return kernel.conditions.freeBytes();
    },
    alignedMemory: (length) => Buffer.alloc(length),
  };
}

class SimulatedFile implements OpenFile {
  readonly #volume: Volume;
  readonly #name: string;
  readonly #kernel: Kernel;
  readonly #inode: Inode;
  #isClosed = false;

  constructor(volume: Volume, name: string, kernel: Kernel) {
    this.#volume = volume;
    this.#name = name;
    this.#kernel = kernel;
    this.#inode = volume.inodeOf(name);
  }

  size(): number {
    return this.#inode.size;
  }

  isLost(): boolean {
    return this.#volume.names.get(this.#name) !== this.#inode;
  }

  *read(into: Buffer, position: number): Task<number> {
    yield* pause(this.#kernel.loop, 1);
    return this.readNow(into, position);
  }

  readNow(into: Buffer, position: number): number {
    invariant(!this.#isClosed, 'a file that is closed is not read');
    return this.#inode.read(into, position);
  }

  write(pieces: readonly Buffer[], position: number): number {
    const bytes = this.#accepted(pieces.length === 1 ? pieces[0] : Buffer.concat(pieces), position);
    this.#inode.write(bytes, position);
    this.#call();
    return bytes.length;
  }

  truncate(size: number): void {
    this.#call();
    this.#inode.truncate(size);
  }

  *flush(): Task {
    const end = this.#inode.beginFlush();
    yield* this.#kernel.waitFor(this.#name === LMDB_FILE ? 'root' : 'log');
    this.#persist(end);
  }

  flushNow(): void {
    this.#persist(this.#inode.beginFlush());
  }

  openDirect(): DirectFile {
    if (this.#volume.world.chance(2)) throw systemError('EMFILE');
    return {
      write: (memory, length, position) => this.#afterWait(this.#beginDirect(memory, length, position)),
      writeNow: (memory, length, position) => this.#beginDirect(memory, length, position)(),
      close: () => undefined,
    };
  }

  close(): void {
    this.#isClosed = true;
  }

  /** The returned function ends the write, which flushes its own sectors and no others. */
  #beginDirect(memory: Buffer, length: number, position: number): () => number {
    const { sectorBytes } = this.#volume;
    invariant(length <= memory.length, 'a direct write stays within its memory');
    if (length % sectorBytes !== 0 || position % sectorBytes !== 0) throw systemError('EINVAL');
    const bytes = this.#accepted(memory.subarray(0, length), position);
    const sectors = this.#inode.write(bytes, position);
    return () => {
      this.#persist(() => this.#inode.flush(sectors, position + bytes.length));
      return bytes.length;
    };
  }

  *#afterWait(end: () => number): Task<number> {
    yield* this.#kernel.waitFor('log');
    return end();
  }

  /** A disk that fails may take the first sectors, and report the error only to the next call. */
  #accepted(bytes: Buffer, position: number): Buffer {
    this.#call();
    if (position === 0 && this.#name.startsWith('log.')) this.#kernel.conditions.onSegment?.();
    const code = this.#kernel.conditions.errorOf('write');
    if (code === undefined) return bytes;
    const { world, sectorBytes } = this.#volume;
    const end = world.between(position, position + bytes.length);
    const length = end - (end % sectorBytes) - position;
    if (length <= 0 || world.chance(50)) throw systemError(code);
    return bytes.subarray(0, length);
  }

  #persist(end: () => void): void {
    this.#call();
    const code = this.#kernel.conditions.errorOf('flush');
    if (code !== undefined) {
      this.#inode.failFlush();
      throw systemError(code);
    }
    end();
    this.#call();
  }

  #call(): void {
    this.#kernel.call();
    invariant(!this.#isClosed, 'a file that is closed is not written');
  }
}
