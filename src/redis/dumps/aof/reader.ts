/**
 * Reads one append-only file in chunks: an optional RDB preamble, then commands, which are not interpreted.
 *
 * Only the end of the file shows whether its last transaction is complete. So a caller that applies the commands reads
 * the file a second time, up to the offset that `end` returns.
 */
import { quoted } from '../../../common/text/quoted.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { isKeyword } from '../../resp/parse/keyword.ts';
import { DumpError } from '../../rdb/dump-error.ts';
import { DumpReader, type DumpRecord, type ReaderLimits } from '../reader.ts';
import { CommandSplitter, damagedAt, type LoggedCommand } from './commands.ts';

export type AofItem = DumpRecord | LoggedCommand;

export class AofReader {
  readonly #limits: ReaderLimits;
  #dump: DumpReader | undefined;
  #commands: CommandSplitter | undefined;
  #pushed = 0;
  /** The offset of the MULTI whose EXEC has not been read yet. */
  #multiAt: number | undefined;

  constructor(limits: ReaderLimits) {
    this.#limits = limits;
  }

  /** Yields everything except MULTI and EXEC. The dump's search indexes are yielded as commands. @throws DumpError */
  *push(chunk: Buffer): Generator<AofItem> {
    if (this.#pushed === 0 && chunk.length > 0) this.#open(chunk);
    const before = this.#pushed;
    this.#pushed += chunk.length;
    if (this.#commands !== undefined) yield* this.#commandsIn(this.#commands, chunk);
    else if (this.#dump !== undefined) yield* this.#preamble(this.#dump, chunk, before);
  }

  /** Reads a chunk of the RDB preamble, and any commands after its end. `before` is the chunk's file offset. */
  *#preamble(dump: DumpReader, chunk: Buffer, before: number): Generator<AofItem> {
    yield* this.#recordsIn(dump, chunk);
    const { length } = dump;
    if (length === undefined) return;
    for (const { name, command, lack } of dump.catalog) {
      if (lack !== undefined)
        throw new DumpError(`has the search index ${quoted(Buffer.from(name, 'latin1'))}: ${lack}`);
      yield { args: command, offset: 0 };
    }
    this.#commands = new CommandSplitter(length);
    yield* this.#commandsIn(this.#commands, chunk.subarray(length - before));
  }

  /**
   * Returns the valid length of the file, which excludes a truncated last command or transaction.
   *
   * @throws DumpError if the RDB preamble is incomplete or corrupt.
   */
  end(): number {
    this.#dump?.end();
    const lack = this.#dump?.unknown ?? this.#dump?.gap;
    if (lack !== undefined) throw new DumpError(lack);
    return this.#multiAt ?? this.#commands?.whole ?? 0;
  }

  #open(first: Buffer): void {
    if (/^[RV]/.test(first.toString('latin1', 0, 1)))
      this.#dump = new DumpReader({ ...this.#limits, isPreamble: true });
    else this.#commands = new CommandSplitter(0);
  }

  *#recordsIn(dump: DumpReader, chunk: Buffer): Generator<DumpRecord> {
    try {
      yield* dump.push(chunk);
    } catch (error) {
      throw error instanceof DumpError
        ? new DumpError(`${error.message}, before offset ${dump.place}`)
        : error;
    }
  }

  *#commandsIn(commands: CommandSplitter, chunk: Buffer): Generator<LoggedCommand> {
    for (const command of commands.push(chunk)) {
      const [name = EMPTY] = command.args;
      const isMulti = isKeyword(name, 'multi');
      if (!isMulti && !isKeyword(name, 'exec')) yield command;
      else if (isMulti && this.#multiAt !== undefined)
        throw damagedAt(command.offset, 'a transaction begins within another');
      else this.#multiAt = isMulti ? command.offset : undefined;
    }
  }
}
