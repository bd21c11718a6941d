/**
 * Submits blocking commands to the state machine (`serving-waiters.ts`), and reports the outcomes to clients or gateways.
 *
 * A command that blocks has two replies. The first comes like the reply to any write, and says that the command is now
 * blocked. The second is the outcome.
 *
 * Invariants
 *   1. A waiter (a blocked command) whose first reply is an error has consumed nothing, and is not blocked.
 *   2. A client of this process gets one outcome, and not before the first reply.
 */
import { invariant } from '../../../common/invariant.ts';
import { type Key, keysIn } from '../../../common/ids.ts';
import { Failure, NO_LIST, type Reply } from '../../../common/reply.ts';
import type { Clock } from '../../../common/runner.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import type { Command, Wait } from '../../../redis/frontend/blocking/wait.ts';
import { keysOf } from '../../../redis/commands/check.ts';
import type { Client } from '../links/client.ts';
import type { DataCommands, DataHost } from '../commands/data-commands.ts';
import { noteReady } from '../writes/write-batch.ts';
import { CLAIM_MS_MAX } from '../../owner-state/claim.ts';
import type { GatewayLink, Waiter } from '../../owner-state/waiters.ts';

/** The source of a blocking command, with callbacks for the outcome. */
export interface Caller {
  readonly gateway?: GatewayLink;
  readonly id?: number;
  readonly since: number;
  /** Set for a part of a command over several partitions. Called when it is woken. */
  readonly woken?: ((waiter: Waiter) => void) | undefined;
  /** Called when the waiter was served. For a gateway, `reply` is OK if `waiter.delivery` may be sent. */
  served(waiter: Waiter, reply: Reply): void;
  /** Called when the waiter was removed without having consumed anything. */
  dropped(waiter: Waiter): void;
  /** Called when the waiter ends for any reason, before `served` or `dropped`. */
  ended?(waiter: Waiter): void;
}

interface Known {
  readonly waiter: Waiter;
  readonly caller: Caller;
  /** Whether the first reply was given. */
  isAnswered: boolean;
  /** Cancels the retries of a blocked waiter, or the time limit of a woken one. */
  stopTimer: () => void;
}

export class BlockingCommands {
  readonly #host: DataHost;
  readonly #data: DataCommands;
  readonly #clock: Pick<Clock, 'after'>;
  /** The unfinished waiters, by `Waiter.ticket`. */
  readonly #known = new Map<number, Known>();

  constructor(host: DataHost, data: DataCommands, clock: Pick<Clock, 'after'>) {
    this.#host = host;
    this.#data = data;
    this.#clock = clock;
  }

  /**
   * Submits a blocking command for a client of this process. The first reply goes to the client's connection. Returns
   * a function that withdraws the command.
   */
  wait(client: Client, command: Command, wait: Wait, when = (send: () => void): void => send()): () => void {
    const waiter = this.waiterOf(client, command, {
      since: wait.since,
      served: (_, reply) => wait.outcome.answer(reply),
      dropped: () => wait.outcome.answer(NO_LIST),
    });
    when(() => this.send(client, command, waiter));
    return () => this.withdraw(waiter);
  }

  waiterOf({ connection }: Client, { spec, args }: Command, caller: Caller): Waiter {
    const rule = spec.blocks;
    invariant(rule !== undefined, 'only blocking commands wait');
    const named = keysIn(connection.context.database, keysOf(spec, args));
    const keys: readonly Key[] = [...KeyMap.of(rule.keys?.(named) ?? named).keys()];
    const waiter: Waiter = {
      ticket: this.#data.listen((reply) => this.#onOutcome(waiter, reply)),
      gateway: caller.gateway,
      id: caller.id ?? 0,
      protocol: connection.context.protocol,
      rule,
      group: rule.queue?.(args) ?? rule.type,
      keys,
      since: caller.since,
      isPart: caller.woken !== undefined,
      claim: undefined,
      blocked: undefined,
      isWithdrawn: false,
      isServed: false,
      delivery: undefined,
    };
    this.#known.set(waiter.ticket, { waiter, caller, isAnswered: false, stopTimer: () => undefined });
    return waiter;
  }

  send(client: Client, { spec, args }: Command, waiter: Waiter): void {
    this.#data.take(client, spec, args, {
      waiter,
      finish: (reply) => this.#onFirstReply(waiter, reply, args),
    });
  }

  /** Stops the waiter from consuming anything. If it has already been served, that outcome is still reported. */
  withdraw(waiter: Waiter): void {
    waiter.isWithdrawn = true;
    if (waiter.blocked !== undefined) this.#drop(waiter);
  }

  /** Like `withdraw`, but without calling `Caller.dropped`. */
  forget(waiter: Waiter): void {
    waiter.isWithdrawn = true;
    this.#remove(waiter);
    if (!waiter.isServed) this.#end(waiter);
  }

  /** The end of a claim makes its key ready for the next waiter. */
  #remove(waiter: Waiter): void {
    const { blocked, claim } = waiter;
    blocked?.among.remove(waiter);
    const replica = blocked && this.#host.state.replicas[blocked.command.partition];
    if (claim === undefined || replica === undefined) return;
    noteReady(this.#host.state, replica, [claim.key], this.#host.now());
    this.wakeMachine();
  }

  /** Triggers a step of the state machine, so that it handles ready keys and finished liveness probes of gateways. */
  wakeMachine(): void {
    this.#host.feedSoon(() => ({ kind: 'requests', requests: [] }));
  }

  #onFirstReply(waiter: Waiter, reply: Reply, args: readonly Buffer[]): Reply {
    const known = this.#known.get(waiter.ticket);
    if (known !== undefined) known.isAnswered = true;
    // A served waiter's outcome is reported separately. An error here would make the client's server resend the
    // command.
    if (waiter.isServed) return waiter.since;
    if (known !== undefined && waiter.blocked !== undefined && !(reply instanceof Failure)) {
      if (waiter.claim === undefined) this.#retryLater(known, waiter.rule.retryMs?.(args));
      return reply;
    }
    // Tell the gateway that the waiter is gone: if it resends the command, it may get the cached reply "blocked".
    if (waiter.gateway !== undefined) this.withdraw(waiter);
    this.forget(waiter);
    return waiter.gateway === undefined && typeof reply === 'number' ? NO_LIST : reply;
  }

  #onOutcome(waiter: Waiter, reply: Reply): void {
    if (waiter.isServed) this.#end(waiter)?.caller.served(waiter, reply);
    else if (waiter.claim === undefined) this.#drop(waiter);
    else this.#onWoken(waiter);
  }

  /** The gateway need not be told when the claim lapses, since it queues a woken part again if it finds nothing. */
  #onWoken(waiter: Waiter): void {
    const known = this.#known.get(waiter.ticket);
    if (known === undefined) return;
    known.stopTimer();
    known.stopTimer = this.#clock.after(CLAIM_MS_MAX, () => this.forget(waiter));
    known.caller.woken?.(waiter);
  }

  #drop(waiter: Waiter): void {
    this.#remove(waiter);
    const known = this.#end(waiter);
    // A local client that has no first reply yet learns of the drop from that reply.
    if (known?.isAnswered === true || waiter.gateway !== undefined) known?.caller.dropped(waiter);
  }

  #end(waiter: Waiter): Known | undefined {
    const known = this.#known.get(waiter.ticket);
    this.#known.delete(waiter.ticket);
    this.#data.stopListening(waiter.ticket);
    known?.stopTimer();
    known?.caller.ended?.(waiter);
    return known;
  }

  /** Retries a blocked command every `ms`, for commands that can become ready just because time passes. */
  #retryLater(known: Known, ms: number | undefined): void {
    if (ms === undefined) return;
    known.stopTimer = this.#clock.after(ms, () => {
      const { blocked, keys } = known.waiter;
      const replica = blocked && this.#host.state.replicas[blocked.command.partition];
      if (blocked === undefined || replica === undefined) return;
      noteReady(this.#host.state, replica, keys, this.#host.now());
      this.wakeMachine();
      this.#retryLater(known, ms);
    });
  }
}
