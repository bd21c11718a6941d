/** `cjson.encode`. Fields are written in insertion order, which differs from their order in Redis. */
import { general } from '../../../common/libc/numbers.ts';
import { ByteWriter } from './byte-writer.ts';
import { flatten, type LuaString } from '../lua-string.ts';
import type { JsonSettings } from '../json-settings.ts';
import { fail, Null, type Run, Table, typeOf, type Value } from '../values.ts';
import { isTrue } from '../operators.ts';

const QUOTED: Readonly<Record<string, string>> = {
  '"': '\\"',
  '\\': '\\\\',
  '/': '\\/',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
};

const escaped = (char: string): string =>
  QUOTED[char] ?? `\\u00${char.charCodeAt(0).toString(16).padStart(2, '0')}`;

const allEscaped = (text: string): string => text.replace(/["\\/\x00-\x1f\x7f]/g, escaped);

const QUOTE = 0x22;

/** A regular expression searches a longer string more quickly than a loop does. */
const LOOP_BYTES_MAX = 64;

function isShortAndPlain(text: string): boolean {
  if (text.length > LOOP_BYTES_MAX) return false;
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at);
    if (code < 0x20 || code === QUOTE || code === 0x2f || code === 0x5c || code === 0x7f) return false;
  }
  return true;
}

/** The JavaScript stack usage of each nested table, in the units of `Run.levels`. */
const LEVELS_A_TABLE = 2;

/** A table with a higher key, such as a time in milliseconds, is an object, as in Redis on x86-64. */
const INDEX_MAX = 2 ** 31 - 1;

/** If a table's metatable has this field, the table is an array: that of its items from 1 to its length. */
export const ARRAY_MARK = '__is_cjson_array';

export class JsonWriter {
  readonly #run: Run;
  readonly #settings: JsonSettings;
  readonly #output: ByteWriter;
  #depth = 0;

  constructor(run: Run, settings: JsonSettings) {
    this.#run = run;
    this.#settings = settings;
    this.#output = new ByteWriter(run);
  }

  text(value: Value): LuaString {
    this.#value(value);
    return this.#output.end();
  }

  #value(value: Value): void {
    this.#run.meter.spend(1);
    if (value instanceof Table) this.#table(value);
    else if (value === undefined || value instanceof Null) this.#output.add('null');
    else if (typeof value === 'string') this.#string(value);
    else if (typeof value === 'number') this.#output.add(this.#number(value));
    else if (typeof value === 'boolean') this.#output.add(String(value));
    else this.#refuse(value, 'type not supported');
  }

  #refuse(value: Value, why: string): never {
    return fail(this.#run, `Cannot serialise ${typeOf(value)}: ${why}`);
  }

  #string(text: string): void {
    flatten(text);
    this.#output.addByte(QUOTE);
    if (isShortAndPlain(text)) this.#output.add(text);
    else this.#output.addChanged(text, allEscaped);
    this.#output.addByte(QUOTE);
  }

  #number(value: number): string {
    const { isInvalidEncoded, digits } = this.#settings;
    if (Number.isFinite(value) || isInvalidEncoded === true) return general(value, digits);
    return isInvalidEncoded === 'null' ? 'null' : this.#refuse(value, 'must not be NaN or Inf');
  }

  #table(table: Table): void {
    this.#depth += 1;
    if (this.#depth > this.#settings.encodeDepth) {
      fail(this.#run, `Cannot serialise, excessive nesting (${this.#depth})`);
    }
    this.#run.descend(LEVELS_A_TABLE);
    const isMarked = table.meta !== undefined && isTrue(table.meta.get(ARRAY_MARK));
    const length = isMarked ? table.length : this.#arrayLength(table);
    if (length > 0 || isMarked) this.#array(table, length);
    else this.#object(table);
    this.#run.levels -= LEVELS_A_TABLE;
    this.#depth -= 1;
  }

  /** The table's length as a JSON array, if all keys are positive integers and it is not too sparse. Otherwise -1. */
  #arrayLength(table: Table): number {
    let most = 0;
    let count = 0;
    for (let place = table.nextPlace(this.#run); place !== -1; place = table.nextPlace(this.#run, place)) {
      const key = table.keyAt(place);
      if (typeof key !== 'number' || key < 1 || key > INDEX_MAX || !Number.isInteger(key)) return -1;
      most = Math.max(most, key);
      count += 1;
    }
    const { sparseRatio, sparseSafe, isSparseAllowed } = this.#settings;
    if (sparseRatio === 0 || most <= count * sparseRatio || most <= sparseSafe) return most;
    return isSparseAllowed ? -1 : this.#refuse(table, 'excessively sparse array');
  }

  #array(table: Table, length: number): void {
    for (let at = 1; at <= length; at += 1) {
      this.#output.add(at === 1 ? '[' : ',');
      this.#value(table.get(at));
    }
    this.#output.add(length === 0 ? '[]' : ']');
  }

  #object(table: Table): void {
    let sign = '{';
    for (let place = table.nextPlace(this.#run); place !== -1; place = table.nextPlace(this.#run, place)) {
      const key = table.keyAt(place);
      this.#output.add(sign);
      if (typeof key === 'string') this.#string(key);
      else if (typeof key === 'number') this.#output.add(`"${this.#number(key)}"`);
      else this.#refuse(key, 'table key must be a number or string');
      this.#output.add(':');
      this.#value(table.valueAt(place));
      sign = ',';
    }
    this.#output.add(sign === '{' ? '{}' : '}');
  }
}
