/**
 * The binary encoding of dedup entries, which record a gateway's completed writes so that retries are idempotent
 * (`dedup-table.ts`). It is used in log entries, checkpoint records and snapshots. The `writer` is the gateway, `start`
 * counts its restarts, and `done` and `number` are sequence numbers of its writes.
 *
 *     entry     8 bytes: the writer │ u48 start │ u48 done │ u16 replies │ reply …
 *     reply     u48 number │ u16 length │ RESP2      length 65,535: the reply was too long to keep
 *                                                           65,534: this and all earlier replies were dropped
 *                                                           65,533: a u32 length follows
 *                                                                0: OK
 */
import type { Brand } from '../../common/ids.ts';
import { copyOfPart, putBytes, putText } from '../../common/util/short-copy.ts';
import { writeU48 } from '../../common/util/u48.ts';

/** The first eight bytes of a gateway's store id, one character per byte. */
export type WriterId = Brand<string, 'WriterId'>;

/** A dedup entry, or what has changed in it. */
export interface Lines {
  readonly writer: WriterId;
  readonly start: number;
  /** Every write up to this sequence number has either been executed, or never will be. */
  readonly done: number;
  /** The numbers of the writes whose reply was not OK. */
  readonly numbers: readonly number[];
  /** The replies to the writes in `numbers`. */
  readonly replies: readonly Buffer[];
}

export const ID_BYTES = 8;
export const HEAD_BYTES = ID_BYTES + 6 + 6 + 2;
const REPLY_HEAD_BYTES = 6 + 2;

/** The longest reply that can use the 16-bit length field. */
export const SHORT_LENGTH_MAX = 0xfffc;
const LONG_MARK = 0xfffd;
const LONG_LENGTH_BYTES = 4;

export const isLong = ({ length }: Buffer): boolean => length > SHORT_LENGTH_MAX;

/** Placeholders for replies that are not kept. */
export const TOO_LONG = Buffer.from('too long');
export const FORGOTTEN = Buffer.from('forgotten');
const TOO_LONG_MARK = 0xffff;
const FORGOTTEN_MARK = 0xfffe;

/** The dedup changes of one log entry. They are encoded directly into the entry, which saves a buffer. */
export class DedupChanges {
  readonly length: number;
  readonly #changes: readonly Lines[];

  constructor(changes: readonly Lines[]) {
    this.#changes = changes;
    let length = 0;
    for (const change of changes) length += bytesOf(change);
    this.length = length;
  }

  /** Encodes the changes at `at`, and returns the end offset. */
  putInto(target: Buffer, at: number): number {
    let end = at;
    for (const change of this.#changes) end = put(target, end, change);
    return end;
  }

  encode(): Buffer {
    const bytes = Buffer.alloc(this.length);
    this.putInto(bytes, 0);
    return bytes;
  }
}

/** Reads a writer id. Returns `guess` if it matches, since comparing is much cheaper than creating a string. */
export function idAt(buffer: Buffer, at: number, guess: WriterId | undefined): WriterId {
  let same = 0;
  if (guess !== undefined) while (same < ID_BYTES && buffer[at + same] === guess.charCodeAt(same)) same += 1;
  if (guess !== undefined && same === ID_BYTES) return guess;
  return buffer.toString('latin1', at, at + ID_BYTES) as WriterId; // Any eight bytes are a valid id.
}

function bytesOf({ replies }: Lines): number {
  let bytes = HEAD_BYTES + replies.length * REPLY_HEAD_BYTES;
  for (const reply of replies)
    if (markOf(reply) === undefined) bytes += reply.length + (isLong(reply) ? LONG_LENGTH_BYTES : 0);
  return bytes;
}

const markOf = (reply: Buffer): number | undefined =>
  reply === TOO_LONG ? TOO_LONG_MARK : reply === FORGOTTEN ? FORGOTTEN_MARK : undefined;

function put(target: Buffer, from: number, { writer, start, done, numbers, replies }: Lines): number {
  putText(target, from, writer);
  writeU48(target, from + ID_BYTES, start);
  writeU48(target, from + ID_BYTES + 6, done);
  target.writeUInt16BE(replies.length, from + HEAD_BYTES - 2);
  let at = from + HEAD_BYTES;
  for (const [place, reply] of replies.entries()) {
    const mark = markOf(reply);
    writeU48(target, at, numbers[place] ?? 0);
    target.writeUInt16BE(mark ?? Math.min(reply.length, LONG_MARK), at + 6);
    at += REPLY_HEAD_BYTES;
    if (isLong(reply)) at = target.writeUInt32BE(reply.length, at);
    if (mark === undefined) at = putBytes(target, at, reply);
  }
  return at;
}

/** The end offset of the reply at `at`. It lies beyond the buffer if the reply is truncated. */
export function endOfReply(buffer: Buffer, at: number): number {
  const length = buffer.readUInt16BE(at + 6);
  const from = at + REPLY_HEAD_BYTES;
  if (length !== LONG_MARK) return from + (length < LONG_MARK ? length : 0);
  const body = from + LONG_LENGTH_BYTES;
  return body > buffer.length ? body : body + buffer.readUInt32BE(from);
}

export function replyAt(buffer: Buffer, at: number): Buffer {
  const length = buffer.readUInt16BE(at + 6);
  if (length === TOO_LONG_MARK) return TOO_LONG;
  if (length === FORGOTTEN_MARK) return FORGOTTEN;
  const from = at + REPLY_HEAD_BYTES + (length === LONG_MARK ? LONG_LENGTH_BYTES : 0);
  const to = endOfReply(buffer, at);
  // A reply that fills most of its buffer need not be copied, since it pins little other memory.
  const isMost = length === LONG_MARK && 2 * (to - from) > buffer.buffer.byteLength;
  return isMost ? buffer.subarray(from, to) : copyOfPart(buffer, from, to);
}

/** Whether the byte range consists of well-formed dedup entries, so that it can be read without further checks. */
export function areDedupEntries(buffer: Buffer, from: number, to: number): boolean {
  let at = from;
  while (at < to) {
    if (to - at < HEAD_BYTES) return false;
    let left = buffer.readUInt16BE(at + HEAD_BYTES - 2);
    for (at += HEAD_BYTES; left > 0; left -= 1) {
      if (to - at < REPLY_HEAD_BYTES) return false;
      at = endOfReply(buffer, at);
    }
  }
  return at === to;
}
