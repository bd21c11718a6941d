/**
 * The payload that DUMP returns and RESTORE accepts: one value in its RDB encoding.
 *
 *     [blessing] │ [metadata of modules] │ u8 type │ value │ u16 version of the format │ CRC-64 of all that comes before
 */
import { roomFor } from '../../common/util/short-copy.ts';
import { joined } from '../../common/util/slices.ts';
import { DumpInput, type Reading } from '../rdb/dump-input.ts';
import { Crc64 } from '../rdb/crc64.ts';
import { DumpError } from '../rdb/dump-error.ts';
import { type Family, type Format, formatOf, isBlessing, isLater, VERSIONS } from '../rdb/header.ts';
import { lengthOf } from '../rdb/plain.ts';
import { PACKED } from '../rdb/strings.ts';
import { formatFor, putValue, typeNumberOf, type ValueToDump, valueBytesMax } from './value-writer.ts';
import { KEY_METADATA, skipKeyMetadata } from '../rdb/values/module.ts';
import { type DumpValue, isType, type Limits, readValue } from './value-reader.ts';

const STRING = 0;

const VERSION_BYTES = 2;
const CHECKSUM_BYTES = 8;
const FOOTER_BYTES = VERSION_BYTES + CHECKSUM_BYTES;

export function payloadOf(value: ValueToDump, family?: Family): Buffer {
  const bytes = roomFor(1 + valueBytesMax(value, family) + FOOTER_BYTES);
  return sealed(
    bytes,
    putValue(bytes, bytes.writeUInt8(typeNumberOf(value, family)), value, family),
    formatFor(value, family),
  );
}

/** The payload for an LZF-compressed string. `length` is the uncompressed length. */
export function payloadOfPacked(packed: Buffer, length: number): Buffer {
  const head = [Buffer.of(STRING, PACKED), lengthOf(packed.length), lengthOf(length)];
  const bytes = joined([...head, packed, Buffer.alloc(FOOTER_BYTES)]);
  return sealed(bytes, bytes.length - FOOTER_BYTES, VERSIONS.ours);
}

/** Appends the version and checksum to the value, which ends at `at`. */
function sealed(bytes: Buffer, at: number, version: number): Buffer {
  const end = bytes.writeUInt16LE(version, at);
  new Crc64().update(bytes.subarray(0, end)).bytes.copy(bytes, end);
  return bytes.subarray(0, end + CHECKSUM_BYTES);
}

/** Whether the payload's checksum is right, whatever its format version. */
export function isIntact(payload: Buffer): boolean {
  const end = payload.length - CHECKSUM_BYTES;
  return (
    end >= VERSION_BYTES && new Crc64().update(payload.subarray(0, end)).bytes.equals(payload.subarray(end))
  );
}

/** The payload without its version and checksum. */
export const contentOf = (payload: Buffer): Buffer => payload.subarray(0, -FOOTER_BYTES);

export const formatOfPayload = (payload: Buffer): Format =>
  formatOf(payload.readUInt16LE(payload.length - FOOTER_BYTES));

/** Further limits, and the callback that receives all parts of a large value except the last. */
type InParts = Omit<Limits, 'family' | 'bytesMax'>;

/** Decodes an intact payload; undefined if the value is invalid. `bytesMax` limits a string or a record. */
export function valueIn(payload: Buffer, bytesMax: number, inParts?: InParts): DumpValue | undefined {
  try {
    // The generator pauses only if the payload is truncated, which gives undefined.
    return readPayload(payload, bytesMax, inParts).next().value;
  } catch (error) {
    if (error instanceof DumpError) return undefined;
    throw error;
  }
}

function* readPayload(payload: Buffer, bytesMax: number, inParts?: InParts): Reading<DumpValue | undefined> {
  const format = formatOfPayload(payload);
  const { family } = format;
  const bytes = new DumpInput();
  bytes.push(contentOf(payload));
  let number = yield* bytes.byte();
  if (isBlessing(number, format)) number = yield* bytes.byte();
  if (number === KEY_METADATA && family === 'redis') {
    yield* skipKeyMetadata(bytes);
    number = yield* bytes.byte();
  }
  if (isLater(format) && !isType(number, family))
    return { type: 'value of a later format', value: undefined, isCollection: false };
  return yield* readValue(number, bytes, { bytesMax, family, ...inParts });
}
