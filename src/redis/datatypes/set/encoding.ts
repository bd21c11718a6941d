/**
 * Tracks the encoding that a set would have in Redis, because it determines the order in which clients see the members.
 *
 *     intset ── a non-integer member ──► listpack ── too many members, or a long one ──► hashtable
 *     numeric order                      insertion order                                 any order
 *
 * An intset with too many members becomes a hash table directly. A set never returns to an earlier encoding.
 *
 * A stored set has flags that say whether it is an intset or a hash table. Sets that earlier releases have stored
 * lack the hash table flag, so if that flag is not set, the encoding is inferred from the members.
 */
import { integerOf } from '../../resp/parse/integer.ts';
import { type EncodingLimits, exceeds } from '../../keyspace/encoding-limits.ts';
import type { PackedElements } from '../../keyspace/packed.ts';
import type { Items } from '../../keyspace/pages/items.ts';
import { compareIntegers } from './integer-order.ts';

export type SetEncoding = 'intset' | 'listpack' | 'hashtable';

/** The members of a new set, in their order. */
export interface Arranged {
  readonly encoding: SetEncoding;
  readonly members: readonly Buffer[];
}

export const isInteger = (member: Buffer): boolean => integerOf(member) !== undefined;

/** A set's encoding after `member` is added. `size` includes the new member. */
export function encodingWith(
  before: SetEncoding,
  size: number,
  member: Buffer,
  limits: EncodingLimits,
): SetEncoding {
  if (before === 'hashtable') return before;
  if (before === 'intset' && isInteger(member)) return size > limits.intsetEntries ? 'hashtable' : before;
  return exceeds(limits.set, size, member) ? 'hashtable' : 'listpack';
}

export const fitListpack = (members: Items<Buffer>, { set }: EncodingLimits): boolean =>
  members.length <= set.entries && members.every((member) => member.length <= set.valueBytes);

/** Like `fitListpack`, for the members of a record, without copying them. */
export function isListpackRecord(record: PackedElements, { set }: EncodingLimits): boolean {
  if (record.size > set.entries) return false;
  for (let place = 0; place < record.size; place += 1)
    if (record.startOf(place + 1) - record.textStartAt(place) > set.valueBytes) return false;
  return true;
}

/** The set that results from adding these members, one by one, to an empty intset. They must be distinct. */
export function addedInTurn(members: readonly Buffer[], limits: EncodingLimits): Arranged {
  let encoding: SetEncoding = 'intset';
  let integers = 0;
  for (const [place, member] of members.entries()) {
    encoding = encodingWith(encoding, place + 1, member, limits);
    if (encoding === 'hashtable') return { encoding, members };
    if (encoding === 'intset') integers += 1;
  }
  return {
    encoding,
    members: members.slice(0, integers).sort(compareIntegers).concat(members.slice(integers)),
  };
}

/** The most compact encoding for these members. */
export function mostCompact(members: readonly Buffer[], limits: EncodingLimits): Arranged {
  if (members.length <= limits.intsetEntries && members.every(isInteger))
    return { encoding: 'intset', members: members.toSorted(compareIntegers) };
  return { encoding: fitListpack(members, limits) ? 'listpack' : 'hashtable', members };
}
