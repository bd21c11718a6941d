/**
 * The glob patterns of Redis: `*`, `?`, `[abc]`, `[^a-z]`, and `\` before a character that is meant literally.
 *
 * If the text after a star does not match, the star takes one more character. Only the last star is ever retried, so
 * the work is at most pattern × text, however many stars the pattern has.
 */
import { noteProgress } from '../../common/progress.ts';

const STEPS_A_NOTE = 256;

/** Whether the whole text matches, ignoring case. For names of commands and settings. */
export function matchesGlob(pattern: string, text: string): boolean {
  return matchesExactly(pattern.toLowerCase(), text.toLowerCase());
}

/** The same for keys, where case matters. */
export function matchesExactly(pattern: string, text: string): boolean {
  let at = 0;
  let star: { readonly next: number; readonly from: number } | undefined;
  let index = 0;
  for (let steps = 0; index < text.length; steps += 1) {
    noteStep(steps);
    if (pattern[at] === '*') {
      star = { next: at + 1, from: index };
      at += 1;
      continue;
    }
    const next = afterOne(pattern, at, text.charAt(index));
    if (next !== undefined) {
      at = next;
      index += 1;
    } else if (star !== undefined) {
      star = { next: star.next, from: star.from + 1 };
      at = star.next;
      index = star.from;
    } else {
      return false;
    }
  }
  for (; pattern[at] === '*'; at += 1) noteStep(at);
  return at >= pattern.length;
}

function noteStep(steps: number): void {
  if (steps % STEPS_A_NOTE === 0) noteProgress();
}

/** The position in the pattern after it has matched this character; undefined if it does not match. */
function afterOne(pattern: string, at: number, character: string): number | undefined {
  switch (pattern[at]) {
    case undefined:
      return undefined;
    case '?':
      return at + 1;
    case '[':
      return afterClass(pattern, at + 1, character);
    case '\\':
      // A backslash at the end of the pattern stands for itself.
      if (at + 1 >= pattern.length) return character === '\\' ? at + 1 : undefined;
      return pattern[at + 1] === character ? at + 2 : undefined;
    default:
      return pattern[at] === character ? at + 1 : undefined;
  }
}

/** A class ends at its `]`, or at the end of the pattern if there is none. */
function afterClass(pattern: string, from: number, character: string): number | undefined {
  const negated = pattern[from] === '^';
  let at = negated ? from + 1 : from;
  let found = false;
  while (at < pattern.length && pattern[at] !== ']') {
    noteStep(at >> 2);
    const member = memberAt(pattern, at);
    found ||= character >= member.low && character <= member.high;
    at = member.next;
  }
  return found === negated ? undefined : Math.min(at + 1, pattern.length);
}

/** Reads one character or one range of a class. The ends of a range may be in either order. */
function memberAt(
  pattern: string,
  at: number,
): { readonly low: string; readonly high: string; readonly next: number } {
  const here = pattern.charAt(at);
  if (here === '\\' && at + 1 < pattern.length) {
    const escaped = pattern.charAt(at + 1);
    return { low: escaped, high: escaped, next: at + 2 };
  }
  if (pattern[at + 1] !== '-' || at + 2 >= pattern.length) return { low: here, high: here, next: at + 1 };
  const there = pattern.charAt(at + 2);
  return here <= there ? { low: here, high: there, next: at + 3 } : { low: there, high: here, next: at + 3 };
}
