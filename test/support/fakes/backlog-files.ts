/** The files of a replication backlog, in memory. */
import type { BacklogFiles } from '../../../src/slave/log/backlog.ts';

export class MemoryBacklog implements BacklogFiles {
  readonly files = new Map<number, Buffer>();
  isFull = false;
  reads = 0;
  readonly #fails: () => boolean;

  /** `fails`: whether the next write is refused, or the next read has a flipped bit. */
  constructor(fails = (): boolean => false) {
    this.#fails = fails;
  }

  get bytes(): number {
    return [...this.files.values()].reduce((sum, { length }) => sum + length, 0);
  }

  hasRoom(): boolean {
    return !this.isFull;
  }

  write(file: number, position: number, pieces: readonly Buffer[]): boolean {
    if (this.#fails()) return false;
    const before = this.files.get(file)?.subarray(0, position) ?? Buffer.alloc(position);
    this.files.set(file, Buffer.concat([before, ...pieces]));
    return true;
  }

  read(file: number, position: number, length: number): Buffer | undefined {
    this.reads += 1;
    const found = this.files.get(file)?.subarray(position, position + length);
    const bytes = found && Buffer.from(found);
    if (bytes !== undefined && this.#fails()) bytes[length >> 1] ^= 1;
    return bytes;
  }

  remove(file: number): void {
    this.files.delete(file);
  }
}
