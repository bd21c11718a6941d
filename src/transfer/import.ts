/**
 * Stores every record of an NDJSON file, or of a JSON array. An element of an array counts as a line.
 *
 * The import stops at the first line that cannot be read or stored, waits for the writes in flight, and reports how far
 * it got. Its writes are idempotent, so an import that stopped may be run again.
 */
import { PiazzaError, RefusedError } from '../client/errors.ts';
import type { Key } from '../common/ids.ts';
import { invariant } from '../common/invariant.ts';
import { DamagedText, isUtf8, NOT_UTF8 } from '../common/io/plain-text.ts';
import { otherVersionOf } from './cluster/redis-version.ts';
import type { Context, Report, ByteSource } from './context.ts';
import { ExportTally } from './files/export-marks.ts';
import { BrokenJson, type FilePlace } from './files/json-splitter.ts';
import { LineTooLong } from './files/lines.ts';
import { type ParsedRecord, parseRecord } from './files/ndjson.ts';
import { recordTextsOf } from './files/record-texts.ts';
import { isIndex } from './indexes/differences.ts';
import { loadCatalog } from './indexes/loading.ts';
import { type Item, nameOf } from './load/batches.ts';
import { Loader } from './load/loader.ts';
import { leftOut, type Omission } from './omission.ts';
import { ProgressBar } from './progress.ts';
import type { CatalogItem } from '../redis/dumps/indexes/catalog-item.ts';

/**
 * The maximum number of `search` lines (definitions of search indexes and aliases) loaded together. They are batched
 * because each load reads all indexes of the cluster.
 */
const SEARCH_LINES_MAX = 256;

export interface ImportedFile {
  readonly source: ByteSource;
  /** The unknown fields that records may have. Any other stops the import. */
  readonly skippedFields: readonly string[];
  /** Whether search indexes may come into a cluster of another `--redis-version`, with a warning. */
  readonly mayChangeVersion: boolean;
}

/** Throws the error of a failed write. */
export async function importKeys(
  context: Context,
  file: ImportedFile,
  report: Report,
): Promise<readonly Omission[]> {
  const load = new Importer(context, file, await Loader.open(context, false));
  await load.run();
  return load.report(report);
}

class Importer {
  readonly #context: Context;
  readonly #source: ByteSource;
  readonly #skippedFields: readonly string[];
  readonly #mayChangeVersion: boolean;
  readonly #loader: Loader;
  /** The `search` lines that have been read, but not loaded yet. */
  readonly #catalog: CatalogItem[] = [];
  /** The names of the indexes that have been loaded. */
  readonly #indexes = new Set<string>();
  readonly #progress: ProgressBar;
  readonly #tally = new ExportTally();
  #omissions: readonly Omission[] = [];
  /** Where the import is, or has stopped. */
  #place: FilePlace = { line: 0 };
  /** The number of lines, or of elements of an array, that have been read. */
  #count = 0;
  #unit = 'line';
  #bytes = 0;
  #expired = 0;
  /** Whether the current value had already expired when its first line was read. A large value spans several lines. */
  #isExpired = false;
  /** What is wrong with the line at which the import stopped. */
  #complaint: string | undefined;
  /** The number of keys passed to the loader. */
  #taken = 0;
  /** The multi-line value being read, and the index of its next part. */
  #open: { readonly name: Key; readonly next: number } | undefined;
  /**
   * The first line of each unfinished multi-line value. An export that goes on by scan has such a value once
   * more.
   */
  readonly #unfinished = new Map<Key, FilePlace>();

  constructor(context: Context, { source, skippedFields, mayChangeVersion }: ImportedFile, loader: Loader) {
    this.#context = context;
    this.#source = source;
    this.#skippedFields = skippedFields;
    this.#mayChangeVersion = mayChangeVersion;
    this.#loader = loader;
    this.#progress = new ProgressBar('import', context.world);
  }

  async run(): Promise<void> {
    try {
      for await (const { bytes, line, record } of recordTextsOf(this.#chunks())) {
        this.#place = { line, record };
        this.#count += 1;
        if (record !== undefined) this.#unit = 'record';
        if (!(await this.#take(bytes))) return;
        this.#showProgress();
      }
      if (!(await this.#loadCatalog())) return;
      await this.#compareVersions();
      const [begun] = this.#unfinished.values();
      if (begun !== undefined)
        this.#complaint = `ends the file, but the value of ${placeText(begun)} lacks its last parts`;
    } catch (error) {
      this.#place = error instanceof BrokenJson ? error.place : placeAfter(this.#place);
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

  /** Imports one line. Returns false if the import must stop. */
  async #take(line: Buffer): Promise<boolean> {
    if (this.#context.call.signal.aborted) return false;
    if (!isUtf8(line)) {
      this.#complaint = NOT_UTF8;
      return false;
    }
    const text = line.toString('utf8');
    if (text.trim() === '') return true;
    const parsed = parseRecord(text, this.#skippedFields);
    if (parsed.kind === 'mark') {
      this.#tally.addMark(parsed.mark);
      return true;
    }
    this.#tally.addLine();
    return this.#takeParsed(parsed);
  }

  async #takeParsed(parsed: Exclude<ParsedRecord, { kind: 'mark' }>): Promise<boolean> {
    if (parsed.kind === 'search')
      return this.#catalog.push(parsed.item) < SEARCH_LINES_MAX || this.#loadCatalog();
    if (this.#catalog.length > 0 && !(await this.#loadCatalog())) return false;
    if (parsed.kind === 'complaint') {
      this.#complaint = parsed.text;
      return false;
    }
    if (parsed.kind === 'part') return this.#putPart(parsed.record, parsed.index);
    this.#open = undefined;
    return parsed.kind === 'library' ? this.#load(parsed.text) : this.#put(parsed.records);
  }

  #putPart(record: Item, index: number): Promise<boolean> | boolean {
    const name = nameOf(record);
    if (index !== 0 && (this.#open?.name !== name || this.#open.next !== index)) {
      this.#complaint = `has part ${index} of a value, but the previous line is not its previous part`;
      return false;
    }
    if (index === 0) this.#unfinished.set(name, this.#place);
    this.#open = record.goesOn === true ? { name, next: index + 1 } : undefined;
    return this.#put([record]);
  }

  /** Loads a library, replacing any of the same name. Returns false to stop. */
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

  /**
   * Loads the pending `search` lines. An index of the same name is replaced, and keeps its aliases. Returns false if
   * the import must stop.
   */
  async #loadCatalog(): Promise<boolean> {
    const loaded = await loadCatalog(this.#context, this.#catalog.splice(0), 'replace', this.#indexes);
    if (typeof loaded === 'string') {
      this.#complaint = `ends a run of "search" lines, one of which was refused: ${loaded}`;
      return false;
    }
    for (const { name } of loaded.items.filter(isIndex)) this.#indexes.add(name);
    this.#omissions = [...this.#omissions, ...loaded.omissions];
    return true;
  }

  async #compareVersions(): Promise<void> {
    if (this.#indexes.size === 0) return;
    for (const version of this.#tally.redisVersions) {
      const other = await otherVersionOf(this.#context, 'the export', version, this.#mayChangeVersion);
      this.#omissions = [...this.#omissions, ...other];
    }
  }

  /** Passes one line's records to the loader. Returns false if the import must stop. */
  async #put(records: readonly Item[]): Promise<boolean> {
    const { world } = this.#context;
    const last = records.at(-1);
    invariant(last !== undefined, 'a line has a record');
    const isEnd = last.goesOn !== true;
    if (isEnd && this.#unfinished.size > 0) this.#unfinished.delete(nameOf(last));
    if (records[0]?.isRest !== true) this.#isExpired = (last.expiresAtMs ?? Infinity) <= world.wallMs();
    if (this.#isExpired) {
      this.#expired += Number(isEnd);
      return true;
    }
    this.#taken += Number(isEnd);
    for (const record of records)
      if (!(await this.#loader.put({ line: this.#count, ...record }))) return false;
    return true;
  }

  #showProgress(): void {
    const { bytes } = this.#source;
    const share = bytes === undefined || bytes === 0 ? undefined : this.#bytes / bytes;
    this.#progress.show({ keys: this.#loader.stored, share });
  }

  async report(report: Report): Promise<readonly Omission[]> {
    const { world } = this.#context;
    const { stored, failure } = this.#loader;
    const failed = this.#taken - stored;
    const expired = this.#expired;
    const skipped = expired === 0 ? '' : `, ${expired} skipped because they had expired`;
    await report({ stored, expired, failed, lines: this.#count }, `${stored} stored${skipped}`);
    const others = failed > 1 ? `, nor were ${failed - 1} more ${this.#unit}s near it` : '';
    if (failure !== undefined) {
      world.complain(`stopped: ${this.#unit} ${failure.item.line ?? 0} was not acknowledged${others}`);
      throw failure.error;
    }
    const lack = this.#lack;
    return lack === undefined ? this.#omissions : [...this.#omissions, leftOut(lack)];
  }

  /** Why not all lines that the file should have were stored. */
  get #lack(): string | undefined {
    if (this.#complaint !== undefined)
      return `stopped: ${placeText(this.#place)} ${this.#complaint}; nothing after it was stored`;
    if (this.#context.call.signal.aborted) return `interrupted before ${placeText(this.#place)}`;
    return this.#bytes === 0 ? 'the input is empty, as after an export that has failed' : this.#tally.lack;
  }
}

const placeText = ({ line, record }: FilePlace): string =>
  record === undefined ? `line ${line}` : `record ${record} (line ${line})`;

/** Where reading fails after this record. The next record of an array may begin on the same line. */
const placeAfter = ({ line, record }: FilePlace): FilePlace =>
  record === undefined ? { line: line + 1 } : { line, record: record + 1 };

function readingComplaint(error: unknown): string {
  if (error instanceof LineTooLong || error instanceof BrokenJson) return error.message;
  if (error instanceof DamagedText) return `cannot be read: ${error.message}`;
  if (error instanceof PiazzaError || !(error instanceof Error) || !('code' in error)) throw error;
  return `cannot be read: ${error.message}`;
}
