/**
 * Encodes replies in the client's version of RESP, many of them into one buffer.
 *
 *      write, write, write ──► │…one segment of a shared pool…│ large value │…segment…│ ──► take()
 *
 * Small replies are copied into segments of a pool, which all connections share. Large values are passed on without a
 * copy, so a buffer given to a writer must not be changed afterwards. Memory of the pool is never used twice, because a
 * slow socket may still hold a slice of it. This file knows neither sockets nor the order of replies.
 *
 * Invariants
 *   1. Only one writer at a time holds the pool. Only this writer has an *open piece*: a slice of the current
 *      segment to which it is still appending, and which ends at the pool's write position.
 *   2. Texts cannot break the framing, since line breaks in them become blanks.
 *   3. No line exceeds LINE_BYTES_MAX, since a gateway would close the link that all its clients share.
 */
import { flat } from '../../common/util/add-to.ts';
import { allocate } from '../../common/util/large-buffers.ts';
import { noteProgress } from '../../common/progress.ts';
import { PartCopier, putBytes, putText, type Part, putPart } from '../../common/util/short-copy.ts';
import { lengthened } from '../../common/util/short-list.ts';
import { joined } from '../../common/util/slices.ts';
import type { Output } from '../../common/wire/in-place.ts';
import {
  Double,
  Encoded,
  PerProtocol,
  Failure,
  isList,
  Listing,
  type ListingWriter,
  Members,
  NO_LIST,
  OK,
  Pairs,
  Push,
  Rows,
  Simple,
  type Reply,
} from '../../common/reply.ts';
import { doubleText } from '../../common/libc/numbers.ts';
import { LINE_BYTES_MAX } from './sign.ts';

export type Protocol = 2 | 3;

/**
 * A segment has room for a few thousand small replies. If segments were larger, a slow reader would keep more memory in
 * use.
 */
const SEGMENT_BYTES = 64 * 1024;

/** The longest value that is copied. A longer value is cheaper to send as a separate buffer. */
const COPIED_BYTES_MAX = 4 * 1024;

/** The space around a bulk string: `$`, up to twelve digits, and two line ends. */
const FRAME_BYTES = 24;

/** The encoded size of a double: up to 24 characters, as a bulk string. */
const DOUBLE_BYTES = 32;

/** The space that `room` guarantees, which exceeds the longest fast-path reply. */
const ROOM_BYTES = 2 * COPIED_BYTES_MAX;

/** UTF-8 needs at most this many bytes for each UTF-16 unit of a string. */
const UTF8_BYTES_A_UNIT_MAX = 3;

const fitsLine = (text: string): boolean =>
  text.length * UTF8_BYTES_A_UNIT_MAX < LINE_BYTES_MAX || Buffer.byteLength(text) < LINE_BYTES_MAX;

const CR = 0x0d;
const LF = 0x0a;
const ZERO = 0x30;

const ascii = (text: string): Buffer => Buffer.from(text, 'latin1');

const encodedOk = ascii('+OK\r\n');
const encodedNull2 = ascii('$-1\r\n');
const encodedNoList2 = ascii('*-1\r\n');
const encodedNull3 = ascii('_\r\n');
const encodedIntegers: readonly Buffer[] = Array.from({ length: 256 }, (_, value) => ascii(`:${value}\r\n`));

/** The memory in which the writers of all connections put their small replies side by side. */
export class SegmentPool {
  buffer: Buffer = Buffer.alloc(SEGMENT_BYTES);
  at = 0;
  holder: RespWriter | undefined;
  readonly copier = new PartCopier();
}

const NO_PIECES: Buffer[] = [];

export class RespWriter implements ListingWriter {
  readonly #pool: SegmentPool;
  #pieces: Buffer[] = NO_PIECES;
  #piecesBytes = 0;
  /** The start of the open piece, while this writer holds the pool. */
  #start = 0;

  constructor(pool: SegmentPool = new SegmentPool()) {
    this.#pool = pool;
  }

  /** Bytes that were written and have not been taken yet. */
  get size(): number {
    const open = this.#pool.holder === this ? this.#pool.at - this.#start : 0;
    return this.#piecesBytes + open;
  }

  /** Everything written since the last call, in order. The pieces must not be changed. */
  take(): readonly Buffer[] {
    if (this.#pool.holder === this) this.#seal();
    const pieces = this.#pieces;
    this.#pieces = NO_PIECES;
    this.#piecesBytes = 0;
    return pieces;
  }

  /**
   * Space in which the fast path can encode replies directly, with at least `ROOM_BYTES` free. It is valid only until
   * the next write.
   */
  room(): Output {
    this.#reserve(ROOM_BYTES);
    return this.#pool;
  }

  write(reply: Reply, protocol: Protocol): void {
    if (reply === OK) return this.#short(encodedOk);
    if (reply === undefined) return this.#short(protocol === 3 ? encodedNull3 : encodedNull2);
    if (typeof reply === 'number') return this.#integer(reply);
    if (Buffer.isBuffer(reply)) return this.#bulk(reply);
    if (reply instanceof Simple || reply instanceof Failure) {
      return this.#line(reply instanceof Failure ? '-' : '+', reply.text);
    }
    this.#rare(reply, protocol);
  }

  #rare(reply: Exclude<Reply, number | Buffer | undefined | Simple | Failure>, protocol: Protocol): void {
    if (typeof reply === 'bigint') return this.#line(':', String(reply));
    if (reply instanceof Double) return this.#double(reply.text ?? doubleText(reply.value), protocol);
    if (reply instanceof Listing) return reply.source.writeTo(this, protocol);
    if (reply instanceof Encoded)
      return protocol === reply.protocol ? this.writeRaw(reply.bytes) : this.write(reply.plain(), protocol);
    if (reply instanceof PerProtocol) return this.write(reply.in(protocol), protocol);
    if (reply instanceof Pairs) return this.#pairs(reply, protocol);
    this.#list(reply, protocol);
  }

  #list(reply: Listed, protocol: Protocol): void {
    if (reply === NO_LIST) return this.#short(protocol === 3 ? encodedNull3 : encodedNoList2);
    const elements = elementsOf(reply, protocol);
    this.writeHeader(protocol === 3 ? signOf(reply) : '*', elements.length);
    for (const element of elements) {
      noteProgress();
      this.write(element, protocol);
    }
  }

  /** Writes bytes that are already encoded in the connection's version of RESP. */
  writeRaw(bytes: Buffer): void {
    if (bytes.length > COPIED_BYTES_MAX) this.#reference(bytes);
    else this.#short(bytes);
  }

  #short(bytes: Buffer): void {
    const buffer = this.#reserve(bytes.length);
    this.#pool.at = putBytes(buffer, this.#pool.at, bytes);
  }

  #integer(value: number): void {
    const encoded = encodedIntegers[value];
    if (encoded !== undefined) return this.#short(encoded);
    // Replies are encoded after their command's evaluation. A crash here would end each server that retries the command.
    if (Number.isSafeInteger(value)) this.#ascii(`:${value}\r\n`);
    else this.#line('-', `ERR internal error: the command has run, but its result ${value} is no integer`);
  }

  #bulk(bytes: Buffer): void {
    const { length } = bytes;
    if (length > COPIED_BYTES_MAX) {
      this.writeHeader('$', length);
      this.#reference(bytes);
      return this.#ascii('\r\n');
    }
    const pool = this.#pool;
    const buffer = this.#reserve(length + FRAME_BYTES);
    buffer[pool.at] = 0x24;
    let at = writeDecimal(buffer, pool.at + 1, length);
    buffer[at] = CR;
    buffer[at + 1] = LF;
    at = putBytes(buffer, at + 2, bytes);
    buffer[at] = CR;
    buffer[at + 1] = LF;
    pool.at = at + 2;
  }

  writePart(bytes: Buffer, from: number, to: number): void {
    const length = to - from;
    if (length > COPIED_BYTES_MAX) return this.#bulk(bytes.subarray(from, to));
    const pool = this.#pool;
    const buffer = this.#reserve(length + FRAME_BYTES);
    buffer[pool.at] = 0x24;
    const at = lineEnd(buffer, writeDecimal(buffer, pool.at + 1, length));
    pool.at = lineEnd(buffer, pool.copier.put(buffer, at, { bytes, from, to }));
  }

  /** An error that is too long for a line is cut. A status may be a user's data, so it becomes a bulk string. */
  #line(sign: '+' | '-' | ':', text: string): void {
    if (sign === '+' && !fitsLine(text)) return this.#bulk(Buffer.from(text, 'utf8'));
    const head = text.slice(0, LINE_BYTES_MAX);
    const clean = head.includes('\r') || head.includes('\n') ? head.replaceAll(/[\r\n]/g, ' ') : head;
    const bytesMax = Math.min(1 + clean.length * UTF8_BYTES_A_UNIT_MAX, LINE_BYTES_MAX);
    const buffer = this.#reserve(bytesMax + 2);
    const { at } = this.#pool;
    this.#pool.at = lineEnd(buffer, at + buffer.write(sign + clean, at, bytesMax, 'utf8'));
  }

  #double(text: string, protocol: Protocol): void {
    if (protocol === 3) return this.#ascii(`,${text}\r\n`);
    this.writeHeader('$', text.length);
    const buffer = this.#reserve(text.length + 2);
    this.#pool.at = lineEnd(buffer, putText(buffer, this.#pool.at, text));
  }

  #pairs({ entries, isNested }: Pairs, protocol: Protocol): void {
    if (protocol === 3) this.writeHeader('%', entries.length);
    else this.writeHeader('*', (isNested ? 1 : 2) * entries.length);
    for (const [name, value] of entries) {
      noteProgress();
      if (isNested && protocol === 2) this.writeHeader('*', 2);
      if (typeof name === 'number') this.write(name, protocol);
      else this.#bulk(typeof name === 'string' ? Buffer.from(name, 'utf8') : name);
      this.write(value, protocol);
    }
  }

  writeHeader(sign: '*' | '%' | '~' | '$' | '>', count: number): void {
    const buffer = this.#reserve(FRAME_BYTES);
    const { at } = this.#pool;
    buffer[at] = sign.charCodeAt(0);
    this.#pool.at = lineEnd(buffer, writeDecimal(buffer, at + 1, count));
  }

  /** Writes a short ASCII text. */
  #ascii(text: string): void {
    const buffer = this.#reserve(text.length);
    this.#pool.at = putText(buffer, this.#pool.at, text);
  }

  #reference(bytes: Buffer): void {
    if (this.#pool.holder === this) this.#seal();
    this.#add(bytes);
  }

  #add(piece: Buffer): void {
    this.#pieces = lengthened(this.#pieces, piece);
    this.#piecesBytes += piece.length;
  }

  /** Returns a buffer with room for this many bytes from the pool's `at` on. */
  #reserve(bytes: number): Buffer {
    const pool = this.#pool;
    if (pool.holder === this && pool.buffer.length - pool.at >= bytes) return pool.buffer;
    if (pool.holder !== undefined) pool.holder.#seal();
    if (pool.buffer.length - pool.at < bytes) {
      pool.buffer = Buffer.alloc(Math.max(SEGMENT_BYTES, bytes));
      pool.at = 0;
    }
    pool.holder = this;
    this.#start = pool.at;
    return pool.buffer;
  }

  /** Ends the open piece and releases the pool. */
  #seal(): void {
    const pool = this.#pool;
    pool.holder = undefined;
    if (pool.at === this.#start) return;
    this.#add(pool.buffer.subarray(this.#start, pool.at));
  }
}

/** Writes a number ≥ 0 in decimal, and returns the position after it. */
function writeDecimal(buffer: Buffer, at: number, value: number): number {
  let digits = 1;
  for (let rest = value; rest >= 10; rest = Math.floor(rest / 10)) digits += 1;
  let rest = value;
  for (let index = at + digits - 1; index >= at; index -= 1) {
    const tenth = Math.floor(rest / 10);
    buffer[index] = ZERO + rest - tenth * 10;
    rest = tenth;
  }
  return at + digits;
}

type Listed = Push | Members | Listing | Rows | readonly Reply[];

const signOf = (reply: Listed): '*' | '>' | '~' =>
  reply instanceof Push ? '>' : reply instanceof Members ? '~' : '*';

/** The elements of any list-like reply. */
export function elementsOf(reply: Listed, protocol: Protocol): readonly Reply[] {
  if (reply instanceof Rows) return protocol === 3 ? reply.rows : flat(reply.rows);
  return isList(reply) ? reply : reply.elements;
}

const scratch = new RespWriter();

/** A single reply as bytes. */
export function encodeReply(reply: Reply, protocol: Protocol): Buffer {
  // If the last call threw a `Bug`, the writer may contain half a reply.
  scratch.take();
  scratch.write(reply, protocol);
  return joined(scratch.take());
}

/** Encodes a command as clients do, as an array of bulk strings. Strings are encoded in UTF-8. */
export function encodeCommand(args: readonly (Buffer | string)[]): Buffer {
  const bodies = args.map((arg) => (typeof arg === 'string' ? Buffer.from(arg, 'utf8') : arg));
  const size = bodies.reduce((sum, body) => sum + bulkBytes(body.length), headerBytes(bodies.length));
  const command = allocate(size);
  let at = putCount(command, 0, bodies.length);
  for (const body of bodies) at = putArg(command, at, body);
  return command;
}

/** Writes a command's array header, which takes `headerBytes(count)`. Returns the position after it. */
export function putCount(command: Buffer, at: number, count: number): number {
  command[at] = 0x2a;
  return lineEnd(command, writeDecimal(command, at + 1, count));
}

/** Writes one argument, which takes `bulkBytes(arg.length)`. Returns the position after it. */
export function putArg(command: Buffer, at: number, arg: Buffer): number {
  command[at] = 0x24;
  const from = lineEnd(command, writeDecimal(command, at + 1, arg.length));
  return lineEnd(command, putBytes(command, from, arg));
}

/** Like `putArg`, for an argument that is a range of a larger buffer. */
export function putArgPart(command: Buffer, at: number, part: Part): number {
  command[at] = 0x24;
  const from = lineEnd(command, writeDecimal(command, at + 1, part.to - part.from));
  return lineEnd(command, putPart(command, from, part));
}

/** Like `putArg`, for a latin1 text. */
export function putArgText(command: Buffer, at: number, text: string): number {
  command[at] = 0x24;
  const from = lineEnd(command, writeDecimal(command, at + 1, text.length));
  return lineEnd(command, putText(command, from, text));
}

function lineEnd(buffer: Buffer, at: number): number {
  buffer[at] = CR;
  buffer[at + 1] = LF;
  return at + 2;
}

export const headerBytes = (count: number): number => String(count).length + 3;
export const bulkBytes = (length: number): number => headerBytes(length) + length + 2;

/** An upper estimate of a reply's encoded size in bytes, for limits on buffered output. */
export function weightOf(reply: Reply): number {
  if (Buffer.isBuffer(reply)) return reply.length + FRAME_BYTES;
  const isShort = typeof reply === 'number' || typeof reply === 'bigint';
  if (reply === OK) return encodedOk.length;
  if (reply === undefined || isShort) return FRAME_BYTES;
  if (reply instanceof Double) return DOUBLE_BYTES + (reply.text?.length ?? 0);
  if (reply instanceof Simple || reply instanceof Failure) return weightOfLine(reply.text);
  if (reply instanceof Encoded) return reply.bytes.length + FRAME_BYTES;
  return weightOfList(reply);
}

const weightOfLine = (text: string): number => Buffer.byteLength(text) + (fitsLine(text) ? 3 : FRAME_BYTES);

function weightOfList(reply: Listed | Pairs | PerProtocol): number {
  if (reply instanceof PerProtocol) return Math.max(weightOf(reply.resp2), weightOf(reply.resp3));
  if (reply instanceof Listing) return reply.source.weight;
  let weight = FRAME_BYTES;
  if (reply instanceof Pairs) {
    for (const [name, value] of reply.entries) {
      noteProgress();
      weight += FRAME_BYTES + bytesOfName(name) + weightOf(value);
    }
  } else {
    for (const element of elementsOf(reply, 3)) {
      noteProgress();
      weight += weightOf(element);
    }
  }
  return weight;
}

const bytesOfName = (name: string | Buffer | number): number =>
  typeof name === 'number' ? 0 : Buffer.byteLength(name);
