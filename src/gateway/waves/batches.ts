/**
 * Sends a gateway's jobs to the conductor, one batch at a time (protocol, Y2).
 *
 *     jobs ─► batch ─┬─► a result for each job
 *                    ├─► refused: no job has run
 *                    └─► unknown ─► inquiry: the same number, without jobs ─► the results, or none has run
 *
 * Invariant: a job that may write gets a definite result only from a definite answer to its batch's number.
 */
import { CommitGroup, type CommitGroupOptions, type GroupWriter } from '../../common/commit-group.ts';
import { fault, isLostPartition, isUncertain, refusalIn, uncertain } from '../../common/fault.ts';
import { PART_BYTES_MAX } from '../../common/limits.ts';
import { Failure, type Reply } from '../../common/reply.ts';
import { after, type Instant, later } from '../../common/time.ts';
import { Deque } from '../../common/util/deque.ts';
import { doublingPauseMs } from '../../common/util/doubling-pause.ts';
import { decoded, encoded } from '../../common/wire/layout.ts';
import { decodeReply } from '../../redis/resp/decoder.ts';
import { encodeCommand } from '../../redis/resp/writer.ts';
import { ANSWER, BATCH, type JobResult } from '../../redis/rounds/batches.ts';
import { CONDUCTING, KEPT_ANSWER_BYTES_MAX } from '../../redis/rounds/records.ts';
import type { GatewayHost } from '../commands/gateway-host.ts';
import type { ScatterGatherHost } from '../commands/scatter-gather-runner.ts';
import { OWN_REQUESTS, PAUSE } from '../state.ts';
import type { Drafted } from './jobs.ts';

/** A job is `lost` if its batch got no answer, and the inquiry has found that it did not run. */
export type Result = JobResult | { readonly kind: 'unknown' | 'lost'; readonly error: string };

export interface Submitted {
  readonly drafted: Drafted;
  readonly client: number;
  readonly writer: GroupWriter;
  /** When the job was first submitted. Older jobs go first, or slow ones could postpone a job for ever (Y4). */
  readonly since: Instant;
  /** Whether the job's commands could also run one by one. */
  readonly isDivisible: boolean;
  end(result: Result): void;
}

/** The unanswered batch. */
interface Flying {
  readonly number: number;
  readonly sentAt: Instant;
  /** Those that only read are left out once the batch's fate is unknown. */
  jobs: readonly (Submitted | undefined)[];
  /** The places of the jobs that were given up. */
  readonly recalled: Set<number>;
}

export type BatchesHost = Pick<ScatterGatherHost, 'expect' | 'ask'> & Pick<GatewayHost, 'feed'>;

export interface BatchesOptions extends CommitGroupOptions {
  readonly requestTimeoutMs: number;
}

/**
 * From its first obstacle on, a job is tried for this many request timeouts. That outlasts a failover of the conductor
 * and one of an owner.
 */
export const JOB_TIMEOUTS = 3;

/** A batch that is unanswered for this share of the request timeout lets pipelines go through the lanes. */
const STALLED_SHARE = 1 / 3;

/** A batch takes no further job beyond these sizes. */
const BATCH_MAX = { bytes: 4 << 20, pieces: 8_192 };

/** Jobs do not wait for the rest of their commit group once they have this many pieces. */
const GROUP_PIECES_MAX = 2_048;

/** A recall can be lost with its link, so it is repeated until the batch is answered. */
const RECALL_EVERY_MS = 20;

const POSTPONED: Result = { kind: 'postponed' };

const stalled = fault('CLUSTERDOWN', 'the owner of partition 0 does not answer');
const LOST: Result = { kind: 'lost', error: stalled.text };
const undecided = uncertain('slave-silent', 'the owner of partition 0 did not answer in time');

const obstructedBy = ({ text }: Failure): Result => ({
  kind: 'obstructed',
  partition: CONDUCTING,
  error: refusalIn(text) === 'MOVED' ? fault('TRYAGAIN').text : text,
});

export class Batches {
  readonly #host: BatchesHost;
  readonly #options: BatchesOptions;
  readonly #group: CommitGroup;
  #queue = new Deque<Submitted>();
  #queuedPieces = 0;
  /** Whether all queued jobs belong to the commit group, and so may wait for its other members (W18). */
  #mayWait = true;
  #number = 0;
  #flying: Flying | undefined;
  /** Whether partition 0 may keep a large answer, which an empty batch then replaces. */
  #hasLargeAnswer = false;
  #isWatching = false;
  #isStopping = false;

  constructor(host: BatchesHost, options: BatchesOptions) {
    this.#host = host;
    this.#options = options;
    this.#group = new CommitGroup(options, () => this.#sendNext());
  }

  /** Whether the conductor has been silent for so long that it should be avoided. */
  get isStalled(): boolean {
    const { clock, requestTimeoutMs } = this.#options;
    return (
      this.#flying !== undefined && clock.now() - this.#flying.sentAt >= STALLED_SHARE * requestTimeoutMs
    );
  }

  submit(job: Submitted): void {
    const now = this.#options.clock.now();
    if (!this.#group.arrive(job.writer, now)) this.#mayWait = false;
    this.#queue.insert(job, ({ since }) => since > job.since);
    this.#queuedPieces += job.drafted.job.pieces.length;
    this.#sendIfDue();
  }

  /** Ends the queued jobs that match. They have not run. */
  withdraw(matches: (job: Submitted) => boolean, failure: Failure): void {
    const all = [...this.#queue];
    const taken = all.filter(matches);
    if (taken.length === 0) return;
    this.#queue = new Deque();
    for (const job of all) if (!matches(job)) this.#queue.push(job);
    for (const job of taken) this.#queuedPieces -= job.drafted.job.pieces.length;
    for (const job of taken) this.#end(job, obstructedBy(failure));
  }

  /** Tells the conductor of the client's job in the unanswered batch. The batch's own link waits for its answer. */
  recall(client: number): void {
    const flying = this.#flying;
    const place = flying?.jobs.findIndex((job) => job?.client === client && !job.drafted.job.isRead) ?? -1;
    if (flying === undefined || place === -1 || flying.recalled.has(place)) return;
    flying.recalled.add(place);
    if (flying.recalled.size === 1) this.#repeatRecalls(flying);
    else this.#sendRecall(flying, [place]);
  }

  #repeatRecalls(flying: Flying): void {
    if (this.#flying !== flying) return;
    this.#sendRecall(flying, [...flying.recalled]);
    this.#options.clock.after(RECALL_EVERY_MS, () => this.#repeatRecalls(flying));
  }

  #sendRecall({ number }: Flying, places: readonly number[]): void {
    const bytes = encodeCommand(['PIAZZA', 'RECALL', `${number}`, ...places.map(String)]);
    this.#host.feed({ kind: 'tell', partition: CONDUCTING, bytes });
  }

  stop(failure: Failure): void {
    this.#isStopping = true;
    this.withdraw(() => true, failure);
  }

  #end(job: Submitted, result: Result): void {
    this.#group.answered(job.writer, this.#options.clock.now());
    job.end(result);
  }

  #sendIfDue(): void {
    if (this.#flying !== undefined) return this.#watch();
    const mayWait = this.#mayWait && this.#queuedPieces < GROUP_PIECES_MAX;
    if (!mayWait || !this.#group.mustWait(this.#options.clock.now())) this.#sendNext();
  }

  /** Gives the queued pipelines back if the batch before them stalls. */
  #watch(): void {
    if (this.#isWatching || this.#flying === undefined || this.#queue.length === 0) return;
    const { clock, requestTimeoutMs } = this.#options;
    this.#isWatching = true;
    clock.after((STALLED_SHARE * requestTimeoutMs) / 4, () => {
      this.#isWatching = false;
      if (this.isStalled) this.withdraw(({ isDivisible }) => isDivisible, stalled);
      this.#watch();
    });
  }

  #sendNext(): void {
    if (this.#flying !== undefined || (this.#queue.length === 0 && !this.#hasLargeAnswer)) return;
    const jobs: Submitted[] = [];
    let bytes = 0;
    let pieces = 0;
    for (let next = this.#queue.at(0); next !== undefined; next = this.#queue.at(0)) {
      bytes += next.drafted.bytes;
      if (jobs.length > 0 && (bytes > BATCH_MAX.bytes || pieces > BATCH_MAX.pieces)) break;
      pieces += next.drafted.job.pieces.length;
      jobs.push(next);
      this.#queue.shift();
    }
    this.#queuedPieces -= pieces;
    this.#mayWait = this.#queue.length === 0;
    this.#group.release();
    this.#hasLargeAnswer &&= !isLogged(jobs);
    this.#flying = {
      number: (this.#number += 1),
      sentAt: this.#options.clock.now(),
      jobs,
      recalled: new Set(),
    };
    this.#send(jobs, (reply) => this.#onReply(reply));
  }

  #send(jobs: readonly Submitted[], hear: (reply: Reply) => void): void {
    const batch = encoded(BATCH, { number: this.#number, jobs: jobs.map(({ drafted }) => drafted.job) });
    const args: (Buffer | string)[] = ['PIAZZA', 'BATCH'];
    for (let at = 0; at < batch.length; at += PART_BYTES_MAX)
      args.push(batch.subarray(at, at + PART_BYTES_MAX));
    const answer = (reply: Reply): void => {
      if (Buffer.isBuffer(reply) && isLogged(jobs))
        this.#hasLargeAnswer = reply.length > KEPT_ANSWER_BYTES_MAX;
      hear(reply);
    };
    const request = this.#host.expect({ answer, answerRaw: (raw) => answer(decodeReply(raw)) });
    const scripts = [
      ...new Map(jobs.flatMap(({ drafted }) => drafted.scripts).map((one) => [one.sha, one])).values(),
    ];
    const clients = jobs.map(({ client }) => client);
    this.#host.ask(OWN_REQUESTS, [{ kind: 'batch', request, bytes: encodeCommand(args), scripts, clients }]);
  }

  #onReply(reply: Reply): void {
    const results = resultsIn(reply);
    if (results !== undefined) return this.#land((place) => results[place] ?? POSTPONED);
    if (reply instanceof Failure && !isUncertain(reply)) return this.#land(() => obstructedBy(reply));
    const flying = this.#flying;
    if (flying === undefined) return;
    const reads = flying.jobs.filter((one) => one?.drafted.job.isRead === true);
    flying.jobs = flying.jobs.map((one) => (one?.drafted.job.isRead === true ? undefined : one));
    for (const job of reads) if (job !== undefined) this.#end(job, obstructedBy(stalled));
    if (flying.jobs.every((one) => one === undefined)) return this.#land(() => POSTPONED);
    // However long a busy conductor has had the batch, it has been silent for one request timeout at most.
    const { clock, requestTimeoutMs } = this.#options;
    const silentSince = later(flying.sentAt, after(clock.now(), -requestTimeoutMs));
    this.#inquire(after(silentSince, JOB_TIMEOUTS * requestTimeoutMs), 0);
  }

  #inquire(deadline: Instant, pauses: number): void {
    const { clock } = this.#options;
    this.withdraw(() => true, stalled);
    this.#send([], (reply) => {
      const results = resultsIn(reply);
      if (results !== undefined) return this.#land((place) => results[place] ?? LOST);
      const isHopeless =
        this.#isStopping ||
        clock.now() >= deadline ||
        (reply instanceof Failure && isLostPartition(reply.text));
      if (isHopeless)
        this.#land(() => ({
          kind: 'unknown',
          error: (this.#isStopping ? uncertain('gateway-stopped') : undecided).text,
        }));
      else clock.after(doublingPauseMs(PAUSE, pauses), () => this.#inquire(deadline, pauses + 1));
    });
  }

  /** The next batch is sent only when all jobs have ended, since their connections may have further waves. */
  #land(resultAt: (place: number) => Result): void {
    this.#flying?.jobs.forEach((job, place) => job && this.#end(job, resultAt(place)));
    this.#flying = undefined;
    this.#sendIfDue();
  }
}

/** Whether partition 0 keeps the answer to a batch of these jobs. */
const isLogged = (jobs: readonly Submitted[]): boolean =>
  jobs.length === 0 || jobs.some(({ drafted }) => !drafted.job.isRead);

const resultsIn = (reply: Reply): readonly JobResult[] | undefined =>
  Buffer.isBuffer(reply) ? decoded(ANSWER, reply) : undefined;
