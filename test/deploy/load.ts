/** Clients that write all the time, and remember what was acknowledged. */
import { expect } from 'chai';
import type { Redis } from 'ioredis';

import { pause, until } from '../support/processes/program.ts';

const CLIENTS = 4;
const KINDS_MAX = 3;
const MORE_MS_MAX = 20 * 60_000;

export class Load {
  /** Those of the writes since the last check. */
  readonly errors: string[] = [];
  readonly #client: () => Redis;
  readonly #everyMs: number;
  readonly #acknowledged: string[] = [];
  #longestMs = 0;

  constructor(client: () => Redis, everyMs: number) {
    this.#client = client;
    this.#everyMs = everyMs;
    for (let at = 0; at < CLIENTS; at += 1) void this.#write(`client-${at}`);
  }

  untilMore(count: number): Promise<void> {
    const goal = this.#acknowledged.length + count;
    const waiting = { withinMs: MORE_MS_MAX, now: () => this.errors.at(-1) };
    return until(`${count} more writes`, () => this.#acknowledged.length >= goal, waiting);
  }

  /** Fails unless each acknowledged write has taken effect exactly once. Returns the figures since the last check. */
  async check(): Promise<string> {
    const [redis, keys] = [await this.#reader(), [...this.#acknowledged]];
    const values = await Promise.all(keys.map((key) => redis.get(key)));
    redis.disconnect();
    expect(
      keys.filter((_, at) => values[at] !== '1'),
      'writes that are lost',
    ).to.deep.equal([]);
    const errors = this.errors.splice(0);
    const kinds = errors.length === 0 ? '' : ` (${[...new Set(errors)].slice(0, KINDS_MAX).join('; ')})`;
    const text = `${keys.length} writes are there; ${errors.length} errors${kinds}, longest wait ${this.#longestMs} ms`;
    this.#longestMs = 0;
    return text;
  }

  /** New clients may go to a machine that is down. */
  async #reader(): Promise<Redis> {
    let redis: Redis | undefined;
    await until('connected', () => (redis = this.#client()).ping().then(Boolean), { withinMs: MORE_MS_MAX });
    return redis;
  }

  async #write(name: string): Promise<never> {
    for (let [redis, number] = [this.#client(), 0]; ; await pause(this.#everyMs)) {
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
