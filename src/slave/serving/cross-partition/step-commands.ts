/**
 * `PIAZZA STEPS`: hands each step of a gateway's message to its partition as a read or a write, and answers when all
 * have their outcomes. Steps are not numbered, and stand outside the order of the gateway's lanes (protocol, Y1).
 */
import { fault } from '../../../common/fault.ts';
import { type Key, partition } from '../../../common/ids.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import { slotsOf } from '../../../common/slot.ts';
import { flat } from '../../../common/util/add-to.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { bytesOfText } from '../../../common/util/short-copy.ts';
import { decoded, encoded } from '../../../common/wire/layout.ts';
import { qualifiedKeysOf } from '../../../redis/commands/part.ts';
import { encodeNotice } from '../../../redis/frontend/blocking/link-messages.ts';
import type { DispatcherConnection } from '../../../redis/frontend/session/role.ts';
import type { Read } from '../../../redis/keyspace/data.ts';
import { isAttemptOf } from '../../../redis/keyspace/locks/records.ts';
import {
  type NamedStep,
  ORPHANS,
  type Outcome,
  OUTCOME,
  OUTCOMES,
  type RunMessage,
  type Share,
  type Step,
  STEPS,
  type StepsMessage,
} from '../../../redis/keyspace/locks/steps.ts';
import type { Write, WriteSet } from '../../../redis/keyspace/write-set.ts';
import { decodeReply } from '../../../redis/resp/decoder.ts';
import type { Ticket } from '../../../redis/resp/reply-queue.ts';
import { transactionFingerprintOf } from '../../quarantine/fingerprints.ts';
import type { State } from '../../state.ts';
import type { Notified } from '../blocking/gateway-waiters.ts';
import type { DataCommands, DataHost } from '../commands/data-commands.ts';
import { Client, nobody } from '../links/client.ts';
import type { ClientCommand } from '../../request.ts';
import type { Transactions } from '../transactions/transactions.ts';
import { KeyClaims } from './claims.ts';
import { MessageBudget } from './message-budget.ts';
import { decideStep, lockStep } from './lock-steps.ts';
import { orphansOf } from './orphans.ts';
import { getAll, whileOwner } from './plain-steps.ts';
import { checkStep, readStep } from './read-steps.ts';
import { closeStep, finishStep, forgetStep } from './settling-steps.ts';
import type { Run } from '../../../redis/datatypes/row.ts';
import { commandsIn } from '../../../redis/frontend/transactions/packed-commands.ts';
import { isWellFormed } from './well-formed.ts';

const malformed = new Failure('ERR invalid steps from a gateway');
const notRegistered = fault('TRYAGAIN', 'this slave has not registered yet');

const EXEC = Buffer.from('EXEC');
const STEP = Buffer.from('STEPS');
const ENCODED_OK = encoded(OUTCOME, { kind: 'ok' });

/** A notice names at most this many attempts. The others follow when these have ended. */
const ORPHANS_MAX = 1_024;

type SlaveClient = Client<DispatcherConnection & Notified>;

type Evaluation = (writeSet: WriteSet) => Outcome | Failure;

/** Whether the step's commands count. After any other outcome they are refused, or run again. */
const hasRun = (outcome: Outcome | Failure): boolean =>
  !(outcome instanceof Failure) && (outcome.kind === 'ran' || outcome.kind === 'decided');

const answering =
  (evaluation: Evaluation): Write =>
  (_, writeSet) => {
    const outcome = evaluation(writeSet);
    if (!hasRun(outcome)) writeSet.undoVariables();
    if (outcome instanceof Failure) return outcome;
    return outcome.kind === 'ok' ? ENCODED_OK : encoded(OUTCOME, outcome);
  };

/** A read gets a write set too, and a step that reads adds only notifications to it. */
const readingRun = (evaluation: Evaluation): Run => ({
  kind: 'read',
  step: 'runs',
  read: answering(evaluation) as Read,
});

const isLinkOf = (attempt: string, { order }: SlaveClient): boolean =>
  order !== undefined &&
  isAttemptOf(attempt, bytesOfText(order.sender.writer).toString('hex'), order.sender.start);

export class StepCommands {
  readonly #host: DataHost;
  readonly #state: State;
  readonly #data: DataCommands;
  readonly #transactions: Transactions;
  readonly #claims = new KeyClaims();
  #orphansFrom = 0;

  constructor(host: DataHost, data: DataCommands, transactions: Transactions) {
    this.#host = host;
    this.#state = host.state;
    this.#data = data;
    this.#transactions = transactions;
  }

  take(client: SlaveClient, pieces: readonly Buffer[]): void {
    const { view } = this.#state;
    const { connection } = client;
    if (view === undefined) return connection.reply(notRegistered);
    const message = decoded(STEPS, pieces.length > 1 ? Buffer.concat(pieces) : (pieces[0] ?? EMPTY));
    if (
      message === undefined ||
      !isWellFormed(message, view.settings) ||
      client.order === undefined ||
      connection.isForReads
    )
      return connection.reply(malformed);
    const outcomes = this.#outcomesAtOnce(message);
    if (outcomes === undefined) this.#submit(this.#commandsOf(client, message), connection.defer());
    else connection.reply(encoded(OUTCOMES, outcomes));
  }

  #outcomesAtOnce(message: StepsMessage): readonly Outcome[] | undefined {
    if (message.kind === 'check')
      return whileOwner(this.#host, message.steps, (step) => checkStep(this.#state, step));
    if (message.kind !== 'get') return undefined;
    this.#data.tellUse(this.#host.now());
    return getAll(this.#host, message.steps);
  }

  /** Tells the gateways which attempts to end. Call it from time to time. */
  review(clients: Iterable<SlaveClient>): void {
    const now = this.#host.now();
    this.#claims.endLapsed(now);
    let links: readonly SlaveClient[] | undefined;
    const gatewayLinks = (): readonly SlaveClient[] =>
      (links ??= [...clients].filter(({ order }) => order !== undefined));
    const all = orphansOf(this.#state, { now, wall: this.#host.wall() }, (name) =>
      gatewayLinks().some((link) => isLinkOf(name, link)),
    );
    if (all.length === 0) return;
    // The notices take turns, so that attempts with a lost host do not hide the others.
    const from = this.#orphansFrom < all.length ? this.#orphansFrom : 0;
    this.#orphansFrom = from + ORPHANS_MAX;
    const notice = encodeNotice({
      kind: 'orphans',
      partition: partition(0),
      bytes: encoded(ORPHANS, all.slice(from, this.#orphansFrom)),
    });
    for (const { connection } of gatewayLinks()) connection.notify(notice);
  }

  #submit(commands: readonly (ClientCommand | Failure)[], ticket: Ticket): void {
    const replies: Reply[] = commands.map(() => undefined);
    let left = commands.length;
    if (left === 0) return ticket.answer(replies);
    let next = 0;
    const defer = (place = next): Ticket => {
      const answer = (reply: Reply): void => {
        replies[place] = reply;
        if ((left -= 1) === 0) ticket.answer(replies);
      };
      return { answer, answerRaw: (raw) => answer(decodeReply(raw)) };
    };
    const asker = new Client({ ...nobody, reply: (reply) => defer().answer(reply), defer: () => defer() });
    asker.isServer = true;
    for (const command of commands) {
      if (command instanceof Failure) asker.connection.reply(command);
      else if (command.run.kind === 'write') this.#data.write(asker, command);
      else this.#data.ask(asker, command);
      next += 1;
    }
  }

  #commandsOf(client: SlaveClient, message: StepsMessage): readonly (ClientCommand | Failure)[] {
    switch (message.kind) {
      case 'read':
      case 'lock':
      case 'decide': {
        const budget = new MessageBudget(message.attempt.replyBytesMax);
        return message.steps.map((share) => this.#running(client, message, share, budget));
      }
      case 'check':
        return message.steps.map((step) =>
          this.#command(
            step,
            readingRun(() => checkStep(this.#state, step)),
            step.keys,
          ),
        );
      case 'finish':
        return message.steps.map((step) => this.#settling(step, (writeSet) => finishStep(step, writeSet)));
      case 'close':
        return message.steps.map((step) => this.#settling(step, (writeSet) => closeStep(step, writeSet)));
      case 'forget':
        return message.steps.map((step) =>
          this.#settling(step, (writeSet) => forgetStep(step, message.isHeard, writeSet)),
        );
      case 'unclaim':
        this.#claims.end(message.transaction);
        return [];
      case 'get':
        return [];
    }
  }

  #command(
    { partition }: Step,
    run: Run,
    keys: readonly Key[] = [],
    args: readonly Buffer[] = [STEP],
  ): ClientCommand {
    const { first: slot } = slotsOf(partition, this.#state.view?.settings.partitions ?? 1);
    return { partition, slot, keys, args, run, grows: false };
  }

  /** The attempt's name is an argument, so that a quarantine (B4) of this step refuses no other. */
  #settling(step: NamedStep, evaluation: Evaluation): ClientCommand {
    return this.#command(
      step,
      { kind: 'write', step: 'settles', write: answering(evaluation) },
      [],
      [STEP, bytesOfText(step.name)],
    );
  }

  #running(
    client: SlaveClient,
    message: RunMessage,
    share: Share,
    budget: MessageBudget,
  ): ClientCommand | Failure {
    const queued = commandsIn(share.commands);
    if (queued === undefined) return malformed;
    const { attempt } = message;
    const { write: transaction, commands } = this.#transactions.shareOf(client, share, queued);
    const step = { state: this.#state, attempt, share, transaction, budget, claims: this.#claims };
    const { isNoTouch, mark } = client.connection;
    const args = [attempt.isExec ? EXEC : STEP, ...share.commands];
    if (message.kind === 'read') {
      const keys = flat([share.wanted, ...commands.map(qualifiedKeysOf)]);
      return {
        user: client.user,
        isNoTouch,
        mark,
        ...this.#command(
          share,
          readingRun((base) => readStep(step, base)),
          keys,
          args,
        ),
      };
    }
    const write = answering((base) =>
      message.kind === 'lock' ? lockStep(step, base) : decideStep(step, message, base),
    );
    const fingerprint = transactionFingerprintOf(
      commands,
      share.commands,
      this.#state.config.scripts.scriptCache,
    );
    const grows = commands.some(({ spec }) => spec.grows);
    if (grows && message.kind === 'decide' && message.refusalToGrow !== undefined)
      return new Failure(message.refusalToGrow);
    const { partition, slot, keys, run } = this.#command(share, {
      kind: 'write',
      step: 'runs',
      write,
      fingerprint,
    });
    return { partition, slot, keys, args, run, grows, user: client.user, isNoTouch, mark };
  }
}
