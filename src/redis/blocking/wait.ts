/** What a server passes to its router to make a blocked client wait at the owner, and how the results come back. */
import type { CommandSpec } from '../commands/registry.ts';
import type { Ticket } from '../protocol/answer-queue.ts';
import { decodeReply } from '../protocol/scanner.ts';

export interface Command {
  readonly spec: CommandSpec;
  readonly args: readonly Buffer[];
}

/** One wait of a blocked client at the owner. */
export interface Wait {
  /**
   * When the client first blocked, as an owner reported through `blocked`; 0 if none has. Preserves the client's place
   * in the queue.
   */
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
