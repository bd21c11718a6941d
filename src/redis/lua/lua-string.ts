/**
 * Makes every string that a script can hold, and charges for it (protocol, L14). No other file can give a text the type
 * `LuaString`, so the compiler rejects a built-in function that returns or stores a string of its own making.
 *
 * A V8 string need not have the size that it seems to have. A *slice* keeps the whole string from which it was cut. A
 * *rope* refers to two strings, and allocates its own bytes when it is first read.
 *
 * Invariants
 *   1. A string is charged before its bytes are allocated, and a long one piece by piece, so that the clock is checked.
 *   2. A string keeps at most twice its own bytes, or `SHORT_BYTES_MAX`.
 *   3. Only `concatenationOf` makes ropes, and they are read only after `flatten`, or when they are copied.
 */
import { draw } from '../../common/memory/drawing.ts';
import type { Meter } from '../../common/memory/meter.ts';

/** A string with one character per byte, whose memory has been charged. */
export type LuaString = string & { readonly isCharged: true };

/** The part of a run (`values.ts`) that pays for its strings. */
export interface Payer {
  readonly meter: Meter;
  readonly sizeMeter: Meter;
  readonly isLoading: boolean;
  /** The bytes of ropes and of the command's arguments. A library can keep them, but no meter counts them. */
  unmeteredBytes: number;
}

/** The memory of a slice or a rope, and of a flat string beside its bytes. */
export const STRING_BYTES = 32;

/** V8 makes no shorter slice or rope (`kMinLength` in its `string.h`). */
const INDIRECT_BYTES_MIN = 13;

/** Pieces of a string up to this length are not worth a copy. */
const SHORT_BYTES_MAX = 63;

/** A shorter rope takes about as much memory when it is flat as before. */
const LAZY_BYTES_MIN = 32;

// The callers in this file have paid for the text.
const charged = (text: string): LuaString => text as LuaString;

/** A flat string that refers to no other: V8 copies a rope's parts before it takes a slice of it. */
const copyOf = (text: string): LuaString =>
  charged(text.length < INDIRECT_BYTES_MIN ? text : ` ${text}`.slice(1));

/** A string that stands in Piazza's source, and so takes no memory of a script. */
export const literal = <Text extends string>(text: string extends Text ? never : Text): LuaString =>
  charged(text);

export const EMPTY_STRING = literal('');

/** A string of a script's text or of a built-in table, which is paid for with that code. */
export const constantOf = copyOf;

/**
 * A copy of a text that was computed in one go, such as a number or a message. A text whose length a script can
 * multiply needs a `StringBuilder`.
 */
export function newString(run: Payer, text: string): LuaString {
  run.sizeMeter.take(text.length);
  return copyOf(text);
}

export function stringOfBytes(run: Payer, bytes: Buffer, length = bytes.length): LuaString {
  run.meter.takeString(length);
  return charged(bytes.toString('latin1', 0, length));
}

/** A key or an argument of the command. It must fit in memory, but has the limits of a request, not of a script. */
export function stringOfArgument(run: Payer, bytes: Buffer): LuaString {
  draw(0, bytes.length);
  run.unmeteredBytes += STRING_BYTES + bytes.length;
  return charged(bytes.toString('latin1'));
}

/** Lengths of one class differ by less than a factor of two, or are short. */
const classOf = ({ length }: string): number => Math.clz32(length | SHORT_BYTES_MAX);

/**
 * The bytes between two offsets of a flat string. They stay a slice within their parent's class of lengths, so that a
 * script that keeps cutting off a string's head takes linear time. A library that is being loaded makes no copies:
 * their cost could refuse a stored library, and its strings have a low limit in all.
 */
export function substringOf(run: Payer, text: LuaString, from: number, to: number): LuaString {
  const piece = text.slice(from, to);
  const isShared = piece.length < INDIRECT_BYTES_MIN || classOf(piece) === classOf(text) || run.isLoading;
  if (!isShared) return newString(run, piece);
  run.unmeteredBytes += STRING_BYTES;
  return charged(piece);
}

/** The result is a rope, so that a script that keeps appending to a string takes linear time. */
export function concatenationOf(run: Payer, left: string, right: string): LuaString {
  const length = left.length + right.length;
  const { meter } = run;
  meter.takeString(length, STRING_BYTES + Math.min(left.length, right.length));
  meter.read(length);
  run.unmeteredBytes += length;
  return charged(left + right);
}

export function repetitionOf(run: Payer, text: LuaString, times: number): LuaString {
  run.meter.takeString(text.length * times);
  const whole = text.repeat(text === '' ? 0 : times);
  flatten(whole);
  return charged(whole);
}

/**
 * Has V8 allocate a rope's bytes now, if they fit in memory. Nothing tells whether a string is flat already.
 * @throws OutOfMemory
 */
export function flatten(text: string): void {
  if (text.length < LAZY_BYTES_MIN) return;
  draw(0, text.length);
  /^[^]/.test(text);
}

/** A builder joins its latest parts when they are this many, or this long. */
const PARTS_MAX = 1_024;
const CHUNK_BYTES = 1 << 16;

/** Builds a string from any number of parts. Nothing is allocated for a part before it has been charged. */
export class StringBuilder {
  readonly #meter: Meter;
  readonly #separator: string;
  readonly #chunks: string[] = [];
  #parts: string[] = [];
  /** The lengths of the latest parts and of the chunks, each with a separator. */
  #partBytes = 0;
  #chunkBytes = 0;

  constructor({ meter }: Payer, separator = '') {
    this.#meter = meter;
    this.#separator = separator;
  }

  add(part: string): void {
    const bytes = part.length + this.#separator.length;
    if (bytes === 0) return;
    // A long part becomes a chunk by itself, which `join` does not copy.
    if (bytes >= CHUNK_BYTES) this.#endChunk();
    this.#partBytes += bytes;
    if (this.#parts.push(part) === PARTS_MAX || this.#partBytes >= CHUNK_BYTES) this.#endChunk();
  }

  /**
   * Adds `change` of each slice of a flat text. A slice takes a few milliseconds at worst, whereas V8 would replace all
   * matches in a whole text without a look at the clock or the memory.
   */
  addChanged(text: string, change: (slice: string) => string): void {
    for (let at = 0; at < text.length; at += CHUNK_BYTES) this.add(change(text.slice(at, at + CHUNK_BYTES)));
  }

  end(): LuaString {
    if (this.#chunkBytes > 0) this.#endChunk();
    const pieces = this.#chunkBytes > 0 ? this.#chunks : this.#parts;
    this.#meter.takeString(this.#length);
    // `join` would return a single piece as it is, which may be a slice or a rope.
    return pieces.length === 1 ? copyOf(pieces[0] ?? '') : charged(pieces.join(this.#separator));
  }

  get #length(): number {
    return Math.max(0, this.#chunkBytes + this.#partBytes - this.#separator.length);
  }

  #endChunk(): void {
    if (this.#partBytes === 0) return;
    this.#meter.takeString(this.#length, this.#partBytes);
    this.#chunks.push(this.#parts.join(this.#separator));
    this.#chunkBytes += this.#partBytes;
    this.#parts = [];
    this.#partBytes = 0;
  }
}
