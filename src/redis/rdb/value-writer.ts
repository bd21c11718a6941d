/** Writes a value of any type as a dump has it. Each collection type has its writer. */
import { invariant } from '../../common/invariant.ts';
import { typeOfRecord } from '../types/table.ts';
import { type Family, VERSIONS } from './opening.ts';
import { type PartsWriter, plainBytesMax, putText, type RdbWriter } from './plain.ts';

export interface Value {
  readonly value: Buffer;
  /** Whether it is the record of a collection, and no string. */
  readonly isCollection?: boolean;
}

const STRING = 0;

/** Undefined for a string. */
function writerOf({ value, isCollection = false }: Value, family: Family = 'redis'): RdbWriter | undefined {
  const form = isCollection ? typeOfRecord(value)?.rdb : undefined;
  return (family === 'valkey' ? form?.writerForValkey : undefined) ?? form?.writer;
}

/** For the collection or paged string that begins with this record. */
export function partsWriterOf(first: Value, family: Family): PartsWriter {
  const writer = writerOf(first, family);
  invariant(writer !== undefined, 'a plain string has one part');
  return writer.inParts();
}

/** What stands before the key. */
export const typeNumberOf = (stored: Value, family?: Family): number =>
  writerOf(stored, family)?.numberOf(stored.value) ?? STRING;

/** The first format in which it can be read. */
export const formatFor = (stored: Value, family?: Family): number =>
  writerOf(stored, family)?.formatOf?.(stored.value) ?? VERSIONS.ours;

/** How much room it needs at most. */
export const valueBytesMax = (stored: Value, family?: Family): number =>
  (writerOf(stored, family)?.bytesMax ?? plainBytesMax)(stored.value);

/** Returns the place behind it. */
export const putValue = (bytes: Buffer, at: number, stored: Value, family?: Family): number =>
  (writerOf(stored, family)?.put ?? putText)(bytes, at, stored.value);
