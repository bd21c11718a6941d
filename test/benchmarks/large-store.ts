/** The keys of `large.ts`. They are named in the order of the store, so that it is built in minutes. */
import { Redis } from 'ioredis';

import { key, SLOTS } from '../../src/common/ids.ts';
import { slotOf } from '../../src/common/slot.ts';
import type { PiazzaServer } from '../support/processes/piazza-servers.ts';
import { pause } from '../support/processes/program.ts';
import { progress } from './report.ts';

const BATCH_KEYS = 2_000;

/** Until the last checkpoint. */
const SETTLE_MS = 15_000;

const TICK_MS = 10;

/** A hash tag for each slot. */
const TAGS: string[] = [];
for (let [number, found] = [0, 0]; found < SLOTS; number += 1) {
  const slot = slotOf(key(Buffer.from(`${number}`)));
  if (TAGS[slot] === undefined) found += 1;
  TAGS[slot] ??= `{${number}}`;
}

export const connect = ({ host, port }: PiazzaServer): Redis =>
  new Redis({ host, port, retryStrategy: () => undefined });

/** A client may hear of a server's end before its output is read. */
export async function lastWordsOf(servers: readonly PiazzaServer[]): Promise<string> {
  await pause(1_000);
  return servers.map(({ program }) => program.tail).join('\n');
}

export class LargeStore {
  readonly keys: number;
  readonly value: string;

  constructor(keys: number, bytes: number) {
    this.keys = keys;
    this.value = 'v'.repeat(bytes);
  }

  nameAt(index: number): string {
    return `key:${TAGS[Math.floor((index * SLOTS) / this.keys)]}:${`${index}`.padStart(9, '0')}`;
  }

  anyName(): string {
    return this.nameAt(Math.floor(Math.random() * this.keys));
  }

  async fill(client: Redis): Promise<void> {
    let last: Promise<unknown> | undefined;
    for (let first = 0; first < this.keys; first += BATCH_KEYS) {
      const names = Array.from({ length: Math.min(BATCH_KEYS, this.keys - first) }, (_, at) =>
        this.nameAt(first + at),
      );
      const next = client.mset(names.flatMap((name) => [name, this.value]));
      // If the server ends, both fail.
      await Promise.race([last, next.then(() => last)]);
      last = next;
      if (first % 2_000_000 === 0) progress(`${first} keys`);
    }
    await last;
    await pause(SETTLE_MS);
  }

  /** Overwrites random keys at this rate until the work is over. Resolves with the rate that it has had. */
  async writeDuring(client: Redis, perSecond: number, work: Promise<unknown>): Promise<number> {
    let [isOver, written] = [false, 0];
    const over = work.finally(() => (isOver = true));
    const began = performance.now();
    const seconds = (): number => (performance.now() - began) / 1_000;
    const write = async (): Promise<void> => {
      for (; !isOver; await pause(TICK_MS)) {
        const due = Math.min(perSecond, Math.floor(perSecond * seconds()) - written);
        await Promise.all(Array.from({ length: due }, () => client.set(this.anyName(), this.value)));
        written += due;
      }
    };
    await Promise.all([over, write()]);
    return written / seconds();
  }
}
