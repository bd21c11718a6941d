/**
 * What the end of a client's input means for its commands (E13).
 *
 * Commands that have arrived run, although nobody may read their replies. But a client that has waited before it hung
 * up has *given up*, and may have written elsewhere since: none of its commands is then begun, or sent again. The
 * rest is also dropped after a refusal, so that no command runs long after its client has left.
 */
import { isUncertain, refusalIn } from '../../../common/fault.ts';
import { Failure, type Reply } from '../../../common/reply.ts';
import type { Clock } from '../../../common/runner.ts';
import { LONG_AGO } from '../../../common/time.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { isGreeting } from '../../resp/piazza/subcommands.ts';
import type { Request } from '../../resp/request.ts';
import { SIGN } from '../../resp/scanner.ts';
import type { PolledClient } from '../../resp/suspension/hang-up.ts';
import { SuspendedCommand } from '../../resp/suspension/suspended-command.ts';
import type { Departures } from './departures.ts';
import type { QueryBuffer } from './query-buffer.ts';

/**
 * The wait without progress after which a hang-up means giving up. A failover after a hang takes longer, and so do
 * usual timeouts.
 */
export const GIVEN_UP_MS = 250;

/** A thread that has not waited this long for input was busy, and may only have noticed an early hang-up late. */
const IDLE_MS_MIN = GIVEN_UP_MS / 10;

export interface InputClock extends Pick<Clock, 'now'> {
  /** For how long this thread has waited for input so far. */
  idleMs(): number;
}

interface Client extends PolledClient {
  readonly pending: number;
  readonly isBlocked: boolean;
  readonly inputBytes: number;
  readonly user: object | undefined;
  /** Whether the client wants a reply to its last dispatched command, and to how many of the next it wants none. */
  readonly wantsReply: boolean;
  readonly muted: number;
  giveUp(): void;
  /** Notes the end of the input now, if `isOverUnread`. */
  lookForEnd(): void;
}

interface Socket {
  silenceBeforeEndMs?(): number | undefined;
}

interface InputEndDeps {
  readonly clock: InputClock;
  readonly departures: Departures;
}

export class InputEnd {
  /** Whether the client has ended its side of the connection. */
  isOver = false;
  readonly #client: Client;
  readonly #input: QueryBuffer;
  readonly #socket: Socket;
  readonly #deps: InputEndDeps;
  #progressAt = LONG_AGO;
  #idleMsAtProgress = 0;
  /** Whether the connection has had no command but its login, and there were departures whenever input has come. */
  #mayWait = true;

  constructor(client: Client, input: QueryBuffer, socket: Socket, deps: InputEndDeps) {
    this.#input = input;
    this.#client = client;
    this.#socket = socket;
    this.#deps = deps;
  }

  /** Called when input has left commands unanswered, and in each turn that brings a stalled client a reply or room. */
  noteProgress(isStalled: boolean): void {
    const { clock } = this.#deps;
    this.#progressAt = clock.now();
    if (isStalled) this.#idleMsAtProgress = clock.idleMs();
  }

  /** Whether the input that has just come may have to wait for departures. */
  mayWait(): boolean {
    return (this.#mayWait &&= this.#deps.departures.areAny);
  }

  /**
   * Returns whether it has suspended the client. A login comes first, so that the client can be a departure itself.
   * Another server never waits: the departures may need its link.
   */
  awaitsDepartures(batch: readonly Request[]): boolean {
    if (!this.#mayWait || batch.length === 0) return false;
    const client = this.#client;
    const isServer = isGreeting(batch[0]?.args);
    if (client.user === undefined && !isServer) return false;
    this.#mayWait = false;
    const command = new SuspendedCommand(client);
    const resume = (): void => {
      // The socket of a client with much input was not read meanwhile.
      client.lookForEnd();
      command.resume();
    };
    const waits = !isServer && this.#deps.departures.holds(client, resume);
    if (waits) command.suspend();
    return waits;
  }

  /** Notes the end. `dismiss` is given if the client is blocked, and ends its wait. */
  note(isStalled: boolean, dismiss: ((hasHungUp: boolean) => void) | undefined): void {
    if (this.isOver) return;
    this.isOver = true;
    const client = this.#client;
    const byTime = this.#verdict();
    const verdict = byTime !== 'no' && awaitsReply(client, this.#input) ? byTime : 'no';
    const hasGivenUp = verdict === 'yes';
    if (verdict !== 'no') client.giveUp();
    if (!hasGivenUp && this.#holdsOthers(isStalled)) this.#deps.departures.add(client);
    if (dismiss !== undefined) dismiss(true);
    else if (!isStalled || client.isClosing || hasGivenUp) client.closeAfterReplies();
  }

  /** Whether the client has waited before it hung up. A thread that was busy meanwhile must ask the system. */
  #verdict(): 'yes' | 'no' | 'perhaps' {
    const { clock } = this.#deps;
    const isLate = clock.now() - this.#progressAt >= GIVEN_UP_MS;
    if (isLate && clock.idleMs() - this.#idleMsAtProgress >= IDLE_MS_MIN) return 'yes';
    const silenceMs = this.#silenceMs();
    if (silenceMs === undefined) return isLate ? 'perhaps' : 'no';
    return silenceMs >= GIVEN_UP_MS ? 'yes' : 'no';
  }

  /** Undefined unless the client has commands that are unanswered, or still wait for their turn. */
  #silenceMs(): number | undefined {
    const { pending, inputBytes } = this.#client;
    return pending > 0 || inputBytes > 0 ? this.#socket.silenceBeforeEndMs?.() : undefined;
  }

  /** Whether the client has given up, although the end of its input has not been read yet. */
  get isOverUnread(): boolean {
    return !this.isOver && (this.#silenceMs() ?? 0) >= GIVEN_UP_MS && awaitsReply(this.#client, this.#input);
  }

  /** Whether a new connection could overtake the client's commands. One that has not logged in delays nobody. */
  #holdsOthers(isStalled: boolean): boolean {
    const { user, inputBytes, pending, isBlocked } = this.#client;
    if (user === undefined) return false;
    return (isStalled && inputBytes > 0 && !isBlocked) || pending > Number(isBlocked);
  }

  noteReply(reply: Reply, raw?: Buffer): void {
    if (this.isOver && isClusterFailure(reply, raw)) this.#client.closeAfterReplies();
  }
}

/** Whether the client wants a reply to the last command that has arrived. If not, it never gives up. */
function awaitsReply(client: Client, input: QueryBuffer): boolean {
  let { wantsReply, muted } = client;
  for (const { args } of input.peek()) {
    const [name = EMPTY, subcommand = EMPTY, mode = EMPTY] = args;
    if (isKeyword(name, 'reset')) muted = 0;
    else if (isKeyword(name, 'client') && isKeyword(subcommand, 'reply'))
      muted = mutedBy(mode, muted) ?? muted;
    wantsReply = muted === 0;
    if (!wantsReply) muted -= 1;
  }
  return wantsReply;
}

/** How many commands get no reply from `CLIENT REPLY mode` on, counting itself. Undefined for an unknown mode. */
export function mutedBy(mode: Buffer, before: number): number | undefined {
  if (isKeyword(mode, 'on')) return 0;
  if (isKeyword(mode, 'off')) return Infinity;
  return isKeyword(mode, 'skip') ? Math.max(before, 2) : undefined;
}

/** Whether the reply, decoded or raw, says that the cluster has failed to run the command. */
function isClusterFailure(reply: Reply, raw: Buffer | undefined): boolean {
  const failure = raw?.[0] === SIGN.error ? new Failure(raw.toString('latin1', 1)) : reply;
  return failure instanceof Failure && (refusalIn(failure.text) !== undefined || isUncertain(failure));
}
