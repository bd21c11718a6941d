/**
 * What the accounts of the tellers must hold.
 *
 * Each teller makes its transfers in order, and counts them in a key of its own, in the same transaction. So the counters of
 * a snapshot determine every balance in it. A missing key counts as 0, which is also the total of all balances.
 */
import { below, prng, type Prng } from '../../../src/common/util/prng.ts';

export const ACCOUNTS = Array.from({ length: 16 }, (_, at) => `account:${at}`);
export const COUNTERS = Array.from({ length: 4 }, (_, at) => `teller:${at}`);
export const KEYS = [...COUNTERS, ...ACCOUNTS];

const AMOUNT_MAX = 1_000_000;

export interface Transfer {
  readonly counter: string;
  /** How many transfers its teller has made before. */
  readonly number: number;
  readonly from: string;
  readonly to: string;
  readonly amount: number;
}

/** The numbers that some keys hold. */
export type Holdings = ReadonlyMap<string, number>;

export class Books {
  readonly #random: Prng;
  readonly #begun: Transfer[] = [];
  readonly #known = new Map(COUNTERS.map((counter) => [counter, 0]));

  constructor(seed: number) {
    this.#random = prng(seed);
  }

  /** The counters that have been acknowledged or read. A snapshot that begins now must not have lower ones. */
  get known(): Holdings {
    return new Map(this.#known);
  }

  begin(counter: string, number: number): Transfer {
    const from = ACCOUNTS[below(this.#random, ACCOUNTS.length)];
    const to = ACCOUNTS.filter((account) => account !== from)[below(this.#random, ACCOUNTS.length - 1)];
    const transfer = { counter, number, from, to, amount: 1 + below(this.#random, AMOUNT_MAX) };
    this.#begun.push(transfer);
    return transfer;
  }

  learn(counter: string, count: number): void {
    this.#known.set(counter, Math.max(count, this.#known.get(counter) ?? 0));
  }

  /** Says what is wrong in a snapshot, which must have at least the `known` counters. */
  errorsIn(snapshot: Holdings, known: Holdings = new Map()): readonly string[] {
    const found = (key: string): number => snapshot.get(key) ?? 0;
    const expected = Object.fromEntries(KEYS.map((key) => [key, 0]));
    for (const { counter, number, from, to, amount } of this.#begun) {
      if (number >= Math.max(found(counter), known.get(counter) ?? 0)) continue;
      expected[counter] += 1;
      expected[from] -= amount;
      expected[to] += amount;
    }
    const wrong = KEYS.filter((key) => found(key) !== expected[key]);
    return wrong.map((key) => `${key} is ${found(key)}, not ${expected[key]}`);
  }
}
