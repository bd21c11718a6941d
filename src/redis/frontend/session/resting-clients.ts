/**
 * Backpressure: holds clients back while the server yields ("rests") after slow commands (`scripting/rest.ts`). No
 * command is dispatched during a rest, because reads and keyless scripts would run immediately. Clients that send
 * scripts are then released in batches ("portions").
 *
 *     a rest ─► clients wait ──────────────────────► a timer, which lets sockets be read ─► all resume
 *                 └─ scripts beyond a portion ─► the backlog, in order ─► one portion resumes
 *
 * So a client with ordinary commands waits for at most one batch of scripts, even if thousands of scripts are queued.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import type { Clock } from '../../../common/runner.ts';
import { commandOf } from '../../commands/registry.ts';
import type { Request } from '../../resp/request.ts';
import { type Rest, takeInTurn } from '../scripting/rest.ts';
import { isScript } from '../scripting/script-args.ts';
import type { Suspendable } from '../../resp/suspension/suspended-command.ts';
import { WaitQueue } from '../../resp/suspension/wait-queue.ts';

/**
 * How many clients are released after a rest. The number doubles while they cause no new rest, so that quick scripts
 * drain fast.
 */
export const PORTION = 32;

export class RestingClients {
  readonly #rest: Rest;
  readonly #clock: Pick<Clock, 'after'>;
  readonly #waiting = new WaitQueue();
  readonly #backlog = new WaitQueue();
  /** The clients that were released last. They do not queue behind the backlog again. */
  #due = new WeakSet();
  #portion = PORTION;
  #isTimerSet = false;

  constructor(rest: Rest, clock: Pick<Clock, 'after'>) {
    this.#rest = rest;
    this.#clock = clock;
  }

  /** Whether this command has to wait. If so, the client is held back. */
  holds(client: Suspendable, request: Request): boolean {
    const isResting = this.#waiting.size > 0 || this.#rest.leftMs > 0;
    const isCrowded = this.#backlog.size > 0 || this.#waiting.size >= PORTION;
    if (isCrowded && !this.#due.has(client) && callsScript(request)) this.#backlog.add(client);
    else if (isResting) this.#waiting.add(client);
    else return false;
    this.#resumeLater();
    return true;
  }

  #resumeLater(): void {
    if (this.#isTimerSet) return;
    this.#isTimerSet = true;
    this.#clock.after(Math.ceil(this.#rest.leftMs), () => {
      this.#isTimerSet = false;
      this.#resume();
    });
  }

  #resume(): void {
    const hasRested = this.#waiting.size > 0 || this.#rest.leftMs > 0;
    this.#portion = hasRested ? PORTION : Math.min(2 * this.#portion, this.#backlog.size);
    const due = takeInTurn(new Set(this.#waiting.clients));
    this.#due = new WeakSet(due);
    for (const client of due) this.#waiting.wake(client);
    // Release at least one client from the backlog. Otherwise the clients in `#waiting` could fill every portion, and
    // starve it.
    let left = Math.max(1, this.#portion - due.length);
    for (const client of this.#backlog.clients) {
      this.#due.add(client);
      this.#backlog.wake(client);
      left -= 1;
      if (left === 0) break;
    }
    if (this.#backlog.size > 0) this.#resumeLater();
    else this.#portion = PORTION;
  }
}

function callsScript({ args }: Request): boolean {
  const spec = commandOf(args[0] ?? EMPTY);
  return spec !== undefined && isScript(spec);
}
