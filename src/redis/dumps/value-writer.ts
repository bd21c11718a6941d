/** Writes a value of any type in RDB format, by dispatching to the writer of its type. */
import { invariant } from '../../common/invariant.ts';
import { typeOfRecord } from '../datatypes/table.ts';
import { type Family, VERSIONS } from '../rdb/header.ts';
import { type PartsWriter, plainBytesMax, putText, type RdbWriter } from '../rdb/plain.ts';

export interface ValueToDump {
  /** Omitted for a DUMP payload, which may be restored under any key. */
  readonly key?: Buffer;
  readonly value: Buffer;
  /** Whether `value` is the record of a collection rather than a string. */
  readonly isCollection?: boolean;
}

const STRING = 0;

/** The writer for a collection, or undefined for a plain string. */
function writerOf(
  { value, isCollection = false }: ValueToDump,
  family: Family = 'redis',
): RdbWriter | undefined {
  const form = isCollection ? typeOfRecord(value)?.rdb : undefined;
  return (family === 'valkey' ? form?.writerForValkey : undefined) ?? form?.writer;
}

/** The writer for the collection or paged string that begins with this record. */
export function partsWriterOf(first: ValueToDump, family: Family): PartsWriter {
  const writer = writerOf(first, family);
  invariant(writer !== undefined, 'a plain string has one part');
  return writer.inParts(first.key);
}

/** The type number, which precedes the key in a dump. */
export const typeNumberOf = (stored: ValueToDump, family?: Family): number =>
  writerOf(stored, family)?.numberOf(stored.value) ?? STRING;

/** The first format version that can hold the value. */
export const formatFor = (stored: ValueToDump, family?: Family): number =>
  writerOf(stored, family)?.formatOf?.(stored.value) ?? VERSIONS.ours;

/** An upper bound on the value's size in a dump. */
export const valueBytesMax = (stored: ValueToDump, family?: Family): number =>
  writerOf(stored, family)?.bytesMax(stored.value, stored.key) ?? plainBytesMax(stored.value);

/** Writes the value at `at`, and returns the position after it. */
export const putValue = (bytes: Buffer, at: number, stored: ValueToDump, family?: Family): number =>
  writerOf(stored, family)?.put(bytes, at, stored.value, stored.key) ?? putText(bytes, at, stored.value);
