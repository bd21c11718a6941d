/**
 * The glob patterns of Redis: `*`, `?`, `[abc]`, `[^a-z]`, and `\` before a character that is meant literally.
 *
 * If the text after a star does not match, the star takes one more character. That needs no preparation, but
 * can cost pattern × text. So a match that takes many steps is left to `compiled-glob.ts`.
 */
import { noteProgress } from '../../common/progress.ts';
import { CompiledGlob } from './compiled-glob.ts';
import { afterOne } from './glob-places.ts';

/** These take longer than compiling a short pattern does. */
const STEPS_MAX = 1_024;

const STAR = 0x2a;
const BRACKET = 0x5b;

/** Whether the whole text matches, ignoring case. For names of commands and settings. */
export function matchesGlob(pattern: string, text: string): boolean {
  return matchesExactly(pattern.toLowerCase(), text.toLowerCase());
}

/** The same for keys, where case matters. */
export function matchesExactly(pattern: string, text: string): boolean {
  return matchesInFewSteps(pattern, text) ?? new CompiledGlob(pattern).matches(text);
}

/** The same for many texts. The pattern is compiled once at most. */
export function matcherOf(pattern: string): (text: string) => boolean {
  let compiled: CompiledGlob | undefined;
  return (text) => matchesInFewSteps(pattern, text) ?? (compiled ??= new CompiledGlob(pattern)).matches(text);
}

/** Undefined if it would take more steps. */
function matchesInFewSteps(pattern: string, text: string): boolean | undefined {
  noteProgress();
  let at = 0;
  // Where the pattern goes on behind the last star (0: there was none), and where the text does.
  let behindStar = 0;
  let behindTaken = 0;
  let index = 0;
  for (let steps = 0; index < text.length; steps += 1) {
    const sign = at < pattern.length ? pattern.charCodeAt(at) : -1;
    // A class can be as long as the rest of the pattern.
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
      behindTaken += 1;
      at = behindStar;
      index = behindTaken;
    } else {
      return false;
    }
  }
  for (const from = at; pattern[at] === '*'; at += 1) if (at - from > STEPS_MAX) return undefined;
  return at >= pattern.length;
}
