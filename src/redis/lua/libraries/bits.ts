/** The `bit` library: bitwise operations on 32-bit integers. */
import { numberAt } from './arguments.ts';
import { tableOf } from '../allocation.ts';
import type { LuaFunction, Run, Value } from '../values.ts';
import { newString } from '../lua-string.ts';

/** Adding this to a double puts the low bits of its rounded integer value into the low bits of the mantissa. */
const SHIFT = 2 ** 52 + 2 ** 51;

/**
 * Converts a number to a 32-bit integer exactly as Redis's `bit` library does, even if it is fractional or too large.
 */
function wordOf(value: number): number {
  if (Number.isInteger(value) && Math.abs(value) < 2 ** 51) return (value % 2 ** 32) | 0;
  const bytes = Buffer.alloc(8);
  bytes.writeDoubleLE(value + SHIFT);
  return bytes.readInt32LE(0);
}

const wordAt = (run: Run, args: readonly Value[], place: number): number =>
  wordOf(numberAt(run, args, place));

const all =
  (compute: (a: number, b: number) => number): LuaFunction =>
  (run, ...args) => {
    let word = wordAt(run, args, 1);
    for (let place = 2; place <= args.length; place += 1) word = compute(word, wordAt(run, args, place));
    return word;
  };

const moved =
  (compute: (word: number, by: number) => number): LuaFunction =>
  (run, ...args) =>
    compute(wordAt(run, args, 1), wordAt(run, args, 2) & 31) | 0;

const one =
  (compute: (word: number) => number): LuaFunction =>
  (run, ...args) =>
    compute(wordAt(run, args, 1)) | 0;

const swapped = (word: number): number =>
  (word << 24) | ((word & 0xff00) << 8) | ((word >>> 8) & 0xff00) | (word >>> 24);

/** `bit.tohex(value, digits)`. A negative number of digits gives upper case. */
const tohex: LuaFunction = (run, ...args) => {
  const word = wordAt(run, args, 1);
  const digits = args.length < 2 ? 8 : wordAt(run, args, 2);
  const text = (word >>> 0).toString(16).padStart(8, '0');
  const shown = text.slice(8 - Math.min(8, Math.abs(digits)));
  return newString(run, digits < 0 ? shown.toUpperCase() : shown);
};

export const bits = tableOf({
  arshift: moved((word, by) => word >> by),
  band: all((a, b) => a & b),
  bnot: one((word) => ~word),
  bor: all((a, b) => a | b),
  bswap: one(swapped),
  bxor: all((a, b) => a ^ b),
  lshift: moved((word, by) => word << by),
  rol: moved((word, by) => (word << by) | (word >>> (32 - by))),
  ror: moved((word, by) => (word >>> by) | (word << (32 - by))),
  rshift: moved((word, by) => word >>> by),
  tobit: one((word) => word),
  tohex,
});
