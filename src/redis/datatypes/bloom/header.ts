/**
 * The header of a Bloom filter: its options, and the geometry of its *sub-filters*. A full filter scales by adding a
 * sub-filter with a larger capacity and half the error rate. The header is stored as BF.SCANDUMP returns it:
 *
 *     u64 items │ u32 sub-filters │ u32 options │ u32 expansion │ sub-filter …
 *
 *     sub-filter:   u64 bytes │ u64 bits │ u64 items │ f64 error rate │ f64 bits per item │ u32 hashes │ u64 capacity │ u8 power
 *
 * Numbers are little-endian. All sizes are computed as in RedisBloom, so that both set the same bits.
 */
import { roomFor } from '../../../common/util/short-copy.ts';

export interface SubFilter {
  readonly bytes: number;
  readonly items: number;
  readonly errorRate: number;
  readonly bitsPerItem: number;
  readonly hashes: number;
  readonly capacity: number;
  /** If above 0, only the first 2^power bits are used. Only RedisBloom 1 and 2.0 have made such filters. */
  readonly power: number;
}

export interface Header {
  readonly options: number;
  readonly expansion: number;
  /** The oldest comes first. */
  readonly subFilters: readonly SubFilter[];
}

/** The bits of `Header.options`. Without `exactSize`, the sizes of sub-filters are powers of two. */
export const OPTION = { exactSize: 1, wideHashes: 4, nonScaling: 8 } as const;

const ALL_OPTIONS = OPTION.exactSize | OPTION.wideHashes | OPTION.nonScaling;

export const hasOption = ({ options }: Pick<Header, 'options'>, name: keyof typeof OPTION): boolean =>
  (options & OPTION[name]) > 0;

/** The limit for all sub-filters together. A dump spells out their zeros, which takes seconds for this many. */
export const FILTER_BYTES_MAX = 2 ** 31;

/**
 * The limit for the hashes of a sub-filter, and for the number of sub-filters. No filter reaches it by scaling, since
 * an error rate can be halved at most 1,074 times.
 */
export const HALVINGS_MAX = 1_100;

/** RedisBloom's roundings of ln 2 and its square. */
const LN_2 = 0.693147180559945;
const LN_2_SQUARED = 0.480453013918201;

const HEAD_BYTES = 20;
const SUB_FILTER_BYTES = 53;
const WORD = 2 ** 32;

export const totalOf = ({ subFilters }: Header, field: 'bytes' | 'items' | 'capacity'): number =>
  subFilters.reduce((sum, subFilter) => sum + subFilter[field], 0);

/** Adds an empty sub-filter. Returns undefined if there can be none of this size, or no room for it. */
export function withSubFilter(header: Header, capacity: number, errorRate: number): Header | undefined {
  const bitsPerItem = -Math.log(errorRate) / LN_2_SQUARED;
  const needed = capacity * bitsPerItem;
  const power = hasOption(header, 'exactSize') ? 0 : Math.floor(Math.log2(needed)) + 1;
  const bits = power > 0 ? 2 ** power : Math.max(1, Math.floor(needed));
  const spare = power > 0 ? Math.floor(Math.floor(bits - needed) / bitsPerItem) : 0;
  const subFilter = {
    bytes: 8 * Math.ceil(bits / 64),
    items: 0,
    errorRate,
    bitsPerItem,
    hashes: Math.ceil(LN_2 * bitsPerItem),
    capacity: capacity + spare,
    power,
  };
  const grown = { ...header, subFilters: [...header.subFilters, subFilter] };
  return capacity > 0 && isValid(grown) && !isTooLarge(grown) ? grown : undefined;
}

export const isTooLarge = (header: Header): boolean => totalOf(header, 'bytes') > FILTER_BYTES_MAX;

export const isValid = (header: Header): boolean =>
  header.options <= ALL_OPTIONS &&
  (header.options & ~ALL_OPTIONS) === 0 &&
  header.expansion < WORD &&
  header.subFilters.length > 0 &&
  header.subFilters.length <= HALVINGS_MAX &&
  header.subFilters.every(isValidSubFilter) &&
  Number.isSafeInteger(itemsMaxOf(header));

/** Adding an item does not change this sum, so it cannot make a header invalid. */
const itemsMaxOf = ({ subFilters }: Header): number =>
  subFilters.reduce((sum, { items, capacity }) => sum + Math.max(items, capacity), 0);

const isValidSubFilter = ({ bytes, errorRate, bitsPerItem, hashes, power }: SubFilter): boolean =>
  errorRate > 0 &&
  errorRate < 1 &&
  Number.isSafeInteger(bytes) &&
  8 * bytes >= 2 ** power &&
  hashes > 0 &&
  hashes <= HALVINGS_MAX &&
  hashes === Math.ceil(LN_2 * bitsPerItem);

const readU64 = (bytes: Buffer, at: number): number =>
  bytes.readUInt32LE(at) + WORD * bytes.readUInt32LE(at + 4);

const writeU64 = (bytes: Buffer, at: number, value: number): number =>
  bytes.writeUInt32LE(Math.floor(value / WORD), bytes.writeUInt32LE(value % WORD, at));

export function encodeHeader(header: Header): Buffer {
  const { options, expansion, subFilters } = header;
  const bytes = roomFor(HEAD_BYTES + SUB_FILTER_BYTES * subFilters.length);
  let at = writeU64(bytes, 0, totalOf(header, 'items'));
  for (const number of [subFilters.length, options, expansion]) at = bytes.writeUInt32LE(number, at);
  for (const one of subFilters) {
    for (const number of [one.bytes, 8 * one.bytes, one.items]) at = writeU64(bytes, at, number);
    at = bytes.writeDoubleLE(one.bitsPerItem, bytes.writeDoubleLE(one.errorRate, at));
    at = writeU64(bytes, bytes.writeUInt32LE(one.hashes, at), one.capacity);
    at = bytes.writeUInt8(one.power, at);
  }
  return bytes;
}

/** Returns undefined for bytes that are no valid header. The filter may still be too large. */
export function decodeHeader(bytes: Buffer): Header | undefined {
  const count = (bytes.length - HEAD_BYTES) / SUB_FILTER_BYTES;
  if (count < 1 || count > HALVINGS_MAX || count !== bytes.readUInt32LE(8)) return undefined;
  const subFilters: SubFilter[] = [];
  for (let at = HEAD_BYTES; at < bytes.length; at += SUB_FILTER_BYTES) {
    if (readU64(bytes, at + 8) !== 8 * readU64(bytes, at)) return undefined;
    subFilters.push(subFilterAt(bytes, at));
  }
  const header = { options: bytes.readUInt32LE(12), expansion: bytes.readUInt32LE(16), subFilters };
  return isValid(header) && totalOf(header, 'items') === readU64(bytes, 0) ? header : undefined;
}

const subFilterAt = (bytes: Buffer, at: number): SubFilter => ({
  bytes: readU64(bytes, at),
  items: readU64(bytes, at + 16),
  errorRate: bytes.readDoubleLE(at + 24),
  bitsPerItem: bytes.readDoubleLE(at + 32),
  hashes: bytes.readUInt32LE(at + 40),
  capacity: readU64(bytes, at + 44),
  power: bytes.readUInt8(at + 52),
});
