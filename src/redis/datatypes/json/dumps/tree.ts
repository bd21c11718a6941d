/**
 * Turns the tree in which RedisJSON 1 dumps a document into JSON text. Each JSON value is a sequence of parts
 * (integers, doubles and strings) in the RDB module format, and begins with its kind:
 *
 *     null     boolean │ "0" or "1"     integer │ n     number │ double     string │ text
 *     array │ count │ value …           object │ count │ each: member │ name │ value
 */
import type { DumpInput, Reading } from '../../../rdb/dump-input.ts';
import { readDoublePart, readIntegerPart, readStringPart } from '../../../rdb/values/module.ts';
import { NESTING_MAX } from '../text/compact.ts';
import { type Flaw, FlawError, TextBuffer } from './text-buffer.ts';
import { floatText } from './typed-arrays.ts';

const KIND = {
  null: 1n,
  string: 2n,
  number: 4n,
  integer: 8n,
  boolean: 16n,
  object: 32n,
  array: 64n,
  member: 128n,
};

/**
 * Reads the tree, and returns JSON text of at most `bytesMax` bytes. After an error (`Flaw`), the caller must still
 * skip the rest of the module value.
 */
export function* readTree(bytes: DumpInput, bytesMax: number): Reading<Buffer | Flaw> {
  const buffer = new TextBuffer(bytesMax, 'latin1');

  function* readText(): Reading<string> {
    const string = yield* readStringPart(bytes, bytesMax);
    if (typeof string === 'number') throw new FlawError('too large');
    return string.toString('latin1');
  }

  function* putName(): Reading<void> {
    if ((yield* readIntegerPart(bytes)) !== KIND.member) throw new FlawError('invalid');
    buffer.putString(yield* readText());
    buffer.put(':');
  }

  function* putContainer(isObject: boolean, depth: number): Reading<void> {
    if (depth > NESTING_MAX) throw new FlawError('too deep');
    const count = Number(yield* readIntegerPart(bytes));
    buffer.put(isObject ? '{' : '[');
    for (let index = 0; index < count; index += 1) {
      if (index > 0) buffer.put(',');
      if (isObject) yield* putName();
      yield* putValue(depth);
    }
    buffer.put(isObject ? '}' : ']');
  }

  function* putValue(depth: number): Reading<void> {
    const kind = yield* readIntegerPart(bytes);
    if (kind === KIND.null) buffer.put('null');
    else if (kind === KIND.string) buffer.putString(yield* readText());
    else if (kind === KIND.number) buffer.put(floatText(yield* readDoublePart(bytes)));
    else if (kind === KIND.integer) buffer.put(String(yield* readIntegerPart(bytes)));
    else if (kind === KIND.boolean) buffer.put(String((yield* readText()) === '1'));
    else if (kind === KIND.object || kind === KIND.array)
      yield* putContainer(kind === KIND.object, depth + 1);
    else throw new FlawError('invalid');
  }

  try {
    yield* putValue(0);
    return buffer.end();
  } catch (error) {
    if (error instanceof FlawError) return error.flaw;
    throw error;
  }
}
