/**
 * The hidden records of cross-partition transactions (protocol, Y1 to Y16). They are logged, copied and checked like
 * keys. Their layouts (`common/wire/layout.ts`) are a stored format.
 *
 *     l ATTEMPT    a lock: its keys in this partition, and what a commit will write there
 *     d ATTEMPT    a decision, at the host: the attempt has committed
 *     b GATEWAY    a bar, at the host: the gateway's attempts that can no longer commit there
 *     p            a transaction has written here: the partition has *participated*. The record stays for good (Y9)
 *     c ATTEMPT    a commit key, which is never stored. Its deletion in the log marks a FINISH that commits (Y9)
 *
 * An *attempt* is one try at a transaction. Its name is the gateway's id, a dot, and digits that rise within that
 * gateway, so a gateway's names can be compared as strings.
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
  /** When the lock was taken, by its partition's clock. */
  readonly at: number;
  /** From this age on, any gateway may end the attempt. */
  readonly ttlMs: number;
  /** The keys that the attempt reads, writes or watches here, and the pages that it writes. */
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

/** Any parts of a `Prepared`. */
export type Replayed = { readonly [Name in keyof Prepared]?: Prepared[Name] | undefined };

export interface DecisionRecord {
  /** When the attempt was decided, by the host's clock. */
  readonly at: number;
  /** The partitions with a lock of the attempt. */
  readonly others: readonly Partition[];
  /** The encoded replies to the commands that ran at the host. */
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

export interface BarRecord {
  /** No attempt up to this name is decided any more. */
  readonly closed: string;
  /** An attempt up to this name may have had a decision that its own gateway never heard of. */
  readonly forgotten: string;
}

export const ENTRY_FIELDS = { value: bytes, isCollection: flag, expiresAt: f64 };

const effects: Layout<readonly Effect[]> = listOf(
  oneOf<({ kind: 'put'; key: Key } & Entry) | { kind: 'delete'; key: Key }>({
    put: { key: qualifiedKey, ...ENTRY_FIELDS },
    delete: { key: qualifiedKey },
  }),
);

const mark = latin1 as Layout<unknown> as Layout<Mark>; // Only marks are written there.
const changes = listOf(struct<KeyChange>({ key: qualifiedKey, events: listOf(latin1), by: maybe(mark) }));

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

export const BAR = struct<BarRecord>({ closed: latin1, forgotten: latin1 });

const keyOf = (text: string): Key => keyElsewhere(TRANSACTIONS, text as Key); // Any bytes can be a key.

export const lockKeyOf = (attempt: string): Key => keyOf(`l${attempt}`);
export const decisionKeyOf = (attempt: string): Key => keyOf(`d${attempt}`);
export const barKeyOf = (attempt: string): Key => keyOf(`b${attempt.slice(0, attempt.indexOf('.'))}`);
export const commitKeyOf = (attempt: string): Key => keyOf(`c${attempt}`);
export const PARTICIPATION_KEY = keyOf('p');

/** A key of the database `TRANSACTIONS` begins with a letter for the kind of its record. */
export const isLockKey = (key: Key): boolean => nameOf(key).startsWith('l');
export const isDecisionKey = (key: Key): boolean => nameOf(key).startsWith('d');
export const isCommitKey = (key: Key): boolean => nameOf(key).startsWith('c');
export const attemptOf = (key: Key): string => nameOf(key).slice(1);

const digitsOf = (number: number): string => number.toString(36).padStart(10, '0');

/** `start` counts the gateway's starts, and `number` its attempts since then. Both are below 2^48. */
export const attemptName = (gateway: string, start: number, number: number): string =>
  `${gateway}.${digitsOf(start)}${digitsOf(number)}`;

/** Whether an attempt is of this start of the gateway whose id begins with `gateway`. */
export const isAttemptOf = (name: string, gateway: string, start: number): boolean =>
  name.startsWith(gateway) && name.includes(`.${digitsOf(start)}`);
