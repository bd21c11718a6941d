/**
 * Runs a client's search command as a series of short requests (steps, see `search/steps.ts`) to the slave that owns
 * the data. The client's later commands wait meanwhile, so that they cannot overtake the search, and the search can
 * safely restart after a failover.
 */
import { withoutPromise } from '../../../common/fault.ts';
import { type Reply, Failure } from '../../../common/reply.ts';
import type { Clock } from '../../../common/runner.ts';
import type { BlockingClient, Router } from '../blocking/blocking-command.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import type { Ticket } from '../../resp/reply-queue.ts';
import { requestOf } from '../../resp/request.ts';
import { decodeReply } from '../../resp/scanner.ts';
import { type Interim, interimIn, isStepped, QUEUED, withStep } from '../../search/steps.ts';
import { keptArgs } from '../../resp/kept-args.ts';
import { SIGN } from '../../resp/sign.ts';
import { SuspendedCommand } from '../../resp/suspension/suspended-command.ts';
import type { Retry, RetryQueue } from '../../resp/suspension/retry-queue.ts';

/** Replaces an error that claims that nothing was done, when FT.DROPINDEX DD has already deleted a batch. */
export function cutShort(reply: Reply, { denial }: SuspendedCommand): Reply {
  if (!(reply instanceof Failure)) return reply;
  const why = reply === denial ? reply.text : withoutPromise(reply);
  if (why === undefined) return reply;
  return new Failure(`ERR only some of the documents were deleted, so repeat the command: ${why}`);
}

const hasWritten = ({ kind }: CommandSpec, progress: string): boolean => kind === 'write' && progress !== '';

/** The longest pause between two steps, which is how late a search may notice a failover. */
export const BACKOFF_MS_MAX = 1_000;

interface SteppingDeps<C> {
  readonly clock: Clock;
  readonly random: () => number;
  readonly indexWaiters: RetryQueue;
  /** Whether CLIENT PAUSE is in force. */
  isPaused(): boolean;
  denialOf(client: C, spec: CommandSpec, args: readonly Buffer[]): Failure | undefined;
}

interface Running<C> {
  readonly client: C;
  readonly spec: CommandSpec;
  readonly args: readonly Buffer[];
  readonly token: string;
  readonly ticket: Ticket;
  readonly suspended: SuspendedCommand;
  /** When the command arrived, or last made progress. */
  workedAt: number;
}

export class StepwiseSearch<C extends { readonly connection: BlockingClient; readonly isServer: boolean }> {
  readonly #router: Pick<Router<C>, 'ask'>;
  readonly #deps: SteppingDeps<C>;
  #commands = 0;

  constructor(router: Pick<Router<C>, 'ask'>, deps: SteppingDeps<C>) {
    this.#router = router;
    this.#deps = deps;
  }

  /**
   * Starts a command that runs in steps. Returns false for any other command, and for a command forwarded by a gateway,
   * which is already a single step.
   */
  takes(client: C, spec: CommandSpec, args: readonly Buffer[]): boolean {
    if (!isStepped(spec) || client.isServer) return false;
    this.#begin(client, spec, keptArgs(args));
    return true;
  }

  #begin(client: C, spec: CommandSpec, args: readonly Buffer[]): void {
    const { clock, random } = this.#deps;
    const token = `${Math.floor(random() * 2 ** 53)}_${(this.#commands += 1)}`;
    const ticket = client.connection.defer();
    const suspended = new SuspendedCommand(client.connection).guard(() =>
      this.#deps.denialOf(client, spec, args),
    );
    const running: Running<C> = { client, spec, args, token, ticket, suspended, workedAt: clock.now() };
    this.#send(running, '');
    suspended.suspend();
  }

  /** A disconnected client's command takes no more steps. The slave drops its query once that has been idle for a while. */
  #send(running: Running<C>, progress: string): void {
    const { client, spec, args, token, ticket, suspended } = running;
    if (suspended.isClosed) return;
    const answer = (reply: Reply): void => {
      const interim = interimIn(reply);
      if (interim === undefined) end(running, progress, reply);
      else this.#goOn(running, interim);
    };
    const answerRaw = (raw: Buffer): void => {
      if (raw[0] === SIGN.simple || hasWritten(spec, progress)) return answer(decodeReply(raw));
      ticket.answerRaw(raw);
      suspended.resume();
    };
    this.#router.ask(client, spec, requestOf(withStep(args, { token, progress })), { answer, answerRaw });
  }

  #goOn(running: Running<C>, { kind, progress }: Interim): void {
    const { indexWaiters } = this.#deps;
    const retry: Retry = {
      client: running.client.connection,
      since: running.workedAt,
      // With a backoff, newer queries would take each free place in the job table.
      backoffMsMax: progress === QUEUED ? 0 : BACKOFF_MS_MAX,
      isPaused: () => running.spec.kind === 'write' && this.#deps.isPaused(),
      outlastsPause: true,
      denial: () => running.suspended.denial,
    };
    const next = (error: Failure | undefined): void => {
      running.workedAt = retry.since;
      if (error === undefined) this.#send(running, progress);
      else end(running, progress, error);
    };
    if (kind === 'wait') indexWaiters.add(retry, next);
    else indexWaiters.addReady(retry, next);
  }
}

function end({ spec, ticket, suspended }: Running<unknown>, progress: string, reply: Reply): void {
  ticket.answer(hasWritten(spec, progress) ? cutShort(reply, suspended) : reply);
  suspended.resume();
}
