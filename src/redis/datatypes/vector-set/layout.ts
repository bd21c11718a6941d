/**
 * The rows in which a vector set is stored, sorted by their keys:
 *
 *     0           u8 quantization │ u16 M │ u32 dimensions │ u32 dimensions before REDUCE, or 0      the header
 *     1 │ name    f32 norm │ f32 range │ components │ attributes                                     a member
 *     2           u32 members that have attributes                                                   the count
 *
 * A member's numbers are little-endian, and its components have the bytes that Redis keeps (`vectors.ts`). No graph is
 * stored, so a change writes one member, whatever the size of the set.
 *
 * Invariant: a set has both its header and its count, so its members are the rows between the first and the last.
 */
import { roomFor } from '../../../common/util/short-copy.ts';

export const TYPE_NAME = 'vectorset';

export const ROW = { header: 0, member: 1, count: 2 } as const;

export const HEADER_KEY = Buffer.of(ROW.header);
export const COUNT_KEY = Buffer.of(ROW.count);

/** The names that replies use. The position of a name is its number, in a header and in a dump. */
export const QUANTIZATIONS = ['f32', 'int8', 'bin'] as const;

export type Quantization = (typeof QUANTIZATIONS)[number];

export interface Header {
  readonly quantization: Quantization;
  /** Redis' `M`, the number of links that a member has in each upper layer of the graph. */
  readonly links: number;
  readonly dimensions: number;
  /** The dimensions of the vectors that clients send to a set with REDUCE. Any other set has 0. */
  readonly inputDimensions: number;
}

/** These limits are those of Redis. */
export const DIMENSIONS_MAX = 65_536;
export const LINKS = { least: 4, usual: 16, most: 4_096 } as const;

/** The limit for the entries of a projection matrix. Each is a multiplication in VADD, and four bytes in a dump. */
export const PROJECTION_ENTRIES_MAX = 2 ** 24;

const HEADER_BYTES = 11;

export const RANGE_AT = 4;
export const COMPONENTS_AT = 8;

export const hasLargeProjection = ({ dimensions, inputDimensions }: Header): boolean =>
  dimensions * inputDimensions > PROJECTION_ENTRIES_MAX;

export const isValid = ({ links, dimensions, inputDimensions }: Header): boolean =>
  links >= LINKS.least &&
  links <= LINKS.most &&
  dimensions > 0 &&
  Math.max(dimensions, inputDimensions) <= DIMENSIONS_MAX &&
  (inputDimensions === 0 || inputDimensions >= dimensions);

export function encodeHeader({ quantization, links, dimensions, inputDimensions }: Header): Buffer {
  const bytes = roomFor(HEADER_BYTES);
  bytes[0] = QUANTIZATIONS.indexOf(quantization);
  bytes.writeUInt32BE(inputDimensions, bytes.writeUInt32BE(dimensions, bytes.writeUInt16BE(links, 1)));
  return bytes;
}

/** Returns undefined if the bytes are not a valid header. */
export function decodeHeader(bytes: Buffer): Header | undefined {
  const quantization = QUANTIZATIONS[bytes[0] ?? 0];
  if (bytes.length !== HEADER_BYTES || quantization === undefined) return undefined;
  const header = {
    quantization,
    links: bytes.readUInt16BE(1),
    dimensions: bytes.readUInt32BE(3),
    inputDimensions: bytes.readUInt32BE(7),
  };
  return isValid(header) && !hasLargeProjection(header) ? header : undefined;
}

export function encodeCount(count: number): Buffer {
  const bytes = roomFor(4);
  bytes.writeUInt32BE(count);
  return bytes;
}

const MEMBER_PREFIX = Buffer.of(ROW.member);

export const memberKeyOf = (name: Buffer): Buffer => Buffer.concat([MEMBER_PREFIX, name]);

export const isMemberKey = (key: Buffer): boolean => key[0] === ROW.member;

export const nameIn = (memberKey: Buffer): Buffer => memberKey.subarray(1);

/** Binary components fill whole words of 64 bits. */
export function componentBytesOf({ quantization, dimensions }: Header): number {
  if (quantization === 'bin') return 8 * Math.ceil(dimensions / 64);
  return quantization === 'f32' ? 4 * dimensions : dimensions;
}

/** The length of a member's *vector*, which is all of its value that precedes the attributes. */
export const vectorBytesOf = (header: Header): number => COMPONENTS_AT + componentBytesOf(header);

export const normIn = (value: Buffer): number => value.readFloatLE();

export const rangeIn = (value: Buffer): number => value.readFloatLE(RANGE_AT);

export const componentsIn = (header: Header, value: Buffer): Buffer =>
  value.subarray(COMPONENTS_AT, vectorBytesOf(header));

export function attributesIn(header: Header, value: Buffer): Buffer | undefined {
  const from = vectorBytesOf(header);
  return value.length > from ? value.subarray(from) : undefined;
}
