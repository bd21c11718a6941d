/**
 * The progress and the possible outcomes of the applier, which writes a source Redis' dump, and then its replication
 * stream, to the cluster during a live migration (a move).
 */

export interface ApplyProgress {
  /** The dump is read twice: nothing is written before all of it was checked. */
  readonly phase: 'checking' | 'copying' | 'following';
  /** The bytes of the dump read in this phase. */
  readonly dumpBytes: number;
  /** The replication offset up to which all partitions have committed. Undefined before `following`. */
  readonly offset: number | undefined;
  /** Keys read from the dump in this phase, including those that an earlier run has stored. */
  readonly keys: number;
  /** Commands read from the stream in this run. */
  readonly commands: number;
  /** Commands and transactions that were divided among partitions. */
  readonly divided: number;
  /** Keys and commands that `--skip` has left out. */
  readonly skipped: number;
}

export type ApplyEnd =
  /** The signal has aborted. */
  | { readonly kind: 'stopped' }
  /** The stream has FLUSHALL, FLUSHDB, or a SWAPDB that the cluster cannot do: the move must begin anew. */
  | { readonly kind: 'flushed'; readonly command: string }
  /** `why` is one line for the operator. */
  | { readonly kind: 'failed'; readonly why: string };
