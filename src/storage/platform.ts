/**
 * What the storage engine needs of the operating system: an event loop, and the files of one directory. Servers use those of Node
 * (`io/`), and the simulation has its own. All calls on files throw the system's errors.
 */
import { type Task, until } from './task.ts';

/** Whether a callback that is planned keeps the process from ending. */
export type Urgency = 'foreground' | 'background';

export interface EventLoop {
  /** Monotonic milliseconds. */
  now(): number;
  /** Calls `then` right after the present callback. */
  soon(then: () => void): void;
  /** Calls `then` when sockets and timers have had their turn. */
  nextTurn(then: () => void, urgency?: Urgency): void;
  /** The returned function cancels the timer. */
  after(ms: number, then: () => void, urgency?: Urgency): () => void;
  /** How often the process has read from a socket so far. */
  socketReads(): number;
}

export const nextTurn = (loop: EventLoop): Task => until((resolve) => loop.nextTurn(resolve));

export const pause = (loop: EventLoop, ms: number, urgency?: Urgency): Task =>
  until((resolve) => loop.after(ms, resolve, urgency));

export interface Platform {
  readonly loop: EventLoop;
  readonly files: Files;
  randomBytes(length: number): Buffer;
}

export interface Files {
  /** The directory's path, for messages. */
  readonly dir: string;
  names(): readonly string[];
  has(name: string): boolean;
  /** Creates the file if it is missing. */
  open(name: string): OpenFile;
  /** A file that is missing is no error. */
  remove(name: string): void;
  /** Makes the names in the directory durable. Flushing the files does not do that. */
  flushNames(): void;
  freeBytes(): Task<number>;
  /** Memory that a `DirectFile` accepts. Undefined where the system has none. */
  alignedMemory(length: number, blockBytes: number): Buffer | undefined;
}

export interface OpenFile {
  size(): number;
  /** Whether the file was deleted or replaced. The next start would not find what is written to it. */
  isLost(): boolean;
  /** Reads and writes return how many bytes they have moved, which may be fewer than asked for. */
  read(into: Buffer, position: number): Task<number>;
  readNow(into: Buffer, position: number): number;
  write(pieces: readonly Buffer[], position: number): number;
  truncate(size: number): void;
  /**
   * After an error, the system may have dropped anything since the last good flush, and it says so only once: the next flush
   * would succeed without it (fsync(2), NOTES).
   */
  flush(): Task;
  flushNow(): void;
  /** The same file with `O_DIRECT | O_DSYNC`, whatever has become of its name. */
  openDirect(): DirectFile;
  close(): void;
}

/** Takes whole blocks from the start of aligned memory. What a write reports as written is on disk. */
export interface DirectFile {
  write(memory: Buffer, length: number, position: number): Task<number>;
  writeNow(memory: Buffer, length: number, position: number): number;
  close(): void;
}
