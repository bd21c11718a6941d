/**
 * The string functions of expressions. As in RediSearch, lengths and offsets are in bytes, and case conversion affects
 * only ASCII letters.
 */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { occurrencesOf } from '../../../../common/util/occurrences.ts';
import { type Pacer, OPERATION_BYTES } from '../pacer.ts';
import { EvaluationError } from '../evaluation-error.ts';
import { NULL, textOf, type Value } from '../value.ts';
import { type Builtin, checkCount, integerAt, onlyArgument, stringAt } from './arguments.ts';

/** RediSearch's `split` drops any parts beyond this number. */
const PARTS_MAX = 1024;

/** From this length on, a V8 string slice keeps the whole string alive. Shorter slices are copied. */
const SHARED_LENGTH_MIN = 13;

export const STRING_FUNCTIONS: Readonly<Record<string, Builtin>> = {
  lower: (args) => ifString(onlyArgument('lower', args), asciiLowerCaseOf),
  upper: (args) => ifString(onlyArgument('upper', args), asciiUpperCaseOf),
  to_str: (args) => textOf(onlyArgument('to_str', args)),
  strlen: (args) => {
    checkCount('strlen', args, 1);
    return stringAt('strlen', args, 0).length;
  },
  startswith: (args) => {
    checkCount('startswith', args, 2);
    return Number(stringAt('startswith', args, 0).startsWith(stringAt('startswith', args, 1)));
  },
  contains: (args, pacer) => {
    checkCount('contains', args, 2);
    return chargedOccurrencesOf(stringAt('contains', args, 0), stringAt('contains', args, 1), pacer);
  },
  substr,
  format,
  split,
};

const ifString = (value: Value, change: (text: string) => string): Value =>
  typeof value === 'string' ? change(value) : NULL;

const isAscii = (text: string): boolean => !/[\x80-\xff]/.test(text);

export const asciiLowerCaseOf = (text: string): string =>
  isAscii(text) ? text.toLowerCase() : withOtherCase(text, 'A');

const asciiUpperCaseOf = (text: string): string =>
  isAscii(text) ? text.toUpperCase() : withOtherCase(text, 'a');

function withOtherCase(text: string, firstLetter: 'a' | 'A'): string {
  const first = firstLetter.charCodeAt(0);
  const bytes = Buffer.from(text, 'latin1');
  for (let at = 0; at < text.length; at += 1) {
    noteWork();
    const code = text.charCodeAt(at);
    if (code >= first && code < first + 26) bytes[at] = code ^ 32;
  }
  return bytes.toString('latin1');
}

/** Returns a copy of a substring, so that it does not keep the whole text in memory. */
function partOf(text: string, from: number, to: number): string {
  const part = text.slice(from, to);
  return part.length < SHARED_LENGTH_MIN ? part : Buffer.from(part, 'latin1').toString('latin1');
}

function chargedOccurrencesOf(text: string, part: string, pacer: Pacer): number {
  pacer.spend(part.length * Uint32Array.BYTES_PER_ELEMENT);
  return occurrencesOf(text, part);
}

/** A negative offset or length counts from the end. An offset before the start gives the empty string. */
function substr(args: readonly Value[]): string {
  checkCount('substr', args, 3);
  const offset = integerAt('substr', args, 1);
  const length = integerAt('substr', args, 2);
  const [text] = args;
  if (typeof text !== 'string') throw new EvaluationError('Invalid type for substr. Expected string');
  const from = offset < 0 ? text.length + offset : offset;
  return from < 0 ? '' : partOf(text, from, length < 0 ? length : from + length);
}

function format(args: readonly Value[], pacer: Pacer): string {
  if (args.length === 0) throw new EvaluationError('Need at least one argument for format');
  const template = stringAt('format', args, 0);
  const parts: string[] = [];
  let from = 0;
  let used = 0;
  for (let at = template.indexOf('%'); at >= 0; at = template.indexOf('%', from)) {
    pacer.spend(OPERATION_BYTES);
    const specifier = template[at + 1];
    if (specifier !== '%') used += 1;
    parts.push(template.slice(from, at), specifier === '%' ? '%' : formatted(specifier, args[used]));
    from = at + 2;
  }
  parts.push(template.slice(from));
  return parts.join('');
}

function formatted(specifier: string | undefined, value: Value | undefined): string {
  if (specifier === undefined) throw new EvaluationError('Bad format string!');
  if (value === undefined) throw new EvaluationError('Not enough arguments for format');
  if (specifier !== 's') throw new EvaluationError('Unknown format specifier passed');
  return value === NULL ? '(null)' : textOf(value);
}

function split(args: readonly Value[], pacer: Pacer): Value {
  if (args.length < 1 || args.length > 3) throw new EvaluationError('Invalid number of arguments for split');
  const [text = '', separators = ',', padding = ' '] = args.map((_, at) => stringAt('split', args, at));
  pacer.spend((separators.length + padding.length) * OPERATION_BYTES);
  const parts = partsOf(text, new Set(separators), new Set(padding));
  pacer.spend(parts.length * OPERATION_BYTES);
  return parts;
}

/** Splits the text at the separators, trims padding from each part, and drops empty parts. */
function partsOf(text: string, separators: ReadonlySet<string>, padding: ReadonlySet<string>): string[] {
  const parts: string[] = [];
  let from: number | undefined;
  let to = 0;
  for (let at = 0; at <= text.length && parts.length < PARTS_MAX; at += 1) {
    noteWork();
    if (at === text.length || separators.has(text.charAt(at))) {
      if (from !== undefined) parts.push(partOf(text, from, to));
      from = undefined;
    } else if (!padding.has(text.charAt(at))) {
      from ??= at;
      to = at + 1;
    }
  }
  return parts;
}
