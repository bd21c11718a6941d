/**
 * Clients at several gateways use keys of several partitions together. They work in short bursts, so that each fault
 * meets running transactions, and a seed stays cheap.
 *
 * Invariants, beside those of the workloads
 *   1. No command fails before the first fault.
 *   2. Every client is answered, unless its connection closes.
 *   3. When the faults are over, all seals and holds go, without a client that asks for their keys.
 *   4. A failover that ends within the request timeout gives no client of a living gateway an error.
 */
import type { Replication } from '../../../src/common/replication.ts';
import type { Answer } from '../../judge/history.ts';
import type { Cluster } from '../cluster.ts';
import { makePeace } from '../faults.ts';
import { crashMachine, startMachine } from '../machines.ts';
import { USUAL_PACE } from '../plan.ts';
import { Appends } from './appends.ts';
import { Clients, type Command, outcomeOf, type Task, textOf } from './clients.ts';
import { strikeAny } from './faults.ts';
import { MovedValues } from './moved-values.ts';
import { Queues } from './queues.ts';
import { Ring } from './ring.ts';
import { MAXMEMORY_BYTES, VolatileKeys } from './volatile-keys.ts';
import type { Workload } from './workload.ts';

const CLIENTS = 5;
const CROWD = 20;
const CROWD_PERCENT = 4;
const OPERATIONS_PER_BURST = 3;

/** One seed in so many has more partitions than a round has members. */
const WIDE_EVERY = 11;

/** In one seed of so many, the first fault is a failover that clients must not notice. */
const UNNOTICED_EVERY = 3;

export class TransactionTrial {
  readonly cluster: Cluster;
  readonly #ring: Ring;
  readonly #clients: Clients;
  /** A workload that is here twice gets twice the operations. */
  readonly #workloads: readonly Workload[];
  readonly #isEvicting: boolean;
  /** The workload during the failover that clients must not notice, if the seed has one. */
  readonly #unnoticing: Appends | undefined;

  constructor(seed: number, replication: Replication) {
    const isUnnoticed = (seed + 1) % UNNOTICED_EVERY === 0;
    const ring = (this.#ring = new Ring(seed, replication, {
      partitions: seed % WIDE_EVERY === 0 ? 16 : 4,
      requestTimeoutMs: isUnnoticed ? USUAL_PACE.requestTimeoutMs : undefined,
    }));
    const clients = (this.#clients = new Clients(ring.world));
    this.cluster = ring.cluster;
    this.#isEvicting = ring.mayRefuse = ring.world.chance(12);
    clients.gapPercent = ring.world.pick([0, 15, 50]);
    clients.expected = /^ERR on purpose|^LIMIT a Bloom filter/;
    const [appends, queues] = [new Appends(ring, clients), new Queues(ring, clients)];
    const volatile = new VolatileKeys(ring, clients, this.#isEvicting);
    const moved = new MovedValues(ring);
    const mixes = [[appends], [appends], [appends, moved], [appends, queues, volatile], [queues], [moved]];
    this.#workloads = this.#isEvicting ? [appends, volatile, volatile] : ring.world.pick(mixes);
    this.#unnoticing = isUnnoticed ? appends : undefined;
  }

  get counts(): Readonly<Record<string, number>> {
    const evicted = this.#ring.slaves.reduce((sum, { state }) => sum + state.host.evictedKeys, 0);
    const { failovers } = this.cluster.coverage;
    return { ...this.#clients.counts, evicted, failovers, seconds: Math.round(this.#ring.world.now / 1_000) };
  }

  run(): this {
    const ring = this.#ring;
    ring.open();
    if (this.#isEvicting)
      this.cluster.coordination.order({
        kind: 'maxmemory',
        change: { bytes: MAXMEMORY_BYTES, policy: 'volatile-ttl' },
      });
    for (const workload of this.#workloads) workload.prepare?.((...commands) => this.#insist(commands));
    this.#burst(this.#unnoticing === undefined ? ring.world.pick([0, 0, 1]) : 0);
    if (this.#unnoticing !== undefined) this.#failOver(this.#unnoticing);
    this.#burst(ring.world.pick([1, 1, 2]));
    makePeace(this.cluster);
    ring.heal();
    ring.passUntil('all rounds end', () => ring.locks);
    for (const workload of new Set([...this.#workloads, this.#unnoticing]))
      workload?.audit((...commands) => this.#insist(commands));
    return this;
  }

  /** An owner dies, in symmetric mode with its machine, while the clients of the other gateways allow no error. */
  #failOver(appends: Appends): void {
    const { world, cluster, gateways, slaves, isSymmetric } = this.#ring;
    const place = slaves.indexOf(this.#ring.membersOf(appends.someKeys()[0])[0]);
    const living = gateways.filter((_, at) => !isSymmetric || at !== place);
    let isOver = false;
    for (let client = 0; client < CLIENTS; client += 1)
      this.#clients.start(
        world.pick(living),
        appends.repeatable(() => isOver),
      );
    this.#ring.pass(world.between(3, 60));
    if (isSymmetric) crashMachine(cluster, place);
    else cluster.crashSlave(slaves[place]);
    this.#ring.pass(USUAL_PACE.failureTimeoutMs / 4);
    isOver = true;
    this.#awaitClients();
    this.#clients.mayFail = true;
    if (isSymmetric) startMachine(cluster, place);
    else cluster.startSlave(slaves[place]);
    this.#ring.open();
  }

  #burst(faults: number): void {
    const ring = this.#ring;
    const count = ring.world.chance(CROWD_PERCENT) ? CROWD : CLIENTS;
    for (let client = 0; client < count; client += 1) this.#operate(OPERATIONS_PER_BURST);
    for (let fault = 0; fault < faults; fault += 1) {
      ring.pass(ring.world.between(3, 60));
      this.#clients.mayFail = true;
      strikeAny(ring);
    }
    this.#awaitClients();
  }

  #operate(left: number): void {
    if (left === 0) return;
    const { world, gateways } = this.#ring;
    const up = gateways.filter(({ isUp }) => isUp);
    const task = world.pick(this.#workloads).next();
    this.#clients.start(world.pick(up.length > 0 ? up : gateways), task, () => this.#operate(left - 1));
  }

  #awaitClients(): void {
    this.#ring.passUntil('every client is answered', () => this.#clients.unanswered);
  }

  #insist(commands: readonly Command[]): Answer {
    const ring = this.#ring;
    let answer: Answer;
    function* task(): Task {
      const answers = yield commands;
      answer = answers.find((one) => outcomeOf(one) !== 'done') ?? answers.at(-1);
    }
    ring.passUntil('the data can be read', () => {
      this.#clients.start(ring.world.pick(ring.gateways), task());
      this.#awaitClients();
      return outcomeOf(answer) === 'done' ? [] : [textOf(commands, answer)];
    });
    return answer;
  }
}
