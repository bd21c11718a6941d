/** What the processes of a ring report about work that spans partitions, as a part of their `Usage`. */
import { integer, list, optional, record, text, type TypeOf } from '../wire/shape.ts';

/** A report names at most this many slaves that a round has waited for. */
export const AWAITED_MAX = 3;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const name = text(1_024);

/** What a gateway has counted since its start. */
export const transactionCounts = record({
  /** The commands and transactions of waves over several partitions: those that may write, and those that only read. */
  committed: count,
  read: count,
  /** The waves of reads that have met a write, and were done again in a round (Y9). */
  conflicts: count,
});
export type TransactionCounts = TypeOf<typeof transactionCounts>;

/** The time of a round with all its tries. At most one cause is named, and only if it has taken half of that time. */
const roundTime = record({
  ms: count,
  /** A script, function or command, as in `script 6b1b…`. */
  command: optional(name),
  slaves: optional(list(name, AWAITED_MAX)),
});
export type RoundTime = TypeOf<typeof roundTime>;

/** What a slave has done as the conductor since its start. */
export const roundUsage = record({
  /** The rounds that have answered their jobs, those jobs, and the rounds that were given up (Y6). */
  completed: count,
  jobs: count,
  abandoned: count,
  running: optional(roundTime),
  /** The slowest recent round. Omitted if all were fast. */
  slowest: optional(roundTime),
});
export type RoundUsage = TypeOf<typeof roundUsage>;

/** The seals in the partitions that a slave serves as their owner (Y5). */
export const sealUsage = record({
  /** The number of partitions that this report covers. */
  partitions: count,
  /** The number of seals that have lasted for a second, and the age of the oldest of them, or 0. */
  old: count,
  oldestMs: count,
});
export type SealUsage = TypeOf<typeof sealUsage>;
