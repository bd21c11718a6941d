/**
 * Chooses the path of one client's commands in a cluster with a single partition: directly to the slave in
 * this process (`direct.ts`), or forwarded over the network (`open-reads.ts`).
 */
import { slot } from '../../common/ids.ts';
import { isFlush } from '../../redis/commands/generic/flush.ts';
import type { CommandSpec } from '../../redis/commands/registry.ts';
import type { Ticket } from '../../redis/resp/reply-queue.ts';
import type { DispatcherConnection } from '../../redis/frontend/session/dispatcher.ts';
import type { OwnerStep, Queued, Transaction } from '../../redis/frontend/transactions/transaction.ts';
import { Direct, type DirectHost, type Need, type Work } from './direct.ts';
import { type KeptCount, OpenReads } from '../open-reads.ts';
import type { Routed } from '../routing.ts';

export interface RouteHost {
  readonly kept: KeptCount;
  /** Undefined if there is no slave in this process. */
  readonly direct: DirectHost | undefined;
}

export class Route {
  readonly direct: Direct | undefined;
  readonly #reads: OpenReads;
  readonly #transaction: Transaction;
  /**
   * `#read` is the current command's spec, if the command reads only a few values. `#isPlainSet` is true if the command
   * is a SET without options, whose reply is just OK.
   */
  #read: CommandSpec | undefined;
  #isPlainSet = false;

  constructor(connection: DispatcherConnection, transaction: Transaction, { kept, direct }: RouteHost) {
    this.direct = direct && new Direct(connection, direct);
    this.#reads = new OpenReads(connection, kept);
    this.#transaction = transaction;
  }

  /** Holds the client back, and returns true, if this command must wait for earlier ones. */
  mustWait(spec: CommandSpec, args: readonly Buffer[]): boolean {
    const { kind, name } = spec;
    this.#take(spec, args);
    if (this.#transaction.isOpen) return name === 'exec' && this.#waits('owner', true);
    if (kind === 'ring') return this.#waits('gateway', isFlush(spec));
    if (kind === 'read') return this.#waits('member', false);
    return (kind === 'write' || name === 'watch') && this.#waits('owner', true);
  }

  /** Like `mustWait`, for `PIAZZA …`, which may carry any command. */
  mustWaitToForward(): boolean {
    this.#take();
    return this.#waits('gateway', true);
  }

  /** Whether a command that the local slave has refused may be forwarded now. */
  mayForward(work: Work): boolean {
    if ('step' in work) this.#take();
    else this.#take(work.spec, work.args);
    return ('spec' in work && work.spec.kind === 'read') || this.#reads.mayWrite;
  }

  #take(spec?: CommandSpec, args?: readonly Buffer[]): void {
    this.#read = spec?.kind === 'read' && !spec.lists ? spec : undefined;
    this.#isPlainSet = spec?.name === 'set' && args?.length === 3;
  }

  #waits(need: Need, isWrite: boolean): boolean {
    return this.direct?.mustWait(need) === true || (isWrite && this.#reads.holdsWrite());
  }

  /**
   * Wraps a read that follows unanswered writes in a transaction. The owner then caches its reply like a write's, so it
   * can be resent after a failover (E12). Undefined if the read is to be forwarded unwrapped.
   */
  transactionFor(read: Queued): OwnerStep | undefined {
    if (!this.#reads.isNumbered(read.spec)) return undefined;
    return { kind: 'execute', slot: slot(0), commands: [read], watches: [] };
  }

  /**
   * Records that the current command is forwarded. Wraps its ticket (the handle through which it is answered) to see
   * when the reply arrives.
   */
  forwarded(routed: Routed, ticket: Ticket): Ticket {
    const counted = this.direct?.forwarded(ticket) ?? ticket;
    const isWrite = 'write' in routed && routed.write;
    const noted = isWrite ? this.#reads.write(counted, !this.#isPlainSet) : this.#reads.read(counted);
    return this.#read === undefined ? noted : this.#reads.measuring(this.#read, noted);
  }
}
