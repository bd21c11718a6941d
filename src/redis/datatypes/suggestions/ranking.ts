/** Chooses the best completions of a prefix, by the scores of RediSearch. Every row that matches is read. */
import { noteWork } from '../../../common/memory/drawing.ts';
import type { SortedRows } from '../sorted-rows.ts';
import { charactersAt, foldedOf, scoreAt } from './layout.ts';
import { fuzzyRangesWith, rangeWith } from './prefix-ranges.ts';

export interface Completion {
  readonly prefix: Buffer;
  readonly isFuzzy: boolean;
  readonly count: number;
}

export interface Ranked {
  /** The position of the suggestion's row. */
  readonly place: number;
  readonly score: number;
}

/** The score that replaces that of a suggestion which is the folded prefix itself. */
const WHOLE_MATCH_SCORE = 2 ** 31;

/** The factor for a suggestion that matches only after an edit of the prefix. */
const EDIT_FACTOR = Math.exp(-2);

/** Returns the best suggestion first. Equal scores come in the order of the rows. */
export function bestIn(rows: SortedRows, { prefix, isFuzzy, count }: Completion): readonly Ranked[] {
  const folded = foldedOf(prefix);
  const exact = rangeWith(rows, folded);
  const wholeMatch = Buffer.from(`${folded}\0`);
  const wholePlace = rows.has(wholeMatch) ? exact.from : -1;
  const best = new BestScores(count);
  for (const range of isFuzzy ? fuzzyRangesWith(rows, folded) : [exact])
    rows.pages.visit(range, (page, from, to, before) => {
      noteWork();
      for (let at = from; at < to; at += 1) {
        const place = before + at;
        const stored = place === wholePlace ? WHOLE_MATCH_SCORE : scoreAt(page.bytes, page.valueStartAt(at));
        const weight = place >= exact.from && place < exact.to ? stored : Math.fround(stored * EDIT_FACTOR);
        // RediSearch compares the characters of the suggestion with the bytes of the prefix.
        const rest = Math.abs(charactersAt(page.bytes, page.textStartAt(at)) - prefix.length);
        best.offer(place, Math.fround(weight / Math.sqrt(1 + rest)));
      }
      return true;
    });
  return best.sorted();
}

/** Keeps the highest scores. They are cut back whenever they have doubled, which costs as little as a heap. */
class BestScores {
  readonly #count: number;
  readonly #kept: Ranked[] = [];
  /** A later score must be above this to be among the best. Undefined until the first cut. */
  #threshold: number | undefined;

  constructor(count: number) {
    this.#count = count;
  }

  offer(place: number, score: number): void {
    if (this.#threshold !== undefined && score <= this.#threshold) return;
    noteWork();
    if (this.#kept.push({ place, score }) >= 2 * this.#count) this.#threshold = this.sorted().at(-1)?.score;
  }

  sorted(): readonly Ranked[] {
    this.#kept.sort((one, other) => {
      noteWork();
      return other.score - one.score || one.place - other.place;
    });
    this.#kept.splice(this.#count);
    return this.#kept;
  }
}
