/**
 * Builds the output of HIGHLIGHT and SUMMARIZE from the offsets of the matching words. Fragment boundaries are the same
 * as in RediSearch.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { isSeparator } from '../text/tokenizer.ts';
import { DOCS_PER_STEP, type Work } from '../work.ts';
import type { Style, Summary } from './highlight-options.ts';
import { sortedPlaces } from './sorting.ts';

/** Matches that are more than this many words apart belong to different fragments. */
const DISTANCE_MAX = 8;

/** The assumed length of a word, for converting a fragment's context from words to bytes. */
const WORD_BYTES = 6;

interface Range {
  readonly from: number;
  readonly to: number;
}

/** A word of the text that matches a term of the query. */
export interface Hit extends Range {
  /** The word's position in the text, not counting stop words. */
  readonly position: number;
  readonly term: { readonly idf: number };
}

interface Fragment extends Range {
  readonly hits: readonly Hit[];
  /** The number of non-matching words between the hits. */
  readonly otherWords: number;
  readonly score: number;
}

export function* styledText(
  text: string,
  hits: readonly Hit[],
  { tags, summary }: Style,
  memory: MemoryAccount,
): Work<string> {
  if (summary === undefined) return yield* tagged(text, { from: 0, to: text.length }, hits, tags);
  if (hits.length === 0) return tags === undefined ? beginningOf(text, summary) : text;
  const fragments = yield* bestOf(yield* fragmentsOf(hits), summary.fragmentsMax, memory);
  let result = '';
  for (const [at, fragment] of fragments.entries()) {
    const bounds = { from: fragments[at - 1]?.to ?? 0, to: fragments[at + 1]?.from ?? text.length - 1 };
    const range = contextOf(text, fragment, bounds, summary.contextWords);
    result += singleSpaced(yield* tagged(text, range, fragment.hits, tags)) + summary.separator;
    yield;
  }
  return result;
}

function* tagged(
  text: string,
  range: Range,
  hits: readonly Hit[],
  [open, close]: Style['tags'] = ['', ''],
): Work<string> {
  let result = '';
  let end = range.from;
  for (const [at, { from, to }] of hits.entries()) {
    result += text.slice(end, from) + open + text.slice(from, to) + close;
    end = to;
    if ((at + 1) % DOCS_PER_STEP === 0) yield;
  }
  return result + text.slice(end, range.to);
}

function* fragmentsOf(all: readonly Hit[]): Work<readonly Fragment[]> {
  const fragments: Fragment[] = [];
  const terms = new Set<Hit['term']>();
  let hits: Hit[] = [];
  for (const [at, hit] of all.entries()) {
    if ((at + 1) % DOCS_PER_STEP === 0) yield;
    hits.push(hit);
    terms.add(hit.term);
    if ((all[at + 1]?.position ?? Infinity) - hit.position <= DISTANCE_MAX) continue;
    const { from, position } = hits[0] ?? hit;
    const score = [...terms].reduce((sum, { idf }) => sum + idf, 0);
    fragments.push({ from, to: hit.to, hits, score, otherWords: hit.position - position + 1 - hits.length });
    hits = [];
    terms.clear();
  }
  return fragments;
}

/** The `count` highest-scoring fragments, in text order. */
function* bestOf(
  fragments: readonly Fragment[],
  count: number,
  memory: MemoryAccount,
): Work<readonly Fragment[]> {
  const scoreAt = (place: number): number => fragments[place]?.score ?? 0;
  const best = new Set(
    yield* sortedPlaces(fragments.length, count, (a, b) => scoreAt(b) - scoreAt(a), memory),
  );
  return fragments.filter((_, place) => best.has(place));
}

/**
 * Extends a fragment with its surrounding context. The outermost word on each side is dropped, since it may be
 * truncated.
 */
function contextOf(text: string, fragment: Fragment, bounds: Range, contextWords: number): Range {
  if (contextWords <= fragment.otherWords) return fragment;
  const bytes = Math.floor((contextWords - fragment.otherWords) / 2) * WORD_BYTES;
  const last = Math.max(fragment.to, Math.min(fragment.to + bytes, bounds.to));
  return {
    from: nextWord(text, Math.max(fragment.from - bytes, bounds.from), fragment.from),
    to: characterEndAt(text, nextWord(text, last, fragment.to) + 1),
  };
}

/** Moves an offset within a character of UTF-8 to that character's end. Chinese words have no separators between them. */
const characterEndAt = (text: string, at: number): number =>
  at + (/^[\x80-\xbf]*/.exec(text.slice(at, at + 3))?.[0].length ?? 0);

/** Moves towards `limit`, forward or backward, past one word and then past any separators. */
const nextWord = (text: string, from: number, limit: number): number =>
  skipped(text, skipped(text, from, limit, 'word'), limit, 'separators');

function skipped(text: string, from: number, limit: number, what: 'word' | 'separators'): number {
  let at = from;
  while (at !== limit && isSeparator(text.charCodeAt(at)) === (what === 'separators')) {
    noteWork();
    at += Math.sign(limit - from);
  }
  return at;
}

/** Summarizes a text that has no match by its beginning, cut at a word separator if there is one. */
function beginningOf(text: string, { contextWords, fragmentsMax }: Summary): string {
  const head = singleSpaced(
    text.slice(0, characterEndAt(text, (contextWords * fragmentsMax + 1) * WORD_BYTES)),
  );
  const last = skipped(head, head.length - 1, -1, 'word');
  return last < 0 ? head : head.slice(0, head[last] === ' ' ? last : last + 1);
}

/** Collapses whitespace. `\s` is avoided because it also matches 0xA0, which occurs inside UTF-8 characters. */
const singleSpaced = (text: string): string => text.replace(/[ \t-\r]{2,}|[\t-\r]/g, ' ');
