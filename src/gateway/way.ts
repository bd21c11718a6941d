/** The way of one client's commands at a gateway that stands for one Redis: direct (`direct.ts`) or forwarded (`open-reads.ts`). */
import { slot } from '../common/ids.ts';
import { OK } from '../common/reply.ts';
import { isFlush } from '../redis/commands/data/flush.ts';
import type { CommandSpec } from '../redis/commands/registry.ts';
import type { Ticket } from '../redis/protocol/answer-queue.ts';
import type { DeskConnection } from '../redis/session/front-desk.ts';
import type { OwnerStep, Queued, Transaction } from '../redis/session/transaction.ts';
import { Direct, type DirectHost } from './direct.ts';
import { OpenReads } from './open-reads.ts';
import { isUncertain } from './refusal.ts';
import type { Routed } from './route.ts';

export class Way {
  /** Undefined if there is no slave in this process. */
  readonly direct: Direct | undefined;
  readonly #reads: OpenReads;
  readonly #transaction: Transaction;

  constructor(connection: DeskConnection, transaction: Transaction, host: DirectHost | undefined) {
    this.direct = host && new Direct(connection, transaction, host);
    this.#reads = new OpenReads(connection);
    this.#transaction = transaction;
  }

  /** Holds the client back, and returns true, if this command must wait for earlier ones. */
  mustWait(spec: CommandSpec): boolean {
    const { kind, name } = spec;
    if (this.#transaction.isOpen) return name === 'exec' && this.#waits(false, true);
    if (kind === 'ring') return this.#waits(true, isFlush(spec));
    if (kind === 'read') return this.#waits(false, false);
    return (kind === 'write' || name === 'watch') && this.#waits(false, true);
  }

  /** The same for `PIAZZA …`, which may carry any command. */
  mustWaitToForward(): boolean {
    return this.#waits(true, true);
  }

  #waits(isForwarded: boolean, isWrite: boolean): boolean {
    return this.direct?.mustWait(isForwarded) === true || (isWrite && this.#reads.holdsWrite());
  }

  /** The transaction in which a read is forwarded; undefined if it goes as it is. */
  transactionFor(read: Queued): OwnerStep | undefined {
    const { kind, lists } = read.spec;
    if (kind !== 'read' || lists || !this.#reads.isWriting) return undefined;
    return { kind: 'execute', slot: slot(0), commands: [read], watches: [] };
  }

  /** Notes a command that is forwarded. */
  forwarded(routed: Routed, ticket: Ticket): Ticket {
    const isWatch = routed.kind === 'single' && routed.isWatch === true;
    const told = isWatch ? surelyWatching(ticket) : ticket;
    return this.#reads.forwarded('write' in routed && routed.write, this.direct?.forwarded(told) ?? told);
  }
}

/** A WATCH that is lost with its owner is like one that came just before the failover: its EXEC will do nothing. */
const surelyWatching = (ticket: Ticket): Ticket => ({
  answer: (reply) => ticket.answer(reply),
  answerRaw: (raw) => (isUncertain(raw) ? ticket.answer(OK) : ticket.answerRaw(raw)),
});
