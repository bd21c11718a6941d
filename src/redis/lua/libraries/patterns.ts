/**
 * Lua's pattern matching: finds where a match begins and ends, and what it captures.
 *
 * Each attempt is charged to the script's meter, because a pattern such as `a*a*a*b` can backtrack almost endlessly.
 * The recursion depth has a separate limit.
 */
import { noteProgress } from '../../../common/progress.ts';
import { fail, type Run, type Value } from '../values.ts';
import { type LuaString, substringOf } from '../lua-string.ts';

export interface Match {
  readonly start: number;
  readonly end: number;
  /** Returns the captures, or only the first `most`. Raises an error if one of them is unfinished. */
  readonly captures: (most?: number) => readonly Value[];
}

interface Capture {
  readonly start: number;
  /** The length, or `OPEN` or `POSITION`. */
  length: number;
}

const OPEN = -1;
const POSITION = -2;
const CAPTURES_MAX = 32;

/** The maximum recursion depth. No hand-written pattern has this many repetitions. */
const DEPTH_MAX = 200;
const LEVELS_A_MATCH = 4;

const isLetter = (code: number): boolean => (code >= 65 && code <= 90) || (code >= 97 && code <= 122);
const isDigit = (code: number): boolean => code >= 48 && code <= 57;

const CLASSES: Readonly<Record<string, (code: number) => boolean>> = {
  a: isLetter,
  c: (code) => code < 32 || code === 127,
  d: isDigit,
  l: (code) => code >= 97 && code <= 122,
  p: (code) => code > 32 && code < 127 && !isLetter(code) && !isDigit(code),
  s: (code) => code === 32 || (code >= 9 && code <= 13),
  u: (code) => code >= 65 && code <= 90,
  w: (code) => isLetter(code) || isDigit(code),
  x: (code) => isDigit(code) || (code >= 65 && code <= 70) || (code >= 97 && code <= 102),
  z: (code) => code === 0,
};

/** Whether a byte is in a character class such as `%d`. An upper-case letter means the complement of the class. */
function isOfClass(letter: string, code: number): boolean {
  const small = letter.toLowerCase();
  const test = CLASSES[small];
  return test === undefined ? letter.charCodeAt(0) === code : test(code) === (letter === small);
}

export class Matcher {
  readonly #run: Run;
  readonly #text: LuaString;
  readonly #pattern: string;
  readonly #isAnchored: boolean;
  #captures: Capture[] = [];
  #depth = 0;

  constructor(run: Run, text: LuaString, pattern: string, mayBeAnchored = true) {
    this.#run = run;
    this.#text = text;
    this.#pattern = pattern;
    this.#isAnchored = mayBeAnchored && pattern.startsWith('^');
  }

  /** The first match that begins at or after offset `from`. */
  find(from: number): Match | undefined {
    const last = this.#isAnchored ? from : this.#text.length;
    for (let start = from; start <= last; start += 1) {
      this.#captures = [];
      this.#depth = 0;
      const end = this.#match(start, this.#isAnchored ? 1 : 0);
      const found = this.#captures;
      if (end !== -1)
        return {
          start,
          end,
          captures: (most) => found.slice(0, most).map((capture) => this.#captured(capture)),
        };
    }
    return undefined;
  }

  #captured({ start, length }: Capture): Value {
    if (length === OPEN) fail(this.#run, 'unfinished capture');
    return length === POSITION ? start + 1 : substringOf(this.#run, this.#text, start, start + length);
  }

  /** Matches the pattern from offset `part` against the text from offset `at`. Returns the end of the match, or -1. */
  #match(at: number, part: number): number {
    this.#run.meter.spend(1);
    this.#depth += 1;
    this.#run.descend(LEVELS_A_MATCH);
    if (this.#depth > DEPTH_MAX) fail(this.#run, 'pattern too complex');
    const end = this.#matchParts(at, part);
    this.#run.levels -= LEVELS_A_MATCH;
    this.#depth -= 1;
    return end;
  }

  #matchParts(from: number, first: number): number {
    const pattern = this.#pattern;
    let at = from;
    let part = first;
    while (part < pattern.length) {
      noteProgress();
      const char = pattern[part];
      if (char === '(' || char === ')') return this.#capture(at, part, char);
      if (char === '$' && part + 1 === pattern.length) return at === this.#text.length ? at : -1;
      const special = this.#special(at, part);
      if (special !== undefined) {
        [at, part] = special;
        if (at === -1) return -1;
        continue;
      }
      const end = this.#itemEnd(part);
      if ('?*+-'.includes(pattern[end] ?? ' ')) return this.#repeated(at, part, end);
      if (!this.#fits(at, part, end)) return -1;
      at = at + 1;
      part = end;
    }
    return at;
  }

  #repeated(at: number, part: number, end: number): number {
    const sign = this.#pattern[end];
    if (sign === '*') return this.#most(at, part, end, 0);
    if (sign === '+') return this.#most(at, part, end, 1);
    if (sign === '-') return this.#fewest(at, part, end);
    const taken = this.#fits(at, part, end) ? this.#match(at + 1, end + 1) : -1;
    return taken === -1 ? this.#match(at, end + 1) : taken;
  }

  #most(at: number, part: number, end: number, least: number): number {
    let count = 0;
    while (this.#fits(at + count, part, end)) count += 1;
    for (; count >= least; count -= 1) {
      const rest = this.#match(at + count, end + 1);
      if (rest !== -1) return rest;
    }
    return -1;
  }

  #fewest(from: number, part: number, end: number): number {
    for (let at = from; ; at += 1) {
      const rest = this.#match(at, end + 1);
      if (rest !== -1) return rest;
      if (!this.#fits(at, part, end)) return -1;
    }
  }

  /**
   * Matches `%b()`, `%f[set]` or `%1`. Returns the next offsets in the text and the pattern, or undefined for any other
   * item.
   */
  #special(at: number, part: number): readonly [number, number] | undefined {
    if (this.#pattern[part] !== '%') return undefined;
    const char = this.#pattern[part + 1] ?? '';
    if (char === 'b') return [this.#balanced(at, part + 2), part + 4];
    if (char === 'f') return this.#frontier(at, part + 2);
    return isDigit(char.charCodeAt(0)) ? [this.#again(at, Number(char)), part + 2] : undefined;
  }

  #balanced(at: number, part: number): number {
    const open = this.#pattern[part];
    const close = this.#pattern[part + 1];
    if (open === undefined || close === undefined) fail(this.#run, 'unbalanced pattern');
    if (this.#text[at] !== open) return -1;
    let level = 1;
    for (let place = at + 1; place < this.#text.length; place += 1) {
      this.#run.meter.spend(0.1);
      const char = this.#text[place];
      if (char === close) level -= 1;
      else if (char === open) level += 1;
      if (level === 0) return place + 1;
    }
    return -1;
  }

  #frontier(at: number, part: number): readonly [number, number] {
    if (this.#pattern[part] !== '[') fail(this.#run, "missing '[' after '%f' in pattern");
    const end = this.#itemEnd(part);
    const before = at === 0 ? 0 : this.#text.charCodeAt(at - 1);
    const after = at < this.#text.length ? this.#text.charCodeAt(at) : 0;
    const isThere = !this.#isInSet(part, end - 1, before) && this.#isInSet(part, end - 1, after);
    return [isThere ? at : -1, end];
  }

  #again(at: number, number: number): number {
    const capture = this.#captures[number - 1];
    if (capture === undefined || capture.length === OPEN) return fail(this.#run, 'invalid capture index');
    const { length } = capture;
    if (length === POSITION) return -1;
    this.#run.meter.read(length);
    return this.#text.startsWith(this.#text.slice(capture.start, capture.start + length), at)
      ? at + length
      : -1;
  }

  #capture(at: number, part: number, sign: string): number {
    if (sign === ')') return this.#closeCapture(at, part);
    const isPosition = this.#pattern[part + 1] === ')';
    if (this.#captures.length >= CAPTURES_MAX) fail(this.#run, 'too many captures');
    this.#captures.push({ start: at, length: isPosition ? POSITION : OPEN });
    const end = this.#match(at, part + (isPosition ? 2 : 1));
    if (end === -1) this.#captures.pop();
    return end;
  }

  #closeCapture(at: number, part: number): number {
    const open = this.#captures.findLast(({ length }) => length === OPEN);
    if (open === undefined) return fail(this.#run, 'invalid pattern capture');
    open.length = at - open.start;
    const end = this.#match(at, part + 1);
    if (end === -1) open.length = OPEN;
    return end;
  }

  /** The end of the pattern item at `part`, not including its quantifier. */
  #itemEnd(part: number): number {
    const pattern = this.#pattern;
    if (pattern[part] === '%') {
      if (part + 1 >= pattern.length) fail(this.#run, "malformed pattern (ends with '%')");
      return part + 2;
    }
    if (pattern[part] !== '[') return part + 1;
    let at = part + (pattern[part + 1] === '^' ? 2 : 1);
    do {
      if (at >= pattern.length) fail(this.#run, "malformed pattern (missing ']')");
      at += pattern[at] === '%' ? 2 : 1;
      this.#run.meter.spend(0.1);
    } while (pattern[at] !== ']');
    return at + 1;
  }

  #fits(at: number, part: number, end: number): boolean {
    this.#run.meter.spend(0.2);
    if (at >= this.#text.length) return false;
    const code = this.#text.charCodeAt(at);
    const char = this.#pattern[part];
    if (char === '.') return true;
    if (char === '%') return isOfClass(this.#pattern[part + 1] ?? '', code);
    return char === '[' ? this.#isInSet(part, end - 1, code) : this.#pattern.charCodeAt(part) === code;
  }

  #isInSet(from: number, to: number, code: number): boolean {
    const pattern = this.#pattern;
    const isOpposite = pattern[from + 1] === '^';
    this.#run.meter.spend((to - from) / 16);
    for (let at = from + (isOpposite ? 2 : 1); at < to; at += 1) {
      if (pattern[at] === '%') {
        at += 1;
        if (isOfClass(pattern[at] ?? '', code)) return !isOpposite;
      } else if (pattern[at + 1] === '-' && at + 2 < to) {
        if (pattern.charCodeAt(at) <= code && code <= pattern.charCodeAt(at + 2)) return !isOpposite;
        at += 2;
      } else if (pattern.charCodeAt(at) === code) return !isOpposite;
    }
    return isOpposite;
  }
}
