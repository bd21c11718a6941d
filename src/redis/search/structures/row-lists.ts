/**
 * Intersection, union and difference of sorted lists of row numbers (document versions). A result may share memory with
 * an input list.
 */
import { isVisible, type RowList, type VisibleRows } from '../index/visible-rows.ts';
import { ROWS_PER_STEP, type Work } from '../work.ts';

export const NO_ROWS: RowList = new Uint32Array(0);

/** Lists of up to this many rows are sorted directly, without yielding. Longer lists are sorted using a bitmap. */
const SORTED_ROWS_MAX = 2048;
/** The fixed overhead of processing one list, expressed as a number of rows. */
const ROWS_PER_LIST = 16;

export type Scope = Pick<VisibleRows, 'memory' | 'visible' | 'end' | 'count'>;

/** Copies the rows that pass the filter to the start of `target`, and returns their number. */
export type RowFilter = (rows: RowList, target: Uint32Array) => number;

/**
 * The first position at or after `from` whose row is at least `row`. A galloping search: logarithmic in the distance.
 */
export function seek(rows: RowList, row: number, from: number): number {
  let low = from;
  let high = from;
  for (let step = 1; high < rows.length && (rows[high] ?? 0) < row; step *= 2) {
    low = high + 1;
    high += step;
  }
  high = Math.min(high, rows.length);
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((rows[middle] ?? 0) < row) low = middle + 1;
    else high = middle;
  }
  return low;
}

export function allRows(snapshot: Scope): Work<RowList> {
  return rowsOfBits(snapshot.visible.subarray(0, wordsFor(snapshot)), snapshot.count, snapshot);
}

/** The rows that are also in `among`. If `among` is undefined, the rows that are visible in the query's snapshot. */
export function* restricted(rows: RowList, among: RowList | undefined, snapshot: Scope): Work<RowList> {
  if (among !== undefined) {
    const [few, many] = rows.length < among.length ? [rows, among] : [among, rows];
    return yield* filtered(few, membershipFilter(many, true), snapshot);
  }
  const known = below(rows, snapshot.end);
  if (snapshot.count === snapshot.end) return known;
  return yield* filtered(known, (part, target) => copyVisible(part, target, snapshot.visible), snapshot);
}

export function* without(rows: RowList, others: RowList, snapshot: Scope): Work<RowList> {
  return others.length === 0 ? rows : yield* filtered(rows, membershipFilter(others, false), snapshot);
}

/** The union omits rows at or above `snapshot.end`, but may include other rows that are not visible in the snapshot. */
export function* unionOf(lists: readonly RowList[], snapshot: Scope): Work<RowList> {
  const filled = lists.filter(({ length }) => length > 0);
  return filled.length > 1 ? yield* ordered(filled, snapshot) : below(filled[0] ?? NO_ROWS, snapshot.end);
}

/** Like `unionOf`, but the inputs may be unsorted and contain duplicates. */
export function* ordered(parts: readonly Uint32Array[], snapshot: Scope): Work<RowList> {
  const total = parts.reduce((sum, { length }) => sum + length, 0);
  if (total <= SORTED_ROWS_MAX) return below(sortedInto(allocate(total, snapshot), parts), snapshot.end);
  const bits = allocate(wordsFor(snapshot), snapshot);
  let effort = 0;
  for (const part of parts) {
    for (let at = 0; at < part.length; at += ROWS_PER_STEP) {
      effort += setBits(bits, part, at, snapshot.end) + ROWS_PER_LIST;
      if (effort < ROWS_PER_STEP) continue;
      effort = 0;
      yield;
    }
  }
  const rows = yield* rowsOfBits(bits, Math.min(total, snapshot.end), snapshot);
  snapshot.memory.release(bits.byteLength);
  return rows;
}

export function* filtered(
  rows: RowList,
  filter: RowFilter,
  snapshot: Scope,
  step = ROWS_PER_STEP,
): Work<RowList> {
  if (rows.length === 0) return rows;
  const target = allocate(rows.length, snapshot);
  let length = 0;
  for (let at = 0; at < rows.length; at += step) {
    if (at > 0) yield;
    length += filter(rows.subarray(at, at + step), target.subarray(length));
  }
  if (length < rows.length && length > rows.length / 8) return target.subarray(0, length);
  // Free `target`, or a query with many operands would hold a large array for each short or unchanged result.
  const isUnchanged = length === rows.length;
  snapshot.memory.release(target.byteLength - (isUnchanged ? 0 : length * target.BYTES_PER_ELEMENT));
  return isUnchanged ? rows : target.slice(0, length);
}

/** Checks the newest rows first, since older rows are more likely to have been superseded. */
export function hasVisibleRow(rows: RowList, { visible, end }: Scope): boolean {
  for (let at = rows.length - 1; at >= 0; at -= 1) {
    const row = rows[at] ?? 0;
    if (row < end && isVisible(visible, row)) return true;
  }
  return false;
}

const wordsFor = ({ end }: Scope): number => Math.ceil(end / 32);

const below = (rows: RowList, end: number): RowList =>
  (rows.at(-1) ?? 0) < end ? rows : rows.subarray(0, seek(rows, end, 0));

function allocate(length: number, { memory }: Scope): Uint32Array {
  memory.take(length * Uint32Array.BYTES_PER_ELEMENT);
  return new Uint32Array(length);
}

function membershipFilter(others: RowList, keepsMembers: boolean): RowFilter {
  return (rows, target) => {
    let length = 0;
    let position = 0;
    for (let at = 0; at < rows.length; at += 1) {
      const row = rows[at] ?? 0;
      position = seek(others, row, position);
      if ((position < others.length && others[position] === row) === keepsMembers) target[length++] = row;
    }
    return length;
  };
}

function copyVisible(rows: RowList, target: Uint32Array, visible: Uint32Array): number {
  let length = 0;
  for (let at = 0; at < rows.length; at += 1) {
    const row = rows[at] ?? 0;
    if (isVisible(visible, row)) target[length++] = row;
  }
  return length;
}

function sortedInto(target: Uint32Array, parts: readonly Uint32Array[]): RowList {
  let filled = 0;
  for (const part of parts) {
    target.set(part, filled);
    filled += part.length;
  }
  target.sort();
  let length = Math.min(1, filled);
  for (let at = 1; at < filled; at += 1)
    if (target[at] !== target[at - 1]) target[length++] = target[at] ?? 0;
  return length === filled ? target : target.subarray(0, length);
}

/** Sets the bits of up to `ROWS_PER_STEP` rows, and returns the number of rows read. */
function setBits(bits: Uint32Array, rows: Uint32Array, from: number, end: number): number {
  const to = Math.min(from + ROWS_PER_STEP, rows.length);
  for (let at = from; at < to; at += 1) {
    const row = rows[at] ?? 0;
    if (row < end) bits[row >>> 5] = (bits[row >>> 5] ?? 0) | (1 << (row & 31));
  }
  return to - from;
}

const WORDS_PER_STEP = 1024;

function* rowsOfBits(bits: Uint32Array, countMax: number, snapshot: Scope): Work<RowList> {
  const target = allocate(countMax, snapshot);
  let length = 0;
  for (let word = 0; word < bits.length; word += WORDS_PER_STEP) {
    if (word > 0) yield;
    length = appendBits(bits, word, target, length);
  }
  return target.subarray(0, length);
}

/** Appends the rows that are set in the next `WORDS_PER_STEP` bitmap words to `target`, and returns its new length. */
function appendBits(bits: Uint32Array, from: number, target: Uint32Array, filled: number): number {
  const to = Math.min(from + WORDS_PER_STEP, bits.length);
  let length = filled;
  for (let word = from; word < to; word += 1) {
    for (let rest = (bits[word] ?? 0) | 0; rest !== 0; rest &= rest - 1)
      target[length++] = word * 32 + 31 - Math.clz32(rest & -rest);
  }
  return length;
}
