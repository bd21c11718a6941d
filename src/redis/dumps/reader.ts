/**
 * A streaming reader for Redis dumps (RDB). It accepts chunks of any size, and yields the keys one by one.
 *
 *     header, then any number of     key = type number, key, value
 *                                    note = opcode (241 or higher), its data
 *     and finally                    255, checksum
 *
 * `src/rdb.h` of Redis and of Valkey list all numbers. Strings and collections are decoded. Values that Piazza does not
 * store are skipped, whatever their size, so that they can be counted and named.
 *
 * Only the checksum at the end proves that a dump is intact. Records yielded before `end` succeeds may be corrupt.
 */
import { EMPTY } from '../../common/util/empty.ts';
import { bytesText } from '../../common/text/amounts.ts';
import { quoted } from '../../common/text/quoted.ts';
import { DumpInput, type Reading } from '../rdb/dump-input.ts';
import { damaged, DumpError } from '../rdb/dump-error.ts';
import { type Format, formatIn, isBlessing, isLater, OPENING_BYTES, VERSIONS } from '../rdb/header.ts';
import { nonsense, readLength, readString, skipString } from '../rdb/strings.ts';
import { Templates } from '../rdb/templates.ts';
import { USERS_FIELD } from './users-field.ts';
import { VERSION_FIELD } from './version-field.ts';
import { many, row, skipLength } from '../rdb/values/encoding.ts';
import { skipKeyMetadata } from '../rdb/values/module.ts';
import { type DumpValue, isType, type Limits, readValue } from './value-reader.ts';
import { type CatalogItem, INDEXES_FIELD } from './indexes/catalog-item.ts';
import { DumpedCatalog } from './indexes/dumped-catalog.ts';

export interface DumpRecord extends Omit<DumpValue, 'type'> {
  /**
   * The database number. Function libraries belong to no database, and have 0 here; their `value` is the source code.
   */
  readonly database: number;
  /** The key, or the name of a function library. A key above `bytesMax` is replaced by its size, and has no value. */
  readonly key: Buffer;
  readonly type: 'function library' | DumpValue['type'];
  /** In milliseconds since 1970. */
  readonly expiresAtMs: number | undefined;
  /** For a value in several parts: `goesOn` is set on all parts but the last, and `isRest` on all but the first. */
  readonly goesOn?: boolean;
  readonly isRest?: boolean;
  readonly isKeyTooLong?: boolean;
}

export interface ReaderLimits {
  /** The maximum size of a key, a string, or one part of a value. */
  readonly bytesMax: number;
  /** The maximum size of one element, field or value in a collection. Defaults to `bytesMax`. */
  readonly textBytesMax?: number;
  /**
   * The maximum number of strings in a record. A collection with more strings, or with more than `bytesMax` bytes, is
   * yielded in parts.
   */
  readonly textsMax?: number;
  /** The maximum size of a string value. A string above `bytesMax` is yielded in parts. */
  readonly stringBytesMax?: number;
  /**
   * Whether values are skipped, which is several times as fast. They are then yielded as empty, or as undefined if they
   * may be too large. Only the checksum shows whether they are damaged.
   */
  readonly skims?: boolean;
  /**
   * Whether the dump is the preamble of an append-only file. Commands may then follow, and bytes beyond `length` are
   * ignored.
   */
  readonly isPreamble?: boolean;
}

/** The type number of module values in release candidates of Redis 4. No released version can read them. */
const EARLY_MODULE = 6;

/** The opcodes of everything other than keys. */
const note = {
  /** A hash template (Redis only). */
  template: 242,
  /** In Redis: module metadata for the next key. In Valkey: the slots that this node is importing. */
  metadataOrImport: 243,
  /** How many keys a slot has, in cluster mode. */
  slot: 244,
  functions: 245,
  /** Functions in the format of the release candidates of Redis 7.0. */
  earlyFunctions: 246,
  module: 247,
  idle: 248,
  frequency: 249,
  field: 250,
  sizes: 251,
  expiryMs: 252,
  expirySeconds: 253,
  database: 254,
  end: 255,
} as const;

const CHECKSUM_BYTES = 8;

/** A byte below this is taken for a value type. Type numbers count up from 0, and opcodes down from 255. */
const TYPES_END = 128;

/** How much of a key an error message shows. */
const NAME_BYTES_MAX = 60;

/** The auxiliary field that is 1 if the dump is the base file of a multi-part AOF. */
const BASE_FIELD = 'aof-base';

/** In a dump for a replica: the database that is selected where the replication stream begins. */
const STREAM_DATABASE_FIELD = 'repl-stream-db';

/** The fields that tell how recent a dump is, and which version wrote it. */
const ABOUT_FIELDS = ['ctime', 'repl-id', 'repl-offset', 'piazza-time', 'redis-ver', VERSION_FIELD];
const ABOUT_BYTES_MAX = 64;

const FIELD_NAME_BYTES_MAX = Math.max(
  ...[USERS_FIELD, INDEXES_FIELD, STREAM_DATABASE_FIELD, ...ABOUT_FIELDS].map(({ length }) => length),
);

const IS_BASE =
  'is only the base of an append-only directory, without the writes since then (redis-cli --rdb gets a whole dump)';
const IS_IMPORTING =
  'was saved while that node was importing slots, and has only some of their keys (save it again after the import)';

export class DumpReader {
  /** The values of the `ABOUT_FIELDS` read so far. */
  readonly about = new Map<string, string>();
  /** The number of keys so far that `BLESS` has protected from eviction. Piazza loads them without that protection. */
  blessedKeys = 0;
  readonly #limits: ReaderLimits;
  /** The format and the value limits are set once the header has been read. */
  #format: Format = { family: 'redis', version: VERSIONS.ours };
  #valueLimits: Limits;
  readonly #bytes = new DumpInput();
  readonly #templates = new Templates();
  readonly #catalog = new DumpedCatalog();
  readonly #records = this.#read();
  /** The parts of a large collection that were read but not yielded yet: at most one chunk's worth. */
  readonly #parts: DumpRecord[] = [];
  #opening = EMPTY;
  #isWhole = false;
  #users: Buffer | undefined;
  #streamDatabase = 0;
  #hasChecksum = false;
  #gap: string | undefined;
  #unknown: string | undefined;
  /** The database of the keys that follow. */
  #database = 0;
  /** The expiry time of the next key. */
  #expiresAtMs: number | undefined;
  /** The key whose value is being read, and whether parts of that value have been yielded. */
  #key = EMPTY;
  #hasParts = false;

  constructor(limits: ReaderLimits) {
    this.#limits = limits;
    this.#valueLimits = { ...limits, family: 'redis', take: (part) => this.#onPart(part) };
  }

  /**
   * Yields the records that this chunk completes. Consume them all before the next call.
   *
   * @throws DumpError if the input is not a dump, or cannot be read.
   */
  *push(chunk: Buffer): Generator<DumpRecord> {
    this.#bytes.push(chunk);
    for (;;) {
      const { value } = this.#records.next();
      yield* this.#parts.splice(0);
      if (value === undefined) return;
      yield value;
    }
  }

  /** How many bytes were read. */
  get place(): number {
    return this.#bytes.place;
  }

  /** The length of the dump; undefined until its end has been read. */
  get length(): number | undefined {
    return this.#isWhole ? this.#bytes.place : undefined;
  }

  /** The ACL users, which a backup of Piazza has before its first key. */
  get users(): Buffer | undefined {
    return this.#users;
  }

  /** The search indexes that were read so far. */
  get catalog(): readonly CatalogItem[] {
    return this.#catalog.items;
  }

  /** The database that is selected at the start of the replication stream that follows this dump. */
  get streamDatabase(): number {
    return this.#streamDatabase;
  }

  /** After `end`: whether a checksum has proven the dump intact. Redis can be told to write no checksum. */
  get hasChecksum(): boolean {
    return this.#hasChecksum;
  }

  /** Why the dump lacks data that its server had, if it does. The text is meant to follow the file's name. */
  get gap(): string | undefined {
    return this.#gap;
  }

  /**
   * Set if reading stopped at an entry of a newer format, which cannot be skipped. The text describes that entry, and
   * is meant to follow the file's name.
   */
  get unknown(): string | undefined {
    return this.#unknown;
  }

  /** Must be called after the last chunk. @throws DumpError if the dump is truncated or corrupt. */
  end(): void {
    if (this.#opening.length < OPENING_BYTES) formatIn(this.#opening);
    if (this.#unknown !== undefined) {
      // The CRC of any data followed by its own CRC is 0.
      this.#hasChecksum = isZero(this.#bytes.checksum);
      if (!this.#hasChecksum) throw damaged(`is damaged, or ${this.#unknown}`);
    } else if (!this.#isWhole)
      throw damaged(`is cut off or damaged: it ends in the middle, after ${this.#bytes.place} bytes`);
  }

  /** The main parsing loop. Yields records, or undefined when it needs more input. */
  *#read(): Generator<DumpRecord | undefined, undefined, undefined> {
    while (this.#opening.length < OPENING_BYTES)
      this.#opening = Buffer.concat([this.#opening, yield* this.#bytes.take(1)]);
    this.#format = formatIn(this.#opening);
    const { family } = this.#format;
    this.#valueLimits = { ...this.#valueLimits, family, templates: this.#templates };
    for (let number = yield* this.#bytes.byte(); number !== note.end; number = yield* this.#bytes.byte()) {
      if (number === note.functions) yield yield* this.#functions();
      else if (number === note.earlyFunctions) yield yield* this.#earlyFunctions();
      else if (number === note.template && family === 'redis') yield* this.#templates.read(this.#bytes);
      else if (isBlessing(number, this.#format)) this.blessedKeys += 1;
      else if (number >= note.metadataOrImport) yield* this.#note(number);
      else if (!isType(number, family)) yield* this.#unknownType(number);
      else {
        const record = yield* this.#keyed(number);
        if (record !== undefined) yield record;
      }
    }
    yield* this.#end();
  }

  /**
   * The length of a value of unknown type cannot be known. So the rest of the dump is skipped, and only its checksum is
   * checked.
   */
  *#unknownType(number: number): Reading<void> {
    if (number === EARLY_MODULE)
      throw new DumpError('has values of modules from a release candidate of Redis 4, which cannot be read');
    if (!isLater(this.#format)) throw nonsense(this.#bytes);
    const key = number < TYPES_END ? yield* readString(this.#bytes, this.#limits.bytesMax) : undefined;
    const what = Buffer.isBuffer(key) ? `the key ${quoted(key.subarray(0, NAME_BYTES_MAX))}` : 'an entry';
    const { version } = this.#format;
    this.#unknown =
      `has ${what} of type ${number}, which is new in format ${version}: nothing can be read from there on ` +
      '(move-in --by scan takes all other keys from a running server, if --skip leaves such keys out)';
    yield* this.#bytes.skip(Infinity);
  }

  *#keyed(number: number): Reading<DumpRecord | undefined> {
    const key = yield* readString(this.#bytes, this.#limits.bytesMax);
    if (typeof key === 'number') return yield* this.#withLongKey(number, key);
    this.#key = key;
    if (this.#limits.skims === true) return yield* this.#skimmed(number);
    const value = yield* readValue(number, this.#bytes, this.#valueLimits);
    const record = value && this.#recordOf(value);
    const isRest = this.#hasParts;
    this.#expiresAtMs = undefined;
    this.#hasParts = false;
    return record === undefined || !isRest ? record : { ...record, isRest };
  }

  *#skimmed(number: number): Reading<DumpRecord | undefined> {
    const { bytesMax, stringBytesMax = bytesMax, textBytesMax = bytesMax } = this.#limits;
    this.#bytes.longestSkipped = 0;
    const found = yield* this.#readOver(number);
    const fits = this.#bytes.longestSkipped <= (found?.type === 'string' ? stringBytesMax : textBytesMax);
    const value = fits ? EMPTY : undefined;
    const record = found && this.#recordOf({ type: found.type, value, isCollection: found.isCollection });
    this.#expiresAtMs = undefined;
    return record;
  }

  *#withLongKey(number: number, keyBytes: number): Reading<DumpRecord | undefined> {
    this.#key = Buffer.from(`(${bytesText(keyBytes)})`);
    const found = yield* this.#readOver(number);
    const record = found && { ...this.#recordOf(found), value: undefined, isKeyTooLong: true };
    this.#expiresAtMs = undefined;
    return record;
  }

  #readOver(number: number): Reading<DumpValue | undefined> {
    const { family } = this.#format;
    return readValue(number, this.#bytes, { family, bytesMax: 0, templates: this.#templates });
  }

  /** Queues a part of a large collection. Called for every part except the last. */
  #onPart(part: DumpValue): void {
    const record = { ...this.#recordOf(part), goesOn: true };
    this.#parts.push(this.#hasParts ? { ...record, isRest: true } : record);
    this.#hasParts = true;
  }

  /** Lists the fields explicitly, because an object spread would cost more than reading a short string does. */
  #recordOf({ type, value, isCollection }: DumpValue): DumpRecord {
    return {
      database: this.#database,
      key: this.#key,
      type,
      value,
      isCollection,
      expiresAtMs: this.#expiresAtMs,
    };
  }

  /** Reads a function library's source code, and extracts the library's name from the first line. */
  *#functions(): Reading<DumpRecord> {
    const source = yield* this.#limited('a function library');
    const [, name = ''] = /^#!.*?\bname=(\S+)/.exec(source.toString('latin1')) ?? [];
    return libraryOf(Buffer.from(name, 'latin1'), source);
  }

  /**
   * Reads a library of a 7.0 release candidate: name, engine, optional description, and a source that no release can
   * load.
   */
  *#earlyFunctions(): Reading<DumpRecord> {
    const name = yield* this.#limited('a function library');
    yield* skipString(this.#bytes);
    if ((yield* readLength(this.#bytes)) > 0) yield* skipString(this.#bytes);
    yield* skipString(this.#bytes);
    return libraryOf(name, undefined);
  }

  *#note(number: number): Reading<void> {
    const bytes = this.#bytes;
    switch (number) {
      case note.expiryMs:
        this.#expiresAtMs = instantOf((yield* bytes.take(8)).readBigInt64LE());
        return;
      case note.expirySeconds:
        this.#expiresAtMs = (yield* bytes.take(4)).readInt32LE() * 1_000;
        return;
      case note.database:
        this.#database = yield* readLength(bytes);
        return;
      case note.sizes:
        yield* readLength(bytes);
        yield* readLength(bytes);
        return;
      case note.slot:
        yield* skipSlot(bytes);
        return;
      case note.metadataOrImport:
        yield* this.#format.family === 'redis' ? skipKeyMetadata(bytes) : this.#import();
        return;
      case note.idle:
        yield* readLength(bytes);
        return;
      case note.frequency:
        yield* bytes.skip(1);
        return;
      case note.field:
        yield* this.#field();
        return;
      default:
        yield* this.#catalog.readModule(bytes);
    }
  }

  /** Skips Valkey's record of a slot import: the job's name and its slot ranges. */
  *#import(): Reading<void> {
    yield* row(skipString, many(row(skipLength, skipLength)))(this.#bytes);
    this.#gap ??= IS_IMPORTING;
  }

  /** Reads an auxiliary field, in which the dump describes itself. */
  *#field(): Reading<void> {
    const name = (yield* readString(this.#bytes, FIELD_NAME_BYTES_MAX)).toString();
    if (name === INDEXES_FIELD) return yield* this.#catalog.readField(this.#bytes);
    const value = yield* readString(this.#bytes, this.#limits.bytesMax);
    if (!Buffer.isBuffer(value)) return;
    // Copy the value, because the input chunk may be overwritten.
    if (name === USERS_FIELD) this.#users = Buffer.from(value);
    if (name === STREAM_DATABASE_FIELD) this.#streamDatabase = Math.max(0, Number(value.toString()) || 0);
    if (ABOUT_FIELDS.includes(name)) this.about.set(name, value.toString('latin1', 0, ABOUT_BYTES_MAX));
    if (name === BASE_FIELD && value.toString() === '1' && this.#limits.isPreamble !== true)
      this.#gap = IS_BASE;
  }

  *#limited(what: string): Reading<Buffer> {
    const string = yield* readString(this.#bytes, this.#limits.bytesMax);
    if (typeof string === 'number') throw damaged(`is damaged, or has ${what} of ${bytesText(string)}`);
    return string;
  }

  *#end(): Reading<undefined> {
    const { checksum } = this.#bytes;
    const isSummed = this.#format.version >= VERSIONS.firstWithChecksum;
    const written = isSummed ? yield* this.#bytes.take(CHECKSUM_BYTES) : EMPTY;
    this.#hasChecksum = !isZero(written);
    if (this.#hasChecksum && !written.equals(checksum)) throw damaged('is damaged: its checksum is wrong');
    this.#isWhole = true;
    while (this.#bytes.isEmpty || this.#limits.isPreamble === true) yield;
    throw damaged('goes on after its end, as an append-only file does: only the dump itself can be read');
  }
}

/** Skips the slot number, its count of keys, and its count of expiring keys. */
const skipSlot = row(skipLength, skipLength, skipLength);

const isZero = (bytes: Buffer): boolean => bytes.every((byte) => byte === 0);

const libraryOf = (key: Buffer, value: Buffer | undefined): DumpRecord => ({
  database: 0,
  key,
  type: 'function library',
  expiresAtMs: undefined,
  value,
  isCollection: false,
});

/** Caps a time at the largest safe integer. */
const instantOf = (ms: bigint): number =>
  ms > Number.MAX_SAFE_INTEGER ? Number.MAX_SAFE_INTEGER : Number(ms);
