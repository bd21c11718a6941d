/**
 * A blocking command, such as BLPOP, waits at the slave that owns its keys. These types describe such a wait from the
 * side of the client's server, and how its result comes back.
 */
import { beginsWith, isLostPartition, isUncertain, refusalIn } from '../../../common/fault.ts';
import { Failure, NO_LIST, type Reply } from '../../../common/reply.ts';
import type { Finding } from '../../datatypes/blocking-rule.ts';
import type { CommandSpec } from '../../commands/registry.ts';
import type { Ticket } from '../../resp/reply-queue.ts';
import { decodeReply } from '../../resp/scanner.ts';

export interface Command {
  readonly spec: CommandSpec;
  readonly args: readonly Buffer[];
}

/** One wait of a blocked client at the owner. */
export interface Wait {
  /** Set for a part of a command over several partitions. Its outcome only says that its keys are ready (Y10). */
  readonly isPart?: true;
  /**
   * When the client first blocked, as reported by an owner through `blocked`; 0 if it has not blocked yet. This
   * preserves the client's place in the queue.
   */
  readonly since: number;
  blocked(since: number): void;
  /** Receives the command's reply, or nil if the wait ended without consuming anything. */
  readonly outcome: Ticket;
}

export function findingOf(reply: Reply): Finding {
  if (reply === undefined || reply === NO_LIST) return 'nothing';
  if (!(reply instanceof Failure)) return 'answer';
  const refusal = refusalIn(reply.text);
  return refusal === undefined || refusal === 'MOVED' || isLostPartition(reply.text) ? 'answer' : 'refused';
}

/**
 * Whether the reply is an error that only writes get. A blocking read gets one because its wait is sent as a write; the
 * read can be repeated.
 */
export const isOfWrites = (reply: Reply): boolean =>
  reply instanceof Failure && (isUncertain(reply) || beginsWith(reply, 'ABORTED '));

const INTEGER = 0x3a;

/**
 * A ticket for the owner's first response, which is either the final reply or an integer: the time at which the client
 * blocked. This is unambiguous, because no blocking command replies with an integer.
 */
export function firstReplyOf(wait: Wait): Ticket {
  const { outcome } = wait;
  const ticket: Ticket = {
    answer: (reply) => (typeof reply === 'number' ? wait.blocked(reply) : outcome.answer(reply)),
    answerRaw: (raw) => (raw[0] === INTEGER ? ticket.answer(decodeReply(raw)) : outcome.answerRaw(raw)),
  };
  return ticket;
}
