/**
 * Writes the records of a backup as a dump. A partition's records can be rolled back until the partition is complete.
 *
 * A file is rolled back by truncation. For a pipe, the records are held in memory. A partition too large to hold is
 * written anyway; if its snapshot is then interrupted, the backup fails without writing the dump's end marker.
 */
import { DumpWriter } from '../../redis/dumps/writer.ts';
import { type Family, VERSIONS } from '../../redis/rdb/header.ts';
import type { PartsWriter } from '../../redis/rdb/plain.ts';
import { RefusedError } from '../../client/errors.ts';
import type { KeyRecord } from '../../common/key-record.ts';
import type { Sink } from '../context.ts';
import type { RecordSink } from '../pipeline.ts';
import { BufferedParts } from './buffered-parts.ts';
import type { CatalogItem } from '../../redis/dumps/indexes/catalog-item.ts';

const HELD_BYTES_MAX = 64 * 1024 * 1024;

/** The size of one write. Even a slow pipe accepts it well within a snapshot's one-minute idle timeout. */
const SLICE_BYTES = 256 * 1024;

/** Values are encoded together up to this size. An empty Bloom filter alone can take megabytes in a dump. */
const GROUP_BYTES = 16 * 1024 * 1024;

const LATEST = { redis: VERSIONS.withFieldTimes, valkey: VERSIONS.valkey };

export interface Made {
  readonly keys: number;
  readonly bytes: number;
}

export interface OutputDeps {
  readonly onWritten: () => Promise<void>;
  readonly complain: (line: string) => void;
}

/** The rollback point: the state at the end of the last complete partition. */
interface KeptEnd extends Made {
  readonly writer: DumpWriter;
}

export class BackupOutput implements RecordSink {
  readonly #sink: Sink;
  readonly #deps: OutputDeps;
  /** The large value that is currently being received in parts. */
  #large: { readonly writer: PartsWriter; readonly parts: BufferedParts } | undefined;
  #writer: DumpWriter;
  #mark: KeptEnd;
  #keys = 0;
  #bytes = 0;
  /** How many of `#bytes` are written to the sink. The rest is in `#held`. */
  #written = 0;
  #held: Buffer[] = [];

  /**
   * `begin` makes the dump's header, which is held back with the first keys, so a backup that fails at once writes
   * nothing. `family` is the kind of server that will load the dump. In a pipe the format version cannot be raised
   * afterwards, so the family's latest is used from the start.
   */
  constructor(sink: Sink, begin: (writer: DumpWriter) => Buffer, deps: OutputDeps, family?: Family) {
    const isFinal = family !== undefined && sink.overwrite === undefined;
    this.#writer = new DumpWriter(family, isFinal ? LATEST[family] : undefined);
    this.#sink = sink;
    this.#deps = deps;
    this.#hold(begin(this.#writer));
    this.#mark = this.#here();
  }

  get keys(): number {
    return this.#keys;
  }

  async add(records: readonly KeyRecord[]): Promise<void> {
    let whole: KeyRecord[] = [];
    let bytes = 0;
    for (const record of records) {
      const isWhole = record.goesOn !== true && this.#large === undefined;
      if (isWhole) {
        whole.push(record);
        bytes += this.#writer.bytesMaxOf(record);
        if (bytes < GROUP_BYTES) continue;
      }
      await this.#addWhole(whole);
      whole = [];
      bytes = 0;
      if (!isWhole) await this.#addPart(record);
    }
    await this.#addWhole(whole);
  }

  addCatalog(items: readonly CatalogItem[]): Promise<void> {
    return this.#put(this.#writer.catalog(items));
  }

  /** Discards a large value whose last part has not arrived. */
  async close(): Promise<void> {
    await this.#large?.parts.close();
    this.#large = undefined;
  }

  async keep(): Promise<void> {
    this.#mark = this.#here();
    if (this.#keys > 0) await this.#write();
  }

  /** Rolls back what was added since `keep`. @throws RefusedError if some of that was already written to a pipe. */
  async takeBack(): Promise<void> {
    const { keys, bytes, writer } = this.#mark;
    await this.close();
    if (this.#written > bytes) {
      if (this.#sink.truncate === undefined) throw tornInPipe();
      await this.#sink.truncate(bytes);
      this.#written = bytes;
    }
    // If nothing is written yet, the beginning of the dump is still held.
    this.#held = this.#written < bytes ? this.#held.slice(0, 1) : [];
    [this.#keys, this.#bytes, this.#writer] = [keys, bytes, writer.copy()];
  }

  async end(): Promise<Made> {
    const opening = this.#sink.overwrite === undefined ? undefined : this.#writer.reopen();
    this.#hold(this.#writer.end());
    await this.#write();
    if (opening !== undefined) await this.#sink.overwrite?.(opening);
    return { keys: this.#keys, bytes: this.#bytes };
  }

  async #addWhole(records: readonly KeyRecord[]): Promise<void> {
    if (records.length === 0) return;
    this.#keys += records.length;
    await this.#put(this.#writer.records(records));
  }

  async #addPart(record: KeyRecord): Promise<void> {
    const dump = this.#writer;
    this.#large ??= { writer: dump.partsWriterOf(record), parts: new BufferedParts(this.#deps.complain) };
    const { writer, parts } = this.#large;
    writer.measure(record.value);
    await parts.add(record.value);
    if (record.goesOn === true) return;
    this.#keys += 1;
    await this.#put(dump.beginValue(record, writer.head()));
    for await (const part of parts.read())
      for (const slice of joinedSlices(writer.elementsOf(part))) await this.#put(dump.more(slice));
    await this.#put(dump.more(writer.tail()));
    await this.close();
  }

  async #put(bytes: Buffer): Promise<void> {
    this.#hold(bytes);
    const isTooLarge = this.#bytes - this.#mark.bytes > HELD_BYTES_MAX;
    if (this.#sink.truncate !== undefined || isTooLarge) await this.#write();
  }

  #here(): KeptEnd {
    return { keys: this.#keys, bytes: this.#bytes, writer: this.#writer.copy() };
  }

  #hold(part: Buffer): void {
    this.#held.push(part);
    this.#bytes += part.length;
  }

  async #write(): Promise<void> {
    for (const part of this.#held.splice(0)) {
      for (let at = 0; at < part.length; at += SLICE_BYTES) {
        await this.#sink.write(part.subarray(at, at + SLICE_BYTES));
        await this.#deps.onWritten();
      }
    }
    this.#written = this.#bytes;
  }
}

/** Joins short pieces, to save writes. */
function* joinedSlices(pieces: Iterable<Buffer>): Generator<Buffer> {
  let slice: Buffer[] = [];
  let bytes = 0;
  for (const piece of pieces) {
    slice.push(piece);
    bytes += piece.length;
    if (bytes < SLICE_BYTES) continue;
    yield Buffer.concat(slice);
    slice = [];
    bytes = 0;
  }
  yield Buffer.concat(slice);
}

const tornInPipe = (): RefusedError =>
  new RefusedError(
    'TRYAGAIN',
    'a partition changed its owner while it was read, and output to a pipe cannot be rolled back: try again, or write to a file',
  );
