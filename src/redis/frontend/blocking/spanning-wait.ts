/**
 * The wait of a client that blocks on keys of several partitions (protocol, Y10). The command has a *part* for each of
 * them, which waits in its owner's queue, and takes nothing. When a part is ready, the whole command runs as a job.
 *
 *     each part waits ─┬─► ready ─► an attempt ─┬─► a reply: the parts leave their queues
 *           ▲          │                        └─► nothing ─┐
 *           │          └─► dropped or refused ───────────────┤
 *           └──────────────── with its first time ◄──────────┘
 *
 * Invariants
 *   1. A part that has stopped waiting begins again, and its owner then looks at its keys. So no wake-up is lost.
 *   2. At most one attempt is in flight, and the wait does not end before its reply, which may bring an element.
 *   3. No attempt begins once the client is leaving, except for what was there when its command came.
 */
import { isUncertain } from '../../../common/fault.ts';
import { Failure, isNil, type Reply } from '../../../common/reply.ts';
import type { Clock } from '../../../common/runner.ts';
import type { Finding } from '../../datatypes/blocking-rule.ts';
import { decodeReply } from '../../resp/scanner.ts';
import type { SuspendedCommand } from '../../resp/suspension/suspended-command.ts';
import { PAUSE_MS } from './request.ts';
import { type Command, findingOf, isOfWrites, type Wait } from './wait.ts';

export interface SpanningHost {
  readonly clock: Pick<Clock, 'after'>;
  readonly isRead: boolean;
  readonly client: Pick<SuspendedCommand, 'isLeaving' | 'isClosed'>;
  /** Begins a part's wait. The returned function ends it, also after the part was woken. */
  begin(command: Command, wait: Wait): () => void;
  /** Runs the whole command once. */
  attempt(hear: (finding: Finding) => void): void;
  /** Ends the wait. `failure` is the client's reply, unless it has timed out or an attempt has given one. */
  end(finding: Finding, failure: Failure | undefined): void;
}

interface Part {
  readonly command: Command;
  stage: 'waiting' | 'ready' | 'resting';
  since: number;
  /** Whether the latest news of the part's keys is that they have nothing for the client. */
  isEmpty: boolean;
  /** Ends the part's wait, or its pause. */
  stop: () => void;
}

const nothing = (): void => undefined;

export class SpanningWait {
  readonly #host: SpanningHost;
  readonly #parts: readonly Part[];
  #stage: 'waiting' | 'attempting' | 'over' = 'waiting';
  #isWithdrawn = false;
  #hasAttempted = false;
  /** The latest refusal of a part. */
  #refusal: Failure | undefined;
  /** An error that ends the wait. */
  #failure: Failure | undefined;

  constructor(host: SpanningHost, commands: readonly Command[]) {
    this.#host = host;
    this.#parts = commands.map((command) => ({
      command,
      stage: 'resting',
      since: 0,
      isEmpty: false,
      stop: nothing,
    }));
  }

  get hasBlocked(): boolean {
    return this.#parts.every(({ isEmpty }) => isEmpty);
  }

  begin(): void {
    for (const part of this.#parts) if (this.#stage !== 'over') this.#enter(part);
  }

  /** Ends the wait once the owners have said that no part is ready, or an attempt has been made. */
  withdraw(): void {
    this.#isWithdrawn = true;
    for (const part of this.#parts) if (part.stage !== 'ready') part.stop();
    this.#advance();
  }

  fail(failure: Failure): void {
    this.#failure ??= failure;
    this.#advance();
  }

  #enter(part: Part): void {
    const blocked = (since: number): void => {
      part.since = since;
      part.isEmpty ||= part.stage === 'waiting';
    };
    // An outcome that comes at once is handled when the part can be stopped.
    let early: { readonly reply: Reply } | undefined;
    let answer = (reply: Reply): void => void (early = { reply });
    const outcome = {
      answer: (reply: Reply) => answer(reply),
      answerRaw: (raw: Buffer) => answer(decodeReply(raw)),
    };
    part.stage = 'waiting';
    part.stop = this.#host.begin(part.command, { isPart: true, since: part.since, blocked, outcome });
    answer = (reply) => this.#onOutcome(part, reply);
    if (early !== undefined) answer(early.reply);
  }

  #onOutcome(part: Part, reply: Reply): void {
    if (this.#stage === 'over') return;
    part.stage = 'resting';
    if (reply instanceof Failure) this.#onFailure(part, reply);
    else if (isNil(reply)) {
      part.isEmpty = true;
      if (!this.#isWithdrawn) this.#enter(part);
    } else {
      part.isEmpty = false;
      part.stage = 'ready';
    }
    this.#advance();
  }

  /** A part is sent as a write. It takes nothing, so it can be repeated even if its outcome is unknown. */
  #onFailure(part: Part, failure: Failure): void {
    const isPassing =
      findingOf(failure) === 'refused' || isUncertain(failure) || (this.#host.isRead && isOfWrites(failure));
    if (!isPassing) return void (this.#failure ??= failure);
    this.#refusal = failure;
    // A partition that refuses writes may still answer a read.
    if (this.#host.isRead) part.stage = 'ready';
    else this.#pause(part);
  }

  #pause(part: Part): void {
    part.stage = 'resting';
    if (!this.#isWithdrawn) part.stop = this.#host.clock.after(PAUSE_MS, () => this.#enter(part));
  }

  /** As in Redis, a client that ends its side of the connection behind its command still gets what is there. */
  get #hasLeft(): boolean {
    const { isLeaving, isClosed } = this.#host.client;
    if (!isLeaving) return false;
    const hasWaited = this.#hasAttempted || this.#parts.every(({ since }) => since > 0);
    return isClosed || hasWaited || this.#refusal !== undefined;
  }

  #advance(): void {
    if (this.#stage !== 'waiting') return;
    if (this.#hasLeft) this.#end('nothing');
    else if (this.#failure !== undefined) this.#end('answer', this.#failure);
    else if (this.#parts.some(({ stage }) => stage === 'ready')) this.#attempt();
    else if (this.#isWithdrawn && this.#parts.every(({ stage }) => stage === 'resting'))
      this.#end(this.hasBlocked ? 'nothing' : 'refused', this.#refusal);
  }

  #attempt(): void {
    const isAfterRefusal = this.#refusal !== undefined;
    this.#stage = 'attempting';
    this.#hasAttempted = true;
    this.#refusal = undefined;
    this.#host.attempt((finding) => {
      if (finding === 'nothing') for (const part of this.#parts) part.isEmpty = true;
      if (finding === 'answer' || this.#isWithdrawn) return this.#end(finding);
      for (const part of this.#parts.filter(({ stage }) => stage === 'ready')) {
        part.stop();
        if (finding === 'refused' || isAfterRefusal) this.#pause(part);
        else this.#enter(part);
      }
      this.#stage = 'waiting';
      this.#advance();
    });
  }

  #end(finding: Finding, failure?: Failure): void {
    this.#stage = 'over';
    for (const part of this.#parts) part.stop();
    this.#host.end(finding, failure);
  }
}
