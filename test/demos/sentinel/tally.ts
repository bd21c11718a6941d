/**
 * What one client has heard, and whether that can be. A client that writes repeats `SET NAME:round`, `INCR NAME`; one that reads
 * repeats a `GET`.
 */
import type { Redis } from 'ioredis';

/** A round that was acknowledged. Times are those of the wall clock, which all processes share. */
export interface Acknowledged {
  readonly sentAt: number;
  readonly heardAt: number;
  readonly round: number;
  readonly count: number;
}

const KEYS_AT_ONCE = 1_000;

export class Tally {
  readonly name: string;
  readonly isReader: boolean;
  /** What must not have happened. */
  readonly faults: string[] = [];
  /** How often it has heard each error. */
  readonly errors = new Map<string, number>();
  /** While this is set, it may hear no error, and each write must count once. */
  isSheltered = false;
  readonly #rounds: Acknowledged[] = [];

  constructor(name: string, isReader = false) {
    this.name = name;
    this.isReader = isReader;
  }

  get rounds(): number {
    return this.#rounds.length;
  }

  acknowledged(next: Acknowledged): void {
    const last = this.#rounds.at(-1)?.count ?? 0;
    this.#rounds.push(next);
    if (this.isReader) return;
    if (next.count <= last || (this.isSheltered && next.count !== last + 1))
      this.faults.push(`${this.name}: after the count ${last} came ${next.count}`);
  }

  failed(error: string): void {
    this.errors.set(error, (this.errors.get(error) ?? 0) + 1);
    if (this.isSheltered) this.faults.push(`${this.name} has heard an error: ${error}`);
  }

  /** When the first round was acknowledged that began after this moment. Undefined: none was yet. */
  servedAfter(moment: number): number | undefined {
    return this.#rounds[this.#rounds.findLastIndex(({ sentAt }) => sentAt <= moment) + 1]?.heardAt;
  }

  /** Looks for every write that was acknowledged so far. */
  async verify(redis: Redis): Promise<void> {
    if (this.isReader) return;
    const rounds = [...this.#rounds];
    const [count, last] = [Number(await redis.get(this.name)), rounds.at(-1)?.count ?? 0];
    if (count < last) this.faults.push(`${this.name}: the count was ${last}, and is ${count}`);
    for (let from = 0; from < rounds.length; from += KEYS_AT_ONCE) {
      const keys = rounds.slice(from, from + KEYS_AT_ONCE).map(({ round }) => `${this.name}:${round}`);
      const lost = keys.length - (await redis.exists(keys));
      if (lost > 0) this.faults.push(`${this.name}: ${lost} keys from ${keys[0] ?? ''} on are lost`);
    }
  }
}
