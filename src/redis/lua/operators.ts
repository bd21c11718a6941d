/** Lua's operators and type coercions. Errors have the same texts as in Lua, because clients see them. */
import { general, numberIn } from '../../common/libc/numbers.ts';
import { power } from '../../common/libc/power.ts';
import {
  chargeSearch,
  fail,
  first,
  type LuaFunction,
  type Result,
  type Run,
  Table,
  typeOf,
  type Value,
} from './values.ts';
import { concatenationOf, flatten, type LuaString, newString } from './lua-string.ts';

export const isTrue = (value: Value): boolean => value !== undefined && value !== false;

export function numberOf(value: Value): number | undefined {
  if (typeof value === 'number') return value;
  if (typeof value !== 'string') return undefined;
  flatten(value);
  return numberIn(value);
}

const DIGITS = 14;

/** Like `textOf`, for code that does not read the string's bytes. */
function lazyTextOf(value: Value): string | undefined {
  if (typeof value === 'string') return value;
  return typeof value === 'number' ? general(value, DIGITS) : undefined;
}

/**
 * A string, or a number as a string, for reading.
 * @throws OutOfMemory
 */
export function textOf(value: Value): string | undefined {
  if (typeof value === 'string') flatten(value);
  return lazyTextOf(value);
}

/** A built-in function may scan such a string without counting steps, so the clock is checked each time. */
const LONG_BYTES_MIN = 1 << 16;

/** Like `textOf`, for the arguments of built-in functions, which may hand the string or a piece of it to the script. */
export function stringOf(run: Run, value: Value): LuaString | undefined {
  if (typeof value === 'number') return newString(run, general(value, DIGITS));
  if (typeof value !== 'string') return undefined;
  if (value.length >= LONG_BYTES_MIN) run.meter.lookAtClock();
  flatten(value);
  return value;
}

/** Describes a value for an error message. `what` names the variable or the field that it came from. */
export const named = (value: Value, what: string | undefined): string =>
  what === undefined ? `a ${typeOf(value)} value` : `${what} (a ${typeOf(value)} value)`;

export const metaOf = (value: Value, event: string): Value =>
  value instanceof Table ? value.meta?.get(event) : undefined;

/**
 * The function to call for a value. For a table with `__call`, that is the metamethod with the table as its first
 * argument.
 */
export function callableOf(run: Run, callee: Value, what?: string): LuaFunction {
  if (typeof callee === 'function') return callee;
  const handler = metaOf(callee, '__call');
  if (typeof handler !== 'function') return fail(run, `attempt to call ${named(callee, what)}`);
  return (same, ...args) => applied(same, handler, [callee, ...args]);
}

/** This many arguments count as one level of JavaScript stack usage (`Run.levels`). */
const ARGUMENTS_A_LEVEL = 16;

/** Charges for a call with so many arguments. Returns the levels that the caller must subtract afterwards. */
export function beginApplication(run: Run, count: number): number {
  const levels = 1 + Math.floor(count / ARGUMENTS_A_LEVEL);
  // Copying the arguments takes about a step for each level that they fill.
  if (levels > 1) run.sizeMeter.spend(levels - 1);
  run.descend(levels);
  return levels;
}

/** Calls a function with any number of arguments. */
export function applied(run: Run, called: LuaFunction, args: readonly Value[]): Result {
  const levels = beginApplication(run, args.length);
  const result = called(run, ...args);
  run.levels -= levels;
  return result;
}

/** The stack usage of a built-in function that calls back into Lua, in the units of `Run.levels`. */
const LEVELS_BETWEEN = 10;

/** Like `beginApplication`, for a call by a built-in function. The caller must also restore `Run.site`. */
export function beginInvocation(run: Run, count: number): number {
  const { chunk, line } = run.site;
  run.meter.spend(1);
  // The arguments are on the stack twice.
  const levels = LEVELS_BETWEEN + Math.floor((2 * count) / ARGUMENTS_A_LEVEL);
  run.descend(levels);
  run.site = { chunk, line, name: '?', isInside: true };
  return levels;
}

/** Calls a Lua value from a built-in function. */
export function invoke(run: Run, callee: Value, ...args: readonly Value[]): Result {
  const { site } = run;
  const levels = beginInvocation(run, args.length);
  const result = callableOf(run, callee)(run, ...args);
  run.site = site;
  run.levels -= levels;
  return result;
}

/** The longest chain of `__index` or `__newindex` tables. As in Lua, a longer one is taken for a cycle. */
const REFERENCES_MAX = 100;

export function index(run: Run, object: Value, key: Value, what?: string): Value {
  let holder = object;
  for (let count = 0; count < REFERENCES_MAX; count += 1) {
    let handler: Value;
    if (holder instanceof Table) {
      chargeSearch(run, holder, key);
      const value = holder.get(key);
      if (value !== undefined || holder.meta === undefined) return value;
      handler = holder.meta.get('__index');
      if (handler === undefined) return undefined;
    } else if (typeof holder === 'string') handler = run.strings;
    else return fail(run, `attempt to index ${named(holder, count === 0 ? what : undefined)}`);
    if (typeof handler === 'function') return first(invoke(run, handler, holder, key));
    holder = handler;
  }
  return fail(run, 'loop in gettable');
}

/** A field of a table. `what` describes the table for error messages. */
export interface Field {
  readonly object: Value;
  readonly key: Value;
  readonly what: string | undefined;
}

export function setIndex(run: Run, { object, key, what }: Field, value: Value): void {
  let holder = object;
  for (let count = 0; count < REFERENCES_MAX; count += 1) {
    if (!(holder instanceof Table))
      fail(run, `attempt to index ${named(holder, count === 0 ? what : undefined)}`);
    if (holder.meta !== undefined) chargeSearch(run, holder, key);
    const handler =
      holder.meta !== undefined && holder.get(key) === undefined ? holder.meta.get('__newindex') : undefined;
    if (handler === undefined) return holder.set(run, key, value);
    if (typeof handler === 'function') return void invoke(run, handler, holder, key, value);
    holder = handler;
  }
  fail(run, 'loop in settable');
}

export type Arithmetic = '+' | '-' | '*' | '/' | '%' | '^';

const remainder = (a: number, b: number): number => a - Math.floor(a / b) * b;

export const computing: Readonly<Record<Arithmetic, (a: number, b: number) => number>> = {
  '+': (a, b) => a + b,
  '-': (a, b) => a - b,
  '*': (a, b) => a * b,
  '/': (a, b) => a / b,
  '%': remainder,
  '^': power,
};

const EVENTS = {
  '+': '__add',
  '-': '__sub',
  '*': '__mul',
  '/': '__div',
  '%': '__mod',
  '^': '__pow',
} as const;

/** The operands of a binary operator. `whats` describes them for error messages. */
export interface Pair {
  readonly left: Value;
  readonly right: Value;
  readonly whats?: readonly (string | undefined)[];
}

/** The slow path of arithmetic, for operands that are not both numbers. */
export function arithmetic(run: Run, operator: Arithmetic, { left, right, whats }: Pair): Value {
  const a = numberOf(left);
  const b = numberOf(right);
  if (a !== undefined && b !== undefined) return computing[operator](a, b);
  const handler = metaOf(left, EVENTS[operator]) ?? metaOf(right, EVENTS[operator]);
  if (handler !== undefined) return first(invoke(run, handler, left, right));
  const which = a === undefined ? 0 : 1;
  return fail(run, `attempt to perform arithmetic on ${named(which === 0 ? left : right, whats?.[which])}`);
}

export function negated(run: Run, value: Value, what?: string): Value {
  const number = numberOf(value);
  if (number !== undefined) return -number;
  const handler = metaOf(value, '__unm');
  if (handler !== undefined) return first(invoke(run, handler, value, value));
  return fail(run, `attempt to perform arithmetic on ${named(value, what)}`);
}

export function concat(run: Run, { left, right, whats }: Pair): Value {
  const a = lazyTextOf(left);
  const b = lazyTextOf(right);
  if (a !== undefined && b !== undefined) return concatenationOf(run, a, b);
  const handler = metaOf(left, '__concat') ?? metaOf(right, '__concat');
  if (handler !== undefined) return first(invoke(run, handler, left, right));
  const which = a === undefined ? 0 : 1;
  return fail(run, `attempt to concatenate ${named(which === 0 ? left : right, whats?.[which])}`);
}

export function equals(run: Run, left: Value, right: Value): boolean {
  if (typeof left === 'string' && typeof right === 'string') {
    if (left.length !== right.length) return false;
    run.meter.read(left.length);
    flatten(left);
    flatten(right);
    return left === right;
  }
  if (left === right) return true;
  if (!(left instanceof Table && right instanceof Table)) return false;
  const handler = metaOf(left, '__eq');
  if (handler === undefined || handler !== metaOf(right, '__eq')) return false;
  return isTrue(first(invoke(run, handler, left, right)));
}

export function isLess(run: Run, left: Value, right: Value): boolean {
  if (typeof left === 'number' && typeof right === 'number') return left < right;
  if (typeof left === 'string' && typeof right === 'string') {
    run.meter.read(Math.min(left.length, right.length));
    flatten(left);
    flatten(right);
    return left < right;
  }
  return ordered(run, '__lt', left, right) ?? refuseOrder(run, left, right);
}

export function isAtMost(run: Run, left: Value, right: Value): boolean {
  if (typeof left === 'number' && typeof right === 'number') return left <= right;
  if (typeof left === 'string' && typeof right === 'string') return !isLess(run, right, left);
  // Without an `__le` metamethod, `a <= b` is `not (b < a)`.
  return (
    ordered(run, '__le', left, right) ?? !(ordered(run, '__lt', right, left) ?? refuseOrder(run, left, right))
  );
}

/** Calls the comparison metamethod that both operands share. Returns undefined if they share none. */
function ordered(run: Run, event: string, left: Value, right: Value): boolean | undefined {
  const handler = metaOf(left, event);
  if (handler === undefined || handler !== metaOf(right, event)) return undefined;
  return isTrue(first(invoke(run, handler, left, right)));
}

function refuseOrder(run: Run, left: Value, right: Value): never {
  const a = typeOf(left);
  const b = typeOf(right);
  return fail(run, a === b ? `attempt to compare two ${a} values` : `attempt to compare ${a} with ${b}`);
}

export function lengthOf(run: Run, value: Value, what?: string): number {
  if (typeof value === 'string') return value.length;
  if (value instanceof Table) return value.length;
  return fail(run, `attempt to get length of ${named(value, what)}`);
}
