/** The elements of a collection in their order, also if most of them are on pages that nobody has read. An array is such items. */
import { fault } from '../../../../common/fault.ts';
import { ELEMENTS_MAX } from '../../limits.ts';
import { Refusal } from '../refusal.ts';
import type { Element } from '../packed.ts';
import type { Tree } from './tree.ts';

export interface Items<Item> {
  readonly length: number;
  /** Below 0: counted from the end. */
  at(index: number): Item | undefined;
  /** Ends below 0 are counted from the end; without any it is everything. */
  slice(from?: number, to?: number): readonly Item[];
}

/** A part of a collection, as its elements are scanned. */
export interface Part<Item> {
  /** Where to go on; 0: that was the last part. */
  readonly next: number;
  readonly items: readonly Item[];
}

const TOO_MANY = new Refusal(
  fault('LIMIT', `one command reads at most ${ELEMENTS_MAX} elements of a collection: ask for fewer`),
);

/** The places that these ends mean, as `Array.slice` takes them. */
export function boundsOf(length: number, from = 0, to = length): readonly [from: number, to: number] {
  const place = (end: number): number => Math.min(length, end < 0 ? Math.max(0, length + end) : end);
  return [place(from), place(to)];
}

export function itemsOn<Item>(tree: Tree, itemOf: (element: Element) => Item): Items<Item> {
  const { size: length } = tree;
  const slice = (first?: number, last?: number): readonly Item[] => {
    const [from, to] = boundsOf(length, first, last);
    if (to - from > ELEMENTS_MAX) throw TOO_MANY;
    return tree.slice(from, to).map(itemOf);
  };
  const at = (index: number): Item | undefined => {
    const place = index < 0 ? length + index : index;
    const element = place < 0 ? undefined : tree.at(place);
    return element && itemOf(element);
  };
  return { length, at, slice };
}

export interface Scan {
  /** A checksum. */
  readonly from: number;
  /** How many are wanted. There can be more, because those with the same checksum come together. */
  readonly count: number;
}

export function partOn<Item>(
  tree: Tree,
  { from, count }: Scan,
  itemOf: (element: Element) => Item,
): Part<Item> {
  const first = Buffer.alloc(4);
  first.writeUInt32BE(from);
  const start = tree.placeOf(first);
  let end = start + count;
  const checksumAt = (place: number): number => tree.at(place)?.[0]?.readUInt32BE() ?? 0;
  while (end < tree.size && checksumAt(end) === checksumAt(end - 1)) end += 1;
  return { next: end < tree.size ? checksumAt(end) : 0, items: tree.slice(start, end).map(itemOf) };
}
