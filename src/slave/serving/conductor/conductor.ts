/**
 * The conductor: the owner of partition 0 runs all jobs that span partitions, one round at a time (protocol, Y2 and Y6).
 *
 *     batches ─► a round ─┬─► all is sealed ─► the decision ─► events, answers and headers
 *                  ▲      └─► a setback: some jobs get their result
 *                  └────────── the next round has the others
 *
 * Invariants
 *   1. A batch that may write is answered only when its answer is committed, in one entry with the ledger.
 *   2. Nobody learns of a round's effects before that.
 */
import { fault, isUncertain } from '../../../common/fault.ts';
import type { Epoch, Partition, SlaveId } from '../../../common/ids.ts';
import { INHERITED, isReport, type KeyChange, LOST_EVENTS } from '../../../common/key-change.ts';
import { encodeSpans } from '../../../common/message/trace.ts';
import { Failure, OK, type Reply } from '../../../common/reply.ts';
import { runTask, type Task, until } from '../../../common/task.ts';
import { type Instant, LONG_AGO } from '../../../common/time.ts';
import type { WriteSet } from '../../../redis/keyspace/write-set.ts';
import type { Ticket } from '../../../redis/resp/reply-queue.ts';
import { type JobResult, malformed } from '../../../redis/rounds/batches.ts';
import { CONDUCTING } from '../../../redis/rounds/records.ts';
import type { PlacedOutcome } from '../../../redis/rounds/steps.ts';
import { isOpen } from '../../replication/replica.ts';
import { partitionWrite } from '../../request.ts';
import type { State } from '../../state.ts';
import type { DataCommands, DataHost } from '../commands/data-commands.ts';
import { numberIn } from '../links/greeting.ts';
import { Client, nobody } from '../links/client.ts';
import { type Attempt, attempt, NOTHING_DONE } from './attempt.ts';
import { admit, answerOf, isLogged, writeDecision } from './decision.ts';
import {
  type BatchLink,
  batchOf,
  interleaved,
  type TakenBatch,
  type TakenJob,
  type UserNamed,
} from './jobs.ts';
import { type Ledger, Owners, type OwnersDeps, type Round, Setback } from './owners.ts';
import { type PauseRequest, Pauses } from './pauses.ts';
import { leadOf, Recalls } from './recalls.ts';
import { RoundMeter } from './round-meter.ts';
import { settle } from './setbacks.ts';

export interface ConductorDeps extends OwnersDeps {
  readonly host: DataHost;
  readonly data: DataCommands;
  readonly userNamed: UserNamed;
  tellGateways(changes: readonly KeyChange[]): void;
}

/** A round that has made progress for this long makes its slave busy, so that waiting commands do not time out (B2). */
const LONG_MS = 500;

/** How often the conductor looks for the cause of a slow decision. */
const LOOK_MS = 50;

const notConducting = fault('TRYAGAIN', 'this slave does not conduct rounds now');
const replaced = fault('TRYAGAIN', 'the gateway has sent another batch');

const DECISION = [Buffer.from('DECISION')];

export class Conductor {
  readonly meter: RoundMeter;
  readonly pauses: Pauses;
  readonly #deps: ConductorDeps;
  readonly #state: State;
  readonly #owners: Owners;
  readonly #recalls = new Recalls();
  /** The batches for the next round, by gateway. */
  #queued = new Map<string, TakenBatch>();
  #round: Round | undefined;
  #isRunning = false;
  /** The partitions that wait for a header with the ledger. */
  readonly #unsure = new Set<Partition>();
  #beganAt: Instant = LONG_AGO;
  #heardAt: Instant = LONG_AGO;

  constructor(deps: ConductorDeps) {
    this.#deps = deps;
    this.#state = deps.host.state;
    this.meter = new RoundMeter(deps.host);
    this.#owners = new Owners(deps, this.meter);
    this.pauses = new Pauses(deps.clock);
  }

  get isBusy(): boolean {
    const now = this.#deps.host.now();
    return (
      this.#round !== undefined && this.#heardAt - this.#beganAt > LONG_MS && now - this.#heardAt < LONG_MS
    );
  }

  /** The epoch of partition 0, if it is open here. */
  get #epoch(): Epoch | undefined {
    const replica = this.#state.replicas[CONDUCTING];
    return replica !== undefined && isOpen(replica) ? replica.configuration.epoch : undefined;
  }

  /** Handles `PIAZZA BATCH`, given its arguments. */
  take(client: BatchLink, parts: readonly Buffer[]): void {
    const known = { userNamed: this.#deps.userNamed, recalls: this.#recalls };
    const batch = this.#epoch === undefined ? notConducting : batchOf(this.#state, client, parts, known);
    if (batch instanceof Failure) return client.connection.reply(batch);
    const other = this.#queued.get(batch.gateway);
    const isLate = other !== undefined && leadOf(other, batch) > 0;
    (isLate ? batch : other)?.ticket.answer(replaced);
    if (!isLate) this.#queued.set(batch.gateway, batch);
    this.#wake();
  }

  /** Handles `PIAZZA RECALL`, given its arguments. */
  recall({ order }: Client, args: readonly Buffer[]): Reply {
    const [number, ...places] = args.map(numberIn);
    if (order === undefined || number === undefined || !places.every((place) => place !== undefined))
      return malformed;
    const batch = { gateway: order.sender.writer, start: order.sender.start, number };
    for (const place of places) this.#recalls.note(batch, place);
    return OK;
  }

  hear(outcomes: readonly PlacedOutcome[]): void {
    this.#heardAt = this.#deps.host.now();
    this.#owners.hear(outcomes);
  }

  /** Handles a search's request for a pause between two rounds (Y9). */
  askForPause(request: PauseRequest): void {
    this.pauses.ask(request, this.#queued.size > 0 || this.#unsure.size > 0);
    this.#wake();
  }

  /** Answers owners that have asked for a header. */
  remind(partitions: readonly Partition[]): void {
    const epoch = this.#epoch;
    if (epoch === undefined) return;
    this.#owners.sendHeaders(this.#round ?? this.#owners.roundIn(epoch), partitions);
    if (this.#owners.ledger?.epoch === epoch) return;
    for (const partition of partitions) this.#unsure.add(partition);
    this.#wake();
  }

  /** A round begins at the end of the turn, so that it has all batches that came together. */
  #wake(): void {
    if (this.#isRunning) return;
    this.#isRunning = true;
    this.#deps.host.atTurnEnd(() => runTask(this.#conductAll()));
  }

  *#conductAll(): Task {
    while (this.#queued.size > 0 || this.#unsure.size > 0 || this.pauses.isWanted) {
      if (this.#unsure.size > 0) yield* this.#learnLedger();
      const batches = [...this.#queued.values()];
      this.#queued = new Map();
      const epoch = this.#epoch;
      if (epoch === undefined) refuse(batches, notConducting);
      else if (batches.length > 0)
        yield* this.#conduct(
          epoch,
          batches.filter((batch) => admit(this.#state, batch)),
        );
      this.meter.end();
      if (!this.pauses.isWanted) continue;
      this.#finishLast();
      yield* this.pauses.hold();
    }
    this.#isRunning = false;
    this.#finishLast();
  }

  /** No step follows at once, so the last round's headers go by themselves. */
  #finishLast(): void {
    const epoch = this.#epoch;
    if (epoch !== undefined) this.#owners.sendHeaders(this.#owners.roundIn(epoch));
  }

  *#conduct(epoch: Epoch, batches: readonly TakenBatch[]): Task {
    const jobs = interleaved(batches);
    this.#beganAt = this.#deps.host.now();
    this.meter.begin();
    for (;;) {
      const open = jobs.filter(({ result }) => result === undefined);
      const round = (this.#round = this.#owners.roundIn(epoch));
      const done = yield* this.#try(round, open);
      if (done instanceof Setback) {
        this.meter.noteAbandoned();
        this.#end(round);
        if (done.why.kind === 'unsure') yield* this.#learnLedger();
        if (done.why.kind === 'unsure' && this.#owners.ledger?.epoch !== epoch)
          return refuse(batches, notConducting);
        settle(open, done.why);
      } else {
        const failure = yield* this.#decide(round, done, batches);
        if (failure !== undefined) refuse(batches, failure);
        return this.#end(round);
      }
    }
  }

  /** Logs a decision without a round. Once that is committed, no earlier conductor's decision can appear any more. */
  *#learnLedger(): Task {
    const epoch = this.#epoch;
    const round = epoch === undefined ? undefined : this.#owners.roundIn(epoch);
    if (round !== undefined && this.#owners.ledger?.epoch !== epoch)
      yield* this.#log(round, NOTHING_DONE, []);
    if (round !== undefined) this.#owners.sendHeaders(round, this.#unsure);
    this.#unsure.clear();
  }

  *#try(round: Round, jobs: readonly TakenJob[]): Task<Attempt | Setback> {
    try {
      const { host, clock } = this.#deps;
      return yield* attempt({ host, clock, owners: this.#owners, meter: this.meter, round }, jobs);
    } catch (error) {
      if (error instanceof Setback) return error;
      throw error;
    }
  }

  #end(round: Round): void {
    this.#owners.end(round);
    this.#round = undefined;
  }

  /** Logs the decision if anything needs one, and answers the batches. Returns the error if that has failed. */
  *#decide(round: Round, done: Attempt, batches: readonly TakenBatch[]): Task<Failure | undefined> {
    for (const [job, result] of done.results)
      job.result = job.job.isTraced ? this.#traced(round, result) : result;
    if (batches.some(isLogged)) return yield* this.#log(round, done, batches);
    this.#conclude(done);
    answer(batches);
    return undefined;
  }

  #traced({ epoch }: Round, result: JobResult): JobResult {
    if (result.kind !== 'done') return result;
    const span = { by: this.#state.host.self.slave, partition: CONDUCTING, epoch, ...this.meter.span };
    return { ...result, replies: [...result.replies, encodeSpans([span])] };
  }

  *#log(round: Round, done: Attempt, batches: readonly TakenBatch[]): Task<Failure | undefined> {
    let ledger: Ledger | undefined;
    const write = (_: unknown, base: WriteSet): Reply => {
      if (this.#epoch !== round.epoch) return notConducting;
      ledger = writeDecision(base, { round, done, batches });
      return OK;
    };
    const endWait = this.#watchDecision();
    const reply = yield* until<Reply>((resolve) => {
      const command = { ...partitionWrite(this.#state, CONDUCTING, write), args: DECISION };
      const run = { kind: 'write', step: 'settles', write } as const;
      // The events go first. The answers wait for the round's messages (M5), and the next round does not.
      this.#deps.data.write(
        clientWith(() => answer(batches)),
        { ...command, run },
        (theirs) => {
          if (!(theirs instanceof Failure)) this.#conclude(done);
          this.#deps.host.atTurnEnd(() => resolve(theirs));
          return theirs;
        },
      );
    });
    endWait();
    this.#owners.ledger = reply instanceof Failure ? undefined : ledger;
    if (!(reply instanceof Failure)) return undefined;
    if (isUncertain(reply)) this.#tellOfDoubt(done);
    else done.undo();
    return reply;
  }

  /** Tells the meter which members of partition 0 a slow decision waits for. Returns the function that ends that. */
  #watchDecision(): () => void {
    const wait = { awaitedUntil: new Map<SlaveId, Instant>() };
    const look = (): void => {
      const { peers = [], log } = this.#state.replicas[CONDUCTING] ?? {};
      const lagging = [...peers].flatMap(([slave, { acked }]) => (acked < (log?.end.seq ?? 0) ? slave : []));
      for (const slave of lagging.length > 0 ? lagging : [this.#state.host.self.slave])
        wait.awaitedUntil.set(slave, this.#deps.clock.now());
      cancel = this.#deps.clock.after(LOOK_MS, look);
    };
    let cancel = this.#deps.clock.after(LOOK_MS, look);
    this.meter.noteWait(wait);
    return () => {
      cancel();
      this.meter.noteWait(undefined);
    };
  }

  #conclude({ results, changes }: Attempt): void {
    this.meter.noteCompleted(results.size);
    if (changes.length > 0) this.#deps.tellGateways(changes);
  }

  /** The round may yet take effect, and nobody else knows its events (M12). */
  #tellOfDoubt({ changes }: Attempt): void {
    const unsure = changes
      .filter((change) => !isReport(change))
      .map(({ key }) => ({ key, events: INHERITED }));
    if (unsure.length > 0) this.#deps.tellGateways([...unsure, LOST_EVENTS]);
  }
}

function answer(batches: readonly TakenBatch[]): void {
  for (const batch of batches) batch.ticket.answer(answerOf(batch));
}

function refuse(batches: readonly TakenBatch[], failure: Failure): void {
  for (const { ticket } of batches) ticket.answer(failure);
}

/** A client that calls `onSuccess` when its one command is answered without an error. */
function clientWith(onSuccess: () => void): Client {
  const hear = (reply: Reply): void => (reply instanceof Failure ? undefined : onSuccess());
  const ticket: Ticket = { answer: hear, answerRaw: () => undefined };
  const client = new Client({ ...nobody, reply: hear, defer: () => ticket });
  client.isServer = true;
  return client;
}
