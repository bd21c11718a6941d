/**
 * Runs a client's search command as a series of short requests (steps, see `steps.ts`) to the slave that owns the data.
 * The client's later commands are held back meanwhile, so that they cannot overtake the search, and the search can
 * safely restart after a failover.
 */
import { fault, NOTHING_DONE, refusalIn } from '../../common/fault.ts';
import { type Reply, Failure } from '../../common/reply.ts';
import type { Clock } from '../../common/runner.ts';
import type { BlockingClient, Router } from '../blocking/blocking-command.ts';
import type { CommandSpec } from '../commands/registry.ts';
import type { Ticket } from '../protocol/answer-queue.ts';
import { requestOf } from '../protocol/request.ts';
import { decodeReply } from '../protocol/scanner.ts';
import { type Interim, interimIn, isStepped, withStep, PROBE } from './steps.ts';
import { keptWords } from '../protocol/kept-words.ts';
import type { Part } from '../commands/part.ts';
import { EMPTY } from '../../common/util/empty.ts';

/** How long a command waits for its index to be ready (protocol, Q10), and how often it polls meanwhile. */
const WAIT_MS_MAX = 120_000;
const POLL_MS = 20;

const PLUS = 0x2b;
const MINUS = 0x2d;

const notReady = fault('TRYAGAIN', 'the index is still being built, or busy with other long queries');

/** Replaces an error that claims that nothing was done, when FT.DROPINDEX DD has already deleted a batch. */
function cutShort(reply: Reply): Reply {
  if (!(reply instanceof Failure) || !reply.text.endsWith(NOTHING_DONE)) return reply;
  return new Failure(
    `ERR only some of the documents were deleted, so repeat the command: ${reply.text.slice(0, -NOTHING_DONE.length)}`,
  );
}

const hasWritten = ({ kind }: CommandSpec, progress: string): boolean => kind === 'write' && progress !== '';

interface SteppingDeps {
  readonly clock: Clock;
  readonly random: () => number;
}

interface Running<C> {
  readonly client: C;
  readonly spec: CommandSpec;
  readonly args: readonly Buffer[];
  readonly token: string;
  readonly ticket: Ticket;
  /** Called after the answer, unless the client has disconnected. */
  readonly onEnd: () => void;
  /** When the command arrived, or last made progress. */
  workedAt: number;
}

export class Stepping<C extends { readonly connection: BlockingClient; readonly isServer: boolean }> {
  readonly #router: Pick<Router<C>, 'ask'>;
  readonly #deps: SteppingDeps;
  /** Whether CLIENT PAUSE is in force. */
  readonly #isPaused: () => boolean;
  readonly #clients = new Set<BlockingClient>();
  #commands = 0;

  constructor(router: Pick<Router<C>, 'ask'>, deps: SteppingDeps, isPaused: () => boolean) {
    this.#isPaused = isPaused;
    this.#router = router;
    this.#deps = deps;
  }

  /**
   * Starts a command that runs in steps. Returns false for any other command, and for a command forwarded by a gateway,
   * which is already a single step.
   */
  takes(client: C, spec: CommandSpec, words: readonly Buffer[]): boolean {
    if (!isStepped(spec) || client.isServer) return false;
    const { connection } = client;
    const ticket = connection.defer();
    this.#start({ client, spec, args: keptWords(words), ticket, onEnd: () => connection.letGo() }, '');
    if (this.#clients.has(connection)) connection.holdBack();
    return true;
  }

  /**
   * Calls `then` once the command's index is built, or with an error if that takes too long or no owner answers. Any
   * other error is left for the command itself to report.
   */
  awaitIndex(client: C, { spec, args }: Part, then: (failure?: Failure) => void): void {
    let failure: Failure | undefined;
    const answer = (reply: Reply): void => {
      if (reply instanceof Failure && refusalIn(reply.text) !== undefined) failure = reply;
    };
    const ticket: Ticket = {
      answer,
      answerRaw: (raw) => answer(raw[0] === MINUS ? decodeReply(raw) : undefined),
    };
    // An owner of an earlier version runs the command, so it gets an empty query and no options.
    const words = keptWords(args.slice(0, 3).fill(EMPTY, 2));
    this.#start({ client, spec, args: words, ticket, onEnd: () => then(failure) }, PROBE);
  }

  #start(command: Omit<Running<C>, 'token' | 'workedAt'>, progress: string): void {
    const { clock, random } = this.#deps;
    const token = `${Math.floor(random() * 2 ** 53)}_${(this.#commands += 1)}`;
    this.#clients.add(command.client.connection);
    this.#send({ token, workedAt: clock.now(), ...command }, progress);
  }

  /**
   * Stops sending steps for a disconnected client. The slave drops the paused query once it has been idle for a while.
   */
  forget(connection: BlockingClient): void {
    this.#clients.delete(connection);
  }

  #send(running: Running<C>, progress: string): void {
    const { client, spec, args, token, ticket } = running;
    if (!this.#clients.has(client.connection)) return;
    if (spec.kind === 'write' && this.#isPaused()) {
      running.workedAt = this.#deps.clock.now();
      return this.#goOn(running, { kind: 'wait', progress });
    }
    const answer = (reply: Reply): void => {
      const interim = interimIn(reply);
      if (interim === undefined)
        this.#end(running, () => ticket.answer(hasWritten(spec, progress) ? cutShort(reply) : reply));
      else this.#goOn(running, interim);
    };
    const answerRaw = (raw: Buffer): void =>
      raw[0] === PLUS || hasWritten(spec, progress)
        ? answer(decodeReply(raw))
        : this.#end(running, () => ticket.answerRaw(raw));
    this.#router.ask(client, spec, requestOf(withStep(args, { token, progress })), { answer, answerRaw });
  }

  #goOn(running: Running<C>, { kind, progress }: Interim): void {
    const { clock } = this.#deps;
    if (kind === 'work') running.workedAt = clock.now();
    if (clock.now() - running.workedAt > WAIT_MS_MAX)
      this.#end(running, () =>
        running.ticket.answer(hasWritten(running.spec, progress) ? cutShort(notReady) : notReady),
      );
    else clock.after(kind === 'wait' ? POLL_MS : 0, () => this.#send(running, progress));
  }

  #end({ client: { connection }, onEnd }: Running<C>, answer: () => void): void {
    answer();
    if (this.#clients.delete(connection)) onEnd();
  }
}
