/** `cjson.encode`. Fields are written in insertion order, which differs from their order in Redis. */
import { general } from '../../../common/libc/numbers.ts';
import { replaced } from './replacing.ts';
import { fail, type JsonSettings, Null, type Run, Table, typeOf, type Value } from '../values.ts';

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

/** The JavaScript stack usage of each nested table, in the units of `Run.levels`. */
const LEVELS_A_TABLE = 2;

export class JsonWriter {
  readonly #run: Run;
  readonly #settings: JsonSettings;
  readonly #parts: string[] = [];
  #depth = 0;

  constructor(run: Run, settings: JsonSettings) {
    this.#run = run;
    this.#settings = settings;
  }

  text(value: Value): string {
    this.#value(value);
    this.#run.meter.takeString(this.#parts.reduce((sum, part) => sum + part.length, 0));
    return this.#parts.join('');
  }

  #put(part: string): void {
    this.#run.meter.take(part.length + 8);
    this.#parts.push(part);
  }

  #value(value: Value): void {
    this.#run.meter.spend(1);
    if (value instanceof Table) this.#table(value);
    else if (value === undefined || value instanceof Null) this.#put('null');
    else if (typeof value === 'string') this.#string(value);
    else if (typeof value === 'number') this.#put(this.#number(value));
    else if (typeof value === 'boolean') this.#put(String(value));
    else this.#refuse(value, 'type not supported');
  }

  #refuse(value: Value, why: string): never {
    return fail(this.#run, `Cannot serialise ${typeOf(value)}: ${why}`);
  }

  #string(text: string): void {
    this.#run.meter.takeString(text.length);

    this.#put(`"${replaced(text, /["\\/\x00-\x1f\x7f]/g, escaped)}"`);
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
    const length = this.#arrayLength(table);
    if (length > 0) this.#array(table, length);
    else this.#object(table);
    this.#run.levels -= LEVELS_A_TABLE;
    this.#depth -= 1;
  }

  /** The table's length as a JSON array, if all keys are positive integers and it is not too sparse. Otherwise -1. */
  #arrayLength(table: Table): number {
    let most = 0;
    let count = 0;
    for (const [key] of table.entries(this.#run)) {
      if (typeof key !== 'number' || key < 1 || !Number.isInteger(key)) return -1;
      most = Math.max(most, key);
      count += 1;
    }
    const { sparseRatio, sparseSafe, isSparseAllowed } = this.#settings;
    if (sparseRatio === 0 || most <= count * sparseRatio || most <= sparseSafe) return most;
    return isSparseAllowed ? -1 : this.#refuse(table, 'excessively sparse array');
  }

  #array(table: Table, length: number): void {
    for (let at = 1; at <= length; at += 1) {
      this.#put(at === 1 ? '[' : ',');
      this.#value(table.get(at));
    }
    this.#put(']');
  }

  #object(table: Table): void {
    let sign = '{';
    for (const [key, value] of table.entries(this.#run)) {
      this.#put(sign);
      if (typeof key === 'string') this.#string(key);
      else if (typeof key === 'number') this.#put(`"${this.#number(key)}"`);
      else this.#refuse(key, 'table key must be a number or string');
      this.#put(':');
      this.#value(value);
      sign = ',';
    }
    this.#put(sign === '{' ? '{}' : '}');
  }
}
