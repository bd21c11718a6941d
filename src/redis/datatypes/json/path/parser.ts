/**
 * Parses the paths of RedisJSON 2.8.
 *
 *     $.a.b   $..a   $.*   $['a',"b"]   $[0,-1]   $[1:9:2]   $[?(@.n > 1 && (@.s =~ "^a" || $.all))]
 *
 * A legacy path lacks the `$`, and perhaps the first dot. Spaces may stand between any two parts.
 */
import { noteWork } from '../../../../common/memory/drawing.ts';
import { fault } from '../../../../common/fault.ts';
import { OR_LESS, scaledToMemory } from '../../../../common/memory/limits.ts';
import { Failure } from '../../../../common/reply.ts';
import { nodeOf } from '../document/node.ts';
import { compactNumber } from '../text/numbers.ts';
import { quoted } from '../text/strings.ts';
import { NOT_UTF8 } from '../text/tokens.ts';
import { type Filter, OPERATORS, type Path, type PathSegment, type Term } from './path.ts';

export const PATH_BYTES_MAX = 1 << 20;
const FILTER_NESTING_MAX = 64;

const tooLong = fault('LIMIT', `a JSON path has at most 1 MiB ${OR_LESS}`);
const notUtf8 = new Failure(NOT_UTF8);

const NAME = /[\w\-`~+#%$^/:\u0080-\uffff]+/y;
const INTEGER = /-?(?:0|[1-9]\d*)/y;
const STRIDE = /[1-9]\d*/y;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const WORD = /true|false|null/y;

const ROOT: Path = { isLegacy: false, steps: [] };
export const LEGACY_ROOT: Path = { isLegacy: true, steps: [] };

const DOLLAR = 0x24;
const DOT = 0x2e;
const BRACKET = 0x5b;

export const isLegacy = (path: Buffer): boolean =>
  path[0] !== DOLLAR || !(path.length === 1 || path[1] === DOT || path[1] === BRACKET);

export function parsePath(bytes: Buffer): Path | Failure {
  if (bytes.length === 1 && bytes[0] === DOLLAR) return ROOT;
  if (bytes.length === 1 && bytes[0] === DOT) return LEGACY_ROOT;
  if (bytes.length > scaledToMemory(PATH_BYTES_MAX)) return tooLong;
  const text = bytes.toString();
  if (text.includes('\ufffd') && !Buffer.from(text).equals(bytes)) return notUtf8;
  const prefix = isLegacy(bytes) ? (bytes[0] === DOT ? '$' : '$.') : '';
  try {
    return { isLegacy: prefix !== '', steps: new PathParser(prefix + text).parse() };
  } catch (error) {
    if (error instanceof PathSyntaxError) return new Failure(error.message);
    throw error;
  }
}

class PathSyntaxError extends Error {
  override readonly name = 'PathSyntaxError';
}

class PathParser {
  readonly #text: string;
  #at = 1;
  #nesting = 0;

  /** The text begins with `$`. */
  constructor(text: string) {
    this.#text = text;
  }

  parse(): readonly PathSegment[] {
    const steps = this.#steps();
    if (this.#peek() !== undefined) throw this.#expected("'.', '..', '[' or the end of the path");
    return steps;
  }

  #steps(): readonly PathSegment[] {
    const steps: PathSegment[] = [];
    // The first name needs no dot, as in `@price`.
    const first = this.#peek() === '.' ? undefined : this.#shorthand();
    if (first !== undefined) steps.push(first);
    for (let next = this.#peek(); next === '.' || next === '['; next = this.#peek()) {
      noteWork();
      if (this.#take('..')) steps.push({ kind: 'descendants' });
      else this.#take('.');
      steps.push(this.#shorthand() ?? this.#bracket());
    }
    return steps;
  }

  #shorthand(): PathSegment | undefined {
    if (this.#take('*')) return { kind: 'wildcard' };
    const name = this.#match(NAME);
    return name === undefined ? undefined : { kind: 'names', names: [Buffer.from(`"${name}"`)] };
  }

  #bracket(): PathSegment {
    if (!this.#take('[')) throw this.#expected("a name, '*' or '['");
    const step = this.#selector();
    if (!this.#take(']')) throw this.#expected("']'");
    return step;
  }

  #selector(): PathSegment {
    if (this.#take('*')) return { kind: 'wildcard' };
    if (this.#take('?')) return { kind: 'filter', filter: this.#filter() };
    if (this.#isAtString()) return { kind: 'names', names: this.#several(',', () => this.#string()) };
    const start = this.#match(INTEGER);
    if (this.#take(':')) return this.#slice(Number(start ?? 0));
    if (start === undefined) throw this.#expected("an index, a slice, a quoted name, '*' or a filter");
    const others = this.#take(',') ? this.#several(',', () => this.#index()) : [];
    return { kind: 'indices', indices: [Number(start), ...others] };
  }

  #index(): number {
    const index = this.#match(INTEGER);
    if (index === undefined) throw this.#expected('an index');
    return Number(index);
  }

  #slice(start: number): PathSegment {
    const end = Number(this.#match(INTEGER) ?? Infinity);
    const stride = Number((this.#take(':') ? this.#match(STRIDE) : undefined) ?? 1);
    return { kind: 'slice', start, end, stride };
  }

  #filter(): Filter {
    if (this.#nesting === FILTER_NESTING_MAX)
      throw this.#expected(`at most ${FILTER_NESTING_MAX} nested filters and parentheses`);
    this.#nesting += 1;
    const all = (): Filter => ({ kind: 'all', filters: this.#several('&&', () => this.#condition()) });
    const filters = this.#several('||', all);
    this.#nesting -= 1;
    return { kind: 'any', filters };
  }

  #condition(): Filter {
    if (this.#take('(')) {
      const filter = this.#filter();
      if (!this.#take(')')) throw this.#expected("')'");
      return filter;
    }
    const left = this.#term();
    const operator = OPERATORS.find((one) => this.#take(one));
    if (operator === undefined) return { kind: 'exists', term: left };
    return { kind: 'comparison', left, operator, right: this.#term() };
  }

  #term(): Term {
    if (this.#take('@')) return { kind: 'current', steps: this.#steps() };
    if (this.#take('$')) return { kind: 'root', steps: this.#steps() };
    if (this.#isAtString()) return { kind: 'constant', node: nodeOf(this.#string()) };
    const number = this.#match(NUMBER);
    const text = number === undefined ? this.#match(WORD) : compactNumber(number);
    if (text === undefined) throw this.#expected("'@', '$', a string, a number, true, false or null");
    return { kind: 'constant', node: nodeOf(Buffer.from(text)) };
  }

  #isAtString(): boolean {
    const next = this.#peek();
    return next === '"' || next === "'";
  }

  /** Parses a quoted string into its compact form. A backslash escapes only itself, and the enclosing quote. */
  #string(): Buffer {
    if (!this.#isAtString()) throw this.#expected('a quoted name');
    const text = this.#text;
    const quote = text[this.#at];
    const from = (this.#at += 1);
    for (; text[this.#at] !== quote; this.#at += 1) {
      if (this.#at >= text.length) throw this.#expected('the closing quote');
      if (text[this.#at] !== '\\') continue;
      const escaped = text[(this.#at += 1)];
      if (escaped !== '\\' && escaped !== quote)
        throw this.#expected('a backslash or a quote after a backslash');
    }
    this.#at += 1;
    return quoted(text.slice(from, this.#at - 1).replace(/\\(.)/g, '$1'));
  }

  #several<Item>(separator: string, item: () => Item): readonly Item[] {
    const items = [item()];
    while (this.#take(separator)) {
      noteWork();
      items.push(item());
    }
    return items;
  }

  /** Skips spaces, and returns the next character. */
  #peek(): string | undefined {
    while (this.#text[this.#at] === ' ') this.#at += 1;
    return this.#text[this.#at];
  }

  #take(sign: string): boolean {
    const isNext = this.#peek() === sign[0] && this.#text.startsWith(sign, this.#at);
    if (isNext) this.#at += sign.length;
    return isNext;
  }

  #match(pattern: RegExp): string | undefined {
    this.#peek();
    const from = (pattern.lastIndex = this.#at);
    if (!pattern.test(this.#text)) return undefined;
    this.#at = pattern.lastIndex;
    return this.#text.slice(from, this.#at);
  }

  #expected(what: string): PathSyntaxError {
    return new PathSyntaxError(
      `Error occurred at position ${this.#at}, expected one of the following: ${what}`,
    );
  }
}
