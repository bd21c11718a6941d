/** Searches a text for a part in linear time, by Knuth-Morris-Pratt. `indexOf` can take O(part × text) time. */
import { noteWork } from '../memory/drawing.ts';

/** Counts occurrences, including overlapping ones. */
export function occurrencesOf(text: string, part: string): number {
  if (part === '') return text.length + 1;
  const fallbacks = new Uint32Array(part.length + 1);
  const advanced = (matched: number, code: number): number => {
    noteWork();
    let kept = matched;
    while (kept > 0 && part.charCodeAt(kept) !== code) kept = fallbacks[kept] ?? 0;
    return part.charCodeAt(kept) === code ? kept + 1 : 0;
  };
  for (let at = 1; at < part.length; at += 1)
    fallbacks[at + 1] = advanced(fallbacks[at] ?? 0, part.charCodeAt(at));
  let count = 0;
  for (let at = 0, matched = 0; at < text.length; at += 1) {
    matched = advanced(matched, text.charCodeAt(at));
    if (matched === part.length) count += 1;
  }
  return count;
}
