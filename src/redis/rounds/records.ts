/**
 * The hidden records of rounds (protocol, Y5 and Y6). They are logged, copied and checked like keys, and their layouts
 * are a stored format.
 *
 *     s            a partition's seal: what a round will write there, if it is decided
 *     r            the ledger, in partition 0: the last decided round of each partition
 *     a GATEWAY    in partition 0: the answer to that gateway's last batch
 */
import {
  type Epoch,
  type Key,
  keyElsewhere,
  type Partition,
  partition,
  TRANSACTIONS,
} from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import {
  bytes,
  decoded,
  encoded,
  f64,
  flag,
  latin1,
  type Layout,
  listOf,
  partitionIndex,
  qualifiedKey,
  struct,
} from '../../common/wire/layout.ts';
import { EMPTY } from '../../common/util/empty.ts';
import type { Effect } from '../keyspace/entry.ts';
import type { PageId } from '../keyspace/pages/page.ts';

/** The partition whose owner is the conductor. */
export const CONDUCTING = partition(0);

export interface SealRecord {
  readonly round: string;
  /** Whether the round may change any key, as a flush or a swap does. */
  readonly hasAllKeys: boolean;
  /** The keys that the round has used, besides those of its effects. */
  readonly keys: readonly Key[];
  readonly effects: readonly Effect[];
  /** The roots of new trees whose pages are among the effects. */
  readonly planted: readonly PageId[];
  /** The roots of new trees whose pages are stored already. They are abandoned if the seal is dropped (Y11). */
  readonly staged: readonly PageId[];
}

/** The partitions whose last decided round this is. */
export interface LedgerLine {
  readonly round: string;
  readonly partitions: readonly Partition[];
}

export interface AnswerRecord {
  readonly start: number;
  readonly number: number;
  /** An encoded `ANSWER`, or empty if that is no longer known. */
  readonly answer: Buffer;
}

/** A larger answer is replaced as soon as its gateway has it, and does not outlast a flush (Y2). */
export const KEPT_ANSWER_BYTES_MAX = 256 << 10;

const DELETION = 0;
const STRING = 1;
const COLLECTION = 2;
const EDITED_STRING = 3;

/** `key │ u8 form │ for a put: f64 expiry time │ bytes`. It is written out, since each write of a round has one. */
export const EFFECT: Layout<Effect> = {
  sizeOf: (effect) =>
    qualifiedKey.sizeOf(effect.key) + 1 + (effect.kind === 'put' ? 8 + bytes.sizeOf(effect.value) : 0),
  write(writer, effect) {
    qualifiedKey.write(writer, effect.key);
    if (effect.kind === 'delete') return writer.u8(DELETION);
    writer.u8(effect.isCollection ? COLLECTION : effect.isEdit === true ? EDITED_STRING : STRING);
    writer.f64(effect.expiresAt);
    writer.bytes(effect.value);
  },
  read(reader) {
    const key = qualifiedKey.read(reader);
    const form = reader.u8();
    if (form > EDITED_STRING) reader.refuse();
    if (form === DELETION) return { kind: 'delete', key };
    const expiresAt = reader.f64();
    const value = reader.isSound ? reader.bytes() : EMPTY;
    const put = { kind: 'put', key, value, isCollection: form === COLLECTION, expiresAt } as const;
    return form === EDITED_STRING ? { isEdit: true, ...put } : put;
  },
};

export const SEAL = struct<SealRecord>({
  round: latin1,
  hasAllKeys: flag,
  keys: listOf(qualifiedKey),
  effects: listOf(EFFECT),
  planted: listOf(latin1),
  staged: listOf(latin1),
});

export const LEDGER = listOf(struct<LedgerLine>({ round: latin1, partitions: listOf(partitionIndex) }));

export const ANSWER_RECORD = struct<AnswerRecord>({ start: f64, number: f64, answer: bytes });

export function recordIn<T>(layout: Layout<T>, record: Buffer): T {
  const value = decoded(layout, record);
  invariant(value !== undefined, 'a record of a round has its layout');
  return value;
}

const keyOf = (text: string): Key => keyElsewhere(TRANSACTIONS, text as Key); // Any bytes can be a key.

export const SEAL_KEY = keyOf('s');
export const LEDGER_KEY = keyOf('r');
export const answerKeyOf = (gateway: string): Key => keyOf(`a${gateway}`);

/** What a partition's new table keeps of a record. All of them must fit into one log entry. */
export function keptOf(key: Key, record: Buffer): Buffer {
  if (record.length <= KEPT_ANSWER_BYTES_MAX || !key.startsWith(answerKeyOf(''))) return record;
  return encoded(ANSWER_RECORD, { ...recordIn(ANSWER_RECORD, record), answer: EMPTY });
}

const digitsOf = (number: number): string => number.toString(36).padStart(10, '0');

/** Names of rounds rise, and can be compared as strings (Y7). */
export const roundName = (epoch: Epoch, number: number): string => digitsOf(epoch) + digitsOf(number);
