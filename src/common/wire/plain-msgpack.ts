/**
 * MessagePack, restricted to maps with string keys, lists, strings, numbers, booleans and nil.
 *
 * The msgpackr library does the decoding, but is unsafe on untrusted input: it allocates lists of any declared length,
 * follows nesting until the stack overflows, and turns extensions into dates, records and regular expressions. So the
 * bytes are validated first, without decoding them:
 *
 *     no extension, no binary, no 64-bit integer        we never send any
 *     no list or map longer than the bytes behind it    so a false claim costs no memory
 *     at most `DEPTH_MAX` levels of nesting             so the stack cannot overflow
 *     not too many lists and maps for the bytes         each takes one byte here, and a hundred in memory
 *     one value, and nothing after it
 *
 * Undefined values are sent as nil, since MessagePack has no `undefined`.
 */
import { Packr, Unpackr } from 'msgpackr';

/** Our messages have up to six levels. */
const DEPTH_MAX = 8;

/**
 * The memory cost ("weight") of a list or map, where a scalar costs 1. A message's total weight is limited by its size
 * in bytes. Our own messages stay within that limit, because their maps contain field names.
 */
const CONTAINER_WEIGHT = 8;

/** How much the weight may exceed the number of bytes. A short message may consist of lists only. */
const WEIGHT_FREE = 4_096;

const packr = new Packr({ useRecords: false, variableMapSize: true, encodeUndefinedAsNil: true });
const unpackr = new Unpackr({ useRecords: false, mapsAsObjects: true });

export const pack = (value: unknown): Buffer => packr.pack(value);

/** Decodes one value. Undefined if `isPlain` rejects the bytes, or a map has a key that is not a string. */
export function unpack(bytes: Buffer): { readonly value: unknown } | undefined {
  if (!isPlain(bytes)) return undefined;
  try {
    return { value: unpackr.unpack(bytes) };
  } catch {
    return undefined;
  }
}

/** Whether the bytes are a single value that follows the rules above. */
export function isPlain(bytes: Buffer): boolean {
  /** For each open list or map, the number of values that are still to come. */
  const open: number[] = [1];
  let weight = 0;
  let at = 0;
  for (let level = 0; level >= 0;) {
    if (open[level] === 0) {
      level -= 1;
      continue;
    }
    const token = tokenAt(bytes, at);
    if (token === undefined) return false;
    at += token.bytes;
    weight += token.isContainer ? CONTAINER_WEIGHT : 1;
    if (token.values > bytes.length - at || weight > WEIGHT_FREE + bytes.length) return false;
    open[level] = (open[level] ?? 0) - 1;
    if (token.values === 0) continue;
    level += 1;
    if (level > DEPTH_MAX) return false;
    open[level] = token.values;
  }
  return at === bytes.length;
}

interface Token {
  /** The size without the values inside. */
  readonly bytes: number;
  readonly isContainer: boolean;
  /** The number of values inside. */
  readonly values: number;
}

const scalar = (bytes: number): Token => ({ bytes, isContainer: false, values: 0 });
const container = (bytes: number, values: number): Token => ({ bytes, isContainer: true, values });

/** The payload size of each fixed-size type, by type byte: nil, booleans, floats, and integers of up to 32 bits. */
const PAYLOADS: ReadonlyMap<number, number> = new Map([
  [0xc0, 0],
  [0xc2, 0],
  [0xc3, 0],
  [0xcc, 1],
  [0xd0, 1],
  [0xcd, 2],
  [0xd1, 2],
  [0xca, 4],
  [0xce, 4],
  [0xd2, 4],
  [0xcb, 8],
]);

/** Undefined if the value is incomplete, or of a type that is not allowed. */
function tokenAt(bytes: Buffer, at: number): Token | undefined {
  const type = bytes[at];
  const token = type === undefined ? undefined : (shortToken(type) ?? longToken(bytes, at, type));
  return token && token.bytes <= bytes.length - at ? token : undefined;
}

/** Types whose first byte is enough to know the size. */
function shortToken(type: number): Token | undefined {
  if (type < 0x80 || type >= 0xe0) return scalar(1);
  if (type < 0x90) return container(1, 2 * (type & 0x0f));
  if (type < 0xa0) return container(1, type & 0x0f);
  if (type < 0xc0) return scalar(1 + (type & 0x1f));
  const payload = PAYLOADS.get(type);
  return payload === undefined ? undefined : scalar(1 + payload);
}

/** Texts, lists and maps with a length after the type: the width of the length, and what it counts. */
const LONG: ReadonlyMap<number, { readonly width: number; readonly counts: 'bytes' | 'values' | 'pairs' }> =
  new Map([
    [0xd9, { width: 1, counts: 'bytes' }],
    [0xda, { width: 2, counts: 'bytes' }],
    [0xdb, { width: 4, counts: 'bytes' }],
    [0xdc, { width: 2, counts: 'values' }],
    [0xdd, { width: 4, counts: 'values' }],
    [0xde, { width: 2, counts: 'pairs' }],
    [0xdf, { width: 4, counts: 'pairs' }],
  ]);

function longToken(bytes: Buffer, at: number, type: number): Token | undefined {
  const long = LONG.get(type);
  if (long === undefined || bytes.length - at <= long.width) return undefined;
  const length = bytes.readUIntBE(at + 1, long.width);
  const head = 1 + long.width;
  if (long.counts === 'bytes') return scalar(head + length);
  return container(head, long.counts === 'pairs' ? 2 * length : length);
}
