/**
 * The keys that the interfaces carry, made from a seed. Half are strings of 100 bytes. The others are hashes, lists, sets,
 * sorted sets and streams of ten elements, and a quarter of all expires. Each of these types also has one large key, with
 * an element for every twentieth key.
 */
import { createHash } from 'node:crypto';

import { encodeCommand } from '../../../src/redis/resp/writer.ts';
import { Dice, times } from '../../comparison/dice.ts';

type Command = readonly string[];

const ELEMENTS = 10;
const KEYS_PER_LARGE_ELEMENT = 20;

const WRITERS = {
  hash: (key, words) => [['HSET', key, ...words.flatMap((word, at) => [`field:${at}`, word])]],
  list: (key, words) => [['RPUSH', key, ...words]],
  set: (key, words) => [['SADD', key, ...words]],
  zset: (key, words) => [['ZADD', key, ...words.flatMap((word, at) => [`${at / 4}`, word])]],
  stream: (key, words) => words.map((word, at) => ['XADD', key, `${at + 1}-0`, 'job', word]),
} satisfies Record<string, (key: string, words: readonly string[]) => readonly Command[]>;

/** The type of each of a hundred keys. */
const TYPES = Object.entries({ string: 50, hash: 20, list: 10, set: 10, zset: 9, stream: 1 }).flatMap(
  ([type, count]) => times(count, () => type),
);

export const LARGE_KEYS = Object.keys(WRITERS).map((type) => `large-${type}`);

export const largeElementsOf = (keys: number): number => Math.ceil(keys / KEYS_PER_LARGE_ELEMENT);

/** A text that does not compress. */
export const valueOf = (name: string): string =>
  createHash('sha512').update(name).digest('base64').padEnd(100, '.');

/** The commands that write exactly this many keys, as `redis-cli --pipe` reads them. */
export function* commandsOf(keys: number, seed: number): Generator<Buffer> {
  const dice = new Dice(seed);
  const wordsOf = (count: number): readonly string[] => times(count, (at) => `${dice.below(1e9)}:${at}`);
  for (const [type, write] of Object.entries(WRITERS))
    yield Buffer.concat(write(`large-${type}`, wordsOf(largeElementsOf(keys))).map(encodeCommand));
  for (let number = LARGE_KEYS.length; number < keys; number += 1) {
    const type = dice.pick(TYPES);
    const key = `${type}:${dice.below(1e6)}:${number}`;
    const writes = type === 'string' ? [['SET', key, valueOf(key)]] : WRITERS[type](key, wordsOf(ELEMENTS));
    const expiry = dice.oneIn(4) ? [['PEXPIREAT', key, `${Date.now() + 86_400_000}`]] : [];
    yield Buffer.concat([...writes, ...expiry].map(encodeCommand));
  }
}
