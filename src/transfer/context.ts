/**
 * Interfaces for all I/O of a transfer. The command line and `piazza-server` each implement them, and tests use fakes.
 */
import type { CallOptions, ConnectOptions, PiazzaClient } from '../client/client.ts';
import type { Connector, ConnectionTarget } from '../client/io/own-connection.ts';

export type Cluster = Pick<PiazzaClient, 'status' | 'keyRanges' | 'ring' | 'scan' | 'command' | 'close'>;

export interface ByteSource {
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

/** A file being written. It gets its final name only when it is complete. */
export interface Sink {
  /** Resolves when there is room for more. */
  write(bytes: Buffer): Promise<void>;
  /** Truncates to this length, and continues writing there. Absent for pipes and devices. */
  truncate?(bytes: number): Promise<void>;
  /** Overwrites the start of the file. Absent for pipes and devices. */
  overwrite?(bytes: Buffer): Promise<void>;
  finish(): Promise<void>;
  abandon(): Promise<void>;
}

export interface World extends Pick<Connector, 'repliesTo'> {
  /** `err`: standard error is a terminal. */
  readonly terminal: { readonly err: boolean; columns(): number };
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
  /**
   * Opens an output file, or standard output for '-'. Rejects with a `UsageError` on failure. With `isPrivate`, only
   * the file's owner may read it.
   */
  openSink(path: string, isPrivate?: boolean): Promise<Sink>;
}

/** Reports the outcome of a transfer: `figures` for programs, and `line` for people. */
export type Report = (figures: object, line: string) => Promise<void> | void;

export interface Context {
  readonly world: World;
  readonly cluster: Cluster;
  /** Print JSON. */
  readonly json: boolean;
  /** The addresses and credentials, for a command that needs a connection of its own. */
  readonly target: ConnectionTarget;
  /** Pass this to every call: the program's signal and the command's timeout. */
  readonly call: CallOptions & { readonly timeoutMs: number; readonly signal: AbortSignal };
}
