/**
 * The regular expression operator `=~` of JSONPath filters. Neither compiling nor matching can be interrupted, so the
 * cost of each is estimated and limited in advance.
 */
import { stepsFor } from '../costs.ts';
import type { Meter } from '../../../../common/memory/meter.ts';
import { type Node, textOf } from '../document/node.ts';
import { limit } from '../errors.ts';
import { unquoted } from '../text/strings.ts';
import { compilePattern, type Pattern } from './re2.ts';
import { mistakesBoundaries, needsUnicode, withUnicodeClasses } from './unicode-classes.ts';

export const PATTERN_BYTES_MAX = 4_096;

/** Each unit of `compilingCostOf` takes about a microsecond, and a hundred bytes. */
const COMPILING_COST_MAX = 100_000;

/**
 * The limit for a string's length times the pattern's instructions. At worst such a match takes a few hundred
 * milliseconds.
 */
export const STEPS_MAX = 1 << 23;

const TOO_LONG = limit('the pattern of =~ has at most 4 KiB');
const TOO_COMPLEX = limit('the pattern of =~ has too many repetitions or wide ranges');
const TOO_COSTLY = limit('the string is too long for this pattern of =~');
const NO_BOUNDARIES = limit(
  'the word boundaries of =~ work only in strings whose letters and digits are ASCII',
);

/** Compiling is charged like reading this many bytes, which is enough to make the meter check the clock. */
const COMPILING_BYTES = 1 << 20;

/** The maximum number of cached patterns. Patterns may come from the document, and so differ for each child. */
const KEPT_MAX = 8;

/** The cost of a non-ASCII range in a case-insensitive pattern, which is case-folded one character at a time. */
const FOLDED_RANGE_COST = 10_000;
const UNICODE_CLASS_COST = 1_000;

/** The cost of each character by which spelled-out classes lengthen a pattern. Repetitions share a class. */
const SPELLED_OUT_COST = 4;

/**
 * Matches the text before a repetition if it clearly ends in a single item. `\E` does not count: it may end an empty
 * `\Q…\E`.
 */
const SINGLE_ITEM = /[\w\].](?<!\\E)$/;

/** Counted repetitions. The braces of a code point, as in `\x{2000}`, are none. */
const REPETITIONS = /(?<!(?<!\\)\\x)\{(\d+),?(\d*)\}/g;

/** An upper estimate of the cost of compiling. `{n}` copies a single item, or else at worst the whole pattern. */
function compilingCostOf(source: string): number {
  let items = source.length;
  let copies = 1;
  for (const { 1: least, 2: most, index } of source.matchAll(REPETITIONS)) {
    const count = Math.max(1, Number(least), Number(most));
    if (SINGLE_ITEM.test(source.slice(Math.max(0, index - 2), index))) items += count;
    else copies *= count;
  }
  const countOf = (part: RegExp): number => source.match(part)?.length ?? 0;
  const folded = /\(\?[a-zA-Z]*i/.test(source) ? countOf(/-(?:[^ -~]|\\x)/g) : 0;
  return items * Math.min(copies, 1_000) + FOLDED_RANGE_COST * folded + UNICODE_CLASS_COST * countOf(/\\p/gi);
}

/** Compiles, caches and matches the regular expressions of one command. */
export class Patterns {
  readonly #meter: Meter;
  readonly #compiled = new Map<string, Pattern | undefined>();

  constructor(meter: Meter) {
    this.#meter = meter;
  }

  /**
   * Tests `string` against the pattern `source`; both must be JSON strings. As in RedisJSON, a pattern with a syntax
   * error matches nothing.
   * @throws CommandError if compiling or matching would take too long.
   */
  matches(string: Node, source: Node): boolean {
    if (source.end - source.at > PATTERN_BYTES_MAX) throw TOO_LONG;
    const written = unquoted(textOf(source)).toString();
    const pattern = this.#patternOf(written);
    if (pattern === undefined) return false;
    const steps = (string.end - string.at) * pattern.programSize();
    if (steps > STEPS_MAX) throw TOO_COSTLY;
    this.#meter.spend(stepsFor(steps));
    const text = unquoted(textOf(string)).toString();
    if (!needsUnicode(text)) return pattern.test(text);
    if (mistakesBoundaries(written, text)) throw NO_BOUNDARIES;
    return this.#patternOf(written, true)?.test(text) === true;
  }

  #patternOf(written: string, isUnicode = false): Pattern | undefined {
    const name = `${Number(isUnicode)}${written}`;
    if (!this.#compiled.has(name)) {
      const source = isUnicode ? withUnicodeClasses(written) : written;
      if (compilingCostOf(written) + SPELLED_OUT_COST * (source.length - written.length) > COMPILING_COST_MAX)
        throw TOO_COMPLEX;
      this.#meter.spend(stepsFor(COMPILING_BYTES));
      if (this.#compiled.size === KEPT_MAX) this.#compiled.clear();
      this.#compiled.set(name, compilePattern(source));
    }
    return this.#compiled.get(name);
  }
}
