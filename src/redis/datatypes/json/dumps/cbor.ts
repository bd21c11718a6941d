/**
 * Turns the CBOR (RFC 8949) in which Redis 8.8 dumps a document into JSON text. It builds no tree.
 *
 * The browser build for the dashboard's laboratory replaces this file with `build/cbor.ts`.
 */
import { type Token, Tokenizer, Type } from 'cborg';

import { NESTING_MAX } from '../text/compact.ts';
import { type Flaw, FlawError, TextBuffer } from './text-buffer.ts';
import { floatText, NUMBER_TYPES } from './typed-arrays.ts';

const OPTIONS = { allowBigInt: true, allowIndefinite: false, allowUndefined: false, rejectInvalidUtf8: true };

/** The prefix of the CBOR library's error messages about invalid input. */
const DECODE_ERROR = 'CBOR decode error';

/** The token types whose values are printed just as JavaScript prints them. */
const PLAIN: ReadonlySet<Type> = new Set([Type.uint, Type.negint, Type.true, Type.false, Type.null]);

/** `bytesMax` limits the length of the resulting text. */
export function textOfCbor(cbor: Buffer, bytesMax: number): Buffer | Flaw {
  try {
    return new Printer(cbor, bytesMax).print();
  } catch (error) {
    if (error instanceof FlawError) return error.flaw;
    if (error instanceof Error && error.message.startsWith(DECODE_ERROR)) return 'invalid';
    throw error;
  }
}

class Printer {
  readonly #tokens: Tokenizer;
  readonly #buffer: TextBuffer;

  constructor(cbor: Buffer, bytesMax: number) {
    this.#tokens = new Tokenizer(cbor, OPTIONS);
    this.#buffer = new TextBuffer(bytesMax, 'utf8');
  }

  print(): Buffer {
    this.#value(0);
    if (!this.#tokens.done()) throw new FlawError('invalid');
    return this.#buffer.end();
  }

  #value(depth: number): void {
    const token = this.#tokens.next();
    const { type } = token;
    if (PLAIN.has(type)) this.#buffer.put(String(token.value));
    else if (type === Type.float) this.#buffer.put(floatText(Number(token.value)));
    else if (type === Type.string) this.#buffer.putString(String(token.value));
    else if (depth === NESTING_MAX) throw new FlawError('too deep');
    else if (type === Type.array) this.#list('[]', Number(token.value), () => this.#value(depth + 1));
    else if (type === Type.map) this.#list('{}', Number(token.value), () => this.#member(depth + 1));
    else if (type === Type.tag) this.#typedArray(token);
    else throw new FlawError('invalid');
  }

  /**
   * Prints an array or an object. Each element takes at least one byte, so even with a wrong count the loop ends with
   * the input.
   */
  #list(brackets: '[]' | '{}', count: number, putElement: (index: number) => void): void {
    this.#buffer.put(brackets.charAt(0));
    for (let index = 0; index < count; index += 1) {
      if (index > 0) this.#buffer.put(',');
      putElement(index);
    }
    this.#buffer.put(brackets.charAt(1));
  }

  #member(depth: number): void {
    const name = this.#tokens.next();
    if (name.type !== Type.string) throw new FlawError('invalid');
    this.#buffer.putString(String(name.value));
    this.#buffer.put(':');
    this.#value(depth);
  }

  #typedArray(tag: Token): void {
    const type = NUMBER_TYPES.get(tag.value);
    const content: unknown = this.#tokens.next().value;
    if (type === undefined || !(content instanceof Uint8Array) || content.length % type.bytes > 0)
      throw new FlawError('invalid');
    const bytes = Buffer.from(content.buffer, content.byteOffset, content.length);
    this.#list('[]', bytes.length / type.bytes, (index) =>
      this.#buffer.put(type.textAt(bytes, index * type.bytes)),
    );
  }
}
