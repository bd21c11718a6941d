/** Writes a value of any type as a dump has it. Each collection type has its writer. */
import { typeOfRecord } from '../types/table.ts';
import { VERSIONS } from './opening.ts';
import { plainBytesMax, putText, type RdbWriter } from './plain.ts';

export interface Value {
  readonly value: Buffer;
  /** Whether it is the record of a collection, and no string. */
  readonly isCollection?: boolean;
}

const STRING = 0;

/** Undefined for a string. */
const writerOf = ({ value, isCollection = false }: Value): RdbWriter | undefined =>
  isCollection ? typeOfRecord(value)?.rdb.writer : undefined;

/** What stands before the key. */
export const typeNumberOf = (stored: Value): number => writerOf(stored)?.numberOf(stored.value) ?? STRING;

/** The first format in which it can be read. */
export const formatFor = (stored: Value): number =>
  writerOf(stored)?.formatOf?.(stored.value) ?? VERSIONS.ours;

/** How much room it needs at most. */
export const valueBytesMax = (stored: Value): number =>
  (writerOf(stored)?.bytesMax ?? plainBytesMax)(stored.value);

/** Returns the place behind it. */
export const putValue = (bytes: Buffer, at: number, stored: Value): number =>
  (writerOf(stored)?.put ?? putText)(bytes, at, stored.value);
