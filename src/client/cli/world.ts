/**
 * Everything that the command line can touch, as an interface, so that tests can replace it.
 *
 * Commands use only this and a `Cluster`: no process, console, clock or file system. `real-world.ts` has the real one.
 */
import type { Reply } from '../../common/reply.ts';
import type { ConnectOptions, PiazzaClient } from '../client.ts';
import type { Probe, Reach } from '../../common/diagnosis/observations.ts';
import type { Dial } from '../io/replies.ts';
import type { Words } from '../words.ts';

/** Exit statuses are part of the contract: scripts read them. */
export const exit = {
  done: 0,
  /** The key does not exist, or the operation was refused: nothing was done. */
  refused: 1,
  usage: 2,
  unreachable: 3,
  /** It may or may not have taken effect. */
  uncertain: 4,
} as const;

export type ExitStatus = (typeof exit)[keyof typeof exit];

export type Cluster = Pick<
  PiazzaClient,
  | 'put'
  | 'get'
  | 'delete'
  | 'status'
  | 'where'
  | 'keyRanges'
  | 'ring'
  | 'events'
  | 'drain'
  | 'forget'
  | 'veto'
  | 'forfeit'
  | 'rescue'
  | 'finishUpgrade'
  | 'scan'
  | 'command'
  | 'close'
>;

export interface Terminal {
  /** Standard output is a terminal. */
  readonly out: boolean;
  /** Standard error is a terminal. */
  readonly err: boolean;
  readonly color: boolean;
  /** Whether a printed value is followed by a newline: at a terminal, and in the prompt, where more output follows. */
  readonly newline: boolean;
  columns(): number;
  rows(): number;
}

export interface Source {
  readonly chunks: AsyncIterable<Buffer>;
  /** Undefined if the length is not known in advance. */
  readonly bytes: number | undefined;
}

/** A source that can be read more than once, each time from the start. */
export interface KeptSource {
  /** Undefined if the length is not known in advance. */
  readonly bytes: number | undefined;
  read(): AsyncIterable<Buffer>;
  close(): Promise<void>;
}

/** A file being written. It appears under its name when it is complete, or not at all. */
export interface Sink {
  /** Resolves when there is room for more. */
  write(bytes: Buffer): Promise<void>;
  /** Goes on behind the first so many bytes. Pipes and devices cannot. */
  truncate?(bytes: number): Promise<void>;
  /** Writes these bytes over the first ones. Pipes and devices cannot. */
  overwrite?(bytes: Buffer): Promise<void>;
  finish(): Promise<void>;
  abandon(): Promise<void>;
}

/** The prompt's input, line by line, from a terminal or a pipe. */
export interface Conversation {
  /** Undefined at the end. A line from a pipe has its bytes as they are. */
  next(prompt: string): Promise<string | Buffer | undefined>;
  /** Calls back when the user wants to interrupt the running command. Returns a function that stops this. */
  onInterrupt(callback: () => void): () => void;
  close(): Promise<void>;
}

export interface ConversationWish {
  /** Completions for the typed text, and the part of it that they replace. */
  complete(typed: string): readonly [readonly string[], string];
  /** Whether a line may be written to the history. */
  worthKeeping(line: string): boolean;
}

export interface World {
  readonly version: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly terminal: Terminal;
  /** Aborted when the program is asked to stop. */
  readonly signal: AbortSignal;
  /** Writes to standard output, without adding anything. Resolves when there is room for more. */
  out(text: string | Buffer): Promise<void>;
  /** Writes one line to standard error. */
  complain(line: string): void;
  /** Writes to standard error, without adding anything. Used for progress. */
  err(text: string): void;
  /** Milliseconds of a clock that never goes back. */
  monotonicMs(): number;
  /** Milliseconds since 1970. */
  wallMs(): number;
  /** Resolves early, without an error, when the signal aborts. */
  sleep(ms: number, signal: AbortSignal): Promise<void>;
  connect(options: ConnectOptions): Promise<Cluster>;
  /** Sends one command over a connection of its own (`io/replies.ts`). */
  repliesTo(words: Words, dial: Dial): AsyncIterable<Reply>;
  /** Tries a port, for a second or two at most. */
  reach(probe: Probe): Promise<Reach>;
  /**
   * Reads a small text file. Rejects with a `UsageError` if it cannot, or if the text is not UTF-8. With `latin1`, any bytes will do,
   * and each becomes a character.
   */
  readText(path: string, encoding?: 'latin1'): Promise<string>;
  /** Whether there is a file or a directory of exactly this name. */
  exists?(path: string): boolean;
  /** '-' is standard input. Rejects with a `UsageError` if it cannot be opened. */
  openSource(path: string): Promise<Source>;
  /** The same for what is read more than once. Standard input and pipes are kept in a temporary file meanwhile. */
  keepSource(path: string): Promise<KeptSource>;
  /** '-' is standard output. Rejects with a `UsageError` if it cannot be opened. `isPrivate`: only its owner may read it. */
  openSink(path: string, isPrivate?: boolean): Promise<Sink>;
  converse(wish: ConversationWish): Conversation;
}
