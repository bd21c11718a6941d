/** The library `string`. */
import { functionAt, numberAt, RESULTS_MAX, textAt, wholeAt, wholeOr, wrong } from './arguments.ts';
import { assign, newBox } from '../box.ts';
import { closureOf } from '../compiler/deep-calls.ts';
import { format } from './format.ts';
import { index, invoke, isTrue, lazyTextOf, textOf } from '../operators.ts';
import { type Match, Matcher } from './patterns.ts';
import { replaced } from './replacing.ts';
import {
  fail,
  first,
  type LuaFunction,
  type Result,
  type Run,
  Table,
  tableOf,
  typeOf,
  type Value,
} from '../values.ts';

/** Resolves a 1-based string position. A negative position counts from the end. */
const placeOf = (place: number, length: number): number =>
  place < 0 ? Math.max(length + place + 1, 0) : place;

/** The first and the last position, from arguments 2 and 3. The last may be before the first. */
function span(
  run: Run,
  args: readonly Value[],
  length: number,
  [from, to]: readonly [number, number],
): readonly [number, number] {
  const start = Math.max(placeOf(wholeOr(run, args, 2, from), length), 1);
  return [start, Math.min(placeOf(wholeOr(run, args, 3, to), length), length)];
}

const byte: LuaFunction = (run, ...args) => {
  const text = textAt(run, args, 1);
  const from = placeOf(wholeOr(run, args, 2, 1), text.length);
  const [start, end] = span(run, args, text.length, [1, from]);
  if (end - start >= RESULTS_MAX) fail(run, 'string slice too long');
  const length = Math.max(0, end - start + 1);
  run.meter.spend(length / 4);
  return Array.from({ length }, (_, at) => text.charCodeAt(start - 1 + at));
};

const char: LuaFunction = (run, ...codes) =>
  codes
    .map((_, at) => {
      const code = wholeAt(run, codes, at + 1);
      return code >= 0 && code < 256 ? String.fromCharCode(code) : wrong(run, at + 1, 'invalid value');
    })
    .join('');

function valuesOf({ start, end, captures }: Match, text: string, most?: number): readonly Value[] {
  const values = captures(most);
  return values.length > 0 ? values : [text.slice(start, end)];
}

const SPECIAL = /[\^$*+?.([%-]/;

/** Reads the arguments of `find` and `match`: the text, the pattern, and the optional start position. */
function begun(run: Run, args: readonly Value[]): { text: string; pattern: string; from: number } {
  const text = textAt(run, args, 1);
  const pattern = textAt(run, args, 2);
  const from = Math.max(placeOf(wholeOr(run, args, 3, 1), text.length) - 1, 0);
  return { text, pattern, from: Math.min(from, text.length) };
}

const find: LuaFunction = (run, ...args) => {
  const { text, pattern, from } = begun(run, args);
  if (isTrue(args[3]) || !SPECIAL.test(pattern)) {
    const start = plainly(run, text, pattern, from);
    return start === -1 ? undefined : [start + 1, start + pattern.length];
  }
  const found = new Matcher(run, text, pattern).find(from);
  return found && [found.start + 1, found.end, ...found.captures()];
};

/**
 * The most bytes that one `indexOf` may compare, which takes half a millisecond. At worst, V8 compares the whole search
 * string at every position.
 */
const COMPARED_AT_ONCE = 1 << 20;

function plainly(run: Run, text: string, wanted: string, from: number): number {
  const places = Math.max(1, Math.floor(COMPARED_AT_ONCE / (wanted.length + 1)));
  for (let start = from; start <= text.length; start += places) {
    run.meter.read(Math.min(places, text.length - start) * (wanted.length + 1));
    const found = text.slice(start, start + places + wanted.length - 1).indexOf(wanted);
    if (found !== -1) return start + found;
  }
  return -1;
}

const match: LuaFunction = (run, ...args) => {
  const { text, pattern, from } = begun(run, args);
  const found = new Matcher(run, text, pattern).find(from);
  return found && valuesOf(found, text);
};

const gmatch: LuaFunction = (run, ...args) => {
  const text = textAt(run, args, 1);
  const pattern = textAt(run, args, 2);
  const next = newBox(run, 0);
  return (again) => {
    const at = next.value;
    if (at > text.length) return undefined;
    const found = new Matcher(again, text, pattern, false).find(at);
    if (found === undefined) return undefined;
    assign(again, next, found.end === found.start ? found.end + 1 : found.end);
    return valuesOf(found, text);
  };
};

/** The replacement for one `gsub` match. `by` is a template string such as `%1`, a lookup table, or a function. */
function replacement(run: Run, by: Value, found: Match, text: string): string {
  const whole = text.slice(found.start, found.end);
  if (typeof by === 'string') return by.includes('%') ? filled(run, by, found, text) : by;
  const value =
    by instanceof Table
      ? index(run, by, valuesOf(found, text, 1)[0])
      : first(invoke(run, by, ...valuesOf(found, text)));
  if (!isTrue(value)) return whole;
  return textOf(value) ?? fail(run, `invalid replacement value (a ${typeOf(value)})`);
}

function filled(run: Run, by: string, found: Match, text: string): string {
  const parts: string[] = [];
  let at = 0;
  for (let sign = by.indexOf('%'); sign !== -1; sign = by.indexOf('%', at)) {
    const value = meantBy(run, by[sign + 1] ?? '\0', found, text);
    run.meter.spend(1);
    run.meter.take(value.length);
    parts.push(by.slice(at, sign), value);
    at = sign + 2;
  }
  return parts.join('') + by.slice(at);
}

/** Expands the escape `%` + `char` in a replacement string. */
function meantBy(run: Run, char: string, found: Match, text: string): string {
  if (!/\d/.test(char)) return char;
  const number = Number(char);
  if (number === 0) return text.slice(found.start, found.end);
  return textOf(valuesOf(found, text, number)[number - 1]) ?? fail(run, 'invalid capture index');
}

function replacerAt(run: Run, args: readonly Value[]): Value {
  const by = args[2];
  if (typeof by === 'function' || by instanceof Table) return by;
  return textOf(by) ?? wrong(run, 3, 'string/function/table expected');
}

const gsub: LuaFunction = (run, ...args) => {
  const text = textAt(run, args, 1);
  const pattern = textAt(run, args, 2);
  const most = wholeOr(run, args, 4, Infinity);
  const by = replacerAt(run, args);
  const matcher = new Matcher(run, text, pattern);
  const parts: string[] = [];
  let at = 0;
  let count = 0;
  while (count < most && at <= text.length) {
    const found = matcher.find(at);
    if (found === undefined) break;
    count += 1;
    const part = replacement(run, by, found, text);
    run.meter.takeString(32 + part.length + found.start - at);
    parts.push(text.slice(at, found.start), part);
    at = found.end;
    if (found.end === found.start) {
      parts.push(text.charAt(at));
      at += 1;
    }
    if (pattern.startsWith('^')) break;
  }
  run.meter.takeString(parts.reduce((sum, part) => sum + part.length, text.length));
  return [parts.join('') + text.slice(at), count];
};

/** Wraps a function that makes a new string of the same length, and charges the meter for it. */
const remade =
  (make: (text: string) => string): LuaFunction =>
  (run, ...args) => {
    const text = textAt(run, args, 1);
    run.meter.takeString(text.length * 2);
    return make(text);
  };

const rep: LuaFunction = (run, ...args) => {
  const text = textAt(run, args, 1);
  const times = Math.max(0, wholeAt(run, args, 2));
  run.meter.takeString(text.length * times);
  return text.repeat(text === '' ? 0 : times);
};

const sub: LuaFunction = (run, ...args) => {
  const text = textAt(run, args, 1);
  numberAt(run, args, 2);
  const [start, end] = span(run, args, text.length, [1, -1]);
  return start > end ? '' : text.slice(start - 1, end);
};

/** The header of Lua 5.1 bytecode on a 64-bit little-endian platform. */
const DUMP_HEADER = '\x1bLuaQ\x00\x01\x04\x08\x04\x08\x00';

/**
 * `string.dump`. There is no bytecode, so a dump holds the function's index and its script's text. As in Valkey, no
 * dump can be loaded.
 */
const dump: LuaFunction = (run, ...args) => {
  const closure = closureOf(functionAt(run, args, 1)) ?? fail(run, 'unable to dump given function');
  const { index: number, source } = closure.body;
  const { text } = source;
  run.meter.takeString(text.length);
  return `${DUMP_HEADER}${number} ${text}`;
};

const reversed = (text: string): string => Buffer.from(text, 'latin1').reverse().toString('latin1');

export const strings = tableOf({
  byte,
  char,
  dump,
  find,
  format,
  gfind: gmatch,
  gmatch,
  gsub,
  len: (run: Run, ...args: readonly Value[]): Result => (lazyTextOf(args[0]) ?? textAt(run, args, 1)).length,
  // Only ASCII letters change case, since other bytes may be parts of multi-byte characters.
  lower: remade((text) => replaced(text, /[A-Z]+/g, (part) => part.toLowerCase())),
  match,
  rep,
  reverse: remade(reversed),
  sub,
  upper: remade((text) => replaced(text, /[a-z]+/g, (part) => part.toUpperCase())),
});
