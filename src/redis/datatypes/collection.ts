/** A collection of any type, decoded from its record (`keyspace/record.ts`): for backups and exports. */
import type { Entry } from '../keyspace/entry.ts';
import { decodeContents, encodeContents, hasKnownForm, isOutgrown, markTable } from '../keyspace/record.ts';
import { type CollectionType, typeOfRecord, typeWith } from './table.ts';

export interface Collection {
  readonly type: CollectionType;
  /** Whether Redis would no longer keep the collection as a listpack or an intset, as `OBJECT ENCODING` shows. */
  readonly isOutgrown: boolean;
  /** True for a set that Redis would keep as a hash table, even if its members would fit a compact encoding. */
  readonly isTable?: boolean;
  /** The elements. In a hash, fields and values alternate. */
  readonly texts: readonly Buffer[];
  /** In a sorted set, the score of each text. In a hash with fields that expire, each field's expiry time, or 0. */
  readonly scores: readonly number[];
}

export function encodeCollection(collection: Collection): Buffer {
  const record = encodeContents(
    typeWith(collection.type, collection.scores),
    collection.isOutgrown,
    collection,
  );
  if (collection.isTable === true) markTable(record);
  return record;
}

/** Reads only a record's type. Returns undefined for a type from a later version of Piazza. */
export const typeOfCollection = (bytes: Buffer): CollectionType | 'string' | undefined =>
  typeOfRecord(bytes)?.name;

/** Whether this version of Piazza knows both the type and the storage format of a record. */
export const isKnown = (bytes: Buffer): boolean => typeOfRecord(bytes) !== undefined && hasKnownForm(bytes);

/**
 * Decodes a record; the texts share memory with `bytes`. Returns undefined if the record is damaged, comes from a later
 * version, or holds the pieces of a string.
 */
export function decodeCollection(bytes: Buffer): Collection | undefined {
  const type = typeOfRecord(bytes);
  if (type === undefined || type.name === 'string' || !hasKnownForm(bytes)) return undefined;
  const contents = decodeContents(type.layout, bytes);
  return contents && { type: type.name, isOutgrown: isOutgrown(bytes), ...contents };
}

/** Adds `ms` to the times in a record, to convert them from the partition's clock to the wall clock, or back. */
export const shiftedRecord = (record: Buffer, ms: number): Buffer =>
  ms === 0 ? record : (typeOfRecord(record)?.shifted?.(record, ms) ?? record);

/** The type name that TYPE returns. */
export const typeOf = ({ isCollection, value }: Pick<Entry, 'isCollection' | 'value'>): string =>
  isCollection ? (typeOfCollection(value) ?? 'unknown') : 'string';
