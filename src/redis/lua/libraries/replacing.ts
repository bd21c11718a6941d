/** Replaces characters in texts of any length. V8 finds all matches before it replaces the first, and shows no progress meanwhile. */
import { noteProgress } from '../../../common/progress.ts';

/** Some milliseconds at worst. */
const SLICE_BYTES = 1 << 16;

/** `by` must give the same for the parts of a match as for the whole. */
export function replaced(text: string, pattern: RegExp, by: (match: string) => string): string {
  let result = '';
  for (let at = 0; at < text.length; at += SLICE_BYTES) {
    noteProgress();
    result += text.slice(at, at + SLICE_BYTES).replace(pattern, by);
  }
  return result;
}
