/**
 * The attributes of one result, encoded once for both RESP2 and RESP3. Bulk strings are the same in both protocols, so
 * only the array or map header differs.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { Encoded, type ListingWriter, type Reply } from '../../../common/reply.ts';
import { roomFor } from '../../../common/util/short-copy.ts';
import type { PackedElements } from '../../keyspace/packed.ts';
import { decodeReply } from '../../resp/scanner.ts';
import { bulkBytes, headerBytes, putCount, putArg, putArgPart } from '../../resp/writer.ts';

export class EncodedPairs {
  /** A RESP array of names and values, alternating. */
  readonly bytes: Buffer;
  readonly #count: number;

  constructor(bytes: Buffer, count: number) {
    this.bytes = bytes;
    this.#count = count;
  }

  writeTo(writer: ListingWriter, protocol: 2 | 3): void {
    if (protocol === 3) writer.writeHeader('%', this.#count / 2);
    const bytes = protocol === 3 ? this.bytes.subarray(headerBytes(this.#count)) : this.bytes;
    writer.write(new Encoded(bytes, protocol, () => undefined), protocol);
  }

  decoded(): readonly Reply[] {
    return decodeReply(this.bytes) as readonly Reply[]; // `bytes` encodes a RESP array.
  }
}

export function encodeStrings(strings: readonly Buffer[]): EncodedPairs {
  const target = roomFor(
    strings.reduce((sum, { length }) => sum + bulkBytes(length), headerBytes(strings.length)),
  );
  let at = putCount(target, 0, strings.length);
  for (const string of strings) {
    noteWork();
    at = putArg(target, at, string);
  }
  return new EncodedPairs(target, strings.length);
}

/** Encodes all fields of a hash straight from its record, without allocating a Buffer for each. */
export function encodeHash(record: PackedElements): EncodedPairs {
  const { bytes, size } = record;
  let length = headerBytes(2 * size);
  for (let place = 0; place < size; place += 1) {
    length += bulkBytes(record.textEndAt(place) - record.textStartAt(place));
    length += bulkBytes(record.startOf(place + 1) - record.valueStartAt(place));
  }
  const target = roomFor(length);
  let at = putCount(target, 0, 2 * size);
  for (let place = 0; place < size; place += 1) {
    noteWork();
    at = putArgPart(target, at, { bytes, from: record.textStartAt(place), to: record.textEndAt(place) });
    at = putArgPart(target, at, { bytes, from: record.valueStartAt(place), to: record.startOf(place + 1) });
  }
  return new EncodedPairs(target, 2 * size);
}
