/**
 * The key prefixes of a client in BCAST mode.
 *
 * Invariant: the prefixes are sorted, and no prefix starts with another. So a string can overlap only with its
 * neighbours in sort order. The empty prefix (BCAST without PREFIX) is exempt, and is stored separately.
 */
import { noteProgress } from '../../../common/progress.ts';
import type { Failure } from '../../../common/reply.ts';
import { echoing } from '../../resp/errors.ts';

/** Sorts texts by their bytes. */
export function inOrder(one: string, other: string): number {
  noteProgress();
  return one < other ? -1 : Number(one !== other);
}

export class Prefixes {
  #sorted: readonly string[] = [];
  #hasEmpty = false;
  bytes = 0;

  get all(): readonly string[] {
    return this.#hasEmpty ? ['', ...this.#sorted] : this.#sorted;
  }

  /** The prefixes with which the key begins. */
  matching(key: string): readonly string[] {
    const before = this.#sorted[this.#placeOf(key) - 1];
    const found = before !== undefined && key.startsWith(before) ? [before] : [];
    return this.#hasEmpty ? ['', ...found] : found;
  }

  /** Adds all the prefixes. If any overlaps with another, adds none and returns the error for the first. */
  add(given: readonly string[]): Failure | undefined {
    const failure = this.#overlapIn(given);
    if (failure !== undefined) return failure;
    this.#hasEmpty ||= given.length === 0 || given.includes('');
    this.#sorted = [...this.#sorted, ...given.filter((prefix) => prefix !== '')].sort(inOrder);
    for (const { length } of given) this.bytes += length;
    return undefined;
  }

  #overlapIn(given: readonly string[]): Failure | undefined {
    const first = firstOverlappingIn(given);
    for (const [index, prefix] of given.entries()) {
      const known = this.#overlapping(prefix);
      if (known !== undefined) return overlaps(prefix, `an existing prefix '${known}'`);
      if (index !== first) continue;
      const other = given.find((one, place) => place > index && doOverlap(prefix, one));
      return overlaps(prefix, `another provided prefix '${other ?? ''}'`);
    }
    return undefined;
  }

  /** The first prefix that overlaps with this text. */
  #overlapping(text: string): string | undefined {
    const behind = this.#sorted[this.#placeOf(text)];
    return this.matching(text)[0] ?? (behind?.startsWith(text) === true ? behind : undefined);
  }

  /** The number of prefixes that sort at or before this text. */
  #placeOf(text: string): number {
    noteProgress();
    let from = 0;
    let to = this.#sorted.length;
    while (from < to) {
      const middle = (from + to) >>> 1;
      if ((this.#sorted[middle] ?? '') <= text) from = middle + 1;
      else to = middle;
    }
    return from;
  }
}

/**
 * The index of the first prefix that overlaps with another. In sorted order, all extensions of a prefix follow it
 * directly.
 */
function firstOverlappingIn(prefixes: readonly string[]): number {
  const sorted = prefixes.map((text, index) => ({ text, index })).sort((a, b) => inOrder(a.text, b.text));
  let first = Infinity;
  let shortest: (typeof sorted)[number] | undefined;
  for (const next of sorted) {
    noteProgress();
    if (shortest === undefined || !next.text.startsWith(shortest.text)) shortest = next;
    else first = Math.min(first, shortest.index, next.index);
  }
  return first;
}

const doOverlap = (one: string, other: string): boolean => one.startsWith(other) || other.startsWith(one);

const overlaps = (prefix: string, what: string): Failure =>
  echoing(`ERR Prefix '${prefix}' overlaps with ${what}. Prefixes for a single client must not overlap.`);
