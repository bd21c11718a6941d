/** Reads or copies all of a large collection, or a part of it. */
import type { Key } from '../../../common/ids.ts';
import { invariant } from '../../../common/invariant.ts';
import { prng } from '../../../common/util/prng.ts';
import type { Failure } from '../../../common/reply.ts';
import type { Entry } from '../entry.ts';
import { CommandError, TOO_MUCH } from '../command-error.ts';
import type { TypeOfRecord } from '../stored-type.ts';
import { isPagedString } from '../strings/pieces.ts';
import { StoredPages } from './write-set-pages.ts';
import { isHeavier, PagedItems } from './items.ts';
import { isLargeEntry, type Large, largeIn, listedOf, recordOf, timesOf, treesOf } from './large.ts';
import type { Pages } from './open-pages.ts';
import { encodeContents } from '../record.ts';
import { PART_BYTES_MAX } from '../../../common/limits.ts';
import { pagedStringIn } from '../strings/paged-string.ts';

/**
 * Encodes a range of a large collection, by default all of it, in the single-record format of small collections.
 * @throws CommandError if the elements are too large for a reply.
 */
export function asRecord(large: Large, from = 0, to = large.elements.size): Buffer {
  const { type } = large;
  const { decode } = type.pages;
  const texts: Buffer[] = [];
  const scores: number[] = [];
  const times = timesOf(large);
  new PagedItems(listedOf(large), (page, place) => {
    decode(page, place, texts, scores);
    if (times !== undefined) scores.push(times.timeOf(page.textAt(place)));
  }).slice(from, to);
  return encodeContents(type, large.isOutgrown, { texts, scores });
}

/**
 * Copies all pages of a collection, and returns the value for the copy's key.
 * @throws CommandError if the pages have more than `bytesMax` bytes.
 */
export function copyOf(large: Large, pages: Pages, bytesMax: number): Buffer {
  const trees = treesOf(large);
  if (isHeavier(large.elements, { from: 0, to: large.elements.size }, bytesMax / trees.length))
    throw TOO_MUCH;
  let bytesLeft = bytesMax;
  const write: Pages['write'] = (id, bytes) => {
    bytesLeft -= bytes.length;
    if (bytesLeft < 0) throw TOO_MUCH;
    pages.write(id, bytes);
  };
  return recordOf(
    large,
    trees.map((tree) => tree.copyTo({ write, fresh: () => pages.fresh() })),
  );
}

export interface EntryPart {
  readonly entry: Entry;
  /** The index of the next part's first element; 0 after the last part. */
  readonly next: number;
}

export interface WantedPart {
  readonly from: number;
  readonly bytes: number;
  /**
   * An extra allowance for long values, which are quick to read. A string up to this length is returned whole, and this
   * many bytes of long elements do not count towards `bytes`.
   */
  readonly valueBytes?: number;
}

/** Reads a part of an entry: about `bytes` bytes, starting at element `from`. `find` looks up the entry's pages. */
export function partOfEntry(...asked: Parameters<typeof wholePartOf>): EntryPart | Failure {
  try {
    return wholePartOf(...asked);
  } catch (error) {
    if (error instanceof CommandError) return error.failure;
    throw error;
  }
}

function wholePartOf(
  entry: Entry,
  { from, bytes, valueBytes = 0 }: WantedPart,
  find: (key: Key) => Entry | undefined,
  typeOfRecord: TypeOfRecord,
): EntryPart {
  if (!isLargeEntry(entry)) return { entry, next: 0 };
  const pages = new StoredPages({ find, random: prng(0), add: () => invariant(false, 'it is only read') });
  const string = isPagedString(entry) ? pagedStringIn(entry, pages) : undefined;
  // A string is returned as pieces only if it is too long for one record.
  if (string !== undefined && string.length <= Math.max(bytes, valueBytes, PART_BYTES_MAX))
    return { entry: { ...entry, value: string.slice(0, Infinity, Infinity), isCollection: false }, next: 0 };
  const large = largeIn(typeOfRecord(entry.value), entry.value, pages);
  const { size } = large.elements;
  let to = from;
  let left = bytes;
  let longLeft = valueBytes;
  listedOf(large).visit({ from, to: size }, (page, first, last) => {
    for (let place = first; place < last && (left > 0 || to === from); place += 1, to += 1) {
      const length = page.startOf(place + 1) - page.startOf(place);
      if (length > PART_BYTES_MAX && length <= longLeft) longLeft -= length;
      else left -= length;
    }
    return left > 0;
  });
  const value = asRecord(large, from, to);
  return { entry: { ...entry, value }, next: to < size ? to : 0 };
}
