/**
 * A ring whose clients write so that a copy shows whether it is of one instant.
 *
 * One client sets 16 keys in turn to a rising number, and awaits each reply. So at any instant their values fall at most
 * once, by one. Other clients move amounts between accounts, whose sum stays 0.
 */
import { readFileSync } from 'node:fs';

import { expect } from 'chai';
import { Redis } from 'ioredis';

import { recordsIn } from '../../redis/rdb/dump-bytes.ts';
import { ClusterProcesses, HOST } from '../../support/processes/cluster-processes.ts';
import { until } from '../../support/processes/program.ts';

export const STEPS = Array.from({ length: 16 }, (_, index) => `step ${index}`);
const ACCOUNTS = Array.from({ length: 10 }, (_, index) => `account ${index}`);

export type Numbers = ReadonlyMap<string, number>;

class Writers {
  /** The last number that all steps have. */
  number = 0;
  transfers = 0;
  #isOver = false;
  readonly #running: readonly Promise<void>[];

  constructor(address: string) {
    const transfers = [1, 3, 7].map((stride) => (redis: Redis) => this.#transfer(redis, stride));
    this.#running = [(redis: Redis) => this.#step(redis), ...transfers].map(async (write) => {
      const redis = new Redis(address);
      try {
        while (!this.#isOver) await write(redis);
      } finally {
        redis.disconnect();
      }
    });
  }

  /** Waits until they have gone on, and returns the number that all steps have then. */
  async goOn(): Promise<number> {
    const { number, transfers } = this;
    await until('clients have written', () => this.number > number + 1 && this.transfers > transfers);
    return this.number;
  }

  async stop(): Promise<void> {
    this.#isOver = true;
    await Promise.all(this.#running);
  }

  async #step(redis: Redis): Promise<void> {
    for (const name of STEPS) await redis.set(name, this.number + 1);
    this.number += 1;
  }

  async #transfer(redis: Redis, stride: number): Promise<void> {
    const [from, to] = [0, stride].map((more) => ACCOUNTS[(this.transfers + more) % ACCOUNTS.length]);
    await redis.multi().decrby(from, this.transfers).incrby(to, this.transfers).exec();
    this.transfers += 1;
  }
}

export const numbersInDump = (file: string): Numbers =>
  new Map(recordsIn(readFileSync(file)).map(({ key, value }) => [key.toString(), Number(value)]));

/** `least` is a number that all steps had before the copy's time. */
export function expectOneInstant(numbers: Numbers, least: number): void {
  const steps = STEPS.map((name) => numbers.get(name));
  expect(steps).to.deep.equal(steps.toSorted((one, other) => other - one));
  expect(steps.at(-1), steps.join()).to.be.at.least(Math.max(least, steps[0] - 1));
  expect(ACCOUNTS.reduce((sum, name) => sum + numbers.get(name), 0)).to.equal(0);
}

export interface WrittenRing {
  readonly cluster: ClusterProcesses;
  readonly address: string;
  readonly redis: Redis;
  readonly writers: Writers;
  end(): Promise<void>;
}

export async function startWrittenRing(): Promise<WrittenRing> {
  const cluster = await ClusterProcesses.start({ slaves: 3, coordination: ['--partitions', '32'] });
  const address = `${HOST}:${cluster.ports.port}`;
  const redis = new Redis(address);
  await redis.mset(ACCOUNTS.flatMap((name) => [name, 0]));
  const writers = new Writers(address);
  async function end(): Promise<void> {
    redis.disconnect();
    await writers.stop().finally(() => cluster.end());
  }
  return { cluster, address, redis, writers, end };
}
