/**
 * Removes duplicate member names from a JSON object. As in RedisJSON and JavaScript, the member keeps the position of
 * its first occurrence and the value of its last.
 */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { fnv1aOfBytes } from '../../../../common/util/hash.ts';
import { putBytes, roomFor } from '../../../../common/util/short-copy.ts';
import { COMMA } from './signs.ts';
import { endOfString, endOfValue } from './skip.ts';

/**
 * Hashes a name, including its quotes. The hash has 30 bits, so that arrays of hashes hold only V8's small integers.
 */
export const hashOfName = (bytes: Buffer, from: number, to: number): number =>
  fnv1aOfBytes(bytes, from, to) >>> 2;

/** Up to this many hashes are compared pair by pair; more are sorted. */
const PAIRED_MAX = 24;

/** The duplicates in `hashes`, starting at index `from`, or undefined if there are no duplicates. */
export function repeatedIn(hashes: readonly number[], from: number): ReadonlySet<number> | undefined {
  if (hashes.length - from <= PAIRED_MAX && areDistinct(hashes, from)) return undefined;
  const sorted = Int32Array.from(hashes.slice(from)).sort();
  const repeated = sorted.filter((hash, index) => hash === sorted[index - 1]);
  return repeated.length === 0 ? undefined : new Set(repeated);
}

function areDistinct(hashes: readonly number[], from: number): boolean {
  for (let one = from + 1; one < hashes.length; one += 1)
    for (let other = from; other < one; other += 1) if (hashes[one] === hashes[other]) return false;
  return true;
}

/**
 * Removes repeated names from `members`, the compact text of an object without its braces. Only names whose hash is in
 * `suspected` are compared.
 */
export function withoutRepeated(members: Buffer, suspected: ReadonlySet<number>): Buffer {
  const latest = new Map<string, Buffer>();
  forEachMember(members, suspected, (from, to, name) => {
    if (name !== undefined) latest.set(name, members.subarray(from, to));
  });
  const kept = roomFor(members.length + 1);
  let end = 0;
  forEachMember(members, suspected, (from, to, name) => {
    const member = name === undefined ? members.subarray(from, to) : latest.get(name);
    if (name !== undefined) latest.delete(name);
    if (member !== undefined) end = kept.writeUInt8(COMMA, putBytes(kept, end, member));
  });
  return kept.subarray(0, end - 1);
}

function forEachMember(
  members: Buffer,
  suspected: ReadonlySet<number>,
  visit: (from: number, to: number, suspectedName: string | undefined) => void,
): void {
  for (let from = 0; from < members.length;) {
    noteWork();
    const nameEnd = endOfString(members, from);
    const to = endOfValue(members, nameEnd + 1);
    const isSuspected = suspected.has(hashOfName(members, from, nameEnd));
    visit(from, to, isSuspected ? members.toString('latin1', from, nameEnd) : undefined);
    from = to + 1;
  }
}
