/** What a server with a blocked client hands to the way to the owner, and what comes back. */
import type { CommandSpec } from '../commands/registry.ts';
import type { Ticket } from '../protocol/answer-queue.ts';
import { decodeReply } from '../protocol/scanner.ts';

export interface Command {
  readonly spec: CommandSpec;
  readonly args: readonly Buffer[];
}

/** One wait of a blocked client at the owner. */
export interface Wait {
  /** What an owner has told `blocked` before; 0 if none has. It keeps the client's place in the order. */
  readonly since: number;
  blocked(since: number): void;
  /** Gets the command's reply; or nil if the wait has ended, and has taken nothing. */
  readonly outcome: Ticket;
}

const INTEGER = 0x3a;

/** The first answer to a blocking command is its outcome, or the time since which it waits. No such command replies with an integer. */
export function firstAnswerOf(wait: Wait): Ticket {
  const { outcome } = wait;
  const ticket: Ticket = {
    answer: (reply) => (typeof reply === 'number' ? wait.blocked(reply) : outcome.answer(reply)),
    answerRaw: (raw) => (raw[0] === INTEGER ? ticket.answer(decodeReply(raw)) : outcome.answerRaw(raw)),
  };
  return ticket;
}
