/**
 * The keys of a ledger, of every type. A key holds a run of numbered elements, so two numbers say what any read of it must give.
 * No number is used twice, and each element has its key's name in it: nothing old or foreign can pass for right.
 */
import type { Answer } from '../../judge/history.ts';
import type { Command } from './pipeline.ts';

/** The elements from `from` up to, but not including, `to`. Without any, the key is absent. */
export interface Content {
  readonly from: number;
  readonly to: number;
  /** In milliseconds since 1970. */
  readonly expiresAt?: number;
}

export interface KeyType {
  add(key: string, numbers: readonly number[]): readonly Command[];
  /** Left out if its first element cannot be removed. */
  removeFirst?(key: string, number: number): Command;
  read(key: string): Command;
  /** What that read gives, as `textsIn` has it. */
  texts(key: string, numbers: readonly number[]): readonly string[];
  /** Puts the texts of a reply in order, where Redis promises none. */
  order?(texts: readonly string[]): readonly string[];
}

/** A partition's clock runs a little ahead after a failover, and the instants that it tells move with it. */
const EXPIRY_GRAIN_MS = 20_000;

/** What is not an instant stays as it is. */
export const roundedExpiry = (ms: number): number =>
  ms > 0 ? Math.round(ms / EXPIRY_GRAIN_MS) * EXPIRY_GRAIN_MS : ms;

const STEP = 1_000_000;

export const elementOf = (key: string, number: number): string => `<${key}#${`${number}`.padStart(6, '0')}>`;

export const ELEMENT = /<[\w:-]+#\d{6}>/g;

export const numbersOf = ({ from, to }: Content): readonly number[] =>
  Array.from({ length: to - from }, (_, at) => from + at);

const elementsOf = (key: string, numbers: readonly number[]): readonly string[] =>
  numbers.map((number) => elementOf(key, number));

const pairsOf = (key: string, numbers: readonly number[]): readonly string[] =>
  numbers.flatMap((number) => [elementOf(key, number), `${number}`]);

const byField = (texts: readonly string[]): readonly string[] =>
  texts
    .flatMap((text, at) => (at % 2 === 0 ? [`${text} ${texts[at + 1]}`] : []))
    .sort()
    .flatMap((pair) => pair.split(' '));

export const keyTypes = {
  string: {
    add: (key, numbers) => [['APPEND', key, elementsOf(key, numbers).join('')]],
    read: (key) => ['GET', key],
    texts: (key, numbers) => [elementsOf(key, numbers).join('')],
  },
  counter: {
    add: (key, { length }) => [['INCRBY', key, `${length * STEP}`]],
    read: (key) => ['GET', key],
    texts: (_, { length }) => [`${length * STEP}`],
  },
  hash: {
    add: (key, numbers) => [['HSET', key, ...pairsOf(key, numbers)]],
    removeFirst: (key, number) => ['HDEL', key, elementOf(key, number)],
    read: (key) => ['HGETALL', key],
    texts: pairsOf,
    order: byField,
  },
  list: {
    add: (key, numbers) => [['RPUSH', key, ...elementsOf(key, numbers)]],
    removeFirst: (key) => ['LPOP', key],
    read: (key) => ['LRANGE', key, '0', '-1'],
    texts: elementsOf,
  },
  set: {
    add: (key, numbers) => [['SADD', key, ...elementsOf(key, numbers)]],
    removeFirst: (key, number) => ['SREM', key, elementOf(key, number)],
    read: (key) => ['SMEMBERS', key],
    texts: elementsOf,
    order: (texts) => [...texts].sort(),
  },
  zset: {
    add: (key, numbers) => [['ZADD', key, ...numbers.flatMap((one) => [`${one}`, elementOf(key, one)])]],
    removeFirst: (key) => ['ZPOPMIN', key],
    read: (key) => ['ZRANGE', key, '0', '-1', 'WITHSCORES'],
    texts: pairsOf,
  },
  stream: {
    add: (key, numbers) => numbers.map((one) => ['XADD', key, `${one}-1`, 'is', elementOf(key, one)]),
    removeFirst: (key, number) => ['XDEL', key, `${number}-1`],
    read: (key) => ['XRANGE', key, '-', '+'],
    texts: (key, numbers) => numbers.flatMap((one) => [`${one}-1`, 'is', elementOf(key, one)]),
  },
} as const satisfies Record<string, KeyType>;

export type TypeName = keyof typeof keyTypes;

export const TYPE_NAMES = Object.keys(keyTypes) as readonly TypeName[]; // They are its keys.

export function textsIn(reply: Answer): readonly string[] {
  if (reply === null) return [];
  return Array.isArray(reply) ? reply.flatMap(textsIn) : [String(reply)];
}
