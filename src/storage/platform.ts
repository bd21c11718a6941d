/**
 * The storage engine's interfaces to the operating system: an event loop, and the files of one directory. `io/`
 * implements them on Node, and the simulation has fakes. File operations throw the system's errors unchanged.
 */
import { type Task, until } from '../common/task.ts';

/** Whether a scheduled callback keeps the process alive (`foreground`) or not. */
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
  /** Does nothing if the file is missing. */
  remove(name: string): void;
  /** Makes the names in the directory durable. Flushing the files does not do that. */
  flushNames(): void;
  freeBytes(): Task<number>;
  /** Allocates block-aligned memory for a `DirectFile`. Undefined if the system does not support that. */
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
   * Fsyncs the file. After an error, anything written since the last successful flush may be lost. The error is
   * reported only once, so the next flush would succeed despite the loss (fsync(2), NOTES).
   */
  flush(): Task;
  flushNow(): void;
  /** Reopens this file with `O_DIRECT | O_DSYNC`, even if it was renamed or deleted. */
  openDirect(): DirectFile;
  close(): void;
}

/**
 * A file opened for direct I/O. Writes are whole blocks, from the start of an aligned buffer, and are durable when they
 * return.
 */
export interface DirectFile {
  write(memory: Buffer, length: number, position: number): Task<number>;
  writeNow(memory: Buffer, length: number, position: number): number;
  close(): void;
}
