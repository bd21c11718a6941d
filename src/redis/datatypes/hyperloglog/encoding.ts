/**
 * A HyperLogLog as the string that Redis stores, so that GET, SET and dumps can carry it between Redis and Piazza.
 *
 *     "HYLL" │ u8 0: dense, 1: sparse │ 3 unused bytes │ i64 cached count, little-endian; negative: stale │ registers
 *
 *     dense    6 bits for each register, the lowest bits first
 *     sparse   runs of equal registers; each number is one less than what it stands for
 *                00nnnnnn  n zeros      01nnnnnn nnnnnnnn  n zeros      1rrrrrnn  n times the rank r
 */
import { Failure } from '../../../common/reply.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import { REGISTERS, wordsOf } from './registers.ts';

const INVALID = new CommandError(new Failure('WRONGTYPE Key is not a valid HyperLogLog string value.'));
const CORRUPTED = new CommandError(new Failure('INVALIDOBJ Corrupted HLL object detected'));

const MAGIC = 'HYLL';
const ENCODING_AT = 4;
const COUNT_AT = 8;
const HEAD_BYTES = 16;
const DENSE = 0;
const SPARSE = 1;
const STALE = 0x80;

const REGISTER_BITS = 6;
const DENSE_BYTES = HEAD_BYTES + (REGISTERS * REGISTER_BITS) / 8;

const SPARSE_RANK_MAX = 32;
const MANY_ZEROS = 0x40;
const RANKS = 0x80;
const FEW_ZEROS_MAX = 64;
const RANKS_MAX = 4;

export const EMPTY_HYPERLOGLOG = Buffer.from(`${MAGIC}\x01`.padEnd(HEAD_BYTES, '\0') + '\x7f\xff', 'latin1');

export const isDense = (value: Buffer): boolean => value[ENCODING_AT] === DENSE;

/** @throws CommandError if this string is not a HyperLogLog. Sparse runs are checked later, when they are read. */
export function checkHead(value: Buffer): void {
  const isSparse = value[ENCODING_AT] === SPARSE && value.length >= HEAD_BYTES;
  const fits = isSparse || (isDense(value) && value.length === DENSE_BYTES);
  if (!fits || value.toString('latin1', 0, MAGIC.length) !== MAGIC) throw INVALID;
}

export function cachedCountOf(value: Buffer): bigint | undefined {
  const count = value.readBigInt64LE(COUNT_AT);
  return count < 0n ? undefined : count;
}

/** Reads a register of a dense HyperLogLog. */
export function rankAt(value: Buffer, index: number): number {
  const bit = index * REGISTER_BITS;
  const at = HEAD_BYTES + (bit >> 3);
  return (((value[at] ?? 0) | ((value[at + 1] ?? 0) << 8)) >> (bit & 7)) & 0x3f;
}

/** Writes a register of a dense HyperLogLog. */
export function setRank(value: Buffer, index: number, rank: number): void {
  const bit = index * REGISTER_BITS;
  const at = HEAD_BYTES + (bit >> 3);
  const flipped = (rankAt(value, index) ^ rank) << (bit & 7);
  value[at] = (value[at] ?? 0) ^ flipped;
  if (flipped > 0xff) value[at + 1] = (value[at + 1] ?? 0) ^ (flipped >> 8);
}

/** Copies a HyperLogLog so that it can be modified, and marks the copy's cached count as stale. */
export function staleCopyOf(value: Buffer, length = value.length): Buffer {
  const copy = Buffer.concat([value], length);
  copy[HEAD_BYTES - 1] = (copy[HEAD_BYTES - 1] ?? 0) | STALE;
  return copy;
}

/**
 * Merges the HyperLogLog `value` into `registers`, keeping the higher rank of each register. Returns `registers`.
 * @throws CommandError if `value` is sparse and its runs are cut off, or do not add up to the number of registers.
 */
export function mergeInto(registers: Uint8Array, value: Buffer): Uint8Array {
  if (!isDense(value)) return mergeSparse(registers, value);
  // Every three bytes hold four registers.
  for (let index = 0, at = HEAD_BYTES; at < DENSE_BYTES; index += 4, at += 3) {
    const bits = (value[at] ?? 0) | ((value[at + 1] ?? 0) << 8) | ((value[at + 2] ?? 0) << 16);
    raise(registers, index, bits & 0x3f);
    raise(registers, index + 1, (bits >> 6) & 0x3f);
    raise(registers, index + 2, (bits >> 12) & 0x3f);
    raise(registers, index + 3, bits >> 18);
  }
  return registers;
}

/** Raises a register to at least `rank`. Returns whether the register changed. */
export function raise(registers: Uint8Array, index: number, rank: number): boolean {
  if ((registers[index] ?? 0) >= rank) return false;
  registers[index] = rank;
  return true;
}

function mergeSparse(registers: Uint8Array, value: Buffer): Uint8Array {
  let index = 0;
  let at = HEAD_BYTES;
  while (at < value.length && index <= REGISTERS) {
    const byte = value[at] ?? 0;
    at += 1;
    if (byte >= RANKS) {
      const rank = ((byte - RANKS) >> 2) + 1;
      for (const end = index + (byte & 3) + 1; index < end; index += 1) raise(registers, index, rank);
    } else if (byte >= MANY_ZEROS) {
      index += ((byte - MANY_ZEROS) << 8) + (value[at] ?? 0) + 1;
      at += 1;
    } else index += byte + 1;
  }
  if (index !== REGISTERS || at > value.length) throw CORRUPTED;
  return registers;
}

/**
 * Encodes registers under the header of `before`. The result is sparse if that takes at most `sparseBytesMax` bytes.
 */
export function encoded(before: Buffer, registers: Uint8Array, sparseBytesMax: number): Buffer {
  const head = before.subarray(0, HEAD_BYTES);
  const runs = runsOf(registers, sparseBytesMax);
  if (runs !== undefined) return staleCopyOf(Buffer.concat([head, Buffer.from(runs)]));
  const value = staleCopyOf(head, DENSE_BYTES);
  value[ENCODING_AT] = DENSE;
  const rankOf = (index: number): number => registers[index] ?? 0;
  for (let index = 0, at = HEAD_BYTES; at < DENSE_BYTES; index += 4, at += 3) {
    const bits =
      rankOf(index) | (rankOf(index + 1) << 6) | (rankOf(index + 2) << 12) | (rankOf(index + 3) << 18);
    value[at] = bits;
    value[at + 1] = bits >> 8;
    value[at + 2] = bits >> 16;
  }
  return value;
}

/** Encodes registers as runs, each as long as possible. Returns undefined if they do not fit a sparse HyperLogLog. */
function runsOf(registers: Uint8Array, bytesMax: number): readonly number[] | undefined {
  const bytes: number[] = [];
  const words = wordsOf(registers);
  for (let from = 0, to = 0; from < REGISTERS; from = to) {
    const rank = registers[from] ?? 0;
    if (rank === 0) to = endOfZeros(registers, words, from);
    else while (to < from + RANKS_MAX && registers[to] === rank) to += 1;
    const more = to - from - 1;
    if (rank > 0) bytes.push(RANKS | ((rank - 1) << 2) | more);
    else if (more < FEW_ZEROS_MAX) bytes.push(more);
    else bytes.push(MANY_ZEROS | (more >> 8), more & 0xff);
    if (rank > SPARSE_RANK_MAX || HEAD_BYTES + bytes.length > bytesMax) return undefined;
  }
  return bytes;
}

function endOfZeros(registers: Uint8Array, words: Int32Array, from: number): number {
  let to = from;
  while (to % 4 !== 0 && registers[to] === 0) to += 1;
  while (to < REGISTERS && words[to >> 2] === 0) to += 4;
  while (to < REGISTERS && registers[to] === 0) to += 1;
  return to;
}
