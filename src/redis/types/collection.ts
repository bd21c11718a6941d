/** A collection of any type, decoded from its record (`keyspace/record.ts`): for backups, exports, and commands that store a result. */
import { decodeContents, encodeContents, hasKnownForm, isOutgrown, markTable } from '../keyspace/record.ts';
import { type CollectionType, typeOfRecord, typeWith } from './table.ts';

export interface Collection {
  readonly type: CollectionType;
  /** Whether Redis would no longer keep it as a listpack or an intset, as `OBJECT ENCODING` tells. */
  readonly isOutgrown: boolean;
  /** Of a set that Redis would keep as a hash table, although its members may not tell. */
  readonly isTable?: boolean;
  /** Of a hash, fields and values in turn. */
  readonly texts: readonly Buffer[];
  /** Of a sorted set: as many as there are texts. Of a hash with fields that expire: the time of each, or 0. */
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

/** The type alone; undefined if it is one of a later version. */
export const typeOfCollection = (bytes: Buffer): CollectionType | 'string' | undefined =>
  typeOfRecord(bytes)?.name;

/** Whether it is of no type and in no form of a later version. */
export const isKnown = (bytes: Buffer): boolean => typeOfRecord(bytes) !== undefined && hasKnownForm(bytes);

/** Texts are parts of `bytes`. Undefined if these are damaged, of a later version, or the pieces of a string. */
export function decodeCollection(bytes: Buffer): Collection | undefined {
  const type = typeOfRecord(bytes);
  if (type === undefined || type.name === 'string' || !hasKnownForm(bytes)) return undefined;
  const contents = decodeContents(type.layout, bytes);
  return contents && { type: type.name, isOutgrown: isOutgrown(bytes), ...contents };
}

/** A record with the times in it so much later: from the partition's clock to the wall clock, or back. */
export const shiftedRecord = (record: Buffer, ms: number): Buffer =>
  ms === 0 ? record : (typeOfRecord(record)?.shifted?.(record, ms) ?? record);
