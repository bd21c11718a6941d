/**
 * Replaces characters in texts of any length, slice by slice. V8 finds all matches before it replaces the first, so a
 * single call could not report progress.
 */
import { noteWork } from '../../../common/memory/drawing.ts';

/** A slice of this size takes a few milliseconds at worst. */
const SLICE_BYTES = 1 << 16;

/** A match may be split between slices, so `by` must give the same result for its parts as for the whole. */
export function replaced(text: string, pattern: RegExp, by: (match: string) => string): string {
  let result = '';
  for (let at = 0; at < text.length; at += SLICE_BYTES) {
    noteWork();
    result += text.slice(at, at + SLICE_BYTES).replace(pattern, by);
  }
  return result;
}
