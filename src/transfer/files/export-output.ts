/**
 * Writes the keys of an export as NDJSON lines. A large value arrives in parts, which are joined into one line unless
 * that would take too much memory.
 */
import { invariant } from '../../common/invariant.ts';
import type { KeyRecord } from '../../common/key-record.ts';
import { PART_BYTES_MAX, VALUE_BYTES_MAX, withSpare } from '../../common/limits.ts';
import { isPagedString } from '../../redis/keyspace/strings/pieces.ts';
import { NEVER } from '../../redis/keyspace/time.ts';
import { type Collection, decodeCollection } from '../../redis/datatypes/collection.ts';
import { typeNamed } from '../../redis/datatypes/table.ts';
import { lengthOfPieces, stringOfPieces } from '../../redis/datatypes/string/paged-type.ts';
import type { Sink } from '../context.ts';
import { isOneText } from '../load/large-collection.ts';
import type { RecordSink } from '../pipeline.ts';
import { markText } from './export-marks.ts';
import { libraryText, partText, recordText, searchText } from './ndjson.ts';
import type { CatalogItem } from '../../redis/dumps/indexes/catalog-item.ts';

/**
 * The maximum size of a collection in one line. A single long element is cheap to join, and counts against the limit
 * for strings instead.
 */
const JOINED_BYTES_MAX = 32 << 20;

export class ExportOutput implements RecordSink {
  readonly #sink: Sink;
  readonly #onWritten: () => Promise<void>;
  #keys = 0;
  #lines = 0;
  /** The current value's unwritten parts, its size so far, and the number of its parts already written. */
  #parts: KeyRecord[] = [];
  #bytes = 0;
  #written = 0;

  constructor(sink: Sink, onWritten: () => Promise<void>) {
    this.#sink = sink;
    this.#onWritten = onWritten;
  }

  get keys(): number {
    return this.#keys;
  }

  begin(libraries: readonly Buffer[], redisVersion: string | undefined): Promise<void> {
    return this.#write([markText({ export: 'begin', redisVersion }), ...libraries.map(libraryText)]);
  }

  /** Call after `begin`, whose mark is not among the counted lines. */
  async end(): Promise<void> {
    await this.#sink.write(Buffer.from(`${markText({ export: 'end', lines: this.#lines - 1 })}\n`));
  }

  addCatalog(items: readonly CatalogItem[]): Promise<void> {
    return this.#write(items.map(searchText));
  }

  async add(records: readonly KeyRecord[]): Promise<void> {
    const lines: string[] = [];
    for (const record of records) {
      this.#parts.push(record);
      this.#bytes += record.value.length;
      if (this.#written > 0 || this.#isTooLarge(record)) {
        await this.#write(lines.splice(0));
        await this.#writeParts();
      } else if (record.goesOn !== true) lines.push(lineOf(record, this.#parts));
      if (record.goesOn === true) continue;
      this.#keys += 1;
      this.#forgetValue();
    }
    await this.#write(lines);
  }

  keep(): Promise<void> {
    return Promise.resolve();
  }

  /** Drops the incomplete value, before a scan repeats all keys. */
  takeBack(): Promise<void> {
    return Promise.resolve(this.#forgetValue());
  }

  #forgetValue(): void {
    this.#parts = [];
    this.#bytes = this.#written = 0;
  }

  #isTooLarge(last: KeyRecord): boolean {
    const longest = withSpare(VALUE_BYTES_MAX);
    if (isPagedString(last)) return lengthOfPieces(last.value) > longest;
    if (this.#bytes <= JOINED_BYTES_MAX || isOneText(last)) return false;
    const longBytes = this.#parts.reduce(
      (sum, { value }) => sum + (value.length > PART_BYTES_MAX ? value.length : 0),
      0,
    );
    return this.#bytes - Math.min(longBytes, longest) > JOINED_BYTES_MAX;
  }

  async #writeParts(): Promise<void> {
    for (const part of this.#parts.splice(0)) {
      await this.#write([partText(part, this.#written)]);
      this.#written += 1;
    }
  }

  async #write(lines: readonly string[]): Promise<void> {
    if (lines.length === 0) return;
    this.#lines += lines.length;
    await this.#sink.write(Buffer.from(`${lines.join('\n')}\n`));
    await this.#onWritten();
  }
}

function lineOf(last: KeyRecord, parts: readonly KeyRecord[]): string {
  const { key, expiresAtMs, database = 0, value } = last;
  const about = { key, expiresAtMs, database };
  if (last.isCollection !== true) return recordText({ value, ...about });
  const records = parts.map((part) => part.value);
  return isPagedString(last)
    ? recordText({ value: stringOfPieces(records), ...about })
    : recordText({ collection: joined(records), ...about });
}

function joined(records: readonly Buffer[]): Collection {
  const parts = records.flatMap((record) => decodeCollection(record) ?? []);
  const [first] = parts;
  invariant(first !== undefined && parts.length === records.length, 'a record is whole');
  if (parts.length === 1) return first;
  const { width } = typeNamed(first.type).layout;
  // A part of a hash may have no field that expires.
  const scoresOf = ({ texts, scores }: Collection): readonly number[] =>
    scores.length > 0 ? scores : Array<number>(texts.length / width).fill(NEVER);
  const scores = parts.some((part) => part.scores.length > 0) ? parts.flatMap(scoresOf) : [];
  return { ...first, texts: parts.flatMap(({ texts }) => texts), scores };
}
