/** Finds the rows of a dictionary whose folded texts begin with a prefix, or nearly so (`layout.ts`). */
import { noteWork } from '../../../common/memory/drawing.ts';
import { type Range, sizeOf, type SortedRows } from '../sorted-rows.ts';

/** The most bytes that a character has in UTF-8. */
const CHARACTER_BYTES_MAX = 4;

export const rangeWith = (rows: SortedRows, prefix: string): Range =>
  prefix === '' ? { from: 0, to: rows.size } : rows.rangeOf(Buffer.from(prefix));

/**
 * The rows that begin with the prefix after at most one character is left out, replaced or inserted. The ranges are in
 * order, and do not overlap. The cost depends on how many different characters follow each start of the prefix, and not
 * on the number of rows.
 */
export function fuzzyRangesWith(rows: SortedRows, prefix: string): readonly Range[] {
  const ranges: Range[] = [];
  const add = (variant: string): void => {
    const range = rangeWith(rows, variant);
    if (sizeOf(range) > 0) ranges.push(range);
  };
  let head = '';
  for (const character of prefix) {
    const tail = prefix.slice(head.length + character.length);
    add(head + tail);
    // Leaving out the last character finds everything that another edit there would.
    for (const next of tail === '' ? [] : charactersAfter(rows, head)) {
      add(head + next + tail);
      add(head + next + character + tail);
    }
    head += character;
  }
  return prefix === '' ? [rangeWith(rows, '')] : merged(ranges);
}

/** The different characters that follow `head` in the folded texts. */
function* charactersAfter(rows: SortedRows, head: string): Iterable<string> {
  const { from, to } = rangeWith(rows, head);
  const at = Buffer.byteLength(head);
  for (let place = from; place < to;) {
    noteWork();
    const [next = '\0'] = rows.keyAt(place).toString('utf8', at, at + CHARACTER_BYTES_MAX);
    if (next !== '\0') yield next;
    place = Math.max(place + 1, rangeWith(rows, head + next).to);
  }
}

/** The ranges of two prefixes are apart, or one contains the other. */
function merged(ranges: readonly Range[]): readonly Range[] {
  const outermost: Range[] = [];
  for (const range of ranges.toSorted((one, other) => one.from - other.from || other.to - one.to))
    if (range.from >= (outermost.at(-1)?.to ?? 0)) outermost.push(range);
  return outermost;
}
