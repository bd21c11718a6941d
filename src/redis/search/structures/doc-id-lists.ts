/**
 * Intersection, union and difference of sorted lists of doc ids. A result may share memory with
 * an input list.
 */
import { isVisible, type DocIdList, type VisibleDocs } from '../index/visible-docs.ts';
import { DOCS_PER_STEP, type Work } from '../work.ts';

export const NO_DOC_IDS: DocIdList = new Uint32Array(0);

/** Lists of up to this many docs are sorted directly, without yielding. Longer lists are sorted using a bitmap. */
const SORTED_DOC_IDS_MAX = 2048;
/** The fixed overhead of processing one list, expressed as a number of docs. */
const DOCS_PER_LIST = 16;

export type Scope = Pick<VisibleDocs, 'memory' | 'visible' | 'end' | 'count'>;

/** Copies the docs that pass the filter to the start of `target`, and returns their number. */
export type DocIdFilter = (docIds: DocIdList, target: Uint32Array) => number;

/**
 * The first position at or after `from` whose doc id is at least `docId`. A galloping search: logarithmic in the
 * distance.
 */
export function seek(docIds: DocIdList, docId: number, from: number): number {
  let low = from;
  let high = from;
  for (let step = 1; high < docIds.length && (docIds[high] ?? 0) < docId; step *= 2) {
    low = high + 1;
    high += step;
  }
  high = Math.min(high, docIds.length);
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((docIds[middle] ?? 0) < docId) low = middle + 1;
    else high = middle;
  }
  return low;
}

export function allDocIds(snapshot: Scope): Work<DocIdList> {
  return docIdsOfBits(snapshot.visible.subarray(0, wordsFor(snapshot)), snapshot.count, snapshot);
}

/** The docs that are also in `among`. If `among` is undefined, the docs that are visible in the query's snapshot. */
export function* restricted(
  docIds: DocIdList,
  among: DocIdList | undefined,
  snapshot: Scope,
): Work<DocIdList> {
  if (among !== undefined) {
    const [few, many] = docIds.length < among.length ? [docIds, among] : [among, docIds];
    return yield* filtered(few, membershipFilter(many, true), snapshot);
  }
  const known = below(docIds, snapshot.end);
  if (snapshot.count === snapshot.end) return known;
  return yield* filtered(known, (part, target) => copyVisible(part, target, snapshot.visible), snapshot);
}

export function* without(docIds: DocIdList, others: DocIdList, snapshot: Scope): Work<DocIdList> {
  return others.length === 0 ? docIds : yield* filtered(docIds, membershipFilter(others, false), snapshot);
}

/** The union omits docs at or above `snapshot.end`, but may include other docs that are not visible in the snapshot. */
export function* unionOf(lists: readonly DocIdList[], snapshot: Scope): Work<DocIdList> {
  const filled = lists.filter(({ length }) => length > 0);
  return filled.length > 1 ? yield* ordered(filled, snapshot) : below(filled[0] ?? NO_DOC_IDS, snapshot.end);
}

/** Like `unionOf`, but the inputs may be unsorted and contain duplicates. */
export function* ordered(parts: readonly Uint32Array[], snapshot: Scope): Work<DocIdList> {
  const total = parts.reduce((sum, { length }) => sum + length, 0);
  if (total <= SORTED_DOC_IDS_MAX) return below(sortedInto(allocate(total, snapshot), parts), snapshot.end);
  const bits = allocate(wordsFor(snapshot), snapshot);
  let effort = 0;
  for (const part of parts) {
    for (let at = 0; at < part.length; at += DOCS_PER_STEP) {
      effort += setBits(bits, part, at, snapshot.end) + DOCS_PER_LIST;
      if (effort < DOCS_PER_STEP) continue;
      effort = 0;
      yield;
    }
  }
  const docIds = yield* docIdsOfBits(bits, Math.min(total, snapshot.end), snapshot);
  snapshot.memory.release(bits.byteLength);
  return docIds;
}

export function* filtered(
  docIds: DocIdList,
  filter: DocIdFilter,
  snapshot: Scope,
  step = DOCS_PER_STEP,
): Work<DocIdList> {
  if (docIds.length === 0) return docIds;
  const target = allocate(docIds.length, snapshot);
  let length = 0;
  for (let at = 0; at < docIds.length; at += step) {
    if (at > 0) yield;
    length += filter(docIds.subarray(at, at + step), target.subarray(length));
  }
  if (length < docIds.length && length > docIds.length / 8) return target.subarray(0, length);
  // Free `target`, or a query with many operands would hold a large array for each short or unchanged result.
  const isUnchanged = length === docIds.length;
  snapshot.memory.release(target.byteLength - (isUnchanged ? 0 : length * target.BYTES_PER_ELEMENT));
  return isUnchanged ? docIds : target.slice(0, length);
}

/** Checks the newest docs first, since older docs are more likely to have been superseded. */
export function hasVisibleDoc(docIds: DocIdList, { visible, end }: Scope): boolean {
  for (let at = docIds.length - 1; at >= 0; at -= 1) {
    const docId = docIds[at] ?? 0;
    if (docId < end && isVisible(visible, docId)) return true;
  }
  return false;
}

const wordsFor = ({ end }: Scope): number => Math.ceil(end / 32);

const below = (docIds: DocIdList, end: number): DocIdList =>
  (docIds.at(-1) ?? 0) < end ? docIds : docIds.subarray(0, seek(docIds, end, 0));

function allocate(length: number, { memory }: Scope): Uint32Array {
  memory.take(length * Uint32Array.BYTES_PER_ELEMENT);
  return new Uint32Array(length);
}

function membershipFilter(others: DocIdList, keepsMembers: boolean): DocIdFilter {
  return (docIds, target) => {
    let length = 0;
    let position = 0;
    for (let at = 0; at < docIds.length; at += 1) {
      const docId = docIds[at] ?? 0;
      position = seek(others, docId, position);
      if ((position < others.length && others[position] === docId) === keepsMembers) target[length++] = docId;
    }
    return length;
  };
}

function copyVisible(docIds: DocIdList, target: Uint32Array, visible: Uint32Array): number {
  let length = 0;
  for (let at = 0; at < docIds.length; at += 1) {
    const docId = docIds[at] ?? 0;
    if (isVisible(visible, docId)) target[length++] = docId;
  }
  return length;
}

function sortedInto(target: Uint32Array, parts: readonly Uint32Array[]): DocIdList {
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

/** Sets the bits of up to `DOCS_PER_STEP` docs, and returns the number of docs read. */
function setBits(bits: Uint32Array, docIds: Uint32Array, from: number, end: number): number {
  const to = Math.min(from + DOCS_PER_STEP, docIds.length);
  for (let at = from; at < to; at += 1) {
    const docId = docIds[at] ?? 0;
    if (docId < end) bits[docId >>> 5] = (bits[docId >>> 5] ?? 0) | (1 << (docId & 31));
  }
  return to - from;
}

const WORDS_PER_STEP = 1024;

function* docIdsOfBits(bits: Uint32Array, countMax: number, snapshot: Scope): Work<DocIdList> {
  const target = allocate(countMax, snapshot);
  let length = 0;
  for (let word = 0; word < bits.length; word += WORDS_PER_STEP) {
    if (word > 0) yield;
    length = appendBits(bits, word, target, length);
  }
  return target.subarray(0, length);
}

/** Appends the docs that are set in the next `WORDS_PER_STEP` bitmap words to `target`, and returns its new length. */
function appendBits(bits: Uint32Array, from: number, target: Uint32Array, filled: number): number {
  const to = Math.min(from + WORDS_PER_STEP, bits.length);
  let length = filled;
  for (let word = from; word < to; word += 1) {
    for (let rest = (bits[word] ?? 0) | 0; rest !== 0; rest &= rest - 1)
      target[length++] = word * 32 + 31 - Math.clz32(rest & -rest);
  }
  return length;
}
