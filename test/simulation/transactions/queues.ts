/**
 * Clients that push, move and pop the elements of lists in several partitions, and block for them.
 *
 * Invariants
 *   1. No element is given twice, and none whose push was refused.
 *   2. An acknowledged element is given, or is still there. Only a pop with an unknown outcome may have lost one.
 *   3. A client that blocks without a timeout is answered once its element is pushed.
 */
import { invariant } from '../../../src/common/invariant.ts';
import type { Answer } from '../../judge/history.ts';
import type { Transaction } from '../../judge/serializability.ts';
import { ask, type Clients, type Command, multi, outcomeOf, type Task } from './clients.ts';
import type { Ring } from './ring.ts';
import { type Insist, someOf, type Workload } from './workload.ts';

const QUEUES = ['0:queue', '1:queue', '2:queue', '3:queue'];
const PUSH = "redis.call('LLEN', KEYS[1]) return redis.call('RPUSH', KEYS[2], ARGV[1])";
const PUSH_AGAIN_MS = 500;

/** With long elements, lists lie on pages, and some are too large to be copied at the first attempt. */
const PADDING_BYTES = [0, 0, 0, 0, 0, 3_000, 3_000, 34_000];

export class Queues implements Workload {
  readonly #ring: Ring;
  readonly #clients: Clients;
  readonly #keys = [...QUEUES];
  readonly #pushed = new Map<Answer, Transaction['outcome']>();
  readonly #given = new Set<Answer>();
  readonly #padding: string;
  #unknownPops = 0;

  constructor(ring: Ring, clients: Clients) {
    this.#ring = ring;
    this.#clients = clients;
    this.#padding = ' '.repeat(ring.world.pick(PADDING_BYTES));
  }

  *next(): Task {
    const { world } = this.#ring;
    const [one, other] = someOf(world, QUEUES, 2);
    const seconds = world.pick([0.005, 0.03, 0.15]);
    yield* world.pick<() => Task<unknown>>([
      () => this.#push(one),
      () => this.#push(one),
      () => this.#push(one),
      () => this.#pop(['BLPOP', one, seconds]),
      () => this.#pop(['BRPOP', one, other, seconds]),
      () => this.#pop(['BLMPOP', seconds, 2, one, other, 'LEFT']),
      () => ask(['LMOVE', one, other, 'LEFT', 'RIGHT']),
      () => ask(['BLMOVE', one, other, 'LEFT', 'RIGHT', seconds]),
      () => this.#sleep(),
    ])();
  }

  audit(insist: Insist): void {
    for (const element of this.#keys.flatMap((key) => insist(['LRANGE', key, 0, -1]))) this.#give(element);
    for (const element of this.#given)
      invariant((this.#pushed.get(element) ?? 'refused') !== 'refused', `${element} was never pushed`);
    const lost = [...this.#pushed.keys()].filter(
      (one) => this.#pushed.get(one) === 'done' && !this.#given.has(one),
    );
    invariant(
      lost.length <= this.#unknownPops,
      `${this.#unknownPops} unknown pops have lost ${lost.join(' ')}`,
    );
  }

  *#push(key: string): Task<Transaction['outcome']> {
    const { world } = this.#ring;
    const element = `e${this.#pushed.size}`;
    const [push, other] = [['RPUSH', key, element + this.#padding], world.pick(this.#keys.slice(-4))];
    this.#pushed.set(element, 'unknown');
    const forms = [[push], multi(['LLEN', other], push), [['EVAL', PUSH, 2, other, ...push.slice(1)]]];
    const outcome = outcomeOf(yield* ask(...world.pick(forms)));
    this.#pushed.set(element, outcome);
    return outcome;
  }

  *#pop(command: Command): Task {
    const answer = yield* ask(command);
    if (Array.isArray(answer)) this.#give(answer.flat()[1]);
    else if (outcomeOf(answer) === 'unknown') this.#unknownPops += 1;
  }

  #give(padded: Answer): void {
    const element = `${padded}`.trimEnd();
    invariant(!this.#given.has(element), `${element} is given twice`);
    this.#given.add(element);
  }

  /** Nobody else pops these keys, and only one push succeeds, so nothing makes up for a wake-up that is missed. */
  *#sleep(): Task {
    const { world } = this.#ring;
    const keys = [0, 1].map((at) => `${this.#keys.length + at}:queue`);
    this.#keys.push(...keys);
    this.#startWaker(world.pick(keys), world.between(0, 40));
    yield* this.#pop(['BLPOP', ...keys, 0]);
  }

  #startWaker(key: string, afterMs: number): void {
    const { world, gateways } = this.#ring;
    this.#clients.start(world.pick(gateways), this.#wake(key, afterMs));
  }

  *#wake(key: string, afterMs: number): Task {
    yield afterMs;
    if ((yield* this.#push(key)) !== 'done') this.#startWaker(key, PUSH_AGAIN_MS);
  }
}
