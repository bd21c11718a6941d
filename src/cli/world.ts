/**
 * All I/O of the command line, behind an interface that tests can replace.
 *
 * Commands use only `World` and a `Cluster`, never the process, console, clock or file system directly. `real-world.ts`
 * has the real implementation.
 */
import type { KeptSource, ByteSource, World as TransferWorld } from '../transfer/context.ts';
import type { ConnectOptions, PiazzaClient } from '../client/client.ts';
import type { Probe, Reach } from '../status/diagnosis/observations.ts';

/** Exit statuses are part of the contract: scripts read them. */
export const exit = {
  done: 0,
  /** The key does not exist, the operation was refused, or a part of it was left out. */
  refused: 1,
  usage: 2,
  unreachable: 3,
  /** The operation may or may not have taken effect, or its result could not be verified. */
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
  | 'scan'
  | 'command'
  | 'close'
>;

export interface Terminal {
  /** Standard output is a terminal. */
  readonly out: boolean;
  /** Standard input is not a terminal. */
  readonly isInputPiped: boolean;
  /** Standard error is a terminal. */
  readonly err: boolean;
  readonly color: boolean;
  /** Whether a printed value is followed by a newline: at a terminal, and in the prompt, where more output follows. */
  readonly newline: boolean;
  columns(): number;
  rows(): number;
}

/** The prompt's input, line by line, from a terminal or a pipe. */
export interface Conversation {
  /** The next line, or undefined at the end of the input. A line from a pipe is returned as raw bytes. */
  next(prompt: string): Promise<string | Buffer | undefined>;
  /** Registers a callback for Ctrl-C during a command. Returns a function that unregisters it. */
  onInterrupt(callback: () => void): () => void;
  close(): Promise<void>;
}

export interface ConversationOptions {
  /** Completions for the typed text, and the part of it that they replace. */
  complete(typed: string): readonly [readonly string[], string];
  /** Whether a line may be written to the history. */
  worthKeeping(line: string): boolean;
}

export interface World extends TransferWorld {
  readonly version: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly terminal: Terminal;
  /** Aborted when the program is asked to stop. */
  readonly signal: AbortSignal;
  connect(options: ConnectOptions): Promise<Cluster>;
  /** Tests whether a port is reachable. Takes at most a second or two. */
  reach(probe: Probe): Promise<Reach>;
  /**
   * Reads a small text file. Rejects with a `UsageError` if it cannot, or if the text is not UTF-8. With `latin1`, any bytes will do,
   * and each becomes a character.
   */
  readText(path: string, encoding?: 'latin1'): Promise<string>;
  /** Whether there is a file or a directory of exactly this name. */
  exists?(path: string): boolean;
  /** Opens an input file, or standard input for '-'. Rejects with a `UsageError` on failure. */
  openSource(path: string): Promise<ByteSource>;
  /**
   * Like `openSource`, for input that is read more than once. Standard input and pipes are buffered in a temporary
   * file.
   */
  keepSource(path: string): Promise<KeptSource>;
  converse(given: ConversationOptions): Conversation;
}
