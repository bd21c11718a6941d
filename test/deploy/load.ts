/** Clients that write all the time, and remember what was acknowledged. */
import { expect } from 'chai';
import type { Redis } from 'ioredis';

import { pause } from '../support/processes/program.ts';

const CLIENTS = 4;
const EVERY_MS = 25;

export class Load {
  /** Those of the writes since the last check. */
  readonly errors: string[] = [];
  readonly #client: () => Redis;
  readonly #acknowledged: string[] = [];
  #longestMs = 0;

  constructor(client: () => Redis) {
    this.#client = client;
    for (let at = 0; at < CLIENTS; at += 1) void this.#write(`client-${at}`);
  }

  /** Fails unless each acknowledged write has taken effect exactly once. Returns the figures since the last check. */
  async check(): Promise<string> {
    const [redis, keys] = [this.#client(), [...this.#acknowledged]];
    const values = await Promise.all(keys.map((key) => redis.get(key)));
    redis.disconnect();
    expect(
      keys.filter((_, at) => values[at] !== '1'),
      'writes that are lost',
    ).to.deep.equal([]);
    const text = `${keys.length} writes are there; ${this.errors.splice(0).length} errors, longest wait ${this.#longestMs} ms`;
    this.#longestMs = 0;
    return text;
  }

  async #write(name: string): Promise<never> {
    for (let [redis, number] = [this.#client(), 0]; ; await pause(EVERY_MS)) {
      const [key, start] = [`${name}:${(number += 1)}`, performance.now()];
      try {
        await redis.incr(key);
        this.#acknowledged.push(key);
      } catch (error) {
        this.errors.push(String(error));
        redis.disconnect();
        redis = this.#client();
      }
      this.#longestMs = Math.max(this.#longestMs, Math.round(performance.now() - start));
    }
  }
}
