/** Writes the values of modules (`module.ts`). */
import { draw } from '../../../common/memory/drawing.ts';
import { EMPTY } from '../../../common/util/empty.ts';
import { roomFor } from '../../../common/util/short-copy.ts';
import { putSlices, totalLength } from '../../../common/util/slices.ts';
import {
  exactLengthOf,
  lengthOf,
  LONG_BYTES,
  type PartsWriter,
  putLength,
  type RdbWriter,
  textOf,
} from '../plain.ts';
import { MODULE_VALUE, PART_KIND } from './module.ts';

export const END_PART = lengthOf(PART_KIND.end);

/** The tag that precedes a string. */
export const STRING_TAG = lengthOf(PART_KIND.string);

const UNSIGNED_TAG = lengthOf(PART_KIND.unsigned);

/** A negative number wraps around at 64 bits. */
export const unsignedPart = (value: number | bigint | boolean): Buffer =>
  Buffer.concat([UNSIGNED_TAG, exactLengthOf(BigInt(value))]);

/** One part for each number. The numbers must fit into 32 bits. */
export function unsignedParts(values: readonly number[]): Buffer {
  const bytes = roomFor((1 + LONG_BYTES) * values.length);
  let at = 0;
  for (const value of values) at = putLength(bytes, bytes.writeUInt8(PART_KIND.unsigned, at), value);
  return bytes.subarray(0, at);
}

export function doublePart(value: number): Buffer {
  const bytes = roomFor(1 + 8);
  bytes.writeDoubleLE(value, bytes.writeUInt8(PART_KIND.double));
  return bytes;
}

export const stringPart = (text: Buffer): Buffer => Buffer.concat([STRING_TAG, textOf(text)]);

/** The writer of a module's type that writes a whole value as a value of one part. */
export function moduleWriterOf(inParts: RdbWriter['inParts']): RdbWriter {
  // The pieces are cached, because their size is asked for first, and is known only after encoding.
  const made = new WeakMap<Buffer, { readonly key: Buffer; readonly pieces: readonly Buffer[] }>();
  const piecesOf = (record: Buffer, key: Buffer = EMPTY): readonly Buffer[] => {
    const known = made.get(record);
    if (known?.key === key) return known.pieces;
    const pieces = piecesBy(inParts(key), record);
    made.set(record, { key, pieces });
    draw(totalLength(pieces));
    return pieces;
  };
  return {
    numberOf: () => MODULE_VALUE,
    bytesMax: (record, key) => totalLength(piecesOf(record, key)),
    put(bytes, from, record, key) {
      const pieces = piecesOf(record, key);
      // The pieces may be far larger than the record, which its caller may keep.
      made.delete(record);
      return pieces.reduce((at, piece) => putSlices(bytes, at, piece), from);
    },
    inParts,
  };
}

function piecesBy(writer: PartsWriter, record: Buffer): readonly Buffer[] {
  writer.measure(record);
  return [writer.head().bytes, ...writer.elementsOf(record), writer.tail()];
}
