/** What the processes of a ring report about cross-partition transactions, as a part of their `Usage`. */
import { SLOTS } from '../ids.ts';
import { integer, list, optional, record, text, type TypeOf } from '../wire/shape.ts';

/** Counters are raised in place. */
type Mutable<T> = { -readonly [Name in keyof T]: T[Name] };

const count = integer(0, Number.MAX_SAFE_INTEGER);
const name = text(1_024);

/** What a gateway's cross-partition transactions have done since its start. */
export const transactionCounts = record({
  /** The transactions that have committed, and those that have read without locks. */
  committed: count,
  read: count,
  /** The attempts that have met another transaction, or a write to keys that they read without locks. */
  conflicts: count,
  /** The attempts of any gateway that this one has ended in its place (Y7). */
  recovered: count,
  copiedBytes: count,
});
export type TransactionCounts = Mutable<TypeOf<typeof transactionCounts>>;

/** A transaction that has copied much between partitions. If it was refused for that, `bytes` is `bytesMax`. */
export const largeCopy = record({
  command: name,
  /** The key with the largest value, quoted. Omitted for a user who is limited to some keys. */
  key: optional(name),
  bytes: count,
  bytesMax: count,
});
export type LargeCopy = TypeOf<typeof largeCopy>;

/** The records of unfinished transactions that need a partition: locks that it hosts, and decisions that name it. */
const awaitedPartition = record({ partition: count, locks: count, decisions: count });
export type AwaitedPartition = Mutable<TypeOf<typeof awaitedPartition>>;

/** The unfinished transactions in the partitions that a slave serves as their owner. */
export const lockUsage = record({
  /** The number of partitions that this report covers. */
  partitions: count,
  /** The number of locks that have outlived their time (Y7), and the age of the oldest of them, or 0. */
  old: count,
  oldestMs: count,
  /** Records that are younger than a second are left out. */
  awaited: list(awaitedPartition, SLOTS),
});
export type LockUsage = TypeOf<typeof lockUsage>;
