/** Takes a collection from one record to pages, and back. */
import { checksum } from '../../../common/util/checksum.ts';
import {
  type Collection,
  type CollectionType,
  encodeCollection,
  isOutgrown,
} from '../../types/collection.ts';
import type { Key } from '../../../common/ids.ts';
import { invariant } from '../../../common/invariant.ts';
import { prng } from '../../../common/util/prng.ts';
import { noteProgress } from '../../../common/progress.ts';
import type { Failure } from '../../../common/reply.ts';
import type { Entry } from '../entry.ts';
import { bytesOfElement, type Element, type Packed } from '../packed.ts';
import { Refusal, TOO_MUCH } from '../refusal.ts';
import { pagesOf } from './draft-pages.ts';
import { isHeavier, ItemsOn } from './items.ts';
import {
  isLargeEntry,
  type Large,
  largeIn,
  nameIn,
  namedKey,
  newLarge,
  ranksOf,
  recordOf,
  treesOf,
} from './large.ts';
import type { Pages } from './open-pages.ts';
import { memberIn, rankOf, scoreAt, scoreIn } from '../../types/zset/ranks.ts';

/** Nothing is written before it is saved. */
export function planted(type: CollectionType, record: Packed, pages: Pages): Large {
  const form = { type, isOutgrown: isOutgrown(record.bytes) };
  if (type === 'list')
    return newLarge(form, pages, { elements: inOrder(record, (at) => record.elementAt(at)) });
  const elements = byName(type, record);
  if (type !== 'zset') return newLarge(form, pages, { elements });
  // A record has the members of a sorted set in their order.
  const ranks = inOrder(record, (at) => [rankOf(scoreAt(record, at), record.textAt(at))]);
  return newLarge(form, pages, { elements, ranks });
}

function* inOrder({ size }: Packed, elementAt: (place: number) => Element): Iterable<Element> {
  for (let place = 0; place < size; place += 1) yield elementAt(place);
}

/** The elements of a record as the tree of names has them. Their keys begin with a checksum, and numbers are compared faster. */
export function* byName(type: CollectionType, record: Packed): Iterable<Element> {
  const sums = new Uint32Array(record.size);
  const places: number[] = [];
  for (let place = 0; place < record.size; place += 1) {
    noteProgress();
    sums[place] = checksum(record.textAt(place));
    places.push(place);
  }
  places.sort((one, other) => {
    noteProgress();
    return (sums[one] ?? 0) - (sums[other] ?? 0) || record.compareAt(one, record.textAt(other));
  });
  for (const place of places) {
    const name = namedKey(record.textAt(place));
    if (type === 'set') yield [name];
    else yield [name, type === 'hash' ? record.valueAt(place) : rankOf(scoreAt(record, place))];
  }
}

/**
 * Some of its elements, as a record has them; by default all of them.
 * @throws Refusal if no answer could hold them.
 */
export function wholeOf(large: Large, from = 0, to = large.elements.size): Collection {
  const { type } = large;
  const texts: Buffer[] = [];
  const scores: number[] = [];
  const add = (page: Packed, place: number): void => {
    const text = page.textAt(place);
    texts.push(type === 'list' ? text : type === 'zset' ? memberIn(text) : nameIn(text));
    if (type === 'hash') texts.push(page.valueAt(place));
    if (type === 'zset') scores.push(scoreIn(text));
  };
  new ItemsOn(ranksOf(large), add).slice(from, to);
  return { type, isOutgrown: large.isOutgrown, texts, scores };
}

/**
 * Writes all its pages once more, and returns what the key of the copy is to hold.
 * @throws Refusal if they have more bytes than this.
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

/** So many elements are weighed together. */
const RUN = 16;

export interface EntryPart {
  readonly entry: Entry;
  /** The element with which the next part begins; 0: this was the last one. */
  readonly next: number;
}

/** What a key holds from this element on, up to about so many bytes. `find`: what is below a key. */
export function partOfEntry(...asked: Parameters<typeof wholePartOf>): EntryPart | Failure {
  try {
    return wholePartOf(...asked);
  } catch (error) {
    if (error instanceof Refusal) return error.failure;
    throw error;
  }
}

function wholePartOf(
  entry: Entry,
  { from, bytes }: { readonly from: number; readonly bytes: number },
  find: (key: Key) => Entry | undefined,
): EntryPart {
  if (!isLargeEntry(entry)) return { entry, next: 0 };
  const pages = pagesOf({ find, random: prng(0), add: () => invariant(false, 'it is only read') });
  const large = largeIn(entry.value, pages);
  const { size } = large.elements;
  let to = from;
  for (let left = bytes; left > 0 && to < size;) {
    const run = ranksOf(large).slice(to, Math.min(size, to + RUN));
    for (const element of run) left -= bytesOfElement(element);
    to += run.length;
  }
  const value = encodeCollection(wholeOf(large, from, to));
  return { entry: { ...entry, value }, next: to < size ? to : 0 };
}
