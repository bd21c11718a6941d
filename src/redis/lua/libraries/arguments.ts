/** Checks the arguments of built-in functions, with Lua's error messages. Positions count from 1. */
import { numberOf, stringOf } from '../operators.ts';
import type { LuaString } from '../lua-string.ts';
import { fail, type Run, Table, typeOf, type Value } from '../values.ts';

export function wrong(run: Run, place: number, why: string): never {
  const { name, isMethod } = run.site;
  // In a method call (`object:name()`), error messages do not count the implicit `self` argument.
  const shown = isMethod === true ? place - 1 : place;
  if (isMethod === true && shown === 0) return fail(run, `calling '${name}' on bad self (${why})`);
  return fail(run, `bad argument #${shown} to '${name}' (${why})`);
}

/** Raises a type error. Like Lua, it distinguishes a nil argument from a missing one. */
function expected(run: Run, args: readonly Value[], place: number, what: string): never {
  const seen = place > args.length ? 'no value' : typeOf(args[place - 1]);
  return wrong(run, place, `${what} expected, got ${seen}`);
}

export const numberAt = (run: Run, args: readonly Value[], place: number): number =>
  numberOf(args[place - 1]) ?? expected(run, args, place, 'number');

const LONG = 2 ** 63;

/** Truncates a number like a C cast to a 64-bit integer: a value out of range becomes the lowest integer. */
export function wholeOf(value: number): number {
  return value >= -LONG && value < LONG ? Math.trunc(value) + 0 : -LONG;
}

export const wholeAt = (run: Run, args: readonly Value[], place: number): number =>
  wholeOf(numberAt(run, args, place));

export const wholeOr = (run: Run, args: readonly Value[], place: number, preset: number): number =>
  args[place - 1] === undefined ? preset : wholeAt(run, args, place);

export const textAt = (run: Run, args: readonly Value[], place: number): LuaString =>
  stringOf(run, args[place - 1]) ?? expected(run, args, place, 'string');

export function tableAt(run: Run, args: readonly Value[], place: number): Table {
  const value = args[place - 1];
  return value instanceof Table ? value : expected(run, args, place, 'table');
}

export function functionAt(run: Run, args: readonly Value[], place: number): Value {
  const value = args[place - 1];
  return typeof value === 'function' ? value : expected(run, args, place, 'function');
}

export function anyAt(run: Run, args: readonly Value[], place: number): Value {
  if (args.length < place) wrong(run, place, 'value expected');
  return args[place - 1];
}

/** The maximum number of values that a function may return at once, because each value takes stack space. */
export const RESULTS_MAX = 7_990;

/** Lua's limit for the arguments and results of a built-in function together. */
export const STACK_MAX = 8_000;
