/** MurmurHash2, by Austin Appleby, with which Redis hashes the elements of its probabilistic types. */
import { noteWork } from '../memory/drawing.ts';

/** Progress is noted once for so many bytes. */
const NOTED_BYTES = 1_024;

const FACTOR_64 = 0xc6a4a7935bd1e995n;

const multiplied = (word: bigint): bigint => BigInt.asUintN(64, word * FACTOR_64);
const folded = (word: bigint): bigint => word ^ (word >> 47n);

const lastWord = new DataView(new ArrayBuffer(8));

/** MurmurHash64A. */
export function murmur64(bytes: Buffer, seed: bigint): bigint {
  const tail = bytes.length - (bytes.length % 8);
  let hash = seed ^ multiplied(BigInt(bytes.length));
  for (let at = 0; at < tail; at += 8) {
    if (at % NOTED_BYTES === 0) noteWork();
    hash = multiplied(hash ^ multiplied(folded(multiplied(bytes.readBigUInt64LE(at)))));
  }
  if (tail < bytes.length) {
    for (let at = 0; at < 8; at += 1)
      lastWord.setUint8(at, tail + at < bytes.length ? bytes.readUInt8(tail + at) : 0);
    hash = multiplied(hash ^ lastWord.getBigUint64(0, true));
  }
  return folded(multiplied(folded(hash)));
}

const FACTOR_32 = 0x5bd1e995;

/** The original MurmurHash2, of 32 bits. */
export function murmur32(bytes: Buffer, seed: number): number {
  const tail = bytes.length - (bytes.length % 4);
  let hash = seed ^ bytes.length;
  for (let at = 0; at < tail; at += 4) {
    if (at % NOTED_BYTES === 0) noteWork();
    const word = Math.imul(bytes.readInt32LE(at), FACTOR_32);
    hash = Math.imul(hash, FACTOR_32) ^ Math.imul(word ^ (word >>> 24), FACTOR_32);
  }
  if (tail < bytes.length) hash = Math.imul(hash ^ bytes.readUIntLE(tail, bytes.length - tail), FACTOR_32);
  hash = Math.imul(hash ^ (hash >>> 13), FACTOR_32);
  return (hash ^ (hash >>> 15)) >>> 0;
}
