/**
 * Parses a JSON text (RFC 8259) into its *compact* form, which is what documents store and what RedisJSON prints: no white space, one
 * way to write each string (`strings.ts`) and number (`numbers.ts`), and no name twice in an object. Members keep their order.
 *
 * The parser builds no tree, and takes time linear in the length of the text.
 */
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

import { noteWork } from '../../../../common/memory/drawing.ts';
import { Failure } from '../../../../common/reply.ts';
import { putBytes } from '../../../../common/util/short-copy.ts';
import { hashOfName, repeatedIn, withoutRepeated } from './repeated-names.ts';
import * as sign from './signs.ts';
import { JsonSyntaxError, JsonTokens } from './tokens.ts';

/**
 * The maximum nesting of arrays and objects, as in Redis 8. Counting the innermost values, a document has 128 levels.
 */
export const NESTING_MAX = 127;

/**
 * Each object with a repeated name is copied again, and such objects may be nested. The copying is limited to this
 * multiple of the text's length.
 */
const RECOPY_FACTOR = 8;
const RECOPY_BYTES_MIN = 4 << 20;

export interface Compact {
  readonly text: Buffer;
  /** The nesting depth of arrays and objects in the text; 0 for a scalar. */
  readonly nesting: number;
}

const UTF16 = new Failure('ERR the JSON text is in UTF-16: save it as UTF-8');

/** Parses a JSON text. A byte order mark, which Windows editors write, is skipped. */
export function compact(input: Buffer): Compact | Failure {
  const encoding = getBOMEncoding(input);
  if (encoding === 'utf-16le' || encoding === 'utf-16be') return UTF16;
  try {
    return new JsonParser(encoding === 'utf-8' ? input.subarray(3) : input).parse();
  } catch (error) {
    if (error instanceof JsonSyntaxError) return new Failure(error.message);
    throw error;
  }
}

class JsonParser {
  readonly #tokens: JsonTokens;
  /** A stack with the hashes of the names in all objects that are still open. */
  readonly #hashes: number[] = [];
  #nesting = 0;
  #recopyBytesLeft: number;

  constructor(input: Buffer) {
    this.#tokens = new JsonTokens(input);
    this.#recopyBytesLeft = RECOPY_BYTES_MIN + RECOPY_FACTOR * input.length;
  }

  parse(): Compact {
    const tokens = this.#tokens;
    this.#value(0);
    if (tokens.peek() !== sign.END) throw tokens.problem('trailing characters');
    return { text: tokens.output.subarray(0, tokens.end), nesting: this.#nesting };
  }

  #value(depth: number): void {
    const tokens = this.#tokens;
    const first = tokens.peek();
    if (first === sign.QUOTE) tokens.copyString();
    else if (sign.isDigit(first) || first === sign.MINUS) tokens.copyNumber();
    else if (first === sign.OPEN_OBJECT) this.#object(depth + 1);
    else if (first === sign.OPEN_ARRAY) this.#array(depth + 1);
    else if (first === sign.TRUE) tokens.copyWord('true');
    else if (first === sign.FALSE) tokens.copyWord('false');
    else if (first === sign.NULL) tokens.copyWord('null');
    else throw tokens.problem('expected value', 'a value');
  }

  #array(depth: number): void {
    if (this.#opens(sign.OPEN_ARRAY, sign.CLOSE_ARRAY, depth)) {
      do this.#value(depth);
      while (this.#goesOn(sign.CLOSE_ARRAY));
    }
    this.#tokens.copySign(sign.CLOSE_ARRAY);
  }

  #object(depth: number): void {
    const membersAt = this.#tokens.end + 1;
    const firstHash = this.#hashes.length;
    if (this.#opens(sign.OPEN_OBJECT, sign.CLOSE_OBJECT, depth)) {
      do this.#member(depth);
      while (this.#goesOn(sign.CLOSE_OBJECT));
      const suspected = repeatedIn(this.#hashes, firstHash);
      if (suspected !== undefined) this.#dropRepeated(membersAt, suspected);
      this.#hashes.length = firstHash;
    }
    this.#tokens.copySign(sign.CLOSE_OBJECT);
  }

  #member(depth: number): void {
    const tokens = this.#tokens;
    const nameAt = tokens.end;
    if (tokens.peek() !== sign.QUOTE) throw tokens.problem('key must be a string', 'an object');
    tokens.copyString();
    this.#hashes.push(hashOfName(tokens.output, nameAt, tokens.end));
    if (tokens.peek() !== sign.COLON) throw tokens.problem('expected `:`', 'an object');
    tokens.copySign(sign.COLON);
    this.#value(depth);
  }

  /** Copies the opening bracket, and returns whether the array or object is non-empty. */
  #opens(opening: number, closing: number, depth: number): boolean {
    const tokens = this.#tokens;
    if (depth > NESTING_MAX) throw tokens.problem('recursion limit exceeded');
    if (depth > this.#nesting) this.#nesting = depth;
    tokens.copySign(opening);
    return tokens.peek() !== closing;
  }

  /** Copies a comma, or returns false at the closing bracket. */
  #goesOn(closing: number): boolean {
    noteWork();
    const tokens = this.#tokens;
    const next = tokens.peek();
    if (next === closing) return false;
    if (next !== sign.COMMA) {
      const unfinished = closing === sign.CLOSE_ARRAY ? 'a list' : 'an object';
      throw tokens.problem(`expected \`,\` or \`${String.fromCharCode(closing)}\``, unfinished);
    }
    tokens.copySign(sign.COMMA);
    if (tokens.peek() === closing) throw tokens.problem('trailing comma');
    return true;
  }

  #dropRepeated(membersAt: number, suspected: ReadonlySet<number>): void {
    const tokens = this.#tokens;
    const members = tokens.output.subarray(membersAt, tokens.end);
    this.#recopyBytesLeft -= members.length;
    if (this.#recopyBytesLeft < 0) throw tokens.problem('too many nested objects repeat a key');
    tokens.end = putBytes(tokens.output, membersAt, withoutRepeated(members, suspected));
  }
}
