/** What the applier needs of the spool of one source. It does not know how a spool is kept. */
import type { Key } from '../../common/ids.ts';
import type { ResumePoint } from './positions.ts';

/** Chunks are never written over, and have about a MiB at most. Their borders may be anywhere. */
export interface SpoolReader {
  /** The source's address, for messages. */
  readonly name: string;
  /** The offset in `+FULLRESYNC`: the dump has all before it, and the stream all behind it. */
  readonly dumpOffset: number;
  /** What was last given to `release`, also by an earlier start. Undefined: the dump is still there. */
  readonly resumePoint: ResumePoint | undefined;
  /** It changes with a failover of the source. */
  readonly replicationId: string;
  /** What was last given to `keepStaleKeys`, also by an earlier start. */
  staleKeys(): Promise<readonly Key[]>;
  /** Resolves when they are durable. One call at a time. */
  keepStaleKeys(keys: readonly Key[]): Promise<void>;
  /**
   * The dump from its start, without `$…` or an end mark. It waits for what is missing, and ends when that is whole, or at
   * the signal.
   */
  readDump(signal: AbortSignal): AsyncIterable<Buffer>;
  /** The stream behind this offset. It waits for more, and ends only at the signal. */
  readStream(offset: number, signal: AbortSignal): AsyncIterable<Buffer>;
  /** The dump and the stream up to here may be deleted, once the point itself is durable. Called about once a second at most. */
  release(point: ResumePoint): Promise<void>;
}
