/** The operating system as one start of a storage engine sees it: an event loop, and system calls that wait, fail or never return. */
import { type Task, until } from '../../../src/common/task.ts';
import type { EventLoop, Files, Platform } from '../../../src/storage/platform.ts';
import { clockOf, type Process } from '../process.ts';
import { filesOn } from './files.ts';
import type { Volume } from './volume.ts';

/** What waits for the disk: a flush of the WAL, the pages of an LMDB transaction, or its root. */
export type DiskWork = 'log' | 'pages' | 'root';

/** What a scenario does to a disk. */
export interface DiskConditions {
  /** Calls `then` when the disk has done this, or never. */
  after(work: DiskWork, then: () => void): void;
  /** The error code with which this call fails. */
  errorOf(call: 'write' | 'flush'): 'ENOSPC' | 'EIO' | undefined;
  /** A file of the WAL is about to be written from its start. */
  onSegment?(): void;
  freeBytes(): number;
  socketReads(): number;
}

/** Thrown by the system call in which the process ends, and by all later ones. It has no code, so the engine cannot handle it. */
export class Crash extends Error {}

export const systemError = (code: string): Error => Object.assign(new Error(`${code} (simulated)`), { code });

export class Kernel implements Platform {
  readonly process: Process;
  readonly conditions: DiskConditions;
  readonly loop: EventLoop;
  readonly files: Files;
  readonly #life: number;
  #crash: { calls: number; readonly end: () => void } | undefined;

  constructor(process: Process, volume: Volume, conditions: DiskConditions) {
    const clock = clockOf(process);
    this.process = process;
    this.conditions = conditions;
    this.#life = process.life;
    this.files = filesOn(volume, this);
    this.loop = {
      now: clock.now,
      soon: (then) => process.in(0, this.#inThisLife(then)),
      nextTurn: (then) => process.in(0.01, this.#inThisLife(then)),
      after: (ms, then) => clock.after(ms, this.#inThisLife(then)),
      socketReads: () => conditions.socketReads(),
    };
  }

  get isAlive(): boolean {
    return this.process.life === this.#life;
  }

  randomBytes(length: number): Buffer {
    const bytes = Buffer.alloc(length);
    for (let at = 0; at < length; at += 4)
      bytes.writeUInt32LE(this.process.world.between(0, 2 ** 32 - 1), at);
    return bytes;
  }

  /** After so many more calls, `end` is called in the middle of the next one. It must end the process. */
  crashAfter(calls: number, end: () => void): void {
    this.#crash = { calls, end };
  }

  /** A point at which the process may end. */
  call(): void {
    if (this.isAlive && this.#crash !== undefined && (this.#crash.calls -= 1) < 0) this.#crash.end();
    if (!this.isAlive) throw new Crash();
  }

  waitFor(work: DiskWork): Task {
    return until((resolve) => this.conditions.after(work, this.#inThisLife(resolve)));
  }

  #inThisLife(then: () => void): () => void {
    return () => {
      if (this.isAlive) then();
    };
  }
}
