/**
 * The hidden records of the two-phase commit of formats 18 to 20. Nothing writes them any more. Directories have them
 * until `slave/serving/rounds/former-attempts.ts` has ended them, and archives have them for good.
 *
 *     l ATTEMPT    a lock: what a commit will write in this partition
 *     d ATTEMPT    a decision, at the attempt's *host*: it has committed. The decision outlives all of its locks
 *     b GATEWAY    a bar against late decisions, which no longer matters
 *     p            a transaction has written here, which no longer matters
 *     c ATTEMPT    a commit key, which is never stored. Its deletion in the log marks the end of a decided lock
 *
 * An *attempt* is one try at a transaction. It has happened exactly if its decision is committed.
 */
import { type Key, keyElsewhere, nameOf, type Partition, TRANSACTIONS } from '../../../common/ids.ts';
import type { KeyChange } from '../../../common/key-change.ts';
import type { Mark } from '../../../common/mark.ts';
import type { Message } from '../../../common/pubsub.ts';
import {
  bytes,
  f64,
  flag,
  latin1,
  type Layout,
  listOf,
  maybe,
  oneOf,
  partitionIndex,
  qualifiedKey,
  struct,
} from '../../../common/wire/layout.ts';
import type { Effect, Entry } from '../entry.ts';

export interface LockRecord {
  readonly host: Partition;
  readonly at: number;
  readonly ttlMs: number;
  readonly keys: readonly Key[];
  /** An encoded `Prepared`. */
  readonly prepared: Buffer;
}

/** What the commands of one partition have done, on a write set that was then dropped. */
export interface Prepared {
  readonly effects: readonly Effect[];
  /** The roots of new trees of pages. */
  readonly planted: readonly string[];
  readonly changes: readonly KeyChange[];
  readonly messages: readonly Message[];
}

export interface DecisionRecord {
  readonly at: number;
  /** The partitions with a lock of the attempt. */
  readonly others: readonly Partition[];
  readonly replies: readonly Buffer[];
  readonly writes: readonly CopiedWrites[];
}

/** What the host's commands have done to the copies of one partition's keys. */
export interface CopiedWrites {
  readonly partition: Partition;
  /** Each value is one record without pages, and its times are by the wall clock. */
  readonly effects: readonly Effect[];
  readonly changes: readonly KeyChange[];
}

const effects: Layout<readonly Effect[]> = listOf(
  oneOf<({ kind: 'put'; key: Key } & Omit<Entry, 'deferredBytes'>) | { kind: 'delete'; key: Key }>({
    put: { key: qualifiedKey, value: bytes, isCollection: flag, expiresAt: f64 },
    delete: { key: qualifiedKey },
  }),
);

const mark = latin1 as Layout<unknown> as Layout<Mark>; // Only marks are written there.
const changes = listOf(
  struct<Omit<KeyChange, 'isTold'>>({ key: qualifiedKey, events: listOf(latin1), by: maybe(mark) }),
);

export const LOCK = struct<LockRecord>({
  host: partitionIndex,
  at: f64,
  ttlMs: f64,
  keys: listOf(qualifiedKey),
  prepared: bytes,
});

export const PREPARED = struct<Prepared>({
  effects,
  planted: listOf(latin1),
  changes,
  messages: listOf(struct<Message>({ isShard: flag, channel: bytes, payload: bytes })),
});

export const COPIED_WRITES = struct<CopiedWrites>({ partition: partitionIndex, effects, changes });

export const DECISION = struct<DecisionRecord>({
  at: f64,
  others: listOf(partitionIndex),
  replies: listOf(bytes),
  writes: listOf(COPIED_WRITES),
});

const keyOf = (text: string): Key => keyElsewhere(TRANSACTIONS, text as Key); // Any bytes can be a key.

export const lockKeyOf = (attempt: string): Key => keyOf(`l${attempt}`);
export const decisionKeyOf = (attempt: string): Key => keyOf(`d${attempt}`);
export const commitKeyOf = (attempt: string): Key => keyOf(`c${attempt}`);

/** A key of the database `TRANSACTIONS` begins with a letter for the kind of its record. */
export const isLockKey = (key: Key): boolean => nameOf(key).startsWith('l');
export const isDecisionKey = (key: Key): boolean => nameOf(key).startsWith('d');
export const isCommitKey = (key: Key): boolean => nameOf(key).startsWith('c');
export const isFormerKey = (key: Key): boolean => /^[ldbp]/.test(nameOf(key));
export const attemptOf = (key: Key): string => nameOf(key).slice(1);
