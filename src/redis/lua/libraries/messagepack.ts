/** The library `cmsgpack`. */
import { RESULTS_MAX, textAt, wholeAt, wholeOr, wrong } from './arguments.ts';
import { fail, type LuaFunction, newTable, type Run, Table, tableOf, type Value } from '../values.ts';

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

/** A type byte, followed by `value` in `size` bytes. */
function numbered(head: number, size: 1 | 2 | 4, value: number): Buffer {
  const bytes = Buffer.alloc(1 + size);
  bytes[0] = head;
  bytes.writeUIntBE(value, 1, size);
  return bytes;
}

function headOf(length: number, { fix, fixMax, one, two }: Heads): Buffer {
  if (length <= fixMax) return Buffer.of(fix | length);
  if (one !== undefined && length < 2 ** 8) return numbered(one, 1, length);
  return length < 2 ** 16 ? numbered(two, 2, length) : numbered(two + 1, 4, length);
}

function packedNumber(value: number): Buffer {
  if (!Number.isInteger(value) || Math.abs(value) >= 2 ** 63) return packedReal(value);
  if (value >= -32 && value < 128) return Buffer.of(value & 0xff);
  for (const [power, size] of ([1, 2, 4] as const).entries()) {
    const range = 2 ** (8 * size);
    if (value >= 0 && value < range) return numbered(0xcc + power, size, value);
    if (value < 0 && value >= -range / 2) return numbered(0xd0 + power, size, value + range);
  }
  const bytes = Buffer.alloc(9);
  bytes[0] = value >= 0 ? 0xcf : 0xd3;
  bytes.writeBigUInt64BE(BigInt.asUintN(64, BigInt(value)), 1);
  return bytes;
}

function packedReal(value: number): Buffer {
  const isShort = Math.fround(value) === value;
  const bytes = Buffer.alloc(isShort ? 5 : 9);
  bytes[0] = isShort ? 0xca : 0xcb;
  if (isShort) bytes.writeFloatBE(value, 1);
  else bytes.writeDoubleBE(value, 1);
  return bytes;
}

class Packer {
  readonly #run: Run;
  readonly #parts: Buffer[] = [];

  constructor(run: Run) {
    this.#run = run;
  }

  bytes(): string {
    this.#run.meter.takeString(this.#parts.reduce((sum, part) => sum + part.length, 0));
    return Buffer.concat(this.#parts).toString('latin1');
  }

  #put(part: Buffer): void {
    // A buffer takes much more memory than its few bytes.
    this.#run.meter.take(64 + part.length);
    this.#parts.push(part);
  }

  add(value: Value, depth = 0): void {
    this.#run.meter.spend(1);
    if (typeof value === 'string') {
      this.#put(headOf(value.length, TEXT));
      this.#put(Buffer.from(value, 'latin1'));
    } else if (typeof value === 'number') this.#put(packedNumber(value));
    else if (typeof value === 'boolean') this.#put(Buffer.of(value ? 0xc3 : 0xc2));
    else if (value instanceof Table && depth < DEPTH_MAX) this.#table(value, depth);
    else this.#put(Buffer.of(0xc0));
  }

  #table(table: Table, depth: number): void {
    let count = 0;
    let most = 0;
    for (const [key] of table.entries(this.#run)) {
      count += 1;
      most = typeof key === 'number' && key >= 1 && Number.isInteger(key) ? Math.max(most, key) : Infinity;
    }
    const isArray = most === count;
    this.#put(headOf(count, isArray ? ARRAY : MAP));
    for (const [key, value] of table.entries(this.#run)) {
      if (!isArray) this.add(key, depth + 1);
      this.add(value, depth + 1);
    }
  }
}

const LEVELS_A_TABLE = 2;

/** Reads values one after the other. */
class Unpacker {
  readonly #run: Run;
  readonly #text: string;
  readonly #bytes: Buffer;
  at: number;

  constructor(run: Run, text: string, at: number) {
    run.meter.take(text.length);
    this.#run = run;
    this.#text = text;
    this.#bytes = Buffer.from(text, 'latin1');
    this.at = at;
  }

  #take(size: number): number {
    const from = this.at;
    this.at += size;
    if (this.at > this.#bytes.length) fail(this.#run, 'Missing bytes in input.');
    return from;
  }

  #count(size: number): number {
    return this.#bytes.readUIntBE(this.#take(size), size);
  }

  #string(length: number): string {
    const from = this.#take(length);
    return this.#text.slice(from, from + length);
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
    const type = this.#bytes[this.#take(1)] ?? 0;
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
    if (type <= 0xdb) return this.#string(this.#count(2 ** (type - 0xd9)));
    return this.#table(this.#count(type % 2 === 0 ? 2 : 4), type < 0xde);
  }

  #number(type: number): number {
    const bytes = this.#bytes;
    if (type === 0xca) return bytes.readFloatBE(this.#take(4));
    if (type === 0xcb) return bytes.readDoubleBE(this.#take(8));
    if (type === 0xcf) return Number(bytes.readBigUInt64BE(this.#take(8)));
    if (type === 0xd3) return Number(bytes.readBigInt64BE(this.#take(8)));
    if (type < 0xcf) return this.#count(2 ** (type - 0xcc));
    const size = 2 ** (type - 0xd0);
    return bytes.readIntBE(this.#take(size), size);
  }
}

const pack: LuaFunction = (run, ...values) => {
  if (values.length === 0) wrong(run, 0, 'MessagePack pack needs input.');
  const packer = new Packer(run);
  for (const value of values) packer.add(value);
  return packer.bytes();
};

/** Unpacks up to `limit` values. Returns the next offset (-1 at the end of the input), followed by the values. */
function some(run: Run, text: string, limit: number, from: number): readonly Value[] {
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
