/**
 * The HyperLogLog algorithm, with the hash function and the parameters of Redis.
 *
 * The lowest 14 bits of an element's hash choose a register. The element's rank is the position of the lowest 1 among the other
 * 50 bits, and a register keeps the highest rank that it has seen.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { murmur64 } from '../../../common/util/murmur.ts';

const INDEX_BITS = 14;
export const REGISTERS = 1 << INDEX_BITS;

/** The rank of a hash whose upper 50 bits are all zero. */
const RANK_MAX = 64 - INDEX_BITS + 1;

const SEED = 0xadc83b19n;

export function observationOf(element: Buffer): { readonly index: number; readonly rank: number } {
  noteWork();
  const hash = murmur64(element, SEED);
  let rank = 1;
  for (let rest = Number(hash >> BigInt(INDEX_BITS)); rest % 2 === 0 && rank < RANK_MAX; rest /= 2) rank += 1;
  return { index: Number(BigInt.asUintN(INDEX_BITS, hash)), rank };
}

/** Four registers at a time, so that the zeros of a sparse HyperLogLog are passed quickly. */
export const wordsOf = ({ buffer }: Uint8Array): Int32Array => new Int32Array(buffer);

/** How many registers have each rank. */
function histogramOf(registers: Uint8Array): Uint16Array {
  const histogram = new Uint16Array(64);
  const words = wordsOf(registers);
  let zeros = 0;
  for (let at = 0; at < REGISTERS / 4; at += 1) {
    const word = words[at] ?? 0;
    if (word === 0) zeros += 4;
    else {
      increment(histogram, word & 0xff);
      increment(histogram, (word >> 8) & 0xff);
      increment(histogram, (word >> 16) & 0xff);
      increment(histogram, word >>> 24);
    }
  }
  histogram[0] = (histogram[0] ?? 0) + zeros;
  return histogram;
}

function increment(counts: Uint16Array, at: number): void {
  counts[at] = (counts[at] ?? 0) + 1;
}

/** The improved estimator of Otmar Ertl, "New cardinality estimation algorithms for HyperLogLog sketches" (2017). */
export function estimateOf(registers: Uint8Array): number {
  const histogram = histogramOf(registers);
  const countOf = (rank: number): number => histogram[rank] ?? 0;
  let sum = REGISTERS * tau(1 - countOf(RANK_MAX) / REGISTERS);
  for (let rank = RANK_MAX - 1; rank > 0; rank -= 1) sum = (sum + countOf(rank)) / 2;
  sum += REGISTERS * sigma(countOf(0) / REGISTERS);
  return Math.round(((Math.LOG2E / 2) * REGISTERS ** 2) / sum);
}

/** The paper's correction for registers that are still 0: x + Σ x^(2^k) · 2^(k-1). */
function sigma(x: number): number {
  if (x === 1) return Infinity;
  let sum = x;
  for (let power = x * x, weight = 1; sum + power * weight !== sum; power *= power, weight *= 2)
    sum += power * weight;
  return sum;
}

/** The paper's correction for registers that are full: (1 - x - Σ (1 - x^(2^-k))² · 2^-k) / 3. */
function tau(x: number): number {
  if (x === 0) return 0;
  let sum = 1 - x;
  for (let root = Math.sqrt(x), weight = 0.5; ; root = Math.sqrt(root), weight /= 2) {
    const next = sum - (1 - root) ** 2 * weight;
    if (next === sum) return sum / 3;
    sum = next;
  }
}
