/**
 * The JSON tokenizer: validates strings, numbers and punctuation, and copies them to the output in compact (normalized)
 * form. The grammar is in `compact.ts`.
 */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { putBytes, putText, roomFor } from '../../../../common/util/short-copy.ts';
import { compactNumber, EXACT_DIGITS_MAX } from './numbers.ts';
import { BACKSLASH, END, isDigit, MINUS, QUOTE, ZERO } from './signs.ts';
import { characterBytesAt, ESCAPES, LETTER_U, quoted } from './strings.ts';

/** A syntax error, worded as by RedisJSON's parser. */
export class JsonSyntaxError extends Error {
  override readonly name = 'JsonSyntaxError';
}

export const NOT_UTF8 = "Couldn't parse as UTF-8 string";

const SPACE = 0x20;
const LINE_FEED = 0x0a;
const POINT = 0x2e;
const PLUS = 0x2b;
const SLASH = 0x2f;
const LETTER_E = 0x65;

const isSpace = (byte: number): boolean =>
  byte === SPACE || byte === LINE_FEED || byte === 0x0d || byte === 0x09;

function linesIn(text: Buffer): number {
  let lines = 1;
  for (let at = text.indexOf(LINE_FEED); at !== -1; at = text.indexOf(LINE_FEED, at + 1)) {
    noteWork();
    lines += 1;
  }
  return lines;
}

/**
 * Strings are copied in runs of this many bytes. Progress is reported between runs, so the server does not look hung.
 */
const RUN_BYTES = 1 << 16;

export class JsonTokens {
  /** The output buffer, which always has room for the rest of the input. */
  output: Buffer;
  end = 0;
  readonly #input: Buffer;
  #at = 0;

  constructor(input: Buffer) {
    this.#input = input;
    this.output = roomFor(input.length);
  }

  /** Skips white space, and returns the next byte. */
  peek(): number {
    let byte = this.#input[this.#at] ?? END;
    while (byte <= SPACE && isSpace(byte)) byte = this.#input[(this.#at += 1)] ?? END;
    return byte;
  }

  /** Copies the byte that `peek` has returned. */
  copySign(byte: number): void {
    this.output[this.end] = byte;
    this.end += 1;
    this.#at += 1;
  }

  copyWord(word: string): void {
    for (let index = 0; index < word.length; index += 1) {
      const byte = this.#input[this.#at] ?? END;
      if (byte !== word.charCodeAt(index)) throw this.problem('expected ident', 'a value');
      this.copySign(byte);
    }
  }

  copyString(): void {
    this.copySign(QUOTE);
    for (let byte = this.#copyPlain(); byte !== QUOTE; byte = this.#copyPlain()) {
      noteWork();
      if (byte === BACKSLASH) this.#copyEscape();
      else if (byte >= 0x80) this.#copyCharacter();
      else if (byte < SPACE)
        throw this.problem('control character (\\u0000-\\u001F) found while parsing a string', 'a string');
    }
    this.copySign(QUOTE);
  }

  copyNumber(): void {
    const input = this.#input;
    const from = this.#at;
    const digitsAt = input[from] === MINUS ? from + 1 : from;
    const pointAt = this.#passDigits(digitsAt);
    if (input[digitsAt] === ZERO && pointAt > digitsAt + 1) throw this.problem('invalid number');
    const exponentAt = input[pointAt] === POINT ? this.#passDigits(pointAt + 1) : pointAt;
    if (((input[exponentAt] ?? 0) | 0x20) === LETTER_E) {
      const sign = input[exponentAt + 1];
      this.#passDigits(exponentAt + (sign === PLUS || sign === MINUS ? 2 : 1));
    } else if (this.#isCompact(digitsAt, pointAt)) return this.#copyFrom(from);
    this.#putNumber(input.toString('latin1', from, this.#at));
  }

  /**
   * A syntax error at the current position. `unfinished` names what is being parsed, for the message if the text ends
   * here.
   */
  problem(message: string, unfinished?: string): JsonSyntaxError {
    const before = this.#input.subarray(0, this.#at + 1);
    const isAtEnd = unfinished !== undefined && this.#at >= this.#input.length;
    const line = linesIn(before);
    const column = before.length - before.lastIndexOf(LINE_FEED) - 1;
    const isBinary = (this.#input[this.#at] ?? 0) >= 0x80 && characterBytesAt(this.#input, this.#at) === 0;
    const what = isAtEnd ? `EOF while parsing ${unfinished}` : isBinary ? NOT_UTF8 : message;
    return new JsonSyntaxError(`${what} at line ${line} column ${column}`);
  }

  /** Copies up to `RUN_BYTES` ASCII characters that need no escape. Returns the first byte that was not copied. */
  #copyPlain(): number {
    const input = this.#input;
    const { output } = this;
    const last = Math.min(input.length, this.#at + RUN_BYTES);
    const shift = this.end - this.#at;
    let at = this.#at;
    for (; at < last; at += 1) {
      const byte = input[at] as number; // In bounds.
      if (byte === QUOTE || byte === BACKSLASH || byte < SPACE || byte >= 0x80) break;
      output[at + shift] = byte;
    }
    this.#at = at;
    this.end = at + shift;
    return input[at] ?? END;
  }

  #copyCharacter(): void {
    const from = this.#at;
    this.#at += characterBytesAt(this.#input, from);
    if (this.#at === from) throw this.problem(NOT_UTF8);
    this.#copyFrom(from);
  }

  #copyEscape(): void {
    const from = this.#at;
    const letter = this.#input[(this.#at += 1)] ?? END;
    if (letter === LETTER_U) return this.#putCodePoint(this.#codePoint());
    if (!ESCAPES.has(letter)) throw this.problem('invalid escape', 'a string');
    this.#at += 1;
    this.#copyFrom(letter === SLASH ? from + 1 : from);
  }

  /** Parses a `\u` escape, starting at its `u`. For a surrogate pair, parses both escapes. */
  #codePoint(): number {
    const first = this.#codeUnit();
    if (first < 0xd8_00 || first > 0xdf_ff) return first;
    const isPaired = this.#input[this.#at] === BACKSLASH && this.#input[this.#at + 1] === LETTER_U;
    if (first < 0xdc_00 && isPaired) {
      this.#at += 1;
      const second = this.#codeUnit();
      if (second >= 0xdc_00 && second <= 0xdf_ff)
        return 0x1_00_00 + ((first & 0x3_ff) << 10) + (second & 0x3_ff);
    }
    throw this.problem('lone leading surrogate in hex escape', 'a string');
  }

  #codeUnit(): number {
    let unit = 0;
    for (let count = 0; count < 4; count += 1) {
      const byte = this.#input[(this.#at += 1)] ?? END;
      const letter = (byte | 0x20) - 0x61;
      if (!isDigit(byte) && (letter < 0 || letter > 5)) throw this.problem('invalid escape', 'a string');
      unit = 16 * unit + (isDigit(byte) ? byte - ZERO : 10 + letter);
    }
    this.#at += 1;
    return unit;
  }

  /**
   * Writes the character of a `\u` escape. It always fits, because its compact form is never longer than the escape.
   */
  #putCodePoint(point: number): void {
    const character = String.fromCodePoint(point);
    if (point >= 0x80) this.end += this.output.write(character, this.end);
    else this.end = putBytes(this.output, this.end, quoted(character).subarray(1, -1));
  }

  /** Skips one or more digits, and returns the offset after them. */
  #passDigits(from: number): number {
    let at = from;
    for (; isDigit(this.#input[at] ?? END); at += 1) if (at % RUN_BYTES === 0) noteWork();
    this.#at = at;
    if (at === from) throw this.problem('invalid number', 'a value');
    return at;
  }

  /** Whether the number just scanned, which has no exponent, is certainly in its compact form already. */
  #isCompact(digitsAt: number, pointAt: number): boolean {
    const input = this.#input;
    const end = this.#at;
    const isBelowOne = input[digitsAt] === ZERO;
    if (end - digitsAt > EXACT_DIGITS_MAX) return false;
    if (pointAt === end) return !isBelowOne || input[digitsAt - 1] !== MINUS;
    if (end === pointAt + 2) return true;
    const mayBeTiny = isBelowOne && input[pointAt + 1] === ZERO && end > pointAt + 6;
    return input[end - 1] !== ZERO && !mayBeTiny;
  }

  #putNumber(written: string): void {
    const text = compactNumber(written);
    if (text === undefined) throw this.problem('number out of range');
    const needed = this.end + text.length + this.#input.length - this.#at;
    if (needed > this.output.length) {
      const output = roomFor(needed + (needed >>> 2));
      putBytes(output, 0, this.output.subarray(0, this.end));
      this.output = output;
    }
    this.end = putText(this.output, this.end, text);
  }

  /** Copies the few bytes from `from` up to the current position. */
  #copyFrom(from: number): void {
    for (let at = from; at < this.#at; at += 1, this.end += 1) this.output[this.end] = this.#input[at] ?? 0;
  }
}
