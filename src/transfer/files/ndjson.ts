/**
 * A line of an NDJSON file: a key, its value, and when it expires.
 *
 *     {"key":"colour","value":"ochre","encoding":"utf8"}
 *     {"key":"photo","value":"/9j/4AAQ","encoding":"base64","expiresAt":1767225600000}
 *     {"key":"colour","value":"umber","encoding":"utf8","db":1}
 *     {"key":"user:7","type":"hash","value":["name","Ada","born","1815"],"encoding":"utf8"}
 *     {"library":"#!lua name=shop\n…","encoding":"utf8"}                  functions
 *     {"search":["FT.CREATE","jobs","ON","HASH",…],"encoding":"utf8"}     an item of the search catalog
 *
 * `encoding` applies to the value. A key that is not valid UTF-8 also has `"keyEncoding":"base64"`. `expiresAt` is in
 * Unix milliseconds. `db` is the key's database, omitted for 0. Any bytes survive an export and import unchanged. The
 * value of a hash, list, set or sorted set (`zset`) is a flat array, like the RESP2 reply to HGETALL, LRANGE, SMEMBERS
 * or ZRANGE WITHSCORES. A stream is an object (`stream/dumps/json.ts`).
 * A JSON document (`ReJSON-RL`) is a string with its text, and always has one line.
 * If fields of a hash expire, `"fieldsExpireAt":[null,1767225600000]` has a time for each.
 * A value that is too large for a line takes several, numbered from 0, each with a record (`keyspace/record.ts`) in base64:
 *
 *     {"key":"log","type":"stream","part":0,"record":"BQAA…","goesOn":true}
 *
 * Parsing a line gives either a record or an error message (a `complaint`).
 *
 * Other programs write such lines, too, so unambiguous variants are accepted: a JSON number is read as a string of its
 * digits, a field that is null counts as absent, a time may be a text (`expiry.ts`), and a comma may follow the object.
 * An unknown field is refused (`record-fields.ts`).
 */
import { decodeContents } from '../../redis/keyspace/record.ts';
import { type Collection, isKnown, typeOfCollection } from '../../redis/datatypes/collection.ts';
import {
  type CollectionType,
  isCollectionType,
  typeNamed,
  typeOfRecord,
  typeWith,
} from '../../redis/datatypes/table.ts';
import type { TypeDescriptor } from '../../redis/datatypes/descriptor.ts';
import { NEVER } from '../../redis/keyspace/time.ts';
import { partsOfString } from '../../redis/datatypes/string/paged-type.ts';
import { ItemCollector } from '../../redis/rdb/values/items.ts';
import { DATABASES_MAX } from '../../common/ids.ts';
import { isUtf8 } from '../../common/io/plain-text.ts';
import { contradictionIn, elementsIn, type Field, fieldsIn } from '../../common/util/json-fields.ts';
import type { KeyRecord } from '../../common/key-record.ts';
import { messageOf } from '../../common/util/thrown.ts';
import { doubleOf } from '../../redis/resp/parse/double.ts';
import { ELEMENTS_MAX, PART_BYTES_MAX, VALUE_BYTES_MAX } from '../../common/limits.ts';
import { general } from '../../common/libc/numbers.ts';
import type { FoundKey } from '../../client/scan-page.ts';
import { type CatalogItem, itemOf } from '../../redis/dumps/indexes/catalog-item.ts';
import { expiryIn } from './expiry.ts';
import { type ExportMark, markIn } from './export-marks.ts';
import { unknownFieldText } from './record-fields.ts';

export type ParsedRecord =
  /** A value that is too large for one write has several records. */
  | { readonly kind: 'records'; readonly records: readonly Part[] }
  | { readonly kind: 'part'; readonly record: Part; readonly index: number }
  | { readonly kind: 'library'; readonly text: Buffer }
  | { readonly kind: 'search'; readonly item: CatalogItem }
  | { readonly kind: 'mark'; readonly mark: ExportMark }
  | { readonly kind: 'complaint'; readonly text: string };

/** A part of a value. All parts but the last have `goesOn`, and all but the first have `isRest`. */
type Part = KeyRecord & { readonly isRest?: boolean };

type Encoding = 'utf8' | 'base64';

/** Matches a lone UTF-16 surrogate, such as `"\ud83d"`, which has no UTF-8 encoding. */
const HALF = /\p{Surrogate}/u;

/** Long texts always use base64: at up to six characters per escaped byte, their line could be too long to import. */
const encodingOf = (bytes: Buffer): Encoding =>
  bytes.length <= PART_BYTES_MAX && isUtf8(bytes) ? 'utf8' : 'base64';

/** The line without its newline. */
export function recordText(record: FoundKey & Pick<KeyRecord, 'database'>): string {
  const { key, value, collection, expiresAtMs, database = 0 } = record;
  const { written, encoding } = encoded((textOf) =>
    collection === undefined ? textOf(value) : jsonOf(collection, textOf),
  );
  // Fields that are undefined are left out. Spreading optional fields would take longer than all the rest.
  const { key: name, keyEncoding } = keyFieldsOf(key);
  return JSON.stringify({
    key: name,
    keyEncoding,
    type: collection?.type,
    value: written,
    encoding,
    expiresAt: expiresAtMs,
    fieldsExpireAt: collection !== undefined && hasTimes(collection) ? timesOf(collection) : undefined,
    db: database === 0 ? undefined : database,
  });
}

const keyFieldsOf = (key: Buffer): { readonly key: string; readonly keyEncoding?: Encoding } =>
  encodingOf(key) === 'utf8'
    ? { key: key.toString() }
    : { key: key.toString('base64'), keyEncoding: 'base64' };

/** The line for one part of a large value. It has no `value` field, so that no reader mistakes it for a whole value. */
export const partText = (
  { key, value, goesOn, expiresAtMs, database = 0 }: KeyRecord,
  index: number,
): string =>
  JSON.stringify({
    ...keyFieldsOf(key),
    type: typeOfCollection(value),
    part: index,
    record: value.toString('base64'),
    goesOn,
    expiresAt: expiresAtMs,
    db: database === 0 ? undefined : database,
  });

const hasTimes = ({ type, scores }: Collection): boolean => typeWith(type, scores).hasTimes === true;

/** The fields' expiry times. `JSON.stringify` writes each undefined as null. */
const timesOf = ({ scores }: Collection): readonly (number | undefined)[] =>
  scores.map((time) => (time === NEVER ? undefined : time));

type TextOf = (bytes: Buffer) => string;

/** Encodes a value as UTF-8 if all its texts are valid UTF-8, and otherwise as base64. */
function encoded(write: (textOf: TextOf) => unknown): {
  readonly written: unknown;
  readonly encoding: Encoding;
} {
  const encodings = new Set<Encoding>();
  const written = write((bytes) => {
    encodings.add(encodingOf(bytes));
    return encodings.has('base64') ? '' : bytes.toString();
  });
  if (!encodings.has('base64')) return { written, encoding: 'utf8' };
  return { written: write((bytes) => bytes.toString('base64')), encoding: 'base64' };
}

const jsonOf = (collection: Collection, textOf: TextOf): unknown =>
  typeNamed(collection.type).json?.write(collection, textOf) ?? textsOf(collection).map(textOf);

/** The line for a library of functions. */
export function libraryText(text: Buffer): string {
  const encoding = encodingOf(text);
  return JSON.stringify({ library: text.toString(encoding), encoding });
}

export function searchText({ command }: CatalogItem): string {
  const { written, encoding } = encoded((textOf) => command.map(textOf));
  return JSON.stringify({ search: written, encoding });
}

/** A collection's texts as a flat list, with each score after its member. */
const textsOf = ({ type, texts, scores }: Collection): readonly Buffer[] =>
  typeNamed(type).layout.fixedBytes === 0
    ? texts
    : texts.flatMap((text, index) => [text, Buffer.from(general(scores[index] ?? 0, 17))]);

/** `skipped` has the unknown fields that the line may have. */
export function parseRecord(line: string, skipped: readonly string[] = []): ParsedRecord {
  // `trim` also removes byte order marks, which occur mid-file if several files were concatenated.
  const trimmed = line.trim();
  const text = trimmed.endsWith(',') ? trimmed.slice(0, -1) : trimmed;
  let content: unknown;
  try {
    content = JSON.parse(text);
  } catch (error) {
    return complaint(whyNotJson(text, messageOf(error)));
  }
  if (Array.isArray(content)) return complaint(AN_ARRAY);
  if (typeof content !== 'object' || content === null) return complaint('is not a JSON object');
  const parsed = objectOf(content, fieldsIn(text), skipped);
  const unknown = parsed.kind === 'complaint' ? undefined : unknownFieldText(content, parsed.kind, skipped);
  return unknown === undefined ? parsed : complaint(unknown);
}

function objectOf(content: object, written: readonly Field[], skipped: readonly string[]): ParsedRecord {
  const twice = contradictionIn(written.filter(({ name }) => !skipped.includes(name)));
  if (twice !== undefined)
    return complaint(`has ${JSON.stringify(twice)} twice, and not with the same value`);
  const fields = new Map<string, unknown>(Object.entries(content).filter(([, value]) => value !== null));
  return (fields.has('key') ? undefined : withoutKey(fields)) ?? recordOf(fields, written);
}

function withoutKey(fields: ReadonlyMap<string, unknown>): ParsedRecord | undefined {
  if (fields.has('search')) return searchOf(fields);
  if (fields.has('library')) return libraryOf(fields);
  const mark = markIn(fields);
  return mark && { kind: 'mark', mark };
}

function searchOf(fields: ReadonlyMap<string, unknown>): ParsedRecord {
  const args = [fields.get('search')].flat().map((arg) => bytesOf(arg, fields.get('encoding') ?? 'utf8'));
  const item = args.every((arg) => typeof arg !== 'string') ? itemOf(args) : undefined;
  return item === undefined
    ? complaint(
        'has no valid "search", which must list the words of FT.CREATE, FT.ALIASUPDATE, FT.DICTADD or FT.CONFIG SET',
      )
    : { kind: 'search', item };
}

function libraryOf(fields: ReadonlyMap<string, unknown>): ParsedRecord {
  const text = bytesOf(fields.get('library'), fields.get('encoding') ?? 'utf8');
  return typeof text === 'string'
    ? complaint(`has no valid "library", which ${text}`)
    : { kind: 'library', text };
}

const AN_ARRAY = 'is a JSON array among lines with objects: put it into a file of its own';

function whyNotJson(text: string, reason: string): string {
  if (text.includes('\0')) return 'has zero bytes, as in UTF-16: save the file as UTF-8';
  if (text.startsWith('[')) return AN_ARRAY;
  if (text === '{') return 'has only the start of an object: put each object on a line of its own';
  // The reason may quote several lines of an indented record.
  return text.startsWith('{') ? `is not JSON: ${reason.replaceAll(/\s+/g, ' ')}` : 'is not JSON';
}

function recordOf(fields: ReadonlyMap<string, unknown>, written: readonly Field[]): ParsedRecord {
  const key = bytesOf(fields.get('key'), fields.get('keyEncoding') ?? 'utf8');
  if (typeof key === 'string') return complaint(`has no valid "key", which ${key}`);
  const times = timesIn(fields);
  if (typeof times === 'string') return complaint(`has an invalid "fieldsExpireAt": ${times}`);
  const index = fields.has('value') ? undefined : fields.get('part');
  const values = typeof index === 'number' ? partIn(fields, index) : valuesIn(fields, written, times);
  if (typeof values === 'string') return complaint(`has no valid "value", which ${values}`);
  if (!isKnownType(fields.get('type')))
    return complaint(`has the unknown "type" ${JSON.stringify(fields.get('type')).slice(0, 40)}`);
  const expiresAtMs = fields.has('expiresAt') ? expiryIn(fields.get('expiresAt')) : undefined;
  if (typeof expiresAtMs === 'string') return complaint(`has an invalid "expiresAt": ${expiresAtMs}`);
  const place = placeIn(fields);
  if (place === undefined)
    return complaint(`has an invalid "db", which must be from 0 to ${DATABASES_MAX - 1}`);
  const records = values.map((value) => ({ key, expiresAtMs, ...place, ...value }));
  return parsedOf(records, index);
}

const isKnownType = (type: unknown = 'string'): boolean =>
  isCollectionType(type) || (typeof type === 'string' && type.toLowerCase() === 'string');

const parsedOf = (records: readonly Part[], index: unknown): ParsedRecord =>
  typeof index === 'number' && records[0] !== undefined
    ? { kind: 'part', record: records[0], index }
    : { kind: 'records', records };

function partIn(fields: ReadonlyMap<string, unknown>, index: number): readonly Value[] | string {
  const value = bytesOf(fields.get('record'), 'base64');
  if (typeof value === 'string') return value;
  const type = isKnown(value) ? typeOfRecord(value) : undefined;
  if (type === undefined || type.asText !== undefined || decodeContents(type.layout, value) === undefined)
    return 'is a part that is damaged, or of a later version';
  return [
    { value, isCollection: true, isRest: index > 0, ...(fields.get('goesOn') === true && { goesOn: true }) },
  ];
}

type Value = Omit<Part, 'key' | 'expiresAtMs' | 'database'>;

/** Returns the line's value in one or more parts, or an error message. */
function valuesIn(
  fields: ReadonlyMap<string, unknown>,
  written: readonly Field[],
  times: readonly number[],
): readonly Value[] | string {
  const [type, content, encoding = 'utf8'] = ['type', 'value', 'encoding'].map((name) => fields.get(name));
  const { source = '' } = written.find(({ name }) => name === 'value') ?? {};
  if (!isCollectionType(type)) {
    if (Array.isArray(content)) return 'must be a string, unless "type" is hash, list, set or zset';
    const value = textOf(content, source, encoding);
    if (typeof value === 'string') return value;
    return value.length > PART_BYTES_MAX ? chained(partsOfString(value)) : [{ value }];
  }
  const parts = partsOf(typeWith(type, times), (items) => {
    const { json } = typeNamed(type);
    if (json !== undefined) return json.read(content, (text) => bytesOf(text, encoding), items);
    if (!Array.isArray(content)) return `must be a list, with the texts of the ${type}`;
    const sources = content.some((text) => typeof text === 'number') ? elementsIn(source) : [];
    const texts = content.map((text, index) => textOf(text, sources[index] ?? '', encoding));
    return addTexts(type, texts, items, times);
  });
  return typeof parts === 'string' ? parts : chained(parts);
}

function chained(parts: readonly Buffer[]): readonly Value[] {
  return parts.map((value, index) => ({
    value,
    isCollection: true,
    ...(index < parts.length - 1 ? { goesOn: true } : {}),
    ...(index > 0 ? { isRest: true } : {}),
  }));
}

/** The records of a collection, as if restored from a dump. Like `fill`, returns an error message on failure. */
function partsOf(
  type: TypeDescriptor,
  fill: (items: ItemCollector) => string | undefined,
): readonly Buffer[] | string {
  const parts: (Buffer | string)[] = [];
  const items = new ItemCollector(type, PART_BYTES_MAX, {
    textsMax: ELEMENTS_MAX,
    take: (part) => parts.push(part),
  });
  items.textBytesMax = VALUE_BYTES_MAX;
  const wrong = fill(items);
  if (wrong !== undefined) return wrong;
  parts.push(items.count === 0 ? 'nothing' : items.toRecord());
  const records: Buffer[] = [];
  for (const part of parts) {
    if (typeof part === 'string') return `is a ${type.name} with ${part}`;
    records.push(part);
  }
  return records;
}

/** Adds the texts to `items`. A string among `texts` is an error message, and is returned. */
function addTexts(
  type: CollectionType,
  texts: readonly (Buffer | string)[],
  items: ItemCollector,
  times: readonly number[],
): string | undefined {
  const hasScores = typeNamed(type).layout.fixedBytes > 0;
  for (const [index, text] of texts.entries()) {
    if (typeof text === 'string') return text;
    if (text.length > VALUE_BYTES_MAX) return 'has a text of more than 128 MiB';
    if (hasScores && index % 2 === 1) items.addScore(doubleOf(text) ?? NaN);
    else items.add(text);
    if (times.length > 0 && index % 2 === 1) items.addScore(times[index >> 1] ?? NEVER);
  }
  return undefined;
}

/** Decodes a value. A JSON number is stored as its literal text, `source`. */
const textOf = (value: unknown, source: string, encoding: unknown): Buffer | string =>
  bytesOf(typeof value === 'number' && encoding === 'utf8' ? source : value, encoding);

/** The line's database, or undefined if `db` is invalid. */
function placeIn(fields: ReadonlyMap<string, unknown>): Pick<KeyRecord, 'database'> | undefined {
  const database = fields.get('db') ?? 0;
  const isOne = typeof database === 'number' && Number.isInteger(database) && database >= 0;
  if (!isOne || database >= DATABASES_MAX) return undefined;
  return database === 0 ? {} : { database };
}

/** The expiry times of a hash's fields, or an error message. Empty if none expires. */
function timesIn(fields: ReadonlyMap<string, unknown>): readonly number[] | string {
  const [given, type, texts] = ['fieldsExpireAt', 'type', 'value'].map((name) => fields.get(name));
  if (given === undefined) return [];
  if (type !== 'hash' || !Array.isArray(given) || !Array.isArray(texts) || 2 * given.length !== texts.length)
    return 'it must have a time, or null, for each field of a hash';
  const found = given.map((time) => (time === null ? NEVER : expiryIn(time)));
  const wrong = found.find((time) => typeof time === 'string');
  const times = found.filter((time) => typeof time === 'number');
  return wrong ?? (times.every((time) => time === NEVER) ? [] : times);
}

/** Decodes a text. Returns an error message if it cannot be decoded without loss. */
function bytesOf(text: unknown, encoding: unknown): Buffer | string {
  if (encoding !== 'utf8' && encoding !== 'base64') return 'must be in the encoding utf8 or base64';
  if (typeof text !== 'string') return 'must be a string in its encoding, utf8 or base64';
  const bytes = Buffer.from(text, encoding);
  if (encoding === 'utf8')
    return HALF.test(text) ? 'has half of a character (\\ud800 to \\udfff): use base64 for bytes' : bytes;
  // Buffer skips characters that it cannot decode, so part of the value would be lost silently.
  return bytes.toString('base64') === text ? bytes : 'is not the base64 that its encoding says';
}

const complaint = (text: string): ParsedRecord => ({ kind: 'complaint', text });
