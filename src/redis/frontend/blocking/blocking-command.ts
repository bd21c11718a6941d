/**
 * One client's blocking command: sends it to the key's owner, interprets the replies, and finally answers the client.
 * The command's `BlockingRule` (`datatypes/blocking-rule.ts`) describes how it blocks, and `blocked-clients.ts`
 * controls the timing.
 */
import { type Key, keysIn } from '../../../common/ids.ts';
import { invariant } from '../../../common/invariant.ts';
import type { Mark } from '../../../common/mark.ts';
import { Failure, Listing, NO_LIST, type Reply } from '../../../common/reply.ts';
import type { Clock } from '../../../common/runner.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { keysOf } from '../../commands/check.ts';
import { inDatabase } from '../../keyspace/database.ts';
import { commandOf, type CommandSpec } from '../../commands/registry.ts';
import type { Ticket } from '../../resp/reply-queue.ts';
import { type Request, requestOf } from '../../resp/request.ts';
import { decodeReply } from '../../resp/scanner.ts';
import type { BlockedClients, WaitingRequest } from './blocked-clients.ts';
import type { Ending } from './request.ts';
import { SpanningWait } from './spanning-wait.ts';
import type { BlockingRule, Query, Finding } from '../../datatypes/blocking-rule.ts';
import { type Command, findingOf, isOfWrites, type Wait } from './wait.ts';
import { SuspendedCommand } from '../../resp/suspension/suspended-command.ts';
import type { PolledClient } from '../../resp/suspension/hang-up.ts';

export interface BlockingClient extends PolledClient {
  database: number;
  /** The id of the current command for client-side caching, if any (`common/mark.ts`). */
  mark?: Mark | undefined;
  reply(reply: Reply): void;
  defer(blocks?: boolean): Ticket;
  /**
   * Restarts the timing of the blocking command, so that time spent blocked is not counted. Absent where commands are
   * not timed.
   */
  restartClock?(): void;
}

/** The slave or the gateway: how its clients reach the owners of keys. */
export interface Router<C> {
  /** Sends a command to the owner, after all the client's earlier commands. The reply goes to `ticket`. */
  ask(client: C, spec: CommandSpec, request: Request, ticket: Ticket): void;
  /** A part for each partition in which the command blocks. Undefined if one partition has all its keys (Y10). */
  partsOf?(client: C, command: Command): readonly Command[] | undefined;
  /**
   * Begins a wait at the owner, after all the client's earlier commands. Returns a function that withdraws the wait.
   */
  wait(client: C, command: Command, wait: Wait): () => void;
  /**
   * Refuses the client's commands that have not been sent to an owner yet. Absent where commands are never queued for
   * sending.
   */
  withdraw?(client: C): void;
}

type Send = (command: Command, ticket: Ticket) => void;

const unblocked = new Failure('UNBLOCKED client unblocked via CLIENT UNBLOCK');

/** Answers the command at once, or blocks the client. Returns false, and does nothing, if this call cannot block. */
export function block<C extends { readonly connection: BlockingClient }>(
  client: C,
  { spec, args, denial }: Command & Pick<Setup, 'denial'>,
  blocked: BlockedClients,
  router: Router<C>,
): boolean {
  const { connection } = client;
  const { database } = connection;
  const rule = spec.blocks;
  const timeoutMs = rule?.timeout(args);
  if (rule === undefined || timeoutMs === undefined) return false;
  if (timeoutMs instanceof Failure) {
    connection.reply(timeoutMs);
    return true;
  }
  // Pin the database: `PIAZZA IN` selects one only temporarily, so it may differ by the time of a retry.
  const send: Send = (sent, ticket) =>
    inDatabase(connection, database, () => router.ask(client, sent.spec, requestOf(sent.args), ticket));
  // Copy the arguments, since a request's bytes are valid only during this event-loop turn.
  const command = { spec, args: args.map((arg) => Buffer.from(arg)) };
  const begin: Setup['begin'] = (sent, wait) =>
    inDatabase(connection, database, () => router.wait(client, sent, wait));
  const partsOf: Setup['partsOf'] = (whole) =>
    inDatabase(connection, database, () => router.partsOf?.(client, whole));
  const suspended = new SuspendedCommand(connection, (why) => {
    blocked.interrupt(connection, why);
    // An attempt is in flight. If it popped an element much later, the client might be gone and the element lost.
    if (why === 'hang-up' && blocked.isWaiting(connection)) router.withdraw?.(client);
  });
  const request = new BlockingCommand(connection, command, {
    rule,
    timeoutMs,
    send,
    begin,
    partsOf,
    clock: blocked.clock,
    denial,
    suspended,
  });
  blocked.begin(request);
  // The client blocks only after the wait has begun, because a connection that is already closing interrupts at once.
  suspended.block();
  return true;
}

/** Lets a blocked client go on. Its command has given the reply, unless the client is unblocked or dismissed. */
export function release(
  { client, suspended }: { readonly client: BlockingClient; readonly suspended: SuspendedCommand },
  ticket: Ticket,
  ending: Ending,
): void {
  if (ending === 'dismissed') ticket.answerRaw(EMPTY);
  else if (ending === 'unblocked') ticket.answer(unblocked);
  suspended.resume();
  if (ending === 'dismissed') client.closeAfterReplies();
}

interface Setup {
  readonly suspended: SuspendedCommand;
  readonly rule: BlockingRule;
  readonly timeoutMs: number;
  readonly send: Send;
  readonly begin: (command: Command, wait: Wait) => () => void;
  readonly partsOf: (command: Command) => readonly Command[] | undefined;
  readonly clock: Pick<Clock, 'after'>;
  /** The error if the client's user may not run this command any more. */
  readonly denial?: ((args: readonly Buffer[]) => Failure | undefined) | undefined;
}

class BlockingCommand implements WaitingRequest {
  readonly client: BlockingClient;
  readonly suspended: SuspendedCommand;
  readonly keys: readonly Key[];
  readonly endsWithKey: boolean;
  readonly timeoutMs: number;
  hasBlocked = false;
  readonly #spec: CommandSpec;
  readonly #setup: Setup;
  readonly #denial: () => Failure | undefined;
  readonly #ticket: Ticket;
  #args: readonly Buffer[];
  /** The step that resolves arguments such as `$` in XREAD before the first attempt. Cleared once it has succeeded. */
  #resolve: BlockingRule['resolve'];
  /** Gives the client the reply to its last attempt. */
  #tell: () => void = () => undefined;
  #since = 0;
  #isWithdrawn = false;
  /** Ends the wait that is under way. */
  #interrupt: () => void = () => undefined;
  #spanning: SpanningWait | undefined;

  constructor(client: BlockingClient, { spec, args }: Command, setup: Setup) {
    const { rule, timeoutMs, denial, suspended } = setup;
    const named = keysIn(client.database, keysOf(spec, args));
    this.client = client;
    this.suspended = suspended;
    this.keys = rule.keys?.(named) ?? named;
    this.timeoutMs = timeoutMs;
    this.endsWithKey = rule.endsWithKey === true;
    this.#spec = spec;
    this.#setup = setup;
    this.#denial = () => denial?.(args);
    this.#ticket = client.defer(true);
    this.#args = args;
    this.#resolve = rule.resolve;
  }

  wait(hear: (finding: Finding) => void): void {
    if (this.#resolve === undefined) return this.#waitResolved(hear);
    this.client.restartClock?.();
    // Send the queries that resolve the arguments without the command's tracking id (mark). Otherwise client-side
    // caching would conclude that the blocking command has run, and delay invalidations until its reply (M10).
    const { mark } = this.client;
    this.client.mark = undefined;
    this.#resolve(this.#args, this.#query, (resolved) => {
      this.client.mark = mark;
      if (resolved instanceof Failure) {
        this.#tell = () => this.#ticket.answer(resolved);
        return hear(findingOf(resolved));
      }
      this.#args = resolved;
      this.#resolve = undefined;
      this.#waitResolved(hear);
    });
  }

  #waitResolved(hear: (finding: Finding) => void): void {
    const parts = this.#setup.partsOf({ spec: this.#spec, args: this.#args });
    if (parts !== undefined) return this.#waitInParts(parts, hear);
    const heard = (finding: Finding): void => {
      this.hasBlocked ||= finding === 'nothing';
      hear(finding);
    };
    if (this.#spec.kind === 'write') return this.#waitAtOwner(heard);
    // Try a plain read first. A wait is sent like a write, with a sequence number for deduplication, whereas a read can
    // simply be repeated after any failure.
    this.#attempt((finding) => {
      this.hasBlocked ||= finding === 'nothing';
      if (finding !== 'nothing' || this.#isWithdrawn) heard(finding);
      else this.#waitAtOwner(heard);
    });
  }

  withdraw(): void {
    this.#isWithdrawn = true;
    this.#spanning?.withdraw();
    this.#interrupt();
  }

  review(): void {
    const denial = this.#denial();
    if (denial === undefined) return;
    this.#spanning?.fail(denial);
    this.#interrupt();
  }

  #waitInParts(parts: readonly Command[], hear: (finding: Finding) => void): void {
    const spanning: SpanningWait = new SpanningWait(
      {
        clock: this.#setup.clock,
        isRead: this.#spec.kind === 'read',
        client: this.suspended,
        begin: this.#setup.begin,
        attempt: (then) => this.#attempt(then),
        end: (finding, failure) => {
          if (failure !== undefined) this.#tell = () => this.#ticket.answer(failure);
          this.hasBlocked = spanning.hasBlocked;
          hear(finding);
        },
      },
      parts,
    );
    this.#spanning = spanning;
    spanning.begin();
    if (this.#isWithdrawn) spanning.withdraw();
    this.review();
  }

  #waitAtOwner(hear: (finding: Finding) => void): void {
    this.client.restartClock?.();
    let isOver = false;
    const outcome = this.#ticketFor((reply) => {
      isOver = true;
      this.#interrupt = () => undefined;
      if (this.hasBlocked) this.client.restartClock?.();
      hear(this.#spec.kind === 'read' && isOfWrites(reply) ? 'refused' : findingOf(reply));
    });
    const denial = this.#denial();
    if (denial !== undefined) return outcome.answer(denial);
    const blocked = (since: number): void => {
      this.#since = since;
      this.hasBlocked = true;
    };
    const interrupt = this.#setup.begin(
      { spec: this.#spec, args: this.#args },
      { since: this.#since, blocked, outcome },
    );
    // eslint-disable-next-line typescript/no-unnecessary-condition -- The outcome may come at once.
    if (!isOver) this.#interrupt = interrupt;
  }

  /**
   * A ticket that saves the reply for the client, and passes it to `hear`. An encoded reply is decoded only if it is an
   * error.
   */
  #ticketFor(hear: (reply: Reply) => void): Ticket {
    return {
      answer: (reply) => {
        this.#tell = () => this.#ticket.answer(reply);
        hear(reply);
      },
      answerRaw: (raw) => {
        this.#tell = () => this.#ticket.answerRaw(raw);
        hear(errorIn(raw) ?? raw);
      },
    };
  }

  end(ending: Ending): void {
    if (ending !== 'answered') this.client.restartClock?.();
    if (ending === 'answered') this.#tell();
    else if (ending === 'timeout') this.#ticket.answer(NO_LIST);
    release(this, this.#ticket, ending);
  }

  #attempt(hear: (finding: Finding) => void): void {
    this.client.restartClock?.();
    const ticket = this.#ticketFor((reply) => hear(findingOf(reply)));
    const denial = this.#denial();
    if (denial === undefined) this.#setup.send({ spec: this.#spec, args: this.#args }, ticket);
    else ticket.answer(denial);
  }

  readonly #query: Query = (name, args, hear) => {
    const arg = Buffer.from(name);
    const spec = commandOf(arg);
    invariant(spec !== undefined, `${name} is a command`);
    this.#setup.send(
      { spec, args: [arg, ...args] },
      {
        answer: (reply) => hear(reply instanceof Listing ? reply.elements : reply),
        answerRaw: (raw) => hear(decodeReply(raw)),
      },
    );
  };
}

const MINUS = 0x2d;

const errorIn = (raw: Buffer): Failure | undefined =>
  raw[0] === MINUS ? new Failure(raw.toString('latin1', 1, raw.length - 2)) : undefined;
