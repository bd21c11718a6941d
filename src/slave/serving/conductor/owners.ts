/**
 * The conductor's dealings with the owners: it names the rounds, sends steps with their headers, and gathers the
 * outcomes (protocol, Y7).
 *
 * Invariants
 *   1. A header has a ledger only if a decision of its round's epoch has committed that ledger.
 *   2. The name rises only when the round before is decided, or never can be, or the ledger is forgotten.
 */
import { fault, isUncertain, refusalIn } from '../../../common/fault.ts';
import type { Epoch, Partition, SlaveId } from '../../../common/ids.ts';
import { Failure } from '../../../common/reply.ts';
import type { Clock } from '../../../common/runner.ts';
import { type Task, until } from '../../../common/task.ts';
import { after, type Instant, LONG_AGO } from '../../../common/time.ts';
import { addTo } from '../../../common/util/add-to.ts';
import { ownerOf } from '../../../common/view.ts';
import { roundName } from '../../../redis/rounds/records.ts';
import type { Order, Outcome, PlacedOutcome, RoundMessage, Step } from '../../../redis/rounds/steps.ts';
import type { State } from '../../state.ts';
import { patienceMsOf } from '../rounds/participant.ts';
import type { RoundMeter } from './round-meter.ts';

export interface OwnersDeps {
  readonly host: { readonly state: State };
  readonly clock: Clock;
  send(to: SlaveId, message: RoundMessage): void;
}

/** Why a round is abandoned. */
export type Cause =
  /** The partitions in `failures` do not answer now. */
  | { readonly kind: 'obstructed'; readonly failures: ReadonlyMap<Partition, Failure> }
  | { readonly kind: 'full'; readonly partition: Partition; readonly failure: Failure }
  /** The jobs are too much for one round, or one of them cannot run at all. */
  | { readonly kind: 'refused'; readonly failure: Failure }
  /** An owner has an older seal, and the ledger is not known. */
  | { readonly kind: 'unsure' }
  /** Some units or jobs must be left out, and have been marked so. */
  | { readonly kind: 'voided' };

export class Setback extends Error {
  override readonly name = 'Setback';
  readonly why: Cause;

  constructor(why: Cause) {
    super(why.kind);
    this.why = why;
  }
}

export interface Ledger {
  readonly epoch: Epoch;
  readonly decided: ReadonlyMap<Partition, string>;
}

/** One try at a set of jobs. */
export interface Round {
  readonly name: string;
  readonly epoch: Epoch;
  readonly beganAt: Instant;
  /** How many steps each partition was sent. */
  readonly steps: Map<Partition, number>;
}

interface Waiting {
  readonly round: Round;
  readonly missing: Map<Partition, SlaveId>;
  /** When each owner has last answered. */
  readonly awaitedUntil: Map<SlaveId, Instant>;
  readonly outcomes: Map<Partition, Outcome>;
  readonly end: () => void;
}

interface Obstacle {
  readonly failure: Failure;
  readonly until: Instant;
  readonly epoch: Epoch | undefined;
  /** When the step was sent that the partition has not answered. */
  readonly sentAt: Instant;
}

/** A partition that has refused a step is spared for this long. A silent one is spared until it answers. */
const REFUSED_MS = 10;
const SILENT_MS_MAX = 5_000;

/**
 * An owner may take this long for a step of a young round, or twice as long as a recent step has taken, and longer for
 * many bytes.
 */
const PATIENCE_MS_MIN = 250;
const RECENT_MS = 10_000;
const BYTES_PER_MS = 2_000;

/** After a timer has fired, replies that came during a stall of this process are still read. */
const DOUBT_MS = 10;

const HEADER: Order = { kind: 'header' };

const silent = (partition: Partition): Failure =>
  fault('CLUSTERDOWN', `no slave can answer for partition ${partition} right now`);

const stillSealed = fault('TRYAGAIN', 'a partition could not finish an earlier round');

export class Owners {
  ledger: Ledger | undefined = undefined;
  /** The partitions that the running step waits for, with their owners. */
  #waiting: Waiting | undefined;
  readonly #deps: OwnersDeps;
  readonly #meter: RoundMeter;
  readonly #obstacles = new Map<Partition, Obstacle>();
  /** The partitions that may have a hold or a seal of an earlier round. */
  readonly #unfinished = new Set<Partition>();
  #number = 0;
  #slowest = { tookMs: 0, until: LONG_AGO };
  #sentAt = LONG_AGO;

  constructor(deps: OwnersDeps, meter: RoundMeter) {
    this.#deps = deps;
    this.#meter = meter;
  }

  /** The running round, or the next one. */
  roundIn(epoch: Epoch): Round {
    return { name: roundName(epoch, this.#number), epoch, beganAt: this.#deps.clock.now(), steps: new Map() };
  }

  /** Raises the name, so that the next header ends what this round has left. */
  end({ steps }: Round): void {
    this.#number += 1;
    for (const partition of steps.keys()) this.#unfinished.add(partition);
  }

  /** Sends the headers that no step has carried, and one to each of these partitions. */
  sendHeaders(round: Round, partitions: Iterable<Partition> = []): void {
    for (const partition of partitions) this.#unfinished.add(partition);
    this.#send(round, new Map());
  }

  /** Why a step to the partition would be in vain. */
  obstacleAt(partition: Partition): Failure | undefined {
    if (this.#linkedOwnerOf(partition) === undefined) return silent(partition);
    const obstacle = this.#obstacles.get(partition);
    if (obstacle === undefined) return undefined;
    if (this.#deps.clock.now() < obstacle.until && obstacle.epoch === this.#epochOf(partition))
      return obstacle.failure;
    this.#obstacles.delete(partition);
    return undefined;
  }

  #linkedOwnerOf(partition: Partition): SlaveId | undefined {
    const { view, links, host } = this.#deps.host.state;
    const owner = view && ownerOf(view, partition)?.slave;
    return owner !== undefined && (owner === host.self.slave || links.has(owner)) ? owner : undefined;
  }

  #epochOf(partition: Partition): Epoch | undefined {
    return this.#deps.host.state.view?.configurations.at(partition)?.epoch;
  }

  /** Has each partition do its order. @throws Setback unless all have done it. */
  *ask(
    round: Round,
    orders: ReadonlyMap<Partition, Order>,
    bytes = 0,
  ): Task<ReadonlyMap<Partition, Outcome>> {
    const failures = new Map<Partition, Failure>();
    for (const partition of orders.keys()) {
      const failure = this.obstacleAt(partition);
      if (failure !== undefined) failures.set(partition, failure);
    }
    if (failures.size > 0) throw new Setback({ kind: 'obstructed', failures });
    if (orders.size === 0) return new Map();
    const now = (this.#sentAt = this.#deps.clock.now());
    const usualMs = Math.max(PATIENCE_MS_MIN, now < this.#slowest.until ? 2 * this.#slowest.tookMs : 0);
    const outcomes = yield* until<ReadonlyMap<Partition, Outcome>>((resolve) =>
      this.#await(round, orders, {
        resolve,
        patienceMs: patienceMsOf(now - round.beganAt, usualMs) + bytes / BYTES_PER_MS,
      }),
    );
    const cause = this.#causeAmong(round, orders, outcomes);
    if (cause !== undefined) throw new Setback(cause);
    return outcomes;
  }

  #await(
    round: Round,
    orders: ReadonlyMap<Partition, Order>,
    {
      resolve,
      patienceMs,
    }: { readonly resolve: (outcomes: ReadonlyMap<Partition, Outcome>) => void; readonly patienceMs: number },
  ): void {
    const { clock, host } = this.#deps;
    const due = after(clock.now(), patienceMs);
    const outcomes = new Map<Partition, Outcome>();
    const missing = new Map<Partition, SlaveId>();
    const end = (): void => {
      cancel();
      this.#waiting = undefined;
      this.#meter.noteWait(undefined);
      resolve(outcomes);
    };
    const check = (): void => {
      const { busy } = host.state.host;
      const leftMs =
        Math.max(...[...missing.values()].map((one) => busy.silenceEnd(due, one, one))) - clock.now();
      const mayAnswer =
        leftMs > 0 && [...missing].every(([partition, owner]) => this.#linkedOwnerOf(partition) === owner);
      cancel = mayAnswer ? clock.after(Math.min(leftMs, PATIENCE_MS_MIN), check) : clock.after(DOUBT_MS, end);
    };
    let cancel = clock.after(PATIENCE_MS_MIN, check);
    this.#waiting = { round, missing, awaitedUntil: new Map(), outcomes, end };
    this.#meter.noteWait(this.#waiting);
    this.#send(round, orders, missing);
  }

  #send(round: Round, orders: ReadonlyMap<Partition, Order>, missing?: Map<Partition, SlaveId>): void {
    const { view } = this.#deps.host.state;
    const ledger = this.ledger?.epoch === round.epoch ? this.ledger.decided : undefined;
    const byOwner = new Map<SlaveId, Step[]>();
    const add = (partition: Partition, order: Order): void => {
      const owner = view && ownerOf(view, partition)?.slave;
      if (owner === undefined) return;
      const number = round.steps.get(partition) ?? 0;
      addTo(byOwner, owner, { partition, decided: ledger && (ledger.get(partition) ?? ''), number, order });
      if (order === HEADER) return;
      round.steps.set(partition, number + 1);
      missing?.set(partition, owner);
    };
    for (const partition of this.#unfinished) if (!orders.has(partition)) add(partition, HEADER);
    this.#unfinished.clear();
    for (const [partition, order] of orders) add(partition, order);
    for (const [owner, steps] of byOwner) this.#deps.send(owner, { kind: 'steps', round: round.name, steps });
  }

  hear(outcomes: readonly PlacedOutcome[]): void {
    const waiting = this.#waiting;
    const now = this.#deps.clock.now();
    for (const { partition, round, number, outcome } of outcomes) {
      const isLatest = waiting?.round.name === round && waiting.round.steps.get(partition) === number + 1;
      const isAwaited = isLatest && takes(waiting, { partition, outcome }, now);
      if (outcome.kind !== 'failed')
        this.#noteTime(isAwaited ? this.#sentAt : this.#obstacles.get(partition)?.sentAt);
      this.#obstacles.delete(partition);
    }
    if (waiting?.missing.size === 0) waiting.end();
  }

  #noteTime(sentAt: Instant | undefined): void {
    const now = this.#deps.clock.now();
    const tookMs = now - (sentAt ?? now);
    if (2 * tookMs > PATIENCE_MS_MIN && (tookMs > this.#slowest.tookMs || now >= this.#slowest.until))
      this.#slowest = { tookMs, until: after(now, RECENT_MS) };
  }

  #causeAmong(
    round: Round,
    orders: ReadonlyMap<Partition, Order>,
    outcomes: ReadonlyMap<Partition, Outcome>,
  ): Cause | undefined {
    const failures = new Map<Partition, Failure>();
    let other: Cause | undefined;
    for (const partition of orders.keys()) {
      const outcome = outcomes.get(partition);
      const cause = this.#causeOf(round, partition, outcome);
      if (cause instanceof Failure) {
        failures.set(partition, cause);
        const spared = after(this.#deps.clock.now(), outcome === undefined ? SILENT_MS_MAX : REFUSED_MS);
        this.#obstacles.set(partition, {
          failure: cause,
          until: spared,
          epoch: this.#epochOf(partition),
          sentAt: this.#sentAt,
        });
      } else other ??= cause;
    }
    return failures.size > 0 ? { kind: 'obstructed', failures } : other;
  }

  /** A failure stands for an obstacle that will pass. */
  #causeOf(
    { epoch }: Round,
    partition: Partition,
    outcome: Outcome | undefined,
  ): Cause | Failure | undefined {
    if (outcome === undefined) return silent(partition);
    if (outcome.kind === 'sealed') return this.ledger?.epoch === epoch ? stillSealed : { kind: 'unsure' };
    if (outcome.kind !== 'failed' && outcome.kind !== 'full') return undefined;
    const failure = new Failure(outcome.error);
    if (outcome.kind === 'full') return { kind: 'full', partition, failure };
    // A round without a decision has done nothing, whatever has become of its steps.
    if (isUncertain(failure) || refusalIn(failure.text) === 'MOVED') return silent(partition);
    return refusalIn(failure.text) === undefined ? { kind: 'refused', failure } : failure;
  }
}

/** Returns false if the step does not wait for this partition. */
function takes(
  waiting: Waiting,
  { partition, outcome }: Pick<PlacedOutcome, 'partition' | 'outcome'>,
  now: Instant,
): boolean {
  const owner = waiting.missing.get(partition);
  if (owner === undefined) return false;
  waiting.missing.delete(partition);
  waiting.outcomes.set(partition, outcome);
  waiting.awaitedUntil.set(owner, now);
  return true;
}
