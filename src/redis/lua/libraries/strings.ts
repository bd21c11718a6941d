/** The library `string`. */
import { functionAt, numberAt, RESULTS_MAX, textAt, wholeAt, wholeOr, wrong } from './arguments.ts';
import { assign, newBox } from '../box.ts';
import { closureOf } from '../compiler/deep-calls.ts';
import { format } from './format.ts';
import { index, invoke, isTrue, stringOf, textOf } from '../operators.ts';
import { type Match, Matcher } from './patterns.ts';
import {
  EMPTY_STRING,
  type LuaString,
  newString,
  repetitionOf,
  StringBuilder,
  stringOfBytes,
  substringOf,
} from '../lua-string.ts';
import { newHolder, tableOf } from '../allocation.ts';
import { fail, first, type LuaFunction, type Run, Table, typeOf, type Value } from '../values.ts';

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

const char: LuaFunction = (run, ...codes) => {
  const chars = codes.map((_, at) => {
    const code = wholeAt(run, codes, at + 1);
    return code >= 0 && code < 256 ? String.fromCharCode(code) : wrong(run, at + 1, 'invalid value');
  });
  return newString(run, chars.join(''));
};

function valuesOf(
  run: Run,
  { start, end, captures }: Match,
  text: LuaString,
  most?: number,
): readonly Value[] {
  const values = captures(most);
  return values.length > 0 ? values : [substringOf(run, text, start, end)];
}

const SPECIAL = /[\^$*+?.([%-]/;

/** Reads the arguments of `find` and `match`: the text, the pattern, and the optional start position. */
function begun(run: Run, args: readonly Value[]): { text: LuaString; pattern: string; from: number } {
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
  return found && valuesOf(run, found, text);
};

const gmatch: LuaFunction = (run, ...args) => {
  const text = textAt(run, args, 1);
  const pattern = textAt(run, args, 2);
  const next = newBox(run, 0);
  return newHolder(
    run,
    () => [text, pattern],
    (again) => {
      const at = next.value;
      if (at > text.length) return undefined;
      const found = new Matcher(again, text, pattern, false).find(at);
      if (found === undefined) return undefined;
      assign(again, next, found.end === found.start ? found.end + 1 : found.end);
      return valuesOf(again, found, text);
    },
  );
};

/** What a lookup table or a function gives for one `gsub` match. */
function replacement(run: Run, by: Value, found: Match, text: LuaString): string {
  const value =
    by instanceof Table
      ? index(run, by, valuesOf(run, found, text, 1)[0])
      : first(invoke(run, by, ...valuesOf(run, found, text)));
  if (!isTrue(value)) return text.slice(found.start, found.end);
  return textOf(value) ?? fail(run, `invalid replacement value (a ${typeOf(value)})`);
}

/** Adds a template such as `<%1>`. `meaningOf` expands an escape. */
function addFilled(output: StringBuilder, template: string, meaningOf: (char: string) => string): void {
  let at = 0;
  for (let sign = template.indexOf('%'); sign !== -1; sign = template.indexOf('%', at)) {
    output.add(template.slice(at, sign));
    output.add(meaningOf(template[sign + 1] ?? '\0'));
    at = sign + 2;
  }
  output.add(template.slice(at));
}

/** Expands the escape `%` + `char` in a replacement string. */
function meantBy(run: Run, char: string, found: Match, text: LuaString): string {
  run.meter.spend(1);
  if (!/\d/.test(char)) return char;
  const number = Number(char);
  if (number === 0) return text.slice(found.start, found.end);
  return textOf(valuesOf(run, found, text, number)[number - 1]) ?? fail(run, 'invalid capture index');
}

function replacerAt(run: Run, args: readonly Value[]): Value {
  const by = args[2];
  if (typeof by === 'function' || by instanceof Table) return by;
  return stringOf(run, by) ?? wrong(run, 3, 'string/function/table expected');
}

const gsub: LuaFunction = (run, ...args) => {
  const text = textAt(run, args, 1);
  const pattern = textAt(run, args, 2);
  const most = wholeOr(run, args, 4, Infinity);
  const by = replacerAt(run, args);
  const matcher = new Matcher(run, text, pattern);
  const output = new StringBuilder(run);
  let at = 0;
  let count = 0;
  while (count < most && at <= text.length) {
    const found = matcher.find(at);
    if (found === undefined) break;
    count += 1;
    output.add(text.slice(at, found.start));
    if (typeof by !== 'string') output.add(replacement(run, by, found, text));
    else if (!by.includes('%')) output.add(by);
    else addFilled(output, by, (escape) => meantBy(run, escape, found, text));
    at = found.end;
    if (found.end === found.start) {
      output.add(text.charAt(at));
      at += 1;
    }
    if (pattern.startsWith('^')) break;
  }
  output.add(text.slice(at));
  return [output.end(), count];
};

/** `lower` or `upper`. Only ASCII letters change case, since other bytes may be parts of multi-byte characters. */
const recasing =
  (letters: RegExp, change: (part: string) => string): LuaFunction =>
  (run, ...args) => {
    const output = new StringBuilder(run);
    output.addChanged(textAt(run, args, 1), (slice) => slice.replace(letters, change));
    return output.end();
  };

const rep: LuaFunction = (run, ...args) =>
  repetitionOf(run, textAt(run, args, 1), Math.max(0, wholeAt(run, args, 2)));

const sub: LuaFunction = (run, ...args) => {
  const text = textAt(run, args, 1);
  numberAt(run, args, 2);
  const [start, end] = span(run, args, text.length, [1, -1]);
  return start > end ? EMPTY_STRING : substringOf(run, text, start - 1, end);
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
  return newString(run, `${DUMP_HEADER}${number} ${source.text}`);
};

const reverse: LuaFunction = (run, ...args) => {
  const text = textAt(run, args, 1);
  run.meter.take(0, text.length);
  return stringOfBytes(run, Buffer.from(text, 'latin1').reverse());
};

/** A rope's length is known without its bytes. */
const len: LuaFunction = (run, ...args) =>
  (typeof args[0] === 'string' ? args[0] : textAt(run, args, 1)).length;

export const strings = tableOf({
  byte,
  char,
  dump,
  find,
  format,
  gfind: gmatch,
  gmatch,
  gsub,
  len,
  lower: recasing(/[A-Z]+/g, (part) => part.toLowerCase()),
  match,
  rep,
  reverse,
  sub,
  upper: recasing(/[a-z]+/g, (part) => part.toUpperCase()),
});
