/**
 * Lets CLIENT at a gateway cover the clients of all servers (protocol, M6). Among the machines of one Redis, so do the *reports*:
 * INFO, the logs and HOTKEYS. Client lists are not replicated. Instead, a command runs locally, under its user's ACL,
 * and is then broadcast.
 *
 *     CLIENT LIST, KILL, UNBLOCK, PAUSE, UNPAUSE ─► here ─► at the others ─► one reply (`client-questions.ts`)
 *     HOTKEYS                                    ─► here ─► at the others ─► one reply (`hot-keys/machines.ts`)
 *     INFO and logs, TRACKING … REDIRECT, EXEC   ─► fetch the needed state from the others ─► here
 *
 * The client's later commands wait meanwhile. `own-clients.ts` is the receiving side of these requests.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import { Failure, isList, OK, type Reply } from '../../../common/reply.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import type { Machines, MeshReplies } from '../../mesh/machines.ts';
import { PublishReceipt } from '../../mesh/receipt.ts';
import { hotKeysSpreadOf } from '../hot-keys/machines.ts';
import { reportNeededBy, resetQuestionOf } from '../info/reporting-commands.ts';
import type { Client, DispatcherConnection, DispatcherOptions, Finish } from '../session/role.ts';
import { redirectIn } from '../tracking/tracking-options.ts';
import type { Queued } from '../transactions/transaction.ts';
import {
  CHANGE_WAIT_MS,
  isFinal,
  LIST_WAIT_MS,
  rewritten,
  type Spread,
  spreadOf,
  unanswered,
} from './client-questions.ts';
import { type OwnClientsDeps, OwnClients, argsOf } from './own-clients.ts';
import { suspend, suspendUntilReply } from '../../resp/suspension/suspended-command.ts';

/**
 * The maximum number of cross-machine CLIENT and HOTKEYS commands in a transaction; more abort it. Each queries every machine, and
 * all replies are kept until the transaction has run.
 */
const IN_TRANSACTION_MAX = 64;

const NOBODY: MeshReplies = { replies: [], silent: [] };

const isSubcommand = ({ args }: Queued, name: string): boolean => isKeyword(args[1] ?? EMPTY, name);

/** Whether a broadcast command only reads: CLIENT LIST or HOTKEYS GET. */
const isListing = (command: Queued): boolean => isSubcommand(command, 'list') || isSubcommand(command, 'get');

const isTracking = (command: Queued): boolean =>
  command.spec.name === 'client' && isSubcommand(command, 'tracking');

/** The id of the client to which CLIENT TRACKING redirects. */
const targetOf = (command: Queued): number | undefined =>
  isTracking(command) ? redirectIn(command.args.slice(3)) : undefined;

/** Undefined for a slave's dispatcher, whose commands concern only its own clients. */
export const otherClientsOf = (
  dispatcher: OwnClientsDeps,
  { coversAllClients = false, isOneOfSeveral = false }: DispatcherOptions,
): OtherClients | undefined =>
  coversAllClients || isOneOfSeveral ? new OtherClients(dispatcher, isOneOfSeveral) : undefined;

export class OtherClients {
  readonly own: OwnClients;
  readonly #machines: Machines;
  readonly #dispatcher: OwnClientsDeps;
  /** Clients for whose next command the other machines have already been asked, with the error if that failed. */
  readonly #prepared = new WeakMap<DispatcherConnection, Failure | undefined>();
  /** The other machines' replies for a queued command, fetched before its transaction runs. */
  readonly #foreseen = new WeakMap<Queued, MeshReplies>();

  constructor(dispatcher: OwnClientsDeps, sharesReports: boolean) {
    this.#dispatcher = dispatcher;
    this.#machines = dispatcher.pubsub.machines;
    this.own = new OwnClients(dispatcher, sharesReports);
  }

  /** Returns true if the other machines must be asked first. The client is then held back, or its command refused. */
  holds(client: Client, command: Queued): boolean {
    const { connection, transaction } = client;
    const { name } = command.spec;
    if (name !== 'exec' && (name !== 'client' || transaction.isOpen)) return false;
    if (this.#awaitsStart(client, command)) return true;
    const refusal = this.#prepared.get(connection);
    if (refusal !== undefined) connection.reply(refusal);
    if (this.#prepared.delete(connection)) return refusal !== undefined;
    return name === 'exec' ? this.#foresee(client) : this.#findTarget(connection, command);
  }

  /** A starting server does not know yet whom to ask, so it would report success for its own clients alone. */
  #awaitsStart({ connection, transaction }: Client, command: Queued): boolean {
    const { pubsub } = this.#dispatcher;
    if (!pubsub.isMeeting) return false;
    const commands = command.spec.name === 'exec' ? transaction.queued : [command];
    if (!commands.some((one) => this.#spreadIn(one) !== undefined || targetOf(one) !== undefined))
      return false;
    const suspended = suspend(connection);
    pubsub.whenMet(() => suspended.resume());
    return true;
  }

  /** Answers the command and returns true if it concerns the other machines. `here` runs it at this machine. */
  takes(connection: DispatcherConnection, command: Queued, here: () => Reply): boolean {
    const { reports } = this.own;
    const needed = reports && reportNeededBy(command);
    if (reports !== undefined && needed !== undefined) {
      const ticket = suspendUntilReply(connection, connection.defer());
      reports.refresh(needed === 'details', () => {
        const reply = here();
        this.#spreadReset(command, () => ticket.answer(reply));
      });
      return true;
    }
    const spread = this.#spreadIn(command);
    if (spread === undefined) return false;
    const own = here();
    if (isFinal(spread, own)) connection.reply(own);
    else {
      const ticket = suspendUntilReply(connection, connection.defer());
      this.#ask(command, spread, (outcome) => ticket.answer(spread.merged(own, outcome)));
    }
    return true;
  }

  /** Waits for the other machines to rewrite their files, after CONFIG REWRITE has written this machine's. */
  awaitRewrite(answer: (reply: Reply) => void): void {
    const question = { ...rewritten, args: argsOf('rewritten') };
    this.#machines.ask(question, (outcome) => answer(rewritten.merged(OK, outcome)));
  }

  /**
   * Wraps `finish`, which builds the reply to EXEC, so that the transaction's CLIENT commands and resets of statistics
   * are also broadcast. Call this before EXEC is answered or deferred.
   *
   * The reply is withheld until the other servers have answered, but can no longer be turned into an error. So if a
   * server does not answer, the connection is closed, which tells the client that the outcome is unknown.
   */
  finishOf(connection: DispatcherConnection, all: readonly Queued[], finish: Finish): Finish {
    if (!all.some((one) => this.#spreadIn(one) !== undefined || this.#resetIn(one) !== undefined))
      return finish;
    const release = connection.withhold(0);
    return (theirs) => {
      const reply = finish(theirs);
      const receipt = new PublishReceipt();
      const whole = isList(reply) ? all.map((one, at) => this.#complete(one, reply[at], receipt)) : reply;
      receipt.whenDone(() => (receipt.count > 0 ? connection.destroy() : release()));
      return whole;
    };
  }

  /**
   * Runs a transaction's command on the other servers, and returns its merged reply. `receipt` counts the servers that
   * did not answer.
   */
  #complete(command: Queued, own: Reply, receipt: PublishReceipt): Reply {
    const spread = this.#spreadIn(command);
    if (spread === undefined) {
      receipt.expect();
      this.#spreadReset(command, () => receipt.settle(0));
    }
    if (spread === undefined || isFinal(spread, own)) return own;
    const foreseen = this.#foreseen.get(command) ?? NOBODY;
    if (isListing(command)) return spread.merged(own, foreseen);
    receipt.expect();
    this.#ask(command, spread, ({ silent }) => receipt.settle(silent.length));
    return isSubcommand(command, 'unblock') ? Number(foreseen.replies.includes(1)) : own;
  }

  /** Decoding a queued command's arguments is costly, so the name is checked first. */
  #spreadIn(command: Queued): Spread | undefined {
    if (command.spec.name === 'hotkeys' && this.own.sharesReports)
      return hotKeysSpreadOf(command.args, this.#dispatcher.hotKeys);
    return command.spec.name === 'client' ? spreadOf(command.args) : undefined;
  }

  #resetIn(command: Queued): readonly Buffer[] | undefined {
    return this.own.sharesReports ? resetQuestionOf(command) : undefined;
  }

  #ask({ args }: Queued, spread: Spread, then: (outcome: MeshReplies) => void): void {
    this.#machines.ask({ ...spread, args: this.own.questionOf(args) }, then);
  }

  /** Broadcasts a reset of statistics. A timeout is ignored: a slow server still resets when the request arrives. */
  #spreadReset(command: Queued, then: () => void): void {
    const args = this.#resetIn(command);
    if (args === undefined) then();
    else this.#machines.ask({ args, waitMs: LIST_WAIT_MS }, then);
  }

  #foresee({ connection, transaction }: Client): boolean {
    const { queued } = transaction;
    const spread = queued.filter((command) => this.#spreadIn(command) !== undefined || isTracking(command));
    const needed = this.own.sharesReports ? queued.map(reportNeededBy) : [];
    const hasInfo = needed.some((one) => one !== undefined);
    const isTooMany = spread.length > IN_TRANSACTION_MAX && this.#machines.areAny;
    if (isTooMany) transaction.spoil();
    if (isTooMany || (spread.length === 0 && !hasInfo)) return false;
    const receipt = new PublishReceipt();
    const settle = (): void => receipt.settle(0);
    for (const command of spread) {
      receipt.expect();
      this.#lookAhead(command, (outcome) => {
        this.#foreseen.set(command, outcome);
        settle();
      });
    }
    if (hasInfo) receipt.expect();
    if (hasInfo) this.own.reports?.refresh(needed.includes('details'), settle);
    return this.#awaits(connection, receipt, () => undefined);
  }

  /**
   * Fetches what a queued command needs from the other machines. Changes nothing, since the transaction may not run.
   */
  #lookAhead(command: Queued, then: (outcome: MeshReplies) => void): void {
    const { args } = command;
    if (isListing(command))
      return this.#machines.ask({ args: this.own.questionOf(args), waitMs: LIST_WAIT_MS }, then);
    if (!isSubcommand(command, 'unblock')) return this.#askForTarget(command, then);
    this.#machines.ask({ args: [...argsOf('is-blocked'), args[2] ?? EMPTY], waitMs: LIST_WAIT_MS }, then);
  }

  #findTarget(connection: DispatcherConnection, command: Queued): boolean {
    const receipt = new PublishReceipt();
    let refusal: Failure | undefined;
    receipt.expect();
    this.#askForTarget(command, ({ silent }) => {
      if (silent.length > 0) refusal = new Failure(`ERR that client was not found: ${unanswered(silent)}`);
      receipt.settle(0);
    });
    return this.#awaits(connection, receipt, () => refusal);
  }

  /** Finds the machine of the client to which `CLIENT TRACKING` redirects. */
  #askForTarget(command: Queued, then: (outcome: MeshReplies) => void): void {
    const id = targetOf(command);
    const { redirects } = this.own;
    if (id === undefined || (this.#dispatcher.sessionOf(id) ?? redirects.targetOf(id)) !== undefined)
      return then(NOBODY);
    const isFound = (reply: Reply): boolean => reply === 1;
    const onReply = (reply: Reply, machine: string): void => {
      if (isFound(reply)) redirects.found(id, machine);
    };
    const question = { args: argsOf('target', `${id}`), waitMs: CHANGE_WAIT_MS };
    this.#machines.ask({ ...question, isConclusive: isFound, onReply }, then);
  }

  /** Suspends the command, and returns true, unless the other machines have replied already. */
  #awaits(
    connection: DispatcherConnection,
    receipt: PublishReceipt,
    refusalOf: () => Failure | undefined,
  ): boolean {
    if (receipt.isDone) return false;
    const command = suspend(connection);
    receipt.whenDone(() => {
      this.#prepared.set(connection, refusalOf());
      command.resume();
    });
    return true;
  }
}
