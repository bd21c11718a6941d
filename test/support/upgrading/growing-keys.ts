/** A load that adds one number after the other to a key of each type. No write may fail, be lost, or be done twice. */
import { expect } from 'chai';

import type { PiazzaClient } from '../../../src/client/index.ts';
import { pause, until } from '../processes/program.ts';

const THINK_MS = 25;

/** The other content of a cluster is in other databases. */
const PLACE = { database: 9 };

interface Growth {
  /** The command that adds an element, without its key, and likewise the one that reads all. */
  readonly add: (element: string, number: number) => readonly string[];
  readonly read: readonly string[];
}

const GROWTHS: Readonly<Record<string, Growth>> = {
  string: { add: (element) => ['APPEND', element], read: ['GET'] },
  list: { add: (element) => ['RPUSH', element], read: ['LRANGE', '0', '-1'] },
  set: { add: (element) => ['SADD', element], read: ['SMEMBERS'] },
  hash: { add: (element, number) => ['HSET', `${number}`, element], read: ['HVALS'] },
  zset: { add: (element, number) => ['ZADD', `${number}`, element], read: ['ZRANGE', '0', '-1'] },
  stream: { add: (element) => ['XADD', '*', 'field', element], read: ['XRANGE', '-', '+'] },
};

/** Elements are long enough for collections to go over to pages, and for the string to be patched. */
const elementOf = (number: number): string => `<${`${number}`.padStart(40, '0')}>`;

export class GrowingKeys {
  readonly #counts = Object.fromEntries(Object.keys(GROWTHS).map((key) => [key, 0]));
  readonly #failures: string[] = [];
  readonly #writers: readonly Promise<unknown>[];
  #isOver = false;

  constructor(client: PiazzaClient) {
    this.#writers = Object.keys(GROWTHS).map((key) =>
      this.#write(client, key).catch((error: unknown) => this.#failures.push(`${key}: ${String(error)}`)),
    );
  }

  /** Resolves when each key has had some more acknowledged writes. */
  async goOn(): Promise<void> {
    const before = Object.entries(this.#counts);
    const haveGrown = (): boolean => before.every(([key, count]) => this.#counts[key] > count + 5);
    await until('written', () => this.#failures.length > 0 || haveGrown());
    expect(this.#failures).to.deep.equal([]);
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#writers);
  }

  /** To be called after `stop`. */
  async expectAllAt(client: PiazzaClient): Promise<void> {
    expect(this.#failures).to.deep.equal([]);
    for (const [key, length] of Object.entries(this.#counts)) {
      const [name, ...args] = GROWTHS[key].read;
      const found = String(await client.command([name, key, ...args], PLACE)).match(/<\d+>/g);
      expect(found?.sort(), key).to.deep.equal(Array.from({ length }, (_, number) => elementOf(number)));
    }
  }

  async #write(client: PiazzaClient, key: string): Promise<void> {
    while (!this.#isOver) {
      const number = this.#counts[key];
      const [name, ...args] = GROWTHS[key].add(elementOf(number), number);
      await client.command([name, key, ...args], PLACE);
      this.#counts[key] += 1;
      await pause(THINK_MS);
    }
  }
}
