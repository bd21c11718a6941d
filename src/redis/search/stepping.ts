/**
 * Runs a client's search command as a series of short requests (steps, see `steps.ts`) to the slave that owns the data.
 * The client's later commands are held back meanwhile, so that they cannot overtake the search, and the search can
 * safely restart after a failover.
 */
import { withoutPromise } from '../../common/fault.ts';
import { type Reply, Failure } from '../../common/reply.ts';
import type { Clock } from '../../common/runner.ts';
import type { BlockingClient, Router } from '../blocking/blocking-command.ts';
import type { CommandSpec } from '../commands/registry.ts';
import type { Ticket } from '../protocol/answer-queue.ts';
import { requestOf } from '../protocol/request.ts';
import { decodeReply } from '../protocol/scanner.ts';
import { type Interim, interimIn, isStepped, withStep } from './steps.ts';
import { keptWords } from '../protocol/kept-words.ts';
import { givesUp, notReady, POLL_MS } from './build-wait.ts';
import { SIGN } from '../protocol/sign.ts';

/** Replaces an error that claims that nothing was done, when FT.DROPINDEX DD has already deleted a batch. */
function cutShort(reply: Reply): Reply {
  const why = reply instanceof Failure ? withoutPromise(reply) : undefined;
  if (why === undefined) return reply;
  return new Failure(`ERR only some of the documents were deleted, so repeat the command: ${why}`);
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
    const { clock, random } = this.#deps;
    const token = `${Math.floor(random() * 2 ** 53)}_${(this.#commands += 1)}`;
    this.#clients.add(connection);
    this.#send(
      { client, spec, args: keptWords(words), token, ticket: connection.defer(), workedAt: clock.now() },
      '',
    );
    if (this.#clients.has(connection)) connection.suspend();
    return true;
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
      raw[0] === SIGN.simple || hasWritten(spec, progress)
        ? answer(decodeReply(raw))
        : this.#end(running, () => ticket.answerRaw(raw));
    this.#router.ask(client, spec, requestOf(withStep(args, { token, progress })), { answer, answerRaw });
  }

  #goOn(running: Running<C>, { kind, progress }: Interim): void {
    const { clock } = this.#deps;
    if (kind === 'work') running.workedAt = clock.now();
    if (givesUp(running.client.connection, clock.now() - running.workedAt))
      this.#end(running, () =>
        running.ticket.answer(hasWritten(running.spec, progress) ? cutShort(notReady) : notReady),
      );
    else clock.after(kind === 'wait' ? POLL_MS : 0, () => this.#send(running, progress));
  }

  #end({ client: { connection } }: Running<C>, answer: () => void): void {
    answer();
    if (this.#clients.delete(connection)) connection.resume();
  }
}
