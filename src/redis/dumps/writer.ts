/**
 * Writes a Redis dump (RDB, version 9), which Redis 5 and later load. With functions it is version 10, for Redis 7.0 and later.
 * Only at the end is it known whether a value needed a later version. A caller that can seek then rewrites the first
 * bytes (`reopen`).
 *
 *     REDIS0009 │ AUX name value … │ FUNCTION2 text … │ SELECTDB 0 │ [expiry] key value … │ SELECTDB 1 … │ EOF │ CRC-64
 *
 * The caller writes the returned pieces to the file in order. This file does no I/O.
 */
import type { KeyRecord } from '../../common/key-record.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { roomFor } from '../../common/util/short-copy.ts';
import { Crc64 } from '../rdb/crc64.ts';
import { type Family, OPENING_BYTES, openingOf, VERSIONS } from '../rdb/header.ts';
import { lengthOf, type PartsWriter, putText, textBytes, textOf, type ValueHead } from '../rdb/plain.ts';
import { formatFor, partsWriterOf, putValue, typeNumberOf, valueBytesMax } from './value-writer.ts';
import { type CatalogItem, fieldOf, INDEXES_FIELD } from './indexes/catalog-item.ts';

const OPCODE = { functions: 0xf5, aux: 0xfa, expiryMs: 0xfc, selectDb: 0xfe, end: 0xff } as const;

const EXPIRY_BYTES = 9;

export class DumpWriter {
  #sum = new Crc64();
  #database = 0;
  #length = 0;
  readonly #family: Family;
  /** The format version that the dump's header declares, and the version that the values written so far need. */
  #named: number;
  #needed = 0;

  /**
   * `family`: whose encodings to use where Redis and Valkey differ. `version`: the lowest format version to declare.
   */
  constructor(family: Family = 'redis', version: number = VERSIONS.ours) {
    this.#family = family;
    this.#named = version;
  }

  /**
   * Encodes the start of the dump. `about` holds auxiliary fields, which Redis skips if it does not know them.
   * `libraries` holds the source code of each function library.
   */
  begin(about: Readonly<Record<string, string | Buffer>>, libraries: readonly Buffer[] = []): Buffer {
    const fields = Object.entries(about).flatMap(([name, value]) => auxOf(name, value));
    const functions = libraries.flatMap((text) => [Buffer.from([OPCODE.functions]), textOf(text)]);
    if (libraries.length > 0) this.#named = Math.max(this.#named, VERSIONS.withFunctions);
    const magic = openingOf(this.#named);
    return this.#summed(Buffer.concat([magic, ...fields, ...functions, Buffer.from([OPCODE.selectDb, 0])]));
  }

  catalog(items: readonly CatalogItem[]): Buffer {
    return this.#summed(Buffer.concat(items.flatMap((item) => auxOf(INDEXES_FIELD, fieldOf(item)))));
  }

  /** Encodes keys that are all in one database. Each record must be a whole value. */
  records(records: readonly KeyRecord[]): Buffer {
    const [{ database = 0 } = {}] = records;
    if (database === this.#database) return this.#recordsOf(records);
    return Buffer.concat([this.#select(database), this.#recordsOf(records)]);
  }

  /** An upper bound on the size of a whole value in the dump, which may be far larger than its record. */
  bytesMaxOf(record: KeyRecord): number {
    return EXPIRY_BYTES + 1 + textBytes(record.key) + valueBytesMax(record, this.#family);
  }

  /** The writer for a value of several records, given the first of them. */
  partsWriterOf(first: KeyRecord): PartsWriter {
    return partsWriterOf(first, this.#family);
  }

  /**
   * Begins a value of several records; pass its elements and tail to `more`. `last` is its last record, which has the
   * expiry time.
   */
  beginValue(last: KeyRecord, { number, format = 0, bytes }: ValueHead): Buffer {
    const selection = this.#select(last.database ?? 0);
    const start = roomFor(EXPIRY_BYTES + 1 + textBytes(last.key));
    this.#needed = Math.max(this.#needed, format);
    return Buffer.concat([
      selection,
      this.#summed(start.subarray(0, putKey(start, 0, last, number))),
      this.#summed(bytes),
    ]);
  }

  more(bytes: Buffer): Buffer {
    return this.#summed(bytes);
  }

  #select(database: number): Buffer {
    if (database === this.#database) return EMPTY;
    this.#database = database;
    return this.#summed(selecting(database));
  }

  #recordsOf(records: readonly KeyRecord[]): Buffer {
    const family = this.#family;
    const bytes = roomFor(records.reduce((sum, record) => sum + this.bytesMaxOf(record), 0));
    let at = 0;
    for (const record of records) {
      at = putValue(bytes, putKey(bytes, at, record, typeNumberOf(record, family)), record, family);
      this.#needed = Math.max(this.#needed, formatFor(record, family));
    }
    return this.#summed(bytes.subarray(0, at));
  }

  /** An independent copy of this writer's current state. */
  copy(): DumpWriter {
    const copy = new DumpWriter(this.#family, this.#named);
    copy.#sum = this.#sum.copy();
    copy.#database = this.#database;
    copy.#length = this.#length;
    copy.#needed = this.#needed;
    return copy;
  }

  /**
   * Returns a header with a higher format version, if a value has needed one, and corrects the checksum for it. The
   * caller must write it over the old header. Must be called before `end`.
   */
  reopen(): Buffer | undefined {
    if (this.#needed <= this.#named) return undefined;
    const before = openingOf(this.#named);
    const opening = openingOf(this.#needed);
    this.#sum.replace(before, opening, this.#length - OPENING_BYTES);
    this.#named = this.#needed;
    return opening;
  }

  end(): Buffer {
    const end = this.#summed(Buffer.from([OPCODE.end]));
    return Buffer.concat([end, this.#sum.bytes]);
  }

  #summed(bytes: Buffer): Buffer {
    this.#sum.update(bytes);
    this.#length += bytes.length;
    return bytes;
  }
}

const auxOf = (name: string, value: string | Buffer): readonly Buffer[] => [
  Buffer.from([OPCODE.aux]),
  textOf(Buffer.from(name)),
  textOf(typeof value === 'string' ? Buffer.from(value) : value),
];

/** Writes the expiry time, the type number and the key. Returns the position after them. */
function putKey(bytes: Buffer, from: number, { key, expiresAtMs }: KeyRecord, number: number): number {
  let at = from;
  if (expiresAtMs !== undefined) {
    bytes[at] = OPCODE.expiryMs;
    at = bytes.writeBigInt64LE(BigInt(expiresAtMs), at + 1);
  }
  bytes[at] = number;
  return putText(bytes, at + 1, key);
}

/** Encodes SELECTDB. The database number is written like a length. */
const selecting = (database: number): Buffer =>
  Buffer.concat([Buffer.from([OPCODE.selectDb]), lengthOf(database)]);
