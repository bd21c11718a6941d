/** The library `cmsgpack`. */
import { RESULTS_MAX, textAt, wholeAt, wholeOr, wrong } from './arguments.ts';
import { ByteWriter } from './byte-writer.ts';
import { type LuaString, substringOf } from '../lua-string.ts';
import { newTable, tableOf } from '../allocation.ts';
import { fail, type LuaFunction, type Run, Table, type Value } from '../values.ts';

/** As in Redis, tables that are nested deeper than this are packed as nil. */
const DEPTH_MAX = 16;

/**
 * The MessagePack type bytes for a string, array or map. A length up to `fixMax` is encoded in the type byte itself. A
 * larger length follows the type byte, in one, two or four bytes.
 */
interface Heads {
  readonly fix: number;
  readonly fixMax: number;
  readonly one?: number;
  readonly two: number;
}

const TEXT: Heads = { fix: 0xa0, fixMax: 31, one: 0xd9, two: 0xda };
const ARRAY: Heads = { fix: 0x90, fixMax: 15, two: 0xdc };
const MAP: Heads = { fix: 0x80, fixMax: 15, two: 0xde };

/** Converts floating-point numbers to their bits, and back. */
const real = new DataView(new ArrayBuffer(8));

class Packer {
  readonly #run: Run;
  readonly #output: ByteWriter;

  constructor(run: Run) {
    this.#run = run;
    this.#output = new ByteWriter(run);
  }

  bytes(): LuaString {
    return this.#output.end();
  }

  add(value: Value, depth = 0): void {
    this.#run.meter.spend(1);
    if (typeof value === 'string') this.#string(value);
    else if (typeof value === 'number') this.#number(value);
    else if (typeof value === 'boolean') this.#put(value ? 0xc3 : 0xc2);
    else if (value instanceof Table && depth < DEPTH_MAX) this.#table(value, depth);
    else this.#put(0xc0);
  }

  /** Writes a type byte, and then an integer of `size` bytes, which is given as its lower and upper 32 bits. */
  #put(type: number, size = 0, low = 0, high = 0): void {
    this.#output.addByte(type);
    for (let at = size - 1; at >= 0; at -= 1) this.#output.addByte((at < 4 ? low : high) >> (8 * (at % 4)));
  }

  #head(length: number, { fix, fixMax, one, two }: Heads): void {
    if (length <= fixMax) this.#put(fix | length);
    else if (one !== undefined && length < 2 ** 8) this.#put(one, 1, length);
    else if (length < 2 ** 16) this.#put(two, 2, length);
    else this.#put(two + 1, 4, length);
  }

  #string(text: string): void {
    this.#head(text.length, TEXT);
    this.#output.add(text);
  }

  #number(value: number): void {
    if (!Number.isInteger(value) || Math.abs(value) >= 2 ** 63) return this.#real(value);
    if (value >= -32 && value < 128) return this.#put(value & 0xff);
    // A negative number needs one more bit, for its sign.
    const range = value < 0 ? -2 * value : value + 1;
    const power = Number(range > 2 ** 8) + Number(range > 2 ** 16) + Number(range > 2 ** 32);
    this.#put((value < 0 ? 0xd0 : 0xcc) + power, 1 << power, value | 0, Math.floor(value / 2 ** 32));
  }

  #real(value: number): void {
    if (Math.fround(value) === value) {
      real.setFloat32(0, value);
      this.#put(0xca, 4, real.getInt32(0));
    } else {
      real.setFloat64(0, value);
      this.#put(0xcb, 8, real.getInt32(4), real.getInt32(0));
    }
  }

  #table(table: Table, depth: number): void {
    let count = 0;
    let most = 0;
    for (let place = table.nextPlace(this.#run); place !== -1; place = table.nextPlace(this.#run, place)) {
      const key = table.keyAt(place);
      count += 1;
      most = typeof key === 'number' && key >= 1 && Number.isInteger(key) ? Math.max(most, key) : Infinity;
    }
    const isArray = most === count;
    this.#head(count, isArray ? ARRAY : MAP);
    for (let place = table.nextPlace(this.#run); place !== -1; place = table.nextPlace(this.#run, place)) {
      if (!isArray) this.add(table.keyAt(place), depth + 1);
      this.add(table.valueAt(place), depth + 1);
    }
  }
}

const LEVELS_A_TABLE = 2;

/** Reads values one after the other. */
class Unpacker {
  readonly #run: Run;
  readonly #text: LuaString;
  at: number;

  constructor(run: Run, text: LuaString, at: number) {
    this.#run = run;
    this.#text = text;
    this.at = at;
  }

  #take(size: number): number {
    const from = this.at;
    this.at += size;
    if (this.at > this.#text.length) fail(this.#run, 'Missing bytes in input.');
    return from;
  }

  #count(size: number): number {
    let count = 0;
    for (let at = this.#take(size); at < this.at; at += 1) count = count * 256 + this.#text.charCodeAt(at);
    return count;
  }

  #string(length: number): LuaString {
    const from = this.#take(length);
    return substringOf(this.#run, this.#text, from, from + length);
  }

  #table(length: number, isArray: boolean): Table {
    const table = newTable(this.#run);
    this.#run.descend(LEVELS_A_TABLE);
    for (let place = 1; place <= length; place += 1) {
      const key = isArray ? place : this.value();
      table.set(this.#run, key, this.value());
    }
    this.#run.levels -= LEVELS_A_TABLE;
    return table;
  }

  value(): Value {
    this.#run.meter.spend(1);
    const type = this.#text.charCodeAt(this.#take(1));
    if (type < 0x80) return type;
    if (type >= 0xe0) return type - 256;
    if (type < 0xa0) return this.#table(type & 15, type >= 0x90);
    if (type < 0xc0) return this.#string(type & 31);
    return type < 0xca ? this.#word(type) : this.#long(type);
  }

  #word(type: number): Value {
    if (type === 0xc2 || type === 0xc3) return type === 0xc3;
    return type === 0xc0 ? undefined : fail(this.#run, 'Bad data format in input.');
  }

  /** Reads a value whose length or number follows its type byte. */
  #long(type: number): Value {
    if (type <= 0xd3) return this.#number(type);
    if (type < 0xd9) return this.#word(type);
    if (type <= 0xdb) return this.#string(this.#count(1 << (type - 0xd9)));
    return this.#table(this.#count(type % 2 === 0 ? 2 : 4), type < 0xde);
  }

  #number(type: number): number {
    if (type <= 0xcb) return this.#real(type);
    const size = 1 << (type & 3);
    const bits = this.#count(Math.min(size, 4));
    const unusedBits = Math.max(0, 32 - 8 * size);
    const high = type < 0xd0 ? bits : (bits << unusedBits) >> unusedBits;
    return size === 8 ? high * 2 ** 32 + this.#count(4) : high;
  }

  #real(type: number): number {
    real.setUint32(0, this.#count(4));
    if (type === 0xca) return real.getFloat32(0);
    real.setUint32(4, this.#count(4));
    return real.getFloat64(0);
  }
}

const pack: LuaFunction = (run, ...values) => {
  if (values.length === 0) wrong(run, 0, 'MessagePack pack needs input.');
  const packer = new Packer(run);
  for (const value of values) packer.add(value);
  return packer.bytes();
};

/** Unpacks up to `limit` values. Returns the next offset (-1 at the end of the input), followed by the values. */
function some(run: Run, text: LuaString, limit: number, from: number): readonly Value[] {
  const { length } = text;
  if (from < 0 || limit < 0)
    fail(run, `Invalid request to unpack with offset of ${from} and limit of ${length}.`);
  if (from > length) fail(run, `Start offset ${from} greater than input length ${length}.`);
  const input = new Unpacker(run, text, from);
  const values: Value[] = [];
  while (input.at < length && values.length < limit) {
    if (values.length >= RESULTS_MAX) {
      fail(run, 'stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)');
    }
    values.push(input.value());
  }
  return [input.at === length ? -1 : input.at, ...values];
}

export const messagepack = tableOf({
  _COPYRIGHT: 'Copyright (C) 2012, Salvatore Sanfilippo',
  _DESCRIPTION: 'MessagePack C implementation for Lua',
  _NAME: 'cmsgpack',
  _VERSION: 'lua-cmsgpack 0.4.0',
  pack,
  unpack: (run, ...args) => some(run, textAt(run, args, 1), Infinity, 0).slice(1),
  unpack_limit: (run, ...args) =>
    some(run, textAt(run, args, 1), wholeAt(run, args, 2), wholeOr(run, args, 3, 0)),
  unpack_one: (run, ...args) => some(run, textAt(run, args, 1), 1, wholeOr(run, args, 2, 0)),
});
