/** Parses the reply to `PIAZZA SCAN`: a cursor, then a key, its value and its expiry time for each record. */
import { type Collection, decodeCollection, encodeCollection } from '../redis/datatypes/collection.ts';
import { typeNamed } from '../redis/datatypes/table.ts';
import type { KeyRecord } from '../common/key-record.ts';
import type { Reply } from '../common/reply.ts';
import { EMPTY } from '../common/util/empty.ts';

/** A key with what it holds. */
export type FoundKey = Pick<KeyRecord, 'key' | 'expiresAtMs'> &
  (
    | { readonly value: Buffer; readonly collection?: undefined }
    /**
     * A hash, a list, a set or a sorted set. A JSON document appears as a collection with a single element, its text.
     */
    | { readonly value?: undefined; readonly collection: Collection }
  );

/** An alias of `FoundKey`. */
export type ScanRecord = FoundKey;

export interface ScanPage {
  /** "0" if this was the last page. */
  readonly cursor: string;
  readonly records: readonly FoundKey[];
}

/** Undefined if the reply is not a page. */
export function scanPageOf(reply: Reply): ScanPage | undefined {
  if (!Array.isArray(reply) || reply.length !== 2) return undefined;
  const [cursor, flat] = reply as readonly Reply[]; // Array.isArray loses the type's readonly.
  if (!Buffer.isBuffer(cursor) || !Array.isArray(flat)) return undefined;
  const records: FoundKey[] = [];
  for (const record of recordsOf(flat) ?? [undefined]) {
    const found = record && foundIn(record);
    if (found === undefined) return undefined;
    records.push(found);
  }
  return { cursor: cursor.toString('latin1'), records };
}

/** Decodes a record. Returns undefined for a collection in a format that only a later version knows. */
function foundIn({ isCollection, value, ...about }: KeyRecord): FoundKey | undefined {
  if (isCollection !== true) return { ...about, value };
  const collection = decodeCollection(value);
  return collection && { ...about, collection: shown(collection) };
}

function shown(collection: Collection): Collection {
  const { asText } = typeNamed(collection.type);
  return asText === undefined ? collection : { ...collection, texts: [asText.textOf(collection.texts)] };
}

/** Encodes a collection from a scan back into its stored form. */
export function recordOfFound(collection: Collection): Buffer {
  const { texts } = collection;
  const elements = typeNamed(collection.type).asText?.elementsOf(texts[0] ?? EMPTY);
  return encodeCollection({ ...collection, texts: elements ?? texts });
}

/** Parses a flat list with three elements per record. Undefined if it is malformed. */
export function recordsOf(flat: readonly Reply[]): readonly KeyRecord[] | undefined {
  const records: KeyRecord[] = [];
  for (let index = 0; index < flat.length; index += 3) {
    const record = recordOf(flat.slice(index, index + 3));
    if (record === undefined) return undefined;
    records.push(record);
  }
  return records;
}

function recordOf([key, told, expiry]: readonly Reply[]): KeyRecord | undefined {
  const expiresAtMs = instantIn(expiry);
  // A collection's record is wrapped in a list. If more parts follow, a second element says where the next one begins.
  const isCollection = Array.isArray(told) && (told.length === 1 || told.length === 2);
  const [value, next] = isCollection ? (told as readonly Reply[]) : [told]; // Array.isArray loses the type.
  if (!Buffer.isBuffer(key) || !Buffer.isBuffer(value) || expiresAtMs === undefined) return undefined;
  const about = { key, value, expiresAtMs: expiresAtMs === 0 ? undefined : expiresAtMs };
  if (!isCollection) return about;
  return next === undefined ? { ...about, isCollection } : { ...about, isCollection, goesOn: true };
}

function instantIn(expiry: Reply): number | undefined {
  const ms = Buffer.isBuffer(expiry) ? Number(expiry.toString('latin1')) : expiry;
  return typeof ms === 'number' && Number.isSafeInteger(ms) && ms >= 0 ? ms : undefined;
}
