/**
 * Turns the CBOR (RFC 8949) in which Redis 8.8 dumps a document into JSON text. It builds no tree.
 *
 * The laboratory's page gets `build/cbor.ts` instead.
 */
import { type Token, Tokenizer, Type } from 'cborg';

import { noteProgress } from '../../../../common/progress.ts';
import { joined } from '../../../../common/util/slices.ts';
import { NESTING_MAX } from '../text/compact.ts';
import { floatText, NUMBER_TYPES } from './typed-arrays.ts';

/** Why there is no text. */
export type CborFlaw = 'invalid' | 'too deep' | 'too large';

const OPTIONS = { allowBigInt: true, allowIndefinite: false, allowUndefined: false, rejectInvalidUtf8: true };

/** How the library's messages about its input begin. */
const DECODE_ERROR = 'CBOR decode error';

/** So many characters are escaped at once, and gathered before they become bytes. */
const RUN_LENGTH = 1 << 16;

/** Their values are printed as JavaScript prints them. */
const PLAIN: ReadonlySet<Type> = new Set([Type.uint, Type.negint, Type.true, Type.false, Type.null]);

class Stop extends Error {
  override readonly name = 'Stop';
  readonly flaw: CborFlaw;

  constructor(flaw: CborFlaw) {
    super(flaw);
    this.flaw = flaw;
  }
}

/** `bytesMax`: of the text. */
export function textOfCbor(cbor: Buffer, bytesMax: number): Buffer | CborFlaw {
  try {
    return new Printer(cbor, bytesMax).print();
  } catch (error) {
    if (error instanceof Stop) return error.flaw;
    if (error instanceof Error && error.message.startsWith(DECODE_ERROR)) return 'invalid';
    throw error;
  }
}

class Printer {
  readonly #tokens: Tokenizer;
  readonly #runs: Buffer[] = [];
  #run = '';
  #bytesLeft: number;

  constructor(cbor: Buffer, bytesMax: number) {
    this.#tokens = new Tokenizer(cbor, OPTIONS);
    this.#bytesLeft = bytesMax;
  }

  print(): Buffer {
    this.#value(0);
    if (!this.#tokens.done()) throw new Stop('invalid');
    this.#endRun();
    return joined(this.#runs);
  }

  #value(depth: number): void {
    const token = this.#tokens.next();
    const { type } = token;
    if (PLAIN.has(type)) this.#put(String(token.value));
    else if (type === Type.float) this.#put(floatText(Number(token.value)));
    else if (type === Type.string) this.#string(token);
    else if (depth === NESTING_MAX) throw new Stop('too deep');
    else if (type === Type.array) this.#list('[]', Number(token.value), () => this.#value(depth + 1));
    else if (type === Type.map) this.#list('{}', Number(token.value), () => this.#member(depth + 1));
    else if (type === Type.tag) this.#typedArray(token);
    else throw new Stop('invalid');
  }

  /** Each element takes at least a byte, so a wrong count ends with the input. */
  #list(brackets: '[]' | '{}', count: number, putElement: (index: number) => void): void {
    this.#put(brackets.charAt(0));
    for (let index = 0; index < count; index += 1) {
      if (index > 0) this.#put(',');
      putElement(index);
    }
    this.#put(brackets.charAt(1));
  }

  #member(depth: number): void {
    const name = this.#tokens.next();
    if (name.type !== Type.string) throw new Stop('invalid');
    this.#string(name);
    this.#put(':');
    this.#value(depth);
  }

  #string(token: Token): void {
    const string = String(token.value);
    this.#put('"');
    for (let from = 0; from < string.length;) {
      const last = from + RUN_LENGTH - 1;
      // A surrogate pair stays together.
      const to = last + ((string.codePointAt(last) ?? 0) > 0xff_ff ? 2 : 1);
      this.#put(JSON.stringify(string.slice(from, to)).slice(1, -1));
      from = to;
    }
    this.#put('"');
  }

  #typedArray(tag: Token): void {
    const type = NUMBER_TYPES.get(tag.value);
    const content: unknown = this.#tokens.next().value;
    if (type === undefined || !(content instanceof Uint8Array) || content.length % type.bytes > 0)
      throw new Stop('invalid');
    const bytes = Buffer.from(content.buffer, content.byteOffset, content.length);
    this.#list('[]', bytes.length / type.bytes, (index) => this.#put(type.textAt(bytes, index * type.bytes)));
  }

  #put(text: string): void {
    this.#run += text;
    if (this.#run.length >= RUN_LENGTH) this.#endRun();
  }

  #endRun(): void {
    noteProgress();
    const bytes = Buffer.from(this.#run);
    this.#bytesLeft -= bytes.length;
    if (this.#bytesLeft < 0) throw new Stop('too large');
    this.#runs.push(bytes);
    this.#run = '';
  }
}
