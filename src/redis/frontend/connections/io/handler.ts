/** What runs the commands of a connection (`connection.ts`). */
import type { Input, Output } from '../../../../common/wire/in-place.ts';
import type { Request } from '../../../resp/request.ts';

export interface Handler<Connection> {
  opened(connection: Connection): void;
  /**
   * All commands of one read of the socket, in order. The handler must call reply(), replyRaw() or defer() once for
   * each, in order and during this call, or suspend() to stop there.
   */
  commands(connection: Connection, commands: readonly Request[]): void;
  /**
   * The fast path: answers as many commands as possible directly from the input buffer, and returns their number.
   * Called only when all earlier commands have been answered.
   */
  answerInPlace?(connection: Connection, input: Input, output: Output): number;
  /**
   * Tries to parse commands directly from the input buffer. Registers each with `accept`, and answers or defers it.
   * Returns whether it has taken any.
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
