/** Takes a collection from one record to pages, and back. */
import { type Collection, encodeCollection } from '../../../../common/collection.ts';
import { EMPTY } from '../../../../common/empty.ts';
import type { Key } from '../../../../common/ids.ts';
import { invariant } from '../../../../common/invariant.ts';
import { prng } from '../../../../common/prng.ts';
import type { Failure } from '../../../../common/reply.ts';
import { Refusal } from '../refusal.ts';
import type { Entry } from '../entry.ts';
import { pagesOf } from './draft-pages.ts';
import { isLargeEntry, type Large, largeIn, nameIn, namedKey, newLarge } from './large.ts';
import { bytesOfElement, type Element } from '../packed.ts';
import { memberIn, rankOf, scoreIn, scoreOf } from './ranks.ts';
import type { Pages } from './open-pages.ts';

export function planted(collection: Collection, pages: Pages): Large {
  const { type, texts, scores } = collection;
  if (type === 'list') return newLarge(collection, pages, { elements: texts.map((text) => [text]) });
  const elements: Element[] = [];
  const ranks: Element[] = [];
  for (let index = 0; index < texts.length; index += type === 'hash' ? 2 : 1) {
    const text = texts[index] ?? EMPTY;
    const name = namedKey(text);
    if (type === 'set') elements.push([name]);
    else if (type === 'hash') elements.push([name, texts[index + 1] ?? EMPTY]);
    else {
      const rank = rankOf(scores[index] ?? 0, text);
      elements.push([name, scoreOf(rank)]);
      ranks.push([rank]);
    }
  }
  // A record has the members of a sorted set in their order.
  return newLarge(collection, pages, { elements: sorted(elements), ...(type === 'zset' && { ranks }) });
}

/** By their keys. Most of these differ in their first four bytes, and numbers are compared much faster. */
function sorted(elements: readonly Element[]): readonly Element[] {
  const keyed = elements.map((element) => {
    const key = element[0] ?? EMPTY;
    return { element, key, start: key.readUInt32BE() };
  });
  keyed.sort((one, other) => one.start - other.start || Buffer.compare(one.key, other.key));
  return keyed.map(({ element }) => element);
}

/** Some of its elements, in one record; by default all of them. */
export function wholeOf(
  { type, isOutgrown, elements, ranks }: Large,
  from = 0,
  to = elements.size,
): Collection {
  const found = (ranks ?? elements).slice(from, to);
  if (type === 'zset') {
    const ranked = found.map(([rank = EMPTY]) => rank);
    return { type, isOutgrown, texts: ranked.map(memberIn), scores: ranked.map(scoreIn) };
  }
  const texts = found.flatMap((element) => {
    const [name = EMPTY, ...value] = element;
    return type === 'list' ? element : [nameIn(name), ...value];
  });
  return { type, isOutgrown, texts, scores: [] };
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
  const inOrder = large.ranks ?? large.elements;
  let to = from;
  for (let left = bytes; left > 0 && to < size;) {
    const run = inOrder.slice(to, Math.min(size, to + RUN));
    for (const element of run) left -= bytesOfElement(element);
    to += run.length;
  }
  const value = encodeCollection(wholeOf(large, from, to));
  return { entry: { ...entry, value }, next: to < size ? to : 0 };
}
