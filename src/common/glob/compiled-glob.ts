/**
 * A glob pattern compiled for matching long texts. Its stars split it into parts:
 *
 *     first * middle * middle * last
 *
 * A part is a sequence of *places*, each of which matches one character. The first and last parts have fixed positions,
 * and each middle part is matched at its first occurrence, so the text is read only once. A middle part that contains
 * `?` or a class is slower: each character of the text costs one step per 32 places.
 */
import { noteProgress } from '../progress.ts';
import { afterOne, endOfClass } from './glob-elements.ts';

/** Matches one character: either a literal character code, or a predicate on the code. */
type Place = number | ((code: number) => boolean);

type Part = readonly Place[];

/**
 * Finds a part's first occurrence at or after `from`. Returns the position just after it, or undefined if there is
 * none.
 */
type Search = (text: string, from: number) => number | undefined;

const WORD_BITS = 32;

export class CompiledGlob {
  readonly #first: Part;
  readonly #middle: readonly Part[];
  /** Undefined if the pattern has no star. */
  readonly #last: Part | undefined;
  /** The search functions of the middle parts, built on first use. */
  readonly #searches: Search[] = [];

  constructor(pattern: string) {
    const [first = [], ...others] = partsOf(pattern);
    this.#first = first;
    this.#last = others.pop();
    this.#middle = others;
  }

  /** The total length of the middle parts that contain `?` or a class. */
  get wildPlaces(): number {
    return this.#middle.reduce((sum, part) => (isLiteral(part) ? sum : sum + part.length), 0);
  }

  matches(text: string): boolean {
    const first = this.#first;
    const last = this.#last;
    if (last === undefined) return text.length === first.length && isAt(first, text, 0);
    const end = text.length - last.length;
    if (end < first.length || !isAt(first, text, 0) || !isAt(last, text, end)) return false;
    let at = first.length;
    for (const [index, part] of this.#middle.entries()) {
      const search = (this.#searches[index] ??= isLiteral(part) ? literalSearch(part) : wildSearch(part));
      at = search(text, at) ?? Infinity;
      if (at > end) return false;
    }
    return true;
  }
}

/** Splits a pattern at its stars. Consecutive stars count as one, so only the first and last parts can be empty. */
function partsOf(pattern: string): readonly Part[] {
  let part: Place[] = [];
  const parts = [part];
  for (let at = 0; at < pattern.length;) {
    noteProgress();
    const sign = pattern[at];
    const end = endOfPlace(pattern, at);
    if (sign === '?') part.push(isAny);
    else if (sign === '[') part.push(classAt(pattern, at));
    else if (sign !== '*') part.push(pattern.charCodeAt(end - 1));
    else if (part.length > 0 || parts.length === 1) parts.push((part = []));
    at = end;
  }
  return parts;
}

function endOfPlace(pattern: string, at: number): number {
  if (pattern[at] === '[') return endOfClass(pattern, at);
  return pattern[at] === '\\' ? Math.min(at + 2, pattern.length) : at + 1;
}

const isAny = (): boolean => true;

/** A predicate for the character class at this position. The result is cached for each character. */
function classAt(pattern: string, at: number): Place {
  let known: Map<number, boolean> | undefined;
  return (code) => {
    known ??= new Map();
    const isMember = known.get(code) ?? afterOne(pattern, at, String.fromCharCode(code)) !== undefined;
    known.set(code, isMember);
    return isMember;
  };
}

const isLiteral = (part: Part): boolean => part.every((place) => typeof place === 'number');

function fits(place: Place, code: number): boolean {
  noteProgress();
  return typeof place === 'number' ? place === code : place(code);
}

const isAt = (part: Part, text: string, at: number): boolean =>
  part.every((place, index) => fits(place, text.charCodeAt(at + index)));

/** Knuth-Morris-Pratt search, because `indexOf` can take O(part × text) time. */
function literalSearch(part: Part): Search {
  /** For each number of matched places, how many of them still match after a mismatch. */
  const fallbacks = [0, 0];
  const advanced = (matched: number, code: Place): number => {
    noteProgress();
    let kept = matched;
    while (kept > 0 && part[kept] !== code) kept = fallbacks[kept] ?? 0;
    return part[kept] === code ? kept + 1 : 0;
  };
  for (const code of part.slice(1)) fallbacks.push(advanced(fallbacks.at(-1) ?? 0, code));
  return (text, from) => {
    let matched = 0;
    for (let at = from; at < text.length; at += 1) {
      matched = advanced(matched, text.charCodeAt(at));
      if (matched === part.length) return at + 1;
    }
    return undefined;
  };
}

/** The Shift-And algorithm: a bit for each place says whether the part matches up to there. */
function wildSearch(part: Part): Search {
  const masks: Int32Array[] = [];
  const matched = wordsFor(part);
  const lastBit = 1 << ((part.length - 1) % WORD_BITS);
  return (text, from) => {
    matched.fill(0);
    for (let at = from; at < text.length; at += 1) {
      const code = text.charCodeAt(at);
      shift(matched, (masks[code] ??= maskOf(part, code)));
      if (((matched[matched.length - 1] ?? 0) & lastBit) !== 0) return at + 1;
    }
    return undefined;
  };
}

const wordsFor = (part: Part): Int32Array => new Int32Array(Math.ceil(part.length / WORD_BITS));

/** A bit mask of the places that this character matches. */
function maskOf(part: Part, code: number): Int32Array {
  const mask = wordsFor(part);
  for (const [index, place] of part.entries()) {
    const word = Math.floor(index / WORD_BITS);
    if (fits(place, code)) mask[word] = (mask[word] ?? 0) | (1 << (index % WORD_BITS));
  }
  return mask;
}

/** Advances every partial match by one place, starts a new one, and keeps only the matches that the mask allows. */
function shift(matched: Int32Array, mask: Int32Array): void {
  noteProgress();
  let carry = 1;
  for (let word = 0; word < matched.length; word += 1) {
    const bits = matched[word] ?? 0;
    matched[word] = ((bits << 1) | carry) & (mask[word] ?? 0);
    carry = bits >>> (WORD_BITS - 1);
  }
}
