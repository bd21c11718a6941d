/**
 * The interface through which the applier reads a spool: the locally stored dump and replication stream of one source.
 */
import type { Key } from '../../common/ids.ts';
import type { ResumePoint } from './positions.ts';

/** Yielded chunks are never overwritten, are at most about 1 MiB, and may end at any byte. */
export interface SpoolReader {
  /** The source's address, for messages. */
  readonly name: string;
  /** The offset in `+FULLRESYNC`: the dump has everything before it, and the stream everything after it. */
  readonly dumpOffset: number;
  /** The point last passed to `release`, even by an earlier run. Undefined if the dump has not been released yet. */
  readonly resumePoint: ResumePoint | undefined;
  /** Changes when the source fails over. */
  readonly replicationId: string;
  /** The keys last passed to `keepStaleKeys`, even by an earlier run. */
  staleKeys(): Promise<readonly Key[]>;
  /**
   * Stores the names of the stale keys: those that must be copied from the source, because a command on them was not
   * applied. Resolves when the names are durable. Calls must not overlap.
   */
  keepStaleKeys(keys: readonly Key[]): Promise<void>;
  /**
   * Yields the dump from its start, without `$…` or an end mark. Waits for bytes that have not arrived yet, and ends
   * when the dump is complete or the signal aborts.
   */
  readDump(signal: AbortSignal): AsyncIterable<Buffer>;
  /** Yields the stream after this offset, waiting for more until the signal aborts. */
  readStream(offset: number, signal: AbortSignal): AsyncIterable<Buffer>;
  /** The dump and the stream up to here may be deleted, once the point itself is durable. Called about once a second at most. */
  release(point: ResumePoint): Promise<void>;
}
