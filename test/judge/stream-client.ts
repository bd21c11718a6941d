/**
 * What clients do with streams, in the simulation and on real machines. Each is a producer, a reader that goes on by id, and a
 * consumer in two groups: `acked` acknowledges and claims, `noack` reads with NOACK. `streams.ts` judges what they hear.
 */
import { below, type Prng } from '../../src/common/util/prng.ts';
import { keysOf } from './command-facts.ts';
import type { Answer } from './history.ts';

type Command = readonly string[];

export interface Entry {
  readonly id: string;
  readonly value: string;
}

export const ACKED = 'acked';
export const NOACK = 'noack';

/** More than are ever pending. */
const PENDING_MAX = '100000';
const BLOCKS_MS = ['20', '100', '500'];

/** A client trims what is so many entries behind its own reading. With long values, these do not fit into one record. */
const KEPT = 30;

/** It can be repeated, which XGROUP CREATE cannot without an error. */
const CREATE_GROUPS = `for _, group in ipairs(ARGV) do redis.pcall('XGROUP', 'CREATE', KEYS[1], group, '0', 'MKSTREAM') end return 1`;

export const isOnStream = (command: Command): boolean => /stream\d+$/.test(keysOf(command)[0] ?? '');

export const lookAtStream = (key: string): Command => ['XRANGE', key, '-', '+'];

export const itemsOf = (reply: Answer | undefined): readonly Answer[] => (Array.isArray(reply) ? reply : []);

export const textOf = (reply: Answer | undefined): string => (typeof reply === 'string' ? reply : '');

/** The entries that a reply shows, each of which has one field. */
export function entriesIn([name]: Command, reply: Answer | undefined): readonly Entry[] {
  const lists: Readonly<Record<string, Answer | undefined>> = {
    XRANGE: reply,
    XAUTOCLAIM: itemsOf(reply)[1],
    // RESP2 has a list of pairs where RESP3 has a map.
    XREAD: itemsOf(reply).flat()[1],
    XREADGROUP: itemsOf(reply).flat()[1],
  };
  return itemsOf(lists[name ?? ''])
    .map(itemsOf)
    .map(([id, fields]) => ({ id: textOf(id), value: textOf(itemsOf(fields)[1]) }));
}

export class StreamClient {
  readonly #key: string;
  readonly #name: string;
  readonly #random: Prng;
  readonly #value: () => string;
  /** The last ids that it has read, in order. */
  #read: readonly string[] = [];
  readonly #toAcknowledge: string[] = [];
  #hasGroups = false;

  /** `value`: makes one that nobody has written yet. */
  constructor(key: string, name: string, random: Prng, value: () => string) {
    this.#key = key;
    this.#name = name;
    this.#random = random;
    this.#value = value;
  }

  next(): Command {
    const key = this.#key;
    if (!this.#hasGroups) return ['EVAL', CREATE_GROUPS, '1', key, ACKED, NOACK];
    const dice = below(this.#random, 100);
    if (dice < 30) return ['XADD', key, '*', 'v', this.#value()];
    if (dice < 42) return ['XREAD', ...this.#blocking(10), this.#read.at(-1) ?? '0-0'];
    if (dice < 46) return ['XREAD', ...this.#blocking(10), '$'];
    if (dice < 60) return ['XREADGROUP', 'GROUP', NOACK, this.#name, 'NOACK', ...this.#blocking(3), '>'];
    if (dice < 74) return ['XREADGROUP', 'GROUP', ACKED, this.#name, ...this.#blocking(3), '>'];
    return this.#upkeep(dice);
  }

  hear(command: Command, reply: Answer): void {
    const [name] = command;
    const ids = entriesIn(command, reply).map(({ id }) => id);
    if (name === 'EVAL') this.#hasGroups = true;
    if (name === 'XREAD' && command.at(-1) !== '$') this.#read = [...this.#read, ...ids].slice(-KEPT);
    if (command.includes(ACKED)) this.#toAcknowledge.push(...ids);
  }

  #upkeep(dice: number): Command {
    const key = this.#key;
    if (dice < 91 && this.#toAcknowledge.length > 0)
      return ['XACK', key, ACKED, ...this.#toAcknowledge.splice(0, 3)];
    if (dice < 94) return ['XAUTOCLAIM', key, ACKED, this.#name, '500', '0-0', 'COUNT', '3'];
    if (dice < 97) return ['XPENDING', key, ACKED, '-', '+', PENDING_MAX];
    const [oldest = '0-0'] = this.#read.length === KEPT ? this.#read : [];
    return ['XTRIM', key, 'MINID', oldest];
  }

  #blocking(count: number): Command {
    const blockMs = BLOCKS_MS[below(this.#random, BLOCKS_MS.length)] ?? '';
    return ['COUNT', `${count}`, 'BLOCK', blockMs, 'STREAMS', this.#key];
  }
}
