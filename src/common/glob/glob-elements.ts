/** Matches the single-character elements of a glob pattern: a literal, `?`, or a class such as `[a-z]`. */
import { noteProgress } from '../progress.ts';

/** The position in the pattern after it has matched this character; undefined if it does not match. */
export function afterOne(pattern: string, at: number, character: string): number | undefined {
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

/** The position just after the class whose `[` is at `start`. */
export function endOfClass(pattern: string, start: number): number {
  let at = pattern[start + 1] === '^' ? start + 2 : start + 1;
  while (at < pattern.length && pattern[at] !== ']') at = memberAt(pattern, at).next;
  return Math.min(at + 1, pattern.length);
}

/** A class ends at its `]`, or at the end of the pattern if there is none. */
function afterClass(pattern: string, from: number, character: string): number | undefined {
  const negated = pattern[from] === '^';
  let at = negated ? from + 1 : from;
  let found = false;
  while (at < pattern.length && pattern[at] !== ']') {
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
  noteProgress();
  const here = pattern.charAt(at);
  if (here === '\\' && at + 1 < pattern.length) {
    const escaped = pattern.charAt(at + 1);
    return { low: escaped, high: escaped, next: at + 2 };
  }
  if (pattern[at + 1] !== '-' || at + 2 >= pattern.length) return { low: here, high: here, next: at + 1 };
  const there = pattern.charAt(at + 2);
  return here <= there ? { low: here, high: there, next: at + 3 } : { low: there, high: here, next: at + 3 };
}
