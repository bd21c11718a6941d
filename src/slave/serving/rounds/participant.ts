/**
 * An owner's part in rounds (protocol, Y3, Y5, Y7 and Y8): it does the conductor's steps, and ends what older rounds
 * have left.
 *
 *     step ─► is its round the latest? ─► finish or drop an older seal ─► do the step ─► outcome
 *     a hold or a seal has lasted ─► ask for a header ─► no header comes ─► drop the hold
 */
import { fault } from '../../../common/fault.ts';
import type { Partition, SlaveId } from '../../../common/ids.ts';
import type { SealUsage } from '../../../common/message/round-usage.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import type { Clock } from '../../../common/runner.ts';
import { type Instant, LONG_AGO } from '../../../common/time.ts';
import { addTo } from '../../../common/util/add-to.ts';
import { ownerOf } from '../../../common/view.ts';
import type { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { CONDUCTING, type SealRecord } from '../../../redis/rounds/records.ts';
import type { Outcome, PlacedOutcome, RoundMessage, Step } from '../../../redis/rounds/steps.ts';
import type { Lock } from '../../log/seal.ts';
import { Hold } from '../../owner-state/hold.ts';
import { loggedLockOf, sealOf } from '../../replication/locks.ts';
import { isOpen, type Replica } from '../../replication/replica.ts';
import { type ClientCommand, partitionWrite } from '../../request.ts';
import { replicasOf, type State } from '../../state.ts';
import type { DataCommands, DataHost } from '../commands/data-commands.ts';
import { Client, nobody } from '../links/client.ts';
import type { Transactions } from '../commands/transactions.ts';
import { finishSeal, replacesTable } from './finishing.ts';
import type { Doing } from './doing.ts';
import { holdingStepOf, STEP, type Stepping } from './holding-steps.ts';
import { seal, stage } from './sealing.ts';

export interface ParticipantDeps {
  readonly host: DataHost;
  readonly clock: Clock;
  readonly data: DataCommands;
  readonly transactions: Transactions;
  send(to: SlaveId, message: RoundMessage): void;
}

/** An owner asks for a header when the conductor has been silent for this long (Y7). */
const ASK_AFTER_MS = 100;

/** A young hold is dropped when the conductor has been silent for this long, and no slave is busy. */
const DROP_AFTER_MS = 1_000;

const outdated = fault('TRYAGAIN', 'a later round has begun');
const holdLost = fault('TRYAGAIN', 'a partition has changed hands during a round');

const failed = ({ text }: Failure): Outcome => ({ kind: 'failed', error: text });

export class Participant {
  readonly #deps: ParticipantDeps;
  readonly #state: State;
  /** The highest name of a round that this slave has heard of. */
  #latest = '';
  /** When each partition last got a step or a header. */
  readonly #heardAt = new Map<Partition, Instant>();
  /** The last round that has held each partition. A repeated first step must not bring a dropped hold back. */
  readonly #heldFor = new Map<Partition, string>();
  #outgoing = new Map<SlaveId, PlacedOutcome[]>();
  #isTending = false;
  readonly #ages = new SealAges();
  /** All steps are one client's, so that they keep their order. Their replies are taken from `Finish`. */
  readonly #client = new Client(nobody);

  constructor(deps: ParticipantDeps) {
    this.#deps = deps;
    this.#state = deps.host.state;
    this.#client.isServer = true;
  }

  get seals(): SealUsage {
    return this.#ages.usageOf(this.#state, this.#deps.host.now());
  }

  take(from: SlaveId, round: string, steps: readonly Step[]): void {
    if (round > this.#latest) this.#latest = round;
    const now = this.#deps.host.now();
    for (const step of steps) {
      const answer = this.#answerer(from, round, step);
      if (round < this.#latest) answer(failed(outdated));
      else if (step.partition >= (this.#state.view?.settings.partitions ?? 0)) answer(failed(holdLost));
      else this.#takeStep(round, step, answer);
      if (round === this.#latest) this.#heardAt.set(step.partition, now);
    }
    this.#tendSoon();
  }

  /** Only the first outcome of a step counts. Outcomes of one turn share a message. */
  #answerer(to: SlaveId, round: string, { partition, number, order }: Step): (outcome: Outcome) => void {
    let isAnswered = order.kind === 'header';
    return (outcome) => {
      if (isAnswered) return;
      isAnswered = true;
      if (this.#outgoing.size === 0) this.#deps.host.atTurnEnd(() => this.#flush());
      addTo(this.#outgoing, to, { partition, round, number, outcome });
    };
  }

  #flush(): void {
    const outgoing = this.#outgoing;
    this.#outgoing = new Map();
    for (const [to, outcomes] of outgoing) this.#deps.send(to, { kind: 'outcomes', outcomes });
  }

  #takeStep(round: string, step: Step, answer: (outcome: Outcome) => void): void {
    const { partition, order } = step;
    this.#endOlder(round, step);
    if (order.kind === 'header') return;
    let outcome: Outcome = failed(holdLost);
    const stepping: Stepping = {
      begin: (base) => {
        const doing = this.#begin(round, step, base);
        if ('kind' in doing) answer(doing);
        return 'kind' in doing ? undefined : doing;
      },
      answer,
      answerWhenCommitted: (later) => void (outcome = later),
    };
    const run =
      order.kind === 'stage' || (order.kind === 'run' && order.isSealed)
        ? writingRunOf(stepping, (doing) =>
            order.kind === 'stage' ? stage(doing, order) : seal(doing, order),
          )
        : holdingStepOf(stepping, order, this.#deps.transactions);
    this.#submit(round, partition, run, (reply) =>
      answer(reply instanceof Failure ? failed(reply) : outcome),
    );
  }

  /** The round's name is an argument, so that a quarantine (B4) of this step refuses no other. */
  #submit(
    round: string,
    partition: Partition,
    run: ClientCommand['run'],
    then?: (reply: Reply) => void,
  ): void {
    const command = {
      ...partitionWrite(this.#state, partition, () => OK),
      args: [STEP, Buffer.from(round)],
      run,
    };
    this.#deps.data.write(this.#client, command, (reply) => {
      then?.(reply);
    });
  }

  /** Submits the end of an older seal or hold, before which no step of this round can be done. */
  #endOlder(round: string, { partition, decided }: Step): void {
    const replica = this.#state.replicas[partition];
    if (replica === undefined || !isOpen(replica)) return;
    const record = sealRecordOf(replica);
    if (record !== undefined && record.round < round && decided !== undefined) {
      const { round: sealed } = record;
      const write = (_: unknown, base: WriteSet): Reply => {
        if (sealRecordOf(replica)?.round === sealed) finishSeal(replica, base, sealed === decided);
        return OK;
      };
      const run = { kind: 'write', step: 'settles', write } as const;
      if (replacesTable(record)) this.#submit(round, partition, run);
      this.#submit(round, partition, run);
    } else if (replica.prepared.hold !== undefined && replica.prepared.hold.round < round)
      this.#drop(replica);
  }

  /** Drops the hold in the state machine, so that the commands which wait for it go on. */
  #drop(replica: Replica): void {
    const { prepared, partition } = replica;
    const { hold: dropped } = prepared;
    const hold = (): void => {
      if (prepared.hold === dropped) prepared.hold = undefined;
    };
    this.#submit('', partition, { kind: 'step', read: () => undefined, hold, look: () => OK });
  }

  /** Counts a step, or returns the outcome if it must not be done. */
  #begin(round: string, { partition, number }: Step, base: WriteSet): Doing | Outcome {
    const state = this.#state;
    const replica = state.replicas[partition];
    if (replica === undefined || round < this.#latest) return failed(outdated);
    const { prepared } = replica;
    const known = prepared.hold?.round === round ? prepared.hold : undefined;
    if (known === undefined && loggedLockOf(replica) !== undefined) return { kind: 'sealed' };
    if (this.#nextStep(round, partition, known) !== number) return failed(holdLost);
    this.#heldFor.set(partition, round);
    const hold = (prepared.hold = known ?? new Hold(round, base, state.host.now));
    hold.steps += 1;
    return { state, replica, hold, base };
  }

  /** The number of the step that may come next. Undefined if the round's hold was dropped. */
  #nextStep(round: string, partition: Partition, hold: Hold | undefined): number | undefined {
    return hold?.steps ?? (this.#heldFor.get(partition) === round ? undefined : 0);
  }

  #tendSoon(): void {
    if (this.#isTending) return;
    this.#isTending = true;
    this.#deps.clock.after(ASK_AFTER_MS, () => {
      this.#isTending = false;
      this.review();
    });
  }

  /** Asks for the headers that are overdue, and drops the holds of a conductor that is gone. */
  review(): void {
    const { view, host } = this.#state;
    const now = this.#deps.host.now();
    const locked = replicasOf(this.#state).filter((one) => isOpen(one) && isInRound(one));
    if (locked.length === 0) return;
    this.#tendSoon();
    this.#ages.notice(locked, now);
    const heardAt = ({ partition }: Replica): Instant => this.#heardAt.get(partition) ?? LONG_AGO;
    const waiting = locked.filter((one) => now - heardAt(one) >= ASK_AFTER_MS);
    const conductor = view && ownerOf(view, CONDUCTING)?.slave;
    if (waiting.length > 0 && conductor !== undefined)
      this.#deps.send(conductor, { kind: 'ask', partitions: waiting.map(({ partition }) => partition) });
    for (const one of waiting) {
      const { hold } = one.prepared;
      if (hold === undefined) continue;
      const patienceMs = patienceMsOf(heardAt(one) - hold.beganAt, DROP_AFTER_MS);
      if (now >= host.busy.deadlineOf(heardAt(one), patienceMs)) this.#drop(one);
    }
  }
}

const isInRound = (replica: Replica): boolean => (sealOf(replica) ?? replica.prepared.hold) !== undefined;

function sealRecordOf(replica: Replica): SealRecord | undefined {
  const sealed = sealOf(replica);
  return sealed && (replica.prepared.hold?.seal ?? sealed.record);
}

function writingRunOf(stepping: Stepping, write: (doing: Doing) => Outcome): ClientCommand['run'] {
  return {
    kind: 'write',
    step: 'runs',
    write(_, base) {
      const doing = stepping.begin(base);
      if (doing !== undefined) stepping.answerWhenCommitted(write(doing));
      return OK;
    },
  };
}

/** A younger seal is a normal part of a round, or of a failover. */
const OLD_MS = 1_000;

/** Tells operators of seals that last. A seal's age counts from when its present owner has first noticed it. */
class SealAges {
  readonly #noticedAt = new WeakMap<Lock, Instant>();

  notice(replicas: readonly Replica[], now: Instant): void {
    for (const seal of sealsIn(replicas)) if (!this.#noticedAt.has(seal)) this.#noticedAt.set(seal, now);
  }

  usageOf(state: State, now: Instant): SealUsage {
    const open = replicasOf(state).filter(isOpen);
    const ages = sealsIn(open).map((seal) => Math.floor(now - (this.#noticedAt.get(seal) ?? now)));
    const old = ages.filter((ms) => ms >= OLD_MS);
    return { partitions: open.length, old: old.length, oldestMs: Math.max(0, ...old) };
  }
}

const sealsIn = (replicas: readonly Replica[]): readonly Lock[] =>
  replicas.flatMap((one) => loggedLockOf(one) ?? []);

const PATIENCE_MS_MAX = 8_000;

/**
 * How long the conductor and the owners wait for each other (protocol, Y3 and Y6). Giving a round up loses all its work.
 * So a silent peer is awaited for as long as the round has lasted, and at least for `usualMs`.
 */
export const patienceMsOf = (roundMs: number, usualMs: number): number =>
  Math.min(PATIENCE_MS_MAX, Math.max(roundMs, usualMs));
