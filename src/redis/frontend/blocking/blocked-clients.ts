/**
 * One server's clients that are blocked in BLPOP and the like (protocol, W9). Each has a wait registered at its key's
 * owner, which serves waits in order of arrival.
 *
 *     BLPOP ─► a wait at the owner ─┬─► a reply: answered
 *                  ▲                ├─► nil: the wait was withdrawn, or the owner has dropped it ─┐
 *                  │                └─► refused ─► a pause ───────────────────────────────────────┤
 *                  └──────────────────────── unless its time is over ◄────────────────────────────┘
 *
 * This file decides how a wait ends. Commands and replies are handled by `blocking-command.ts`, and keys of several
 * partitions by `spanning-wait.ts`.
 *
 * Invariants
 *   1. A client gets a timeout reply only after an owner has run its command and found no data.
 *   2. A connected client is not released until its pending wait has returned, since that may bring an element.
 */
import type { Key } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { Clock } from '../../../common/runner.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import { type Ending, PAUSE_MS } from './request.ts';
import type { Interruption, SuspendedCommand } from '../../resp/suspension/suspended-command.ts';
import type { Finding } from '../../datatypes/blocking-rule.ts';

export interface WaitingRequest {
  readonly client: object;
  readonly keys: readonly Key[];
  /** Whether the deletion of one of the keys ends the wait. */
  readonly endsWithKey: boolean;
  /** 0 means no timeout. */
  readonly timeoutMs: number;
  readonly suspended: SuspendedCommand;
  /** Whether an owner has run the command and found nothing to return. */
  readonly hasBlocked: boolean;
  /** Begins a wait at the owner. */
  wait(hear: (finding: Finding) => void): void;
  /** Asks the owner to end the current wait, and keeps the request from blocking again. */
  withdraw(): void;
  /** Ends the wait if its user may not run the command any more. */
  review?(): void;
  end(ending: Ending): void;
}

interface Blocked {
  readonly request: WaitingRequest;
  /** False during the pause after a refusal. */
  isWaiting: boolean;
  /** How the request will end, unless its wait still brings a reply. */
  ending: Ending | undefined;
}

export class BlockedClients {
  readonly clock: Pick<Clock, 'after'>;
  readonly #blocked = new Map<object, Blocked>();

  constructor(clock: Pick<Clock, 'after'>) {
    this.clock = clock;
  }

  get size(): number {
    return this.#blocked.size;
  }

  /** The keys at which clients are blocked, and for each whether its deletion ends a wait. */
  get keys(): KeyMap<boolean> {
    const keys = new KeyMap<boolean>();
    for (const { request } of this.#blocked.values())
      for (const key of request.keys) {
        noteProgress();
        keys.set(key, request.endsWithKey || keys.get(key) === true);
      }
    return keys;
  }

  /** The counts of blocking keys that INFO reports. */
  get keyCounts(): readonly (readonly [string, number])[] {
    const { keys } = this;
    return [
      ['total_blocking_keys', keys.size],
      ['total_blocking_keys_on_nokey', keys.list().filter(Boolean).length],
    ];
  }

  /** Blocks a client. Each client has at most one blocking command at a time. */
  begin(request: WaitingRequest): void {
    const blocked: Blocked = { request, isWaiting: false, ending: undefined };
    this.#blocked.set(request.client, blocked);
    if (request.timeoutMs > 0) request.suspended.expireAfter(this.clock, request.timeoutMs);
    this.#wait(blocked);
  }

  /**
   * `CLIENT UNBLOCK`: returns whether the client was waiting. With `isError` the client gets an error instead of nil.
   */
  unblock(client: object, isError: boolean): boolean {
    const blocked = this.#blocked.get(client);
    if (blocked === undefined) return false;
    this.#end(blocked, isError ? 'unblocked' : 'timeout');
    return true;
  }

  /**
   * Ends the wait of a client whose connection is about to close. The client still gets what was already popped for it.
   */
  #dismiss(client: object): void {
    const blocked = this.#blocked.get(client);
    if (blocked !== undefined) this.#end(blocked, 'dismissed');
  }

  isWaiting(client: object): boolean {
    return this.#blocked.has(client);
  }

  interrupt(client: object, why: Interruption): void {
    if (why === 'deadline') this.unblock(client, false);
    else if (why === 'hang-up' || why === 'closing') this.#dismiss(client);
    else if (why === 'closed') this.#forget(client);
    else if (why === 'user-changed') this.#blocked.get(client)?.request.review?.();
  }

  /** Drops a client that has disconnected. An element already popped for it is lost, as in Redis. */
  #forget(client: object): void {
    const blocked = this.#blocked.get(client);
    if (blocked === undefined) return;
    this.#leave(blocked, undefined);
    blocked.request.withdraw();
  }

  #isHere(blocked: Blocked): boolean {
    return this.#blocked.get(blocked.request.client) === blocked;
  }

  #wait(blocked: Blocked): void {
    if (!this.#isHere(blocked)) return;
    blocked.isWaiting = true;
    blocked.request.wait((finding) => {
      blocked.isWaiting = false;
      if (this.#isHere(blocked)) this.#onFinding(blocked, finding);
    });
  }

  #onFinding(blocked: Blocked, finding: Finding): void {
    if (finding === 'answer') this.#leave(blocked, 'answered');
    else if (blocked.ending !== undefined) this.#giveUp(blocked, blocked.ending);
    else if (finding === 'nothing') this.#wait(blocked);
    else this.clock.after(PAUSE_MS, () => this.#wait(blocked));
  }

  #end(blocked: Blocked, ending: Ending): void {
    if (blocked.ending !== 'dismissed') blocked.ending = ending;
    if (blocked.isWaiting) blocked.request.withdraw();
    else this.#giveUp(blocked, ending);
  }

  /** If the timeout passes before any owner has answered, the client gets the last refusal instead of nil. */
  #giveUp(blocked: Blocked, ending: Ending): void {
    this.#leave(blocked, ending === 'timeout' && !blocked.request.hasBlocked ? 'answered' : ending);
  }

  #leave({ request }: Blocked, ending: Ending | undefined): void {
    this.#blocked.delete(request.client);
    if (ending !== undefined) request.end(ending);
  }
}
