/** Shared code for Redis's packed encodings, such as listpacks, which store a small collection as a single string. */
import { bytesOfText } from '../../../common/util/short-copy.ts';

/** Splits a packed string into its items. Returns false if it is malformed. */
export type Unpack = (bytes: Buffer, add: Add) => boolean;

type Add = (item: Buffer) => void;

/**
 * Reads one item and advances `place`, perhaps past the end of `bytes`. Returns undefined if there is no valid item.
 */
export type TakeItem = (bytes: Buffer, place: ReadPosition) => Buffer | undefined;

export interface ReadPosition {
  at: number;
}

export const END = 0xff;

/** The item count in a header that means "this many or more". */
export const COUNT_UNKNOWN = 0xffff;

/** Builds an unpacker for the frame that ziplists and listpacks share: `u32 bytes │ … │ u16 items │ item … │ 255`. */
export const packed =
  (headBytes: number, take: TakeItem): Unpack =>
  (bytes, add) => {
    if (bytes.length <= headBytes || bytes.readUInt32LE() !== bytes.length) return false;
    const told = bytes.readUInt16LE(headBytes - 2);
    let count = 0;
    const isWhole = unpackFrom(bytes, headBytes, take, (item) => {
      count += 1;
      add(item);
    });
    return isWhole && (told === COUNT_UNKNOWN || told === count);
  };

/** Passes all items from offset `from` to `add`. Returns false if an item is malformed or the end marker is missing. */
export function unpackFrom(bytes: Buffer, from: number, take: TakeItem, add: Add): boolean {
  const last = bytes.length - 1;
  const place = { at: from };
  while (place.at < last) {
    const item = take(bytes, place);
    if (item === undefined || place.at > last) return false;
    add(item);
  }
  return bytes[last] === END;
}

/** Reads an integer of `size` bytes as decimal digits. The caller checks the bounds. */
export const integerAt = (bytes: Buffer, at: number, size: number): Buffer =>
  digitsOf(size === 8 ? bytes.readBigInt64LE(at) : bytes.readIntLE(at, size));

export const digitsOf = (integer: number | bigint): Buffer => bytesOfText(String(integer));

/** Takes `length` bytes starting at `from`, and advances `place` past them. */
export function takeText(bytes: Buffer, place: ReadPosition, from: number, length: number): Buffer {
  place.at = from + length;
  return bytes.subarray(from, place.at);
}

export function takeInteger(
  bytes: Buffer,
  place: ReadPosition,
  from: number,
  size: number,
): Buffer | undefined {
  place.at = from + size;
  return place.at > bytes.length ? undefined : integerAt(bytes, from, size);
}
