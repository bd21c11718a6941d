/**
 * import FILE: stores every line of an NDJSON file.
 *
 * It stops at the first line that cannot be read or stored, waits for the writes under way, and reports how far it
 * came. What it writes may be repeated, so an import that stopped may be run again.
 */
import { NOT_UTF8 } from '../../../common/io/plain-text.ts';
import { PiazzaError, RefusedError } from '../../errors.ts';
import type { Item } from '../backup/batches.ts';
import { isPart, takesLarge } from '../backup/large-collection.ts';
import { TOO_EARLY } from '../backup/misfits.ts';
import { explain } from '../run-errors.ts';
import { linesOf, LineTooLong } from '../lines.ts';
import { Loader } from '../backup/loader.ts';
import { Progress } from '../format/progress.ts';
import { isUtf8, isWithoutRecord, parseRecord } from '../backup/record.ts';
import { plainWord } from '../shield.ts';
import { exit, type ExitStatus, type Source } from '../world.ts';
import { type Command, type Context, ofAllDatabases, printJson } from './command.ts';

export const importFile: Command = (parser, run) =>
  parser.command(
    'import <file>',
    'Store every line of an NDJSON file: {"key","value","encoding"}; - reads standard input',
    (args) => args.positional('file', { type: 'string', demandOption: true, describe: 'the file, or -' }),
    ({ file, ...global }) =>
      run(ofAllDatabases(global), async (context) => {
        const source = await context.world.openSource(plainWord(file));
        const load = new Load(context, source);
        await load.run();
        return load.report();
      }),
  );

class Load {
  readonly #context: Context;
  readonly #source: Source;
  readonly #loader: Loader;
  readonly #progress: Progress;
  #line = 0;
  #bytes = 0;
  #expired = 0;
  /** What is wrong with the line at which it stopped. */
  #complaint: string | undefined;
  /** The number of keys that were handed to be stored. */
  #taken = 0;

  constructor(context: Context, source: Source) {
    this.#context = context;
    this.#source = source;
    this.#loader = new Loader(context, false);
    this.#progress = new Progress('import', context.world);
  }

  async run(): Promise<void> {
    try {
      for await (const line of linesOf(this.#chunks())) {
        this.#line += 1;
        if (!(await this.#take(line))) break;
        this.#showProgress();
      }
    } catch (error) {
      this.#line += 1;
      this.#complaint = readingComplaint(error);
    } finally {
      await this.#loader.end();
      this.#progress.end();
    }
  }

  async *#chunks(): AsyncGenerator<Buffer> {
    for await (const chunk of this.#source.chunks) {
      this.#bytes += chunk.length;
      yield chunk;
    }
  }

  /** Returns false to stop. */
  async #take(line: Buffer): Promise<boolean> {
    if (this.#context.call.signal.aborted) return false;
    if (!isUtf8(line)) {
      this.#complaint = NOT_UTF8;
      return false;
    }
    const text = line.toString('utf8');
    if (isWithoutRecord(text)) return true;
    const parsed = parseRecord(text);
    if (parsed.kind === 'complaint') {
      this.#complaint = parsed.text;
      return false;
    }
    return parsed.kind === 'library' ? this.#load(parsed.text) : this.#put(parsed.records);
  }

  /** One of the same name is replaced, as a key is. Returns false to stop. */
  async #load(library: Buffer): Promise<boolean> {
    const { cluster, call } = this.#context;
    try {
      await cluster.command(['FUNCTION', 'LOAD', 'REPLACE', library], call);
      return true;
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
      this.#complaint = `has functions that were answered with "${error.message}"`;
      return false;
    }
  }

  /** Returns false to stop. */
  async #put(records: readonly Item[]): Promise<boolean> {
    const { world } = this.#context;
    const [{ expiresAtMs = Infinity } = {}] = records;
    if (expiresAtMs <= world.wallMs()) {
      this.#expired += 1;
      return true;
    }
    if (records.some(isPart) && !(await takesLarge(this.#context))) {
      this.#complaint = `has a ${TOO_EARLY}`;
      return false;
    }
    this.#taken += 1;
    for (const record of records)
      if (!(await this.#loader.put({ ...record, line: this.#line }))) return false;
    return true;
  }

  #showProgress(): void {
    const { bytes } = this.#source;
    const share = bytes === undefined || bytes === 0 ? undefined : this.#bytes / bytes;
    this.#progress.show({ keys: this.#loader.stored, share });
  }

  async report(): Promise<ExitStatus> {
    const { world, call, json } = this.#context;
    const { stored, failure } = this.#loader;
    const failed = this.#taken - stored;
    if (json) await printJson(this.#context, { stored, expired: this.#expired, failed, lines: this.#line });
    else
      world.complain(
        `${stored} stored${this.#expired === 0 ? '' : `, ${this.#expired} skipped because they had expired`}`,
      );
    const others = failed > 1 ? `, nor were ${failed - 1} more lines near it` : '';
    if (failure !== undefined) {
      world.complain(`stopped: line ${failure.item.line ?? 0} was not acknowledged${others}`);
      return explain(failure.error, world);
    }
    if (this.#complaint !== undefined) {
      world.complain(`stopped: line ${this.#line} ${this.#complaint}; nothing after it was stored`);
      return exit.refused;
    }
    if (!call.signal.aborted) return exit.done;
    world.complain(`interrupted before line ${this.#line}`);
    return exit.refused;
  }
}

function readingComplaint(error: unknown): string {
  if (error instanceof LineTooLong) return error.message;
  if (error instanceof PiazzaError || !(error instanceof Error) || !('code' in error)) throw error;
  return `cannot be read: ${error.message}`;
}
