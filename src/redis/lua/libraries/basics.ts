/** The functions of Lua's base library that Redis makes available to scripts. */
import { anyAt, STACK_MAX, tableAt, textAt, wholeAt, wholeOr, wrong } from './arguments.ts';
import { equals, index, invoke, isTrue, metaOf, numberOf, stringOf } from '../operators.ts';
import { shared, tableOf } from '../allocation.ts';
import { withStepwise } from '../compiler/code.ts';
import { invokeStepwise } from '../compiler/stepwise-calls.ts';
import type { Suspendable } from '../suspension.ts';
import {
  chargeSearch,
  errorAt,
  fail,
  failInside,
  first,
  listOf,
  LuaError,
  type LuaFunction,
  NONE,
  READ_ONLY,
  type Result,
  type Run,
  Table,
  typeOf,
  type Value,
} from '../values.ts';
import { literal, type LuaString, newString } from '../lua-string.ts';

export function tostring(run: Run, value: Value): Value {
  const handler = metaOf(value, '__tostring');
  if (handler !== undefined) return first(invoke(run, handler, value));
  if (typeof value === 'string') return value;
  if (value === undefined) return literal('nil');
  if (typeof value === 'boolean') return literal(value ? 'true' : 'false');
  return stringOf(run, value) ?? addressOf(run, value);
}

/** A made-up address for `tostring`. A real address would help attackers, and differ in each run. */
function addressOf(run: Run, value: Value): LuaString {
  const addresses = (run.addresses ??= new Map<Value, LuaString>());
  const known = addresses.get(value);
  if (known !== undefined) return known;
  run.meter.take(100);
  const address = (addresses.size + 1) * 16;
  const text = newString(run, `${typeOf(value)}: 0x${address.toString(16).padStart(12, '0')}`);
  addresses.set(value, text);
  return text;
}

const next: LuaFunction = (run, ...args) => {
  const table = tableAt(run, args, 1);
  chargeSearch(run, table, args[1]);
  const from = table.placeAfter(args[1]);
  if (from === -1) failInside(run, "invalid key to 'next'");
  return table.entryFrom(run, from);
};

const nextItem: LuaFunction = (_run, table, at) => {
  const place = (numberOf(at) ?? 0) + 1;
  const value = table instanceof Table ? table.get(place) : undefined;
  return value === undefined ? undefined : [place, value];
};

/** The cost of a caught error. It takes much longer than a call, because V8 captures a stack trace. */
const CATCH_STEPS = 200;

/** The end of a protected call: `true` and its results, or `false` and its error. */
export type Guarded = readonly [isOk: boolean, ...values: Value[]];

/** Runs `action` in protected mode, like `pcall`. An exceeded limit is not caught. */
export function guarded(run: Run, action: () => Result): Guarded {
  const { levels, caller, site } = run;
  try {
    return [true, ...listOf(action())];
  } catch (error) {
    return recovered(run, { levels, caller, site }, error);
  }
}

export function* guardedStepwise(run: Run, action: Suspendable<Result>): Suspendable<Guarded> {
  const { levels, caller, site } = run;
  try {
    return [true, ...listOf(yield* action)];
  } catch (error) {
    return recovered(run, { levels, caller, site }, error);
  }
}

function recovered(run: Run, before: Pick<Run, 'levels' | 'caller' | 'site'>, error: unknown): Guarded {
  if (!(error instanceof LuaError)) throw error;
  run.meter.spend(CATCH_STEPS);
  Object.assign(run, before);
  return [false, error.value];
}

/**
 * The values that `pcall` returns. For an error that is a table with an `err` message, such as a command's, these are
 * `false` and just the message. For any other table, they are `false`, the table and its `err` field, which is usually
 * nil.
 */
function caught(run: Run, outcome: Guarded): Guarded {
  const [isOk, value] = outcome;
  if (isOk || !(value instanceof Table)) return outcome;
  const found = index(run, value, literal('err'));
  const text = stringOf(run, found);
  return text === undefined ? [false, value, found] : [false, text];
}

/** Without arguments, Redis's `pcall` ends up calling its own boolean result. This produces the same error. */
const calleeIn = (args: readonly Value[]): Value => (args.length === 0 ? true : args[0]);

const pcall = withStepwise(
  (run, ...args) =>
    caught(
      run,
      guarded(run, () => invoke(run, calleeIn(args), ...args.slice(1))),
    ),
  function* (run, args) {
    return caught(run, yield* guardedStepwise(run, invokeStepwise(run, calleeIn(args), args.slice(1))));
  },
);

const handlerIn = (run: Run, args: readonly Value[]): Value =>
  args.length < 2 ? wrong(run, 2, 'value expected') : args[1];

const handled = (result: Result): Guarded => [false, ...listOf(result).slice(0, 1)];

const xpcall = withStepwise(
  (run, ...args) => {
    const handler = handlerIn(run, args);
    const outcome = guarded(run, () => invoke(run, args[0]));
    return outcome[0] ? outcome : handled(invoke(run, handler, outcome[1]));
  },
  function* (run, args) {
    const handler = handlerIn(run, args);
    const outcome = yield* guardedStepwise(run, invokeStepwise(run, args[0], NONE));
    return outcome[0] ? outcome : handled(yield* invokeStepwise(run, handler, [outcome[1]]));
  },
);

const error: LuaFunction = (run, ...args) => {
  const value = args[0];
  const level = wholeOr(run, args, 2, 1);
  const text = stringOf(run, value);
  if (text === undefined || level < 1) throw new LuaError(value);
  // Source positions are known only for levels 1 and 2.
  if (level > 2) throw new LuaError(text);
  throw errorAt(run, level === 1 ? run.site : run.caller, text);
};

const assert: LuaFunction = (run, ...args) => {
  if (isTrue(anyAt(run, args, 1))) return args;
  return fail(run, args[1] === undefined ? 'assertion failed!' : textAt(run, args, 2).replace(/\0[^]*/, ''));
};

const setmetatable: LuaFunction = (run, ...args) => {
  const table = tableAt(run, args, 1);
  const meta = args[1];
  if (args.length < 2 || !(meta === undefined || meta instanceof Table))
    wrong(run, 2, 'nil or table expected');
  if (table.meta?.get('__metatable') !== undefined) fail(run, 'cannot change a protected metatable');
  if (table.isReadOnly) failInside(run, READ_ONLY);
  table.setMeta(run, meta);
  return table;
};

const rawset: LuaFunction = (run, ...args) => {
  const table = tableAt(run, args, 1);
  if (args.length < 3) anyAt(run, args, args.length + 1);
  const { site } = run;
  run.site = { ...site, isInside: true };
  table.set(run, args[1], args[2]);
  run.site = site;
  return table;
};

const select: LuaFunction = (run, ...args) => {
  if (args[0] === '#') return args.length - 1;
  const at = wholeAt(run, args, 1);
  if (at === 0 || -at > args.length - 1) wrong(run, 1, 'index out of range');
  return args.slice(at);
};

const isIn = (digits: string, radix: number): boolean =>
  digits.split('').every((digit) => Number.parseInt(digit, 36) < radix);

const tonumber: LuaFunction = (run, ...args) => {
  const radix = wholeOr(run, args, 2, 10);
  if (radix === 10) return numberOf(anyAt(run, args, 1));
  const text = textAt(run, args, 1);
  if (radix < 2 || radix > 36) wrong(run, 2, 'base out of range');
  const [, sign, digits = ''] =
    /^[ \t-\r]*([-+]?)([0-9a-zA-Z]+)[ \t-\r]*(?:\0|$)/.exec(text.slice(0, 1_100)) ?? [];
  const bare = radix === 16 ? digits.replace(/^0[xX](?=.)/, '') : digits;
  if (bare === '' || !isIn(bare, radix)) return undefined;
  // Like C's `strtoul`, clamp a number that overflows to the maximum.
  const size = Math.min(Number.parseInt(bare, radix), 2 ** 64);
  return sign === '-' ? 2 ** 64 - size : size;
};

const unpack: LuaFunction = (run, ...args) => {
  const table = tableAt(run, args, 1);
  const from = wholeOr(run, args, 2, 1);
  const to = args[2] === undefined ? table.length : wholeAt(run, args, 3);
  if (from > to) return NONE;
  if (to - from + 1 + args.length > STACK_MAX) fail(run, 'too many results to unpack');
  run.meter.read(16 * (to - from));
  const values: Value[] = [];
  for (let at = 0; at <= to - from; at += 1) values.push(table.get(from + at));
  return values;
};

/** The metatable of strings, which `getmetatable("")` returns. */
export const stringMeta = (strings: Table): Table => shared(tableOf({ __index: strings }));

const collectgarbage: LuaFunction = (run, ...args) => {
  const option = args[0] === undefined ? 'collect' : textAt(run, args, 1);
  const known = ['stop', 'restart', 'collect', 'count', 'step', 'setpause', 'setstepmul'];
  if (!known.includes(option)) wrong(run, 1, `invalid option '${option}'`);
  return option === 'step' ? true : 0;
};

const ipairs: LuaFunction = (run, ...args) => [nextItem, tableAt(run, args, 1), 0];
const pairs: LuaFunction = (run, ...args) => [next, tableAt(run, args, 1), undefined];

export const basics: Readonly<Record<string, Value>> = {
  assert,
  collectgarbage,
  error,
  gcinfo: () => 0,
  ipairs,
  next,
  pairs,
  pcall,
  rawequal: (run, ...args) => {
    const a = anyAt(run, args, 1);
    const b = anyAt(run, args, 2);
    return typeof a === 'string' ? equals(run, a, b) : a === b;
  },
  rawget: (run, ...args) => {
    const table = tableAt(run, args, 1);
    const key = anyAt(run, args, 2);
    chargeSearch(run, table, key);
    return table.get(key);
  },
  rawset,
  select,
  setmetatable,
  tonumber,
  tostring: (run, ...args) => tostring(run, anyAt(run, args, 1)),
  type: (run, ...args) => literal(typeOf(anyAt(run, args, 1))),
  unpack,
  xpcall,
};
