/** Whether Redis 7.0 would keep a collection as it keeps small ones, with the limits that it has by default. */
import { type CollectionType, decodeCollection } from '../../types/collection.ts';

/** Fields, members, or integers. */
const COUNT_MAX = { hash: 512, zset: 128, set: 512 };
const TEXT_BYTES_MAX = 64;

const INTEGER_MAX = 2n ** 63n - 1n;
/** Integers of so many digits all fit into 64 bits. */
const DIGITS_SAFE = 18;

/** `count`: of its texts. */
export function isOutgrown(record: Buffer, type: CollectionType, count: number): boolean {
  // Redis has only one form for lists.
  if (type === 'list') return false;
  if (count > COUNT_MAX[type] * (type === 'hash' ? 2 : 1)) return true;
  const isLarge = type === 'set' ? isText : isLong;
  return decodeCollection(record)?.texts.some(isLarge) === true;
}

const isLong = ({ length }: Buffer): boolean => length > TEXT_BYTES_MAX;

/** Whether it is no integer of 64 bits, written as Redis does it. */
function isText(text: Buffer): boolean {
  if (text.length > DIGITS_SAFE + 2) return true;
  const digits = text.toString('latin1');
  if (!/^(0|-?[1-9]\d*)$/.test(digits)) return true;
  const integer = digits.length <= DIGITS_SAFE ? 0n : BigInt(digits);
  return integer > INTEGER_MAX || integer < -INTEGER_MAX - 1n;
}
