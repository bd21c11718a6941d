/** What runs the commands of a connection (`connection.ts`). */
import type { Input, Output } from '../../../common/wire/in-place.ts';
import type { Request } from '../request.ts';

export interface Handler<Connection> {
  opened(connection: Connection): void;
  /**
   * All commands of one read of the socket, in order. The handler must call reply(), replyRaw() or defer() once for
   * each, in order and during this call, or holdBack() to stop there.
   */
  commands(connection: Connection, commands: readonly Request[]): void;
  /**
   * Answers commands from the bytes in which they came, up to the first for which that is not possible. Returns how
   * many. This is only asked while every earlier command has been answered.
   */
  answerInPlace?(connection: Connection, input: Input, output: Output): number;
  /**
   * Takes one command from the bytes in which it came, if that is possible: announces it with `accept`, and answers or
   * defers it. Returns whether it did.
   */
  takeInPlace?(connection: Connection, input: Input): boolean;
  /**
   * This command was slow. `tookMs` is its own running time if it was answered at once, otherwise the time since it
   * arrived.
   */
  slow?(connection: Connection, args: readonly Buffer[], tookMs: number): void;
  closed(connection: Connection): void;
}

/** Ends the wait of a blocked client. */
export type Dismiss = (hasHungUp: boolean) => void;
