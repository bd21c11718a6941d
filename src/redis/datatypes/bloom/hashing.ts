/** The bits that stand for an item in a Bloom filter. They are those of RedisBloom, so that filters can move. */
import { murmur32, murmur64 } from '../../../common/util/murmur.ts';
import { hasOption, type Header, type SubFilter } from './header.ts';

const SEED_64 = 0xc6a4a7935bd1e995n;
const SEED_32 = 0x9747b28c;

/** The two hashes of an item, from which double hashing derives all others. */
export interface ItemHash {
  readonly first: bigint;
  readonly step: bigint;
}

export function hashOf(item: Buffer, header: Header): ItemHash {
  if (hasOption(header, 'wideHashes')) {
    const first = murmur64(item, SEED_64);
    return { first, step: murmur64(item, first) };
  }
  const first = murmur32(item, SEED_32);
  return { first: BigInt(first), step: BigInt(murmur32(item, first)) };
}

/** Passes the position of each of the item's bits to `goesOn`. Stops, and returns false, when that returns false. */
export function everyBit(
  { first, step }: ItemHash,
  { bytes, hashes, power }: SubFilter,
  goesOn: (bit: number) => boolean,
): boolean {
  const bits = BigInt(power > 0 ? 2 ** power : 8 * bytes);
  for (let done = 0, hash = first; done < hashes; done += 1, hash = BigInt.asUintN(64, hash + step))
    if (!goesOn(Number(hash % bits))) return false;
  return true;
}
