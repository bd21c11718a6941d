/**
 * The id of an entry, `milliseconds-sequence`. It is two big-endian u64, so ids compare as bytes, and are never JavaScript numbers.
 */
import { Failure } from '../../../common/reply.ts';
import { roomFor } from '../../../common/util/short-copy.ts';

export type Id = Buffer;

export const ID_BYTES = 16;
export const PART_BYTES = 8;
const PART_MAX = 2n ** 64n - 1n;
const ARG = 2 ** 32;

/** A 64-bit part of an id is exact as a number if its upper 32 bits are below this value. */
const SAFE_WORD = 2 ** 21;

export const ID_MIN: Id = Buffer.alloc(ID_BYTES);
export const ID_MAX: Id = Buffer.alloc(ID_BYTES, 0xff);

export const invalidId = new Failure('ERR Invalid stream ID specified as stream command argument');
const invalidStart = new Failure('ERR invalid start ID for the interval');
const invalidEnd = new Failure('ERR invalid end ID for the interval');

export const isBelow = (one: Id, other: Id): boolean => one.compare(other) < 0;

export const higherOf = (one: Id, other: Id): Id => (isBelow(one, other) ? other : one);

export function idOf(ms: bigint, sequence: bigint): Id {
  const id = roomFor(ID_BYTES);
  id.writeBigUInt64BE(ms, 0);
  id.writeBigUInt64BE(sequence, PART_BYTES);
  return id;
}

export const partsOf = (id: Id): readonly [ms: bigint, sequence: bigint] => [
  id.readBigUInt64BE(0),
  id.readBigUInt64BE(PART_BYTES),
];

/**
 * Subtracts two 64-bit halves of ids: the u64 in `base` at `baseAt` from the u64 in `bytes` at `at`. A difference of
 * more than 53 bits is rounded.
 */
export const partAbove = (bytes: Buffer, at: number, base: Id, baseAt: number): number =>
  (bytes.readUInt32BE(at) - base.readUInt32BE(baseAt)) * ARG +
  (bytes.readUInt32BE(at + 4) - base.readUInt32BE(baseAt + 4));

/** The first id of this millisecond. */
export function idAtTime(ms: number): Id {
  const id = roomFor(ID_BYTES).fill(0);
  id.writeUInt32BE(Math.floor(ms / ARG), 0);
  id.writeUInt32BE(ms % ARG, 4);
  return id;
}

export const hasSameTime = (one: Id, other: Id): boolean =>
  one.compare(other, 0, PART_BYTES, 0, PART_BYTES) === 0;

/** The next or the previous id. Returns undefined beyond the highest or the lowest id. */
function stepped(id: Id, step: 1 | -1): Id | undefined {
  const next = Buffer.from(id);
  for (let at = ID_BYTES - 1; at >= 0; at -= 1) {
    const byte = (next[at] ?? 0) + step;
    next[at] = byte;
    if (byte >= 0 && byte <= 0xff) return next;
  }
  return undefined;
}

export const idAfter = (id: Id): Id | undefined => stepped(id, 1);
export const idBefore = (id: Id): Id | undefined => stepped(id, -1);

function partAt(id: Id, at: number): number | bigint {
  const upper = id.readUInt32BE(at);
  return upper < SAFE_WORD ? upper * ARG + id.readUInt32BE(at + 4) : id.readBigUInt64BE(at);
}

export const idText = (id: Id): Buffer => Buffer.from(`${partAt(id, 0)}-${partAt(id, PART_BYTES)}`, 'latin1');

/** The syntax of an id. Like Redis, it allows white space, a plus sign and leading zeros before each number. */
const SPELLING = /^[\t-\r ]*\+?(\d+)(?:-[\t-\r ]*\+?(\d+))?$/;
const SPELLING_BYTES_MAX = 127;

/** Parses `ms-sequence`, or `ms` alone, which gets `missingSequence`. */
export function parseId(arg: Buffer, missingSequence = 0n): Id | Failure {
  const found =
    arg.length > SPELLING_BYTES_MAX ? undefined : (SPELLING.exec(arg.toString('latin1')) ?? undefined);
  if (found === undefined) return invalidId;
  const ms = BigInt(found[1] ?? 0);
  const sequence = BigInt(found[2] ?? missingSequence);
  return ms > PART_MAX || sequence > PART_MAX ? invalidId : idOf(ms, sequence);
}

export function parseIds(args: readonly Buffer[]): readonly Id[] | Failure {
  const ids: Id[] = [];
  for (const arg of args) {
    const id = parseId(arg);
    if (id instanceof Failure) return id;
    ids.push(id);
  }
  return ids;
}

/** Whether the argument is this one character, such as `$`. */
export const isSign = (arg: Buffer, sign: string): boolean =>
  arg.length === 1 && arg[0] === sign.charCodeAt(0);

/** Like `parseId`, but also accepts `-` and `+`. */
export const parseBound = (arg: Buffer, missingSequence = 0n): Id | Failure =>
  isSign(arg, '-') ? ID_MIN : isSign(arg, '+') ? ID_MAX : parseId(arg, missingSequence);

const isExclusive = (arg: Buffer): boolean => arg.length > 1 && isSign(arg.subarray(0, 1), '(');

/** Parses the start of an interval into its lowest id. A leading `(` makes the bound exclusive. */
export function parseStart(arg: Buffer): Id | Failure {
  if (!isExclusive(arg)) return parseBound(arg);
  const id = parseId(arg.subarray(1));
  return id instanceof Failure ? id : (idAfter(id) ?? invalidStart);
}

/** Parses the end of an interval into its highest id. A leading `(` makes the bound exclusive. */
export function parseEnd(arg: Buffer): Id | Failure {
  if (!isExclusive(arg)) return parseBound(arg, PART_MAX);
  const id = parseId(arg.subarray(1), PART_MAX);
  return id instanceof Failure ? id : (idBefore(id) ?? invalidEnd);
}
