/**
 * DUMP and RESTORE: serialize a value in a format that Redis 5 and later accept, and deserialize it
 * (`redis/dumps/payload.ts`).
 *
 * RESTORE validates its arguments in the same order as Redis, because clients compare the errors.
 */
import { isPagedString } from '../../keyspace/strings/pieces.ts';
import { type Family, isLater } from '../../rdb/header.ts';
import { formatOfPayload, isIntact, payloadOf, valueIn } from '../../dumps/payload.ts';
import { FLAWS } from '../../rdb/values/items.ts';
import { isLacking } from '../../dumps/value-reader.ts';
import { type Key, key } from '../../../common/ids.ts';
import { scaledToMemory } from '../../../common/memory/limits.ts';
import { Failure, OK } from '../../../common/reply.ts';
import { notAnInteger, tooLarge } from '../../resp/errors.ts';
import { integerOf } from '../../resp/parse/integer.ts';
import { PART_BYTES_MAX, STRING_BYTES_MAX, VALUE_BYTES_MAX, wholeBytesMax } from '../../../common/limits.ts';
import { read, type Row, write } from '../../datatypes/row.ts';
import type { WriteSet, Entry, Write } from '../../keyspace/write-set.ts';
import { argument, type Data, type Read } from '../../keyspace/data.ts';
import { withoutExpired } from '../../keyspace/field-times.ts';
import { FREQUENCY_MAX } from '../../keyspace/lookups.ts';
import { HEAD_BYTES } from '../../keyspace/record.ts';
import { TOO_LITTLE_MEMORY } from '../../keyspace/command-error.ts';
import { shiftedRecord } from '../../datatypes/collection.ts';
import { storePieces } from '../../datatypes/string/in-place.ts';
import { packedPayloadOf } from '../../dumps/packed-payload.ts';
import { pagedStringIn } from '../../keyspace/strings/paged-string.ts';
import { isPast, NEVER } from '../../keyspace/time.ts';
import { anyInstantOf, FORMS } from '../../datatypes/expiry-time.ts';
import { ArgumentParser } from '../../resp/parse/argument-parser.ts';

const busyKey = new Failure('BUSYKEY Target key name already exists.');
const badTtl = new Failure('ERR Invalid TTL value, must be >= 0');
const badPayload = new Failure('ERR DUMP payload version or checksum are wrong');
const badFormat = new Failure('ERR Bad data format');
const badIdleTime = new Failure('ERR Invalid IDLETIME value, must be >= 0');
const badFrequency = new Failure('ERR Invalid FREQ value, must be >= 0 and <= 255');
const notStored = (type: string): Failure =>
  new Failure(`ERR this ${type} cannot be restored: Piazza has no such type`);

/**
 * The maximum number of strings (elements, fields and values) in a restored collection. DUMP never returns more
 * (`keyspace/result-budget.ts`), and a slave needs many seconds to write this many to B+ tree pages.
 */
const RESTORED_TEXTS_MAX = 16 << 20;

type Value = Pick<Entry, 'value' | 'isCollection'>;

const shifted = ({ value, isCollection }: Value, ms: number): Value => ({
  value: isCollection ? shiftedRecord(value, ms) : value,
  isCollection,
});

const dump: Read = (args, data) => {
  const entry = data.entry(key(argument(args, 1)));
  return entry && dumpOf(entry, data, 'redis');
};

/** The DUMP payload of an entry. `family` matters only where Redis and Valkey have no format in common. */
export const dumpOf = (entry: Entry, data: Data, family: Family): Buffer =>
  packedPayloadIn(entry, data) ?? payloadOf(shifted(data.whole(entry), -data.aheadMs), family);

function packedPayloadIn(entry: Entry, data: Data): Buffer | undefined {
  if (!isPagedString(entry)) return undefined;
  const string = pagedStringIn(entry, data.pages);
  return string.length > PART_BYTES_MAX && string.length <= wholeBytesMax()
    ? packedPayloadOf(string)
    : undefined;
}

const restore: Write = (args, writeSet) => {
  const options = optionsOf(args.slice(4));
  if (options instanceof Failure) return options;
  const name = key(argument(args, 1));
  if (!options.replaces && writeSet.entry(name) !== undefined) return busyKey;
  const ttl = integerOf(argument(args, 2));
  if (ttl === undefined) return notAnInteger;
  if (ttl < 0) return badTtl;
  const found = restored(argument(args, 3), writeSet);
  if (found instanceof Failure) return found;
  const expiresAt = ttl === 0 ? NEVER : instantOf(argument(args, 2), options, writeSet);
  if (expiresAt instanceof Failure) return expiresAt;
  writeSet.writeWhole();
  const { value } = found;
  // The replaced key counts as deleted, not as expired.
  if (isPast(expiresAt, writeSet.expiredUpTo)) writeSet.delete(name);
  else if (needsPages(found, argument(args, 3)))
    storePieces(name, writeSet, { length: value.length, parts: [[0, value]] }, expiresAt);
  else store(writeSet, name, found, expiresAt);
  noteRestored(writeSet.keyOf(name), options, writeSet);
  return OK;
};

const instantOf = (ttl: Buffer, { isAbsolute }: Options, time: WriteSet): number | Failure =>
  anyInstantOf(ttl, { form: isAbsolute ? FORMS.pxat : FORMS.px, time, command: 'restore' });

function noteRestored(stored: Key, { idleSeconds, frequency }: Options, writeSet: WriteSet): void {
  writeSet.dumpedKeys(false)?.forget(stored);
  writeSet.lookups?.restored(stored, idleSeconds, frequency);
}

/**
 * Whether a restored string is stored in pages: either it is too long for a single record, or it is long and compresses
 * so well that it may be sparse. Any other string takes less time and memory as a single record.
 */
const needsPages = ({ value: { length }, isCollection }: Value, payload: Buffer): boolean =>
  !isCollection && length > PART_BYTES_MAX && (length > VALUE_BYTES_MAX || length > 2 * payload.length);

function store(writeSet: WriteSet, name: Key, found: Value, expiresAt: number): void {
  const { value, isCollection } = shifted(found, writeSet.aheadMs);
  const left = isCollection ? withoutExpired(value, writeSet.expiredUpTo) : value;
  if (left !== value && left.length === HEAD_BYTES) writeSet.delete(name);
  else writeSet.put(name, { value: left, isCollection, expiresAt });
}

interface Options {
  readonly replaces: boolean;
  readonly isAbsolute: boolean;
  readonly idleSeconds: number | undefined;
  readonly frequency: number | undefined;
}

/** `[REPLACE] [ABSTTL] [IDLETIME seconds | FREQ frequency]`, in any order. */
function optionsOf(args: readonly Buffer[]): Options | Failure {
  const parser = new ArgumentParser(args);
  let replaces = false;
  let isAbsolute = false;
  let idleSeconds: number | undefined;
  let frequency: number | undefined;
  while (parser.hasMore) {
    if (parser.take('replace')) replaces = true;
    else if (parser.take('absttl')) isAbsolute = true;
    else if (frequency === undefined && parser.take('idletime', 1))
      idleSeconds = parser.atLeast(0, badIdleTime, notAnInteger);
    else if (idleSeconds === undefined && parser.take('freq', 1)) {
      frequency = parser.atLeast(0, badFrequency, notAnInteger);
      if (frequency > FREQUENCY_MAX) parser.fail(badFrequency);
    } else parser.fail();
  }
  return parser.finish({ replaces, isAbsolute, idleSeconds, frequency });
}

/** Decodes the value in a payload. Every payload that DUMP can produce is accepted. */
function restored(payload: Buffer, writeSet: WriteSet): Value | Failure {
  if (!isIntact(payload)) return badPayload;
  if (refusesLaterFormats(writeSet) && isLater(formatOfPayload(payload))) return badPayload;
  const found = valueIn(payload, wholeBytesMax(), {
    textBytesMax: VALUE_BYTES_MAX,
    textsMax: scaledToMemory(RESTORED_TEXTS_MAX),
    encodingLimits: writeSet.encodingLimits,
  });
  if (found === undefined) return badFormat;
  const { type, value, isCollection } = found;
  if (value !== undefined) return { value, isCollection };
  if (FLAWS.some((flaw) => flaw === type)) return new Failure(`ERR this ${type} cannot be restored`);
  if (isLacking(type)) return notStored(type);
  return wholeBytesMax() < STRING_BYTES_MAX ? TOO_LITTLE_MEMORY.failure : tooLarge;
}

export const dumps: readonly Row[] = [
  read('dump', dump, 'Serialize a value in the RDB format'),
  write('restore', restore, 'Create a key from a DUMP payload', {
    event: 'restore',
  }),
  write('restore-asking', restore, 'RESTORE, as a node of a Redis Cluster sends it for MIGRATE', {
    event: 'restore',
  }),
];

const refusesLaterFormats = ({ configured, isFromSource }: WriteSet): boolean =>
  configured?.isRdbVersionStrict === true && !isFromSource;
