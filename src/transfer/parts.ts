/** A value in parts of bounded size, whether it was read with DUMP or page by page. */
import { invariant } from '../common/invariant.ts';
import { PART_BYTES_MAX, STRING_BYTES_MAX, VALUE_BYTES_MAX } from '../common/limits.ts';
import { type RecordContents, decodeContents } from '../redis/keyspace/record.ts';
import { formatOfPayload, valueIn } from '../redis/dumps/payload.ts';
import type { DumpValue } from '../redis/dumps/value-reader.ts';
import type { TypeDescriptor } from '../redis/datatypes/descriptor.ts';
import { streamType } from '../redis/datatypes/stream/type.ts';
import { typeOfRecord } from '../redis/datatypes/table.ts';

/** Some elements of a collection. */
export interface Part extends RecordContents {
  readonly type: TypeDescriptor;
}

export type Unpacked =
  | { readonly kind: 'string'; readonly value: Buffer }
  /** The parts are decoded lazily, during iteration. */
  | { readonly kind: 'parts'; readonly count: number; readonly parts: Iterable<Part> }
  /** A value that Piazza cannot hold. `what` is a noun phrase for messages. */
  | { readonly kind: 'unknown'; readonly what: string };

/**
 * The maximum number of strings (members, fields or values) in a part. Each becomes an object when decoded, and takes
 * the server a few microseconds to store.
 */
export const TEXTS_MAX = 8_192;

/** The first byte of a string's DUMP payload. */
const STRING = 0;

export function unpacked(payload: Buffer): Unpacked {
  const found: DumpValue[] = [];
  const take = (part: DumpValue): void => void found.push(part);
  const bytesMax = payload[0] === STRING ? STRING_BYTES_MAX : PART_BYTES_MAX;
  const last = valueIn(payload, bytesMax, { textBytesMax: VALUE_BYTES_MAX, textsMax: TEXTS_MAX, take });
  if (last === undefined) return { kind: 'unknown', what: 'damaged value' };
  if (last.value === undefined)
    return { kind: 'unknown', what: last.isCollection ? 'element of more than 128 MiB' : last.type };
  if (!last.isCollection) return { kind: 'string', value: last.value };
  return { kind: 'parts', count: found.length + 1, parts: decoded([...found, last]) };
}

function* decoded(records: readonly DumpValue[]): Generator<Part> {
  for (const { value } of records) {
    const type = value && typeOfRecord(value);
    const contents = value && type && decodeContents(type.layout, value);
    invariant(type !== undefined && contents !== undefined, 'a record is whole');
    yield { type, ...contents };
  }
}

export const isStream = (payload: Buffer): boolean =>
  streamType.rdb.readers[formatOfPayload(payload).family].some(([number]) => number === payload[0]);
