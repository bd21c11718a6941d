/** What the processes of a ring report about cross-partition transactions, as a part of their `Usage`. */
import { SLOTS } from '../ids.ts';
import { integer, list, optional, record, text } from '../wire/shape.ts';

/** What a gateway's cross-partition transactions have done since its start. */
export interface TransactionCounts {
  /** The transactions that have committed, and those that have read without locks. */
  committed: number;
  read: number;
  /** The attempts that have met another transaction, or a write to keys that they read without locks. */
  conflicts: number;
  /** The attempts of any gateway that this one has ended in its place (Y7). */
  recovered: number;
  copiedBytes: number;
}

/** A transaction that has copied much between partitions. If it was refused for that, `bytes` is `bytesMax`. */
export interface LargeCopy {
  readonly command: string;
  /** The key with the largest value, quoted. Omitted for a user who is limited to some keys. */
  readonly key?: string | undefined;
  readonly bytes: number;
  readonly bytesMax: number;
}

/** The records of unfinished transactions that need a partition: locks that it hosts, and decisions that name it. */
export interface AwaitedPartition {
  readonly partition: number;
  locks: number;
  decisions: number;
}

/** The unfinished transactions in the partitions that a slave serves as their owner. */
export interface LockUsage {
  /** The number of partitions that this report covers. */
  readonly partitions: number;
  /** The number of locks that have outlived their time (Y7), and the age of the oldest of them, or 0. */
  readonly old: number;
  readonly oldestMs: number;
  /** Records that are younger than a second are left out. */
  readonly awaited: readonly Readonly<AwaitedPartition>[];
}

const count = integer(0, Number.MAX_SAFE_INTEGER);
const name = text(1_024);

export const transactionCounts = record<TransactionCounts>({
  committed: count,
  read: count,
  conflicts: count,
  recovered: count,
  copiedBytes: count,
});

export const largeCopy = record<LargeCopy>({
  command: name,
  key: optional(name),
  bytes: count,
  bytesMax: count,
});

export const lockUsage = record<LockUsage>({
  partitions: count,
  old: count,
  oldestMs: count,
  awaited: list(record<AwaitedPartition>({ partition: count, locks: count, decisions: count }), SLOTS),
});
