/** The arguments of our functions, with Lua's errors about wrong ones. Places count from 1. */
import { numberOf, textOf } from '../operators.ts';
import { fail, type Run, Table, typeOf, type Value } from '../values.ts';

export function wrong(run: Run, place: number, why: string): never {
  const { name, isMethod } = run.site;
  // The script does not see that the object before the colon is an argument.
  const shown = isMethod === true ? place - 1 : place;
  if (isMethod === true && shown === 0) return fail(run, `calling '${name}' on bad self (${why})`);
  return fail(run, `bad argument #${shown} to '${name}' (${why})`);
}

/** Lua tells apart whether nil was given or nothing. */
function expected(run: Run, args: readonly Value[], place: number, what: string): never {
  const seen = place > args.length ? 'no value' : typeOf(args[place - 1]);
  return wrong(run, place, `${what} expected, got ${seen}`);
}

export const numberAt = (run: Run, args: readonly Value[], place: number): number =>
  numberOf(args[place - 1]) ?? expected(run, args, place, 'number');

const LONG = 2 ** 63;

/** A number without what follows the point, as C cuts it off: what does not fit becomes the lowest one. */
export function wholeOf(value: number): number {
  return value >= -LONG && value < LONG ? Math.trunc(value) + 0 : -LONG;
}

export const wholeAt = (run: Run, args: readonly Value[], place: number): number =>
  wholeOf(numberAt(run, args, place));

export const wholeOr = (run: Run, args: readonly Value[], place: number, preset: number): number =>
  args[place - 1] === undefined ? preset : wholeAt(run, args, place);

export const textAt = (run: Run, args: readonly Value[], place: number): string =>
  textOf(args[place - 1]) ?? expected(run, args, place, 'string');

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

/** Values that a function may give back at once. Each takes some of the stack. */
export const RESULTS_MAX = 7_990;

/** In Lua all arguments and results of a function have so many places. */
export const STACK_MAX = 8_000;
