/**
 * The glob patterns of Redis: `*`, `?`, `[abc]`, `[^a-z]`, and `\` before a character that is meant literally.
 *
 * Matching uses backtracking, which needs no preparation but can take O(pattern × text) time. A match that takes too
 * many steps falls back to `compiled-glob.ts`.
 */
import { noteProgress } from '../progress.ts';
import { CompiledGlob } from './compiled-glob.ts';
import { afterOne } from './glob-elements.ts';

/** The step limit for uncompiled matching. Beyond it, compiling a short pattern is cheaper. */
const STEPS_MAX = 1_024;

const STAR = 0x2a;
const BRACKET = 0x5b;

/** Whether the whole text matches, ignoring case. For names of commands and settings. */
export function matchesGlob(pattern: string, text: string): boolean {
  return matchesExactly(pattern.toLowerCase(), text.toLowerCase());
}

/** Whether the whole text matches, case-sensitively. Used for keys. */
export function matchesExactly(pattern: string, text: string): boolean {
  return matchesInFewSteps(pattern, text) ?? new CompiledGlob(pattern).matches(text);
}

/** A case-sensitive matcher for many texts, which compiles the pattern at most once. */
export function matcherOf(pattern: string): (text: string) => boolean {
  let compiled: CompiledGlob | undefined;
  return (text) => matchesInFewSteps(pattern, text) ?? (compiled ??= new CompiledGlob(pattern)).matches(text);
}

/** The first position from `from` on at which the element that begins with `sign` may match, or -1. */
const nextStart = (sign: string, text: string, from: number): number =>
  sign === '?' || sign === '[' || sign === '\\' ? from : text.indexOf(sign, from);

/** Matches by backtracking. Returns undefined if that would take more than `STEPS_MAX` steps. */
function matchesInFewSteps(pattern: string, text: string): boolean | undefined {
  noteProgress();
  let at = 0;
  // The backtracking point: the pattern position after the last star (0 if there was none), and the matching text
  // position.
  let behindStar = 0;
  let behindTaken = 0;
  let index = 0;
  for (let steps = 0; index < text.length; steps += 1) {
    const sign = at < pattern.length ? pattern.charCodeAt(at) : -1;
    // Count extra steps for a class, since scanning it may cover the whole rest of the pattern.
    if (sign === BRACKET) steps += (pattern.length - at) >> 2;
    if (steps > STEPS_MAX) return undefined;
    if (sign === STAR) {
      if (at + 1 === pattern.length) return true;
      at += 1;
      behindStar = at;
      behindTaken = index;
      continue;
    }
    const next = afterOne(pattern, at, text.charAt(index));
    if (next !== undefined) {
      at = next;
      index += 1;
    } else if (behindStar > 0) {
      behindTaken = nextStart(pattern.charAt(behindStar), text, behindTaken + 1);
      if (behindTaken === -1) return false;
      at = behindStar;
      index = behindTaken;
    } else {
      return false;
    }
  }
  for (const from = at; pattern[at] === '*'; at += 1) if (at - from > STEPS_MAX) return undefined;
  return at >= pattern.length;
}
