/**
 * Hands blocking commands to the machine, and tells their clients or gateways what becomes of them (`serving.ts`).
 *
 * A blocking command has two answers. The first is that of any write, and says that it waits. The second is its outcome.
 *
 * Invariants
 *   1. A waiter whose first answer is an error has taken nothing, and does not wait.
 *   2. A client of this process gets one outcome, and not before the first answer.
 */
import { invariant } from '../../../common/invariant.ts';
import { type Key, keysIn } from '../../../common/ids.ts';
import { Failure, NO_LIST, type Reply } from '../../../common/reply.ts';
import type { Clock } from '../../../common/runner.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import type { Command, Wait } from '../../../redis/blocking/wait.ts';
import { keysOf } from '../../../redis/commands/check.ts';
import type { Client } from '../client.ts';
import type { DataCommands, DataHost } from '../data-commands.ts';
import { noteReady } from '../write-batch.ts';
import type { GatewayLink, Waiter } from './waiters.ts';

/** Who hears what becomes of a waiter. */
export interface Caller {
  readonly gateway?: GatewayLink;
  readonly id?: number;
  readonly since: number;
  /** It was served; for a gateway the reply is OK if `waiter.delivery` may be sent. */
  served(waiter: Waiter, reply: Reply): void;
  /** It has taken nothing, and waits no longer. */
  dropped(waiter: Waiter): void;
  /** Nothing more is heard of it. */
  ended?(waiter: Waiter): void;
}

interface Known {
  readonly waiter: Waiter;
  readonly caller: Caller;
  /** Whether the first answer was given. */
  isAnswered: boolean;
  stopRetries: () => void;
}

export class BlockingCommands {
  readonly #host: DataHost;
  readonly #data: DataCommands;
  readonly #clock: Pick<Clock, 'after'>;
  /** By the ticket of their outcome. */
  readonly #known = new Map<number, Known>();

  constructor(host: DataHost, data: DataCommands, clock: Pick<Clock, 'after'>) {
    this.#host = host;
    this.#data = data;
    this.#clock = clock;
  }

  /** For a client of this process. Its first answer goes to its connection. Returns what withdraws it. */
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
    const named = keysIn(connection.database, keysOf(spec, args));
    const keys: readonly Key[] = [...KeyMap.of(rule.keys?.(named) ?? named).keys()];
    const waiter: Waiter = {
      ticket: this.#data.listen((reply) => this.#onOutcome(waiter, reply)),
      gateway: caller.gateway,
      id: caller.id ?? 0,
      protocol: connection.protocol,
      rule,
      group: rule.queue?.(args) ?? rule.type,
      keys,
      since: caller.since,
      blocked: undefined,
      isWithdrawn: false,
      isServed: false,
      delivery: undefined,
    };
    this.#known.set(waiter.ticket, { waiter, caller, isAnswered: false, stopRetries: () => undefined });
    return waiter;
  }

  send(client: Client, { spec, args }: Command, waiter: Waiter): void {
    this.#data.take(client, spec, args, {
      waiter,
      finish: (reply) => this.#onFirstAnswer(waiter, reply, args),
    });
  }

  /** It takes nothing from now on. If it has been served, that is still its outcome. */
  withdraw(waiter: Waiter): void {
    waiter.isWithdrawn = true;
    if (waiter.blocked !== undefined) this.#drop(waiter);
  }

  /** The same, but its caller knows of it. */
  forget(waiter: Waiter): void {
    waiter.isWithdrawn = true;
    waiter.blocked?.among.remove(waiter);
    if (!waiter.isServed) this.#end(waiter);
  }

  /** Makes the machine look at what has changed for its waiters. */
  wakeMachine(): void {
    this.#host.feedSoon(() => ({ kind: 'requests', requests: [] }));
  }

  #onFirstAnswer(waiter: Waiter, reply: Reply, args: readonly Buffer[]): Reply {
    const known = this.#known.get(waiter.ticket);
    if (known !== undefined) known.isAnswered = true;
    // Its outcome follows, or has just been told. A refusal would make its server send it again.
    if (waiter.isServed) return waiter.since;
    if (known !== undefined && waiter.blocked !== undefined && !(reply instanceof Failure)) {
      this.#retryLater(known, waiter.rule.retryMs?.(args));
      return reply;
    }
    // A gateway that sends it again may be told from the dedup table that it waits.
    if (waiter.gateway !== undefined) this.withdraw(waiter);
    this.forget(waiter);
    return waiter.gateway === undefined && typeof reply === 'number' ? NO_LIST : reply;
  }

  #onOutcome(waiter: Waiter, reply: Reply): void {
    if (waiter.isServed) this.#end(waiter)?.caller.served(waiter, reply);
    else this.#drop(waiter);
  }

  #drop(waiter: Waiter): void {
    waiter.blocked?.among.remove(waiter);
    const known = this.#end(waiter);
    // Otherwise the first answer says so.
    if (known?.isAnswered === true || waiter.gateway !== undefined) known?.caller.dropped(waiter);
  }

  #end(waiter: Waiter): Known | undefined {
    const known = this.#known.get(waiter.ticket);
    this.#known.delete(waiter.ticket);
    this.#data.stopListening(waiter.ticket);
    known?.stopRetries();
    known?.caller.ended?.(waiter);
    return known;
  }

  /** For a command whose keys time alone can make ready. */
  #retryLater(known: Known, ms: number | undefined): void {
    if (ms === undefined) return;
    known.stopRetries = this.#clock.after(ms, () => {
      const { blocked, keys } = known.waiter;
      const replica = blocked && this.#host.state.replicas[blocked.command.partition];
      if (blocked === undefined || replica === undefined) return;
      noteReady(this.#host.state, replica, keys, this.#host.now());
      this.wakeMachine();
      this.#retryLater(known, ms);
    });
  }
}
