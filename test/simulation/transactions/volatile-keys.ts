/**
 * Clients whose keys expire, or are evicted, while a transaction uses them. Each key is set once.
 *
 * Invariants
 *   1. An EXEC that runs finds a watched key as its client has read it.
 *   2. A key that anybody has found gone is not made persistent.
 *   3. A key that was made persistent stays, and any other keeps an expiry time, also under a new name.
 */
import { invariant } from '../../../src/common/invariant.ts';
import { ask, type Clients, multi, outcomeOf, type Task } from './clients.ts';
import type { Ring } from './ring.ts';
import type { Insist, Workload } from './workload.ts';

const PERSIST = "redis.call('INCR', KEYS[1]) return {0, redis.call('PERSIST', KEYS[2])}";
const HOUR_MS = 3_600_000;

/** A few values of the ballast fill an owner's share of `maxmemory`. Keys without an expiry time fit many times. */
export const MAXMEMORY_BYTES = 160_000;
const BALLAST_BYTES = 12_000;

export class VolatileKeys implements Workload {
  readonly #ring: Ring;
  readonly #clients: Clients;
  readonly #isEvicting: boolean;
  readonly #persistent: string[] = [];
  readonly #gone = new Set<string>();
  #count = 0;

  constructor(ring: Ring, clients: Clients, isEvicting: boolean) {
    this.#ring = ring;
    this.#clients = clients;
    this.#isEvicting = isEvicting;
  }

  *next(): Task {
    const { world } = this.#ring;
    const key = `${(this.#count += 1)}:volatile`;
    const ms = world.chance(this.#isEvicting ? 70 : 20) ? HOUR_MS : world.between(10, 60);
    if ((yield* ask(['SET', key, 'v', 'PX', ms])) !== 'OK') return;
    yield* world.chance(25) ? this.#rename(key, ms) : this.#persist(key);
  }

  audit(insist: Insist): void {
    for (const key of this.#persistent) {
      invariant(!this.#gone.has(key), `${key} was gone, and is back`);
      invariant(insist(['PTTL', key]) === -1, `${key} was made persistent, and is not`);
    }
  }

  *#rename(key: string, ms: number): Task {
    if ((yield* ask(['RENAME', key, `new${key}`])) !== 'OK') return;
    const [left, count] = yield [
      ['PTTL', `new${key}`],
      ['EXISTS', key],
    ];
    invariant(count !== 1, `${key} was renamed, and is still there`);
    invariant(left !== -1, `${key} has lost its expiry time`);
    invariant(left !== -2 || ms < HOUR_MS || this.#isEvicting, `${key} was renamed, and is gone`);
  }

  *#persist(key: string): Task {
    const { world, gateways } = this.#ring;
    const counter = `${world.between(0, 3)}:counter`;
    const watched = world.chance(50)
      ? yield [
          ['WATCH', key],
          ['EXISTS', key],
        ]
      : [];
    if (watched.some((answer) => outcomeOf(answer) !== 'done')) return;
    this.#clients.start(world.pick(gateways), this.#observe(key));
    const isScript = watched.length === 0 && world.chance(60);
    const answer = yield* isScript
      ? ask(['EVAL', PERSIST, 2, counter, key])
      : ask(...multi(['INCR', counter], ['PERSIST', key]));
    if (!Array.isArray(answer)) return;
    invariant(watched.length === 0 || watched[1] === answer[1], `${key} has gone unnoticed by its WATCH`);
    if (answer[1] === 1) this.#persistent.push(key);
  }

  *#observe(key: string): Task {
    const { world } = this.#ring;
    yield world.between(0, 20);
    if (this.#isEvicting)
      yield [
        ['SET', `{${key}}ballast`, 'b'.repeat(BALLAST_BYTES), 'PX', 2 * HOUR_MS],
        ['SET', `{${key}}more`, 'b', 'PX', 1],
      ];
    const answer = yield* ask([world.pick(['EXISTS', 'KEYS']), key]);
    if (answer === 0 || (Array.isArray(answer) && answer.length === 0)) this.#gone.add(key);
  }
}
