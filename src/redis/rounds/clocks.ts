/** Converts the times of a value between the clocks of partitions, which may be far apart (protocol, W4). */
import { shiftedRecord } from '../datatypes/collection.ts';
import type { Entry } from '../keyspace/entry.ts';
import { NEVER } from '../keyspace/time.ts';

/** The times of fields are shifted only in a value that is one record. */
export const shiftedEntry = ({ value, isCollection, expiresAt }: Entry, ms: number): Entry => ({
  value: isCollection ? shiftedRecord(value, ms) : value,
  isCollection,
  expiresAt: expiresAt === NEVER ? NEVER : expiresAt + ms,
});
