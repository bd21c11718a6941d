/**
 * Finds the terms within a given Levenshtein distance of a word, counted in characters. The dictionary is scanned in
 * sorted order, so consecutive terms reuse the distance table's rows for their common prefix. Once a prefix is too
 * distant, all terms that start with it are skipped.
 */
import type { Dictionary } from '../structures/dictionary.ts';
import type { Expansion } from '../structures/expansion.ts';
import type { Work } from '../work.ts';
import { isAscii } from './case.ts';

/** A word with more characters than this matches nothing, as in RediSearch. */
const LENGTH_MAX = 100;
/** Only this many bytes of a term are compared. No term this long can match. */
const COMPARED_BYTES_MAX = 512;
const TERMS_PER_STEP = 64;

interface Fuzzy {
  readonly text: string;
  readonly distance: number;
}

function charactersOf(text: string): ArrayLike<string> {
  const start = text.slice(0, COMPARED_BYTES_MAX);
  return isAscii(start)
    ? start
    : (start.match(/[\xc0-\xdf][^]|[\xe0-\xef][^]{2}|[\xf0-\xff][^]{3}|[^]/g) ?? []);
}

class DistanceTable {
  readonly #word: ArrayLike<string>;
  readonly #distanceMax: number;
  /** Row n has the distances from the first n characters of `#prefix` to each prefix of the word. */
  readonly #cells: Uint8Array;
  readonly #prefix: string[] = [];

  constructor(word: ArrayLike<string>, distanceMax: number) {
    this.#word = word;
    this.#distanceMax = distanceMax;
    this.#cells = new Uint8Array((word.length + 1) * (word.length + distanceMax + 2));
    for (let column = 0; column <= word.length; column++) this.#cells[column] = column;
  }

  /**
   * Returns whether the term is within the distance. If a prefix of the term already rules out a match, returns that
   * prefix instead.
   */
  compare(term: string): boolean | string {
    const characters = charactersOf(term);
    const prefix = this.#prefix;
    let shared = 0;
    while (shared < prefix.length && prefix[shared] === characters[shared]) shared++;
    while (prefix.length > shared) prefix.pop();
    while (prefix.length < characters.length) {
      const character = characters[prefix.length] ?? '';
      if (this.#fillRow(prefix.length + 1, character) > this.#distanceMax) return prefix.join('') + character;
      prefix.push(character);
    }
    return (this.#cells[(prefix.length + 1) * (this.#word.length + 1) - 1] ?? 0) <= this.#distanceMax;
  }

  /** Returns the least distance in the row. */
  #fillRow(row: number, character: string): number {
    const cells = this.#cells;
    const width = this.#word.length + 1;
    let least = row;
    cells[row * width] = row;
    for (let column = 1; column < width; column++) {
      const at = row * width + column;
      const replaced = (cells[at - width - 1] ?? 0) + (this.#word[column - 1] === character ? 0 : 1);
      const distance = Math.min(replaced, (cells[at - width] ?? 0) + 1, (cells[at - 1] ?? 0) + 1);
      cells[at] = distance;
      least = Math.min(least, distance);
    }
    return least;
  }
}

export function* expandFuzzy(
  dictionary: Dictionary,
  { text, distance }: Fuzzy,
  countMax: number,
  isWanted: (id: number) => boolean,
): Work<Expansion> {
  const ids: number[] = [];
  const word = charactersOf(text);
  if (word.length > LENGTH_MAX) return { ids, isCut: false };
  const table = new DistanceTable(word, distance);
  let terms = dictionary.from('');
  for (let count = 1; ; count++) {
    const { value: id } = terms.next();
    if (id === undefined) return { ids, isCut: false };
    const term = dictionary.textOf(id);
    const verdict = table.compare(term);
    if (typeof verdict === 'string') {
      const behind = `${verdict}\xff`;
      if (behind > term) terms = dictionary.from(behind);
    } else if (verdict && isWanted(id)) {
      if (ids.length >= countMax) return { ids, isCut: true };
      ids.push(id);
    }
    if (count % TERMS_PER_STEP === 0) yield;
  }
}
