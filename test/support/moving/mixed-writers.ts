/** An application that writes all types at a steady rate, prolongs sessions that live for 2 s, and knows what its counters must be. */
import type { Cluster, Redis } from 'ioredis';

import { pause, until } from '../processes/program.ts';

const GROUPS = 200;
const TICK_MS = 10;
/** After a hold-up it does not make up for more. */
const BURST_MAX = 1_000;

type Command = readonly [string, ...(string | number)[]];

const SCRIPT = "redis.call('hincrby', KEYS[1], 'by script', 1); return redis.call('lpush', KEYS[2], ARGV[1])";

/** `tag` keeps the keys of a round in one slot. */
const round = (tag: string, n: number): readonly Command[] => [
  ['INCR', `${tag}counter`],
  ['SET', `${tag}session`, n, 'NX', 'PX', 2_000],
  ['PEXPIRE', `${tag}session`, 2_000],
  ['SET', `${tag}brief:${n}`, n, 'PX', 300],
  ['SET', `${tag}string:${n % 47}`, `value ${n}`.repeat(1 + (n % 9)), 'EX', 3_600],
  ['INCRBYFLOAT', `${tag}float`, 0.25],
  ['SETBIT', `${tag}bits`, n % 4_093, 1],
  ['PFADD', `${tag}visitors`, n],
  ['HSET', `${tag}hash`, `field ${n % 53}`, n],
  ['HINCRBYFLOAT', `${tag}hash`, 'float', 1.5],
  ['RPUSH', `${tag}list`, n, n + 1],
  ['LMOVE', `${tag}list`, `${tag}done`, 'LEFT', 'RIGHT'],
  ['EVAL', SCRIPT, 2, `${tag}hash`, `${tag}done`, n],
  ['LTRIM', `${tag}done`, 0, 49],
  ['SADD', `${tag}set`, n, `member ${n}`],
  ['SPOP', `${tag}set`],
  ['ZINCRBY', `${tag}ranks`, 0.1, `player ${n % 59}`],
  ['GEOADD', `${tag}places`, n % 170, n % 80, `place ${n % 7}`],
  ['XADD', `${tag}stream`, 'MAXLEN', '~', 100, '*', 'n', n],
  ['XREADGROUP', 'GROUP', 'group', `consumer ${n % 3}`, 'COUNT', 1, 'STREAMS', `${tag}stream`, '>'],
];

const tagOf = (group: number): string => `{group ${group}}`;

export class MixedWriters {
  acknowledged = 0;
  /** When a write was last acknowledged, by `performance.now()`. */
  lastWriteMs = 0;
  /** Errors other than those of a fence. */
  readonly errors: string[] = [];
  /** The acknowledged increments, by key. */
  readonly counters = new Map<string, number>();
  readonly #client: Redis | Cluster;
  #isStopped = false;
  #usesScripts = true;
  #running: Promise<void> = Promise.resolve();

  constructor(client: Redis | Cluster) {
    this.#client = client;
  }

  async start(perSecond: number): Promise<void> {
    for (let group = 0; group < GROUPS; group += 1)
      if ((await this.#client.exists(`${tagOf(group)}stream`)) === 0)
        await this.#client.xgroup('CREATE', `${tagOf(group)}stream`, 'group', '$', 'MKSTREAM');
    // There they would pass the fence, and keep the move from being cut over.
    this.#usesScripts = !(await this.#client.info('server')).includes('redis_version:6.');
    this.#running = this.#run(perSecond);
  }

  /** Resolves when so many more writes have been acknowledged. */
  goOn(writes: number): Promise<void> {
    const wanted = this.acknowledged + writes;
    return until('written', () => this.acknowledged >= wanted, {
      now: () => this.errors.slice(0, 5).join('\n'),
    });
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#running;
  }

  async #run(perSecond: number): Promise<void> {
    let [n, due, atMs] = [0, 0, performance.now()];
    while (!this.#isStopped) {
      const sent: Promise<void>[] = [];
      const nowMs = performance.now();
      due = Math.min(BURST_MAX, due + ((nowMs - atMs) * perSecond) / 1_000);
      for (atMs = nowMs; due > 0; n += 1) {
        const commands = round(tagOf(n % GROUPS), n).filter(([name]) => this.#usesScripts || name !== 'EVAL');
        sent.push(this.#send(commands, n % 7 === 0));
        due -= commands.length;
      }
      await Promise.all([...sent, pause(TICK_MS)]);
    }
  }

  async #send(commands: readonly Command[], isTransaction: boolean): Promise<void> {
    const batch = isTransaction ? this.#client.multi() : this.#client.pipeline();
    for (const [name, ...args] of commands) batch.call(name, ...args);
    const results = await batch.exec().catch((error: Error) => [[error, undefined] as const]);
    for (const [index, [error]] of (results ?? []).entries()) {
      if (error === null) this.#note(commands[index] as Command); // There is a result for each.
      else if (!/NOREPLICAS|READONLY|EXECABORT/.test(error.message)) this.errors.push(error.message);
    }
  }

  #note([name, key]: Command): void {
    this.acknowledged += 1;
    this.lastWriteMs = performance.now();
    if (name === 'INCR') this.counters.set(String(key), (this.counters.get(String(key)) ?? 0) + 1);
  }
}
