/**
 * Backpressure: holds clients back during the cooldown after slow commands (`scripting/cooldown.ts`). No
 * command is dispatched during a cooldown, because reads and keyless scripts would run immediately. Clients that send
 * scripts are then released in batches ("portions").
 *
 *     a cooldown ─► clients wait ──────────────────► a timer, which lets sockets be read ─► all resume
 *                     └─ scripts beyond a portion ─► the backlog, in order ─► one portion resumes
 *
 * So a client with ordinary commands waits for at most one batch of scripts, even if thousands of scripts are queued.
 */
import { EMPTY } from '../../../common/util/empty.ts';
import type { Clock } from '../../../common/runner.ts';
import { commandOf } from '../../commands/registry.ts';
import type { Request } from '../../resp/request.ts';
import { type Cooldown, takeInTurn } from '../scripting/cooldown.ts';
import { isScript } from '../scripting/script-args.ts';
import type { Suspendable } from '../../resp/suspension/suspended-command.ts';
import { WaitQueue } from '../../resp/suspension/wait-queue.ts';

/**
 * How many clients are released after a cooldown. The number doubles while they cause no new cooldown, so that quick
 * scripts drain fast.
 */
export const PORTION = 32;

export class CooldownQueue {
  readonly #cooldown: Cooldown;
  readonly #clock: Pick<Clock, 'after'>;
  readonly #waiting = new WaitQueue();
  readonly #backlog = new WaitQueue();
  /** The clients that were released last. They do not queue behind the backlog again. */
  #due = new WeakSet();
  #portion = PORTION;
  #isTimerSet = false;

  constructor(cooldown: Cooldown, clock: Pick<Clock, 'after'>) {
    this.#cooldown = cooldown;
    this.#clock = clock;
  }

  /** Whether this command has to wait. If so, the client is held back. */
  holds(client: Suspendable, request: Request): boolean {
    const isCoolingDown = this.#waiting.size > 0 || this.#cooldown.leftMs > 0;
    const isCrowded = this.#backlog.size > 0 || this.#waiting.size >= PORTION;
    if (isCrowded && !this.#due.has(client) && callsScript(request)) this.#backlog.add(client);
    else if (isCoolingDown) this.#waiting.add(client);
    else return false;
    this.#resumeLater();
    return true;
  }

  #resumeLater(): void {
    if (this.#isTimerSet) return;
    this.#isTimerSet = true;
    this.#clock.after(Math.ceil(this.#cooldown.leftMs), () => {
      this.#isTimerSet = false;
      this.#resume();
    });
  }

  #resume(): void {
    const hadCooldown = this.#waiting.size > 0 || this.#cooldown.leftMs > 0;
    this.#portion = hadCooldown ? PORTION : Math.min(2 * this.#portion, this.#backlog.size);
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
