/**
 * Runs EXEC in steps, if the transaction changes connection state or needs other servers' confirmation (protocol, L12).
 *
 *     plan ─► early effects ─► the owner runs the commands on keys ─┬─► keyless commands, in order ─► one reply
 *                                                                   └─► aborted: early effects are undone
 *
 * Early effects are those of commands such as SUBSCRIBE, which must already be in force when the partition's owner runs
 * the commands on keys (`early-effects.ts`).
 *
 * A transaction with a search runs in steps too, so that it can be sent again while its index is being built (Q12).
 *
 * Each step runs as if the client had sent it, but its reply is captured (`frontend/connections/reply-capture.ts`).
 * Meanwhile the client's later commands wait, and push messages for it are queued behind the EXEC reply.
 */
import { KeylessReplies } from './keyless-replies.ts';
import { noteProgress } from '../../../common/progress.ts';
import { isUncertain } from '../../../common/fault.ts';
import { Failure, isList, NO_LIST, type Reply, OK } from '../../../common/reply.ts';
import { type CommandSpec, nameOf } from '../../commands/registry.ts';
import { type CapturedReply, ReplyCapture, type Steps } from '../connections/reply-capture.ts';
import { withEncodedElements } from '../../resp/encoded-elements.ts';
import { encodeReply } from '../../resp/writer.ts';
import { asQueued } from '../session/saving.ts';
import { type EarlyDeps, EarlyEffects } from './early-effects.ts';
import { ExecPlan, type Known } from './exec-plan.ts';
import { type OwnerStep, type Queued, type Step, commandsOf } from './transaction.ts';
import { notReady } from '../search/build-wait.ts';
import { interimIn, isStepped } from '../../search/steps.ts';
import type { ClientWatches } from './client-watches.ts';
import type { Clock } from '../../../common/runner.ts';
import { suspend, userRevoked } from '../../resp/suspension/suspended-command.ts';
import type { Retry, RetryQueue } from '../../resp/suspension/retry-queue.ts';

export interface StepwiseDeps extends EarlyDeps, Known {
  readonly clock: Clock;
  readonly indexWaiters: RetryQueue;
  /** Whether CLIENT PAUSE holds the transaction. */
  isPaused(): boolean;
  /** A transaction outlasts its connection, which then hears of no change of the users. */
  isUserDeleted(): boolean;
  /**
   * `run` executes a command here, and `send` at the partition's owner. Both reply through the client's connection, now
   * or later, as if the client had sent the command.
   */
  run(command: Queued): void;
  send(step: OwnerStep): void;
  readonly watching: Pick<ClientWatches, 'onUnwatched'>;
}

/** The pause between two attempts at a transaction grows with the cost of sending it. */
const PAUSE_MS_PER_COMMAND = 0.01;

const STEPWISE: ReadonlySet<string> = new Set(
  `hello monitor replconf subscribe psubscribe ssubscribe unsubscribe punsubscribe sunsubscribe
   client|kill client|tracking client|caching config|set config|rewrite script|load script|flush
   acl|setuser acl|deluser acl|load acl|save function|load function|delete function|flush function|restore`.split(
    /\s+/,
  ),
);

/** Commands that affect only their own connection, and so are skipped if it is closing. */
const OF_CONNECTION = /^(p?subscribe|client\|tracking)$/;

/** Decoding a queued command's arguments is costly, so that is done only for commands with subcommands. */
const nameIn = (command: Queued): string =>
  command.spec.subcommands === undefined ? command.spec.name : nameOf(command.spec, command.args);

const mayDelete = (command: Queued, user: string | undefined): boolean =>
  nameIn(command) === 'acl|load' ||
  (nameIn(command) === 'acl|deluser' &&
    command.args.slice(2).some((name) => name.toString('latin1') === user));

const isBeside = ({ kind }: CommandSpec): boolean => kind !== 'read' && kind !== 'write';

export const needsSteps = (all: readonly Queued[]): boolean =>
  all.some((command) => (isBeside(command.spec) ? STEPWISE.has(nameIn(command)) : isStepped(command.spec)));

export class StepwiseExec {
  readonly #deps: StepwiseDeps;
  readonly #step: Step & { readonly kind: 'execute' | 'alone' };
  readonly #plan: ExecPlan;
  readonly #early: EarlyEffects;
  #mayDeleteOwnUser = false;
  /** Remembered, since a new user may get the same name. */
  #wasUserDeleted = false;

  constructor(step: Step & { readonly kind: 'execute' | 'alone' }, deps: StepwiseDeps) {
    this.#deps = deps;
    this.#step = step;
    this.#plan = new ExecPlan(commandsOf(step), deps.connection, deps);
    this.#early = new EarlyEffects(this.#plan, deps);
  }

  /** Defers EXEC, and answers it when all is done. */
  start(): void {
    const { connection } = this.#deps;
    this.#early.begin(this.#step.kind === 'execute' && this.#step.watches.length > 0);
    const ticket = connection.defer();
    const onEnd = this.#deps.accounts.running.begin(connection.user);
    const exec = suspend(connection, (why) => {
      if (why === 'closed') onEnd();
      this.#wasUserDeleted ||= why === 'user-deleted';
    });
    const replyCapture = (connection.replyCapture = new ReplyCapture());
    replyCapture.runAll(this.#steps(onEnd), (reply) => {
      connection.replyCapture = undefined;
      if ('raw' in reply) ticket.answerRaw(reply.raw);
      else ticket.answer(reply.reply);
      if (replyCapture.isLast) connection.closeAfterReplies();
      exec.resume();
    });
  }

  /** `onEnd` is called when the early effects are final. The later steps check the user themselves, and may change it. */
  *#steps(onEnd: () => void): Steps<CapturedReply> {
    const { connection, subscribers } = this.#deps;
    if (this.#early.areShared)
      yield () => {
        subscribers.confirm(connection);
        connection.reply(undefined);
      };
    const settle = subscribers.announce(this.#plan.all);
    const theirs = yield* this.#atOwner();
    if (!isList(theirs)) this.#early.takeBack();
    onEnd();
    // A RESP3 null has no type, so turn it back into a null array.
    const reply = isList(theirs) ? yield* this.#withKeyless(theirs) : { reply: theirs ?? NO_LIST };
    settle(theirs instanceof Failure && isUncertain(theirs));
    return reply;
  }

  /** Runs the keyless commands, and joins their replies with the owner's. */
  *#withKeyless(theirs: readonly Reply[]): Steps<CapturedReply> {
    const { connection } = this.#deps;
    const parts: Buffer[] = [Buffer.from(`*${this.#plan.all.length}\r\n`)];
    const keyless = new KeylessReplies();
    for (const [place, command] of this.#plan.all.entries()) {
      noteProgress();
      const reply = yield* this.#replyTo(command, place, theirs);
      // Each reply is encoded in the version of RESP that the commands so far have chosen.
      const raw = 'raw' in reply ? reply.raw : encodeReply(reply.reply, connection.protocol);
      const failure = this.#plan.sources[place]?.kind === 'here' ? keyless.failureFor(raw.length) : undefined;
      parts.push(failure === undefined ? raw : encodeReply(failure, connection.protocol));
    }
    for (const text of this.#plan.textsBehindFlush) this.#deps.scriptCache.note(text);
    return { raw: Buffer.concat(parts) };
  }

  #isUserDeleted(): boolean {
    return this.#wasUserDeleted || this.#deps.isUserDeleted();
  }

  *#atOwner(): Steps<Reply> {
    const step = this.#step;
    if (step.kind === 'alone') return [];
    const { connection, clock, watching, indexWaiters } = this.#deps;
    const rules = connection.user?.line;
    const retry: Retry = {
      client: connection,
      since: clock.now(),
      pauseMsMin: PAUSE_MS_PER_COMMAND * step.commands.length,
      isPaused: () => this.#deps.isPaused(),
      // The commands were checked against the user's earlier permissions.
      denial: () => (connection.user?.line === rules ? undefined : notReady),
    };
    while (!this.#isUserDeleted()) {
      const reply = yield* this.#attempt(step);
      if (interimIn(reply) === undefined) return reply;
      const pause = yield () => {
        const ticket = connection.defer();
        indexWaiters.add(retry, (error) => ticket.answer(error ?? OK));
      };
      if ('reply' in pause && pause.reply === notReady) break;
    }
    if (step.watches.length > 0) watching.onUnwatched(step.slot, step.watches);
    return this.#isUserDeleted() ? userRevoked : notReady;
  }

  *#attempt(step: Step & { readonly kind: 'execute' }): Steps<Reply> {
    const { connection } = this.#deps;
    const { protocol } = connection;
    const { forOwner: commands, ownersProtocol } = this.#plan;
    const reply = yield () => {
      connection.protocol = ownersProtocol;
      this.#deps.send({
        kind: 'execute',
        slot: step.slot,
        watches: step.watches,
        commands,
        ...(step.spanned && { spanned: step.spanned }),
      });
      connection.protocol = protocol;
    };
    return 'raw' in reply ? withEncodedElements(reply.raw, ownersProtocol) : reply.reply;
  }

  *#replyTo(command: Queued, place: number, theirs: readonly Reply[]): Steps<CapturedReply> {
    const source = this.#plan.sources[place];
    if (source?.kind === 'owner') return { reply: theirs[source.index] };
    if (source?.kind === 'known') return { reply: source.reply };
    if (this.#early.replies.has(place)) return { reply: this.#early.replies.get(place) };
    const { connection } = this.#deps;
    const reply = yield () => {
      const before = connection.subscriptions;
      // As in Redis, a transaction that deletes its own user runs to its end.
      const isDenied = !this.#mayDeleteOwnUser && this.#isUserDeleted();
      this.#mayDeleteOwnUser ||= !isDenied && mayDelete(command, connection.user?.name);
      if (connection.isClosing && OF_CONNECTION.test(nameIn(command))) connection.reply(undefined);
      else if (isDenied) connection.reply(userRevoked);
      else this.#deps.run(command);
      this.#early.passed(place, connection.subscriptions > before);
    };
    return 'raw' in reply ? reply : { reply: asQueued(command.spec.name, reply.reply) };
  }
}
