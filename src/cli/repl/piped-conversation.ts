/** Reads the prompt's input from a pipe or a file, line by line, as raw bytes. */
import { messageOf } from '../../common/util/thrown.ts';
import { UsageError } from '../../client/errors.ts';
import { linesOf } from '../../transfer/files/lines.ts';
import type { Conversation } from '../world.ts';

export class PipedConversation implements Conversation {
  readonly #lines: AsyncGenerator<Buffer>;
  readonly #stopped: Promise<undefined>;

  constructor(input: AsyncIterable<Buffer>, signal: AbortSignal) {
    this.#lines = linesOf(input);
    this.#stopped = new Promise((resolve) => {
      signal.addEventListener('abort', () => {
        resolve(undefined);
      });
    });
  }

  async next(): Promise<Buffer | undefined> {
    try {
      const next = await Promise.race([this.#lines.next(), this.#stopped]);
      return next?.done === false ? next.value : undefined;
    } catch (error) {
      throw new UsageError(`a line of standard input cannot be read: ${messageOf(error)}`);
    }
  }

  /** Does nothing: only a terminal has Ctrl-C. */
  onInterrupt(): () => void {
    return () => undefined;
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}
