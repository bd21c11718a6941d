/**
 * Finds the objects in a stream of JSON: the elements of arrays, and objects outside of any array. It only follows
 * quotes and brackets, and yields each object's own bytes, which still have the digits of its numbers and the fields
 * that it repeats. `JSON.parse` checks them later.
 *
 * Invariants
 *   1. At most one object is kept, of up to `LINE_BYTES_MAX`.
 *   2. A stream that ends inside an array or an object is an error.
 */
import { LINE_BYTES_MAX } from './lines.ts';

/** Where a record begins. Both numbers count from 1. `record` is absent in a file that has one on each line. */
export interface FilePlace {
  readonly line: number;
  readonly record?: number | undefined;
}

export interface RecordText extends FilePlace {
  readonly bytes: Buffer;
}

/** The message continues a sentence that begins with the place. */
export class BrokenJson extends Error {
  override readonly name = 'BrokenJson';
  readonly place: FilePlace;

  constructor(place: FilePlace, message: string) {
    super(message);
    this.place = place;
  }
}

const [QUOTE, BACKSLASH, LF, CR] = Buffer.from('"\\\n\r');
const [OPEN_OBJECT, CLOSE_OBJECT, OPEN_ARRAY, CLOSE_ARRAY] = Buffer.from('{}[]');

/** What has come last outside of objects. */
type Stage = 'outside' | 'bracket' | 'element' | 'comma';

/** The stage that each sign leads to. A comma may follow the last element, as in arrays that are written line by line. */
const NEXT: Readonly<Record<Stage, Readonly<Record<string, Stage>>>> = {
  outside: { '[': 'bracket', '{': 'outside' },
  bracket: { '{': 'element', ']': 'outside' },
  element: { ',': 'comma', ']': 'outside' },
  comma: { '{': 'element', ']': 'outside' },
};

/** Blanks, and the bytes of a byte order mark, which occurs mid-file if several files were concatenated. */
const SKIPPED = Buffer.from(' \t\r\n\ufeff');

export class JsonSplitter {
  #stage: Stage = 'outside';
  #line = 1;
  #previous: number | undefined;
  /** Where the last object has begun. */
  #place = { line: 1, record: 0 };
  /** The number of brackets that are open in the current object; 0 between objects. */
  #depth = 0;
  #isInString = false;
  #isEscaped = false;
  /** What earlier chunks had of the current object. */
  readonly #pieces: Buffer[] = [];
  #bytes = 0;

  /** Yields the objects that end in this chunk. @throws {BrokenJson} */
  *split(chunk: Buffer): Generator<RecordText> {
    for (let at = 0; at < chunk.length;) {
      const start = this.#depth === 0 ? this.#startIn(chunk, at) : at;
      at = this.#endIn(chunk, start);
      if (at > start) this.#keep(chunk.subarray(start, at));
      if (at > start && this.#depth === 0) yield { bytes: this.#take(), ...this.#place };
    }
  }

  /** @throws {BrokenJson} */
  end(): void {
    if (this.#depth > 0)
      throw new BrokenJson(this.#place, 'does not end: the file is cut short, or a bracket is missing');
    if (this.#stage !== 'outside')
      throw new BrokenJson({ line: this.#line }, 'ends the file, but the array lacks its "]"');
  }

  /** The index at which the next object begins, or the chunk's length. */
  #startIn(chunk: Buffer, from: number): number {
    for (let at = from; at < chunk.length; at += 1) {
      const byte = chunk[at] ?? 0;
      this.#countLine(byte);
      if (SKIPPED.includes(byte)) continue;
      this.#stage = NEXT[this.#stage][String.fromCharCode(byte)] ?? this.#fail(byte);
      if (byte !== OPEN_OBJECT) continue;
      this.#place = { line: this.#line, record: this.#place.record + 1 };
      return at;
    }
    return chunk.length;
  }

  /** The index after the end of the current object, or the chunk's length. */
  #endIn(chunk: Buffer, from: number): number {
    for (let at = from; at < chunk.length; at += 1) {
      const byte = chunk[at] ?? 0;
      this.#countLine(byte);
      if (this.#isInString) this.#onStringByte(byte);
      else if (byte === QUOTE) this.#isInString = true;
      else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) this.#depth += 1;
      else if (byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) this.#depth -= 1;
      if (this.#depth === 0) return at + 1;
    }
    return chunk.length;
  }

  #onStringByte(byte: number): void {
    if (byte === LF || byte === CR)
      throw new BrokenJson(this.#place, 'has a string that does not end on its line');
    this.#isInString = this.#isEscaped || byte !== QUOTE;
    this.#isEscaped = !this.#isEscaped && byte === BACKSLASH;
  }

  #countLine(byte: number): void {
    if (byte === CR || (byte === LF && this.#previous !== CR)) this.#line += 1;
    this.#previous = byte;
  }

  #keep(piece: Buffer): void {
    this.#pieces.push(piece);
    this.#bytes += piece.length;
    if (this.#bytes > LINE_BYTES_MAX)
      throw new BrokenJson(this.#place, `is longer than ${LINE_BYTES_MAX} bytes, or lacks a bracket`);
  }

  #take(): Buffer {
    this.#bytes = 0;
    return Buffer.concat(this.#pieces.splice(0));
  }

  #fail(byte: number): never {
    const place = { line: this.#line, record: this.#place.record + 1 };
    if (byte === 0) throw new BrokenJson(place, 'has zero bytes, as in UTF-16: save the file as UTF-8');
    const why = this.#stage === 'element' ? 'has no comma before it' : 'is not a JSON object';
    throw new BrokenJson(place, why);
  }
}
