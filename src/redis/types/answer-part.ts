/** A part of a long answer: a command that lists elements answers with those that are wanted (`slave/serving/long-answers.ts`). */
import type { Items } from '../keyspace/pages/items.ts';

/** Which elements of an answer are wanted: from this one on, as many as fit. */
export interface AnswerPart {
  readonly from: number;
  readonly elements: number;
  /** It may have more if a single element has. */
  readonly bytes: number;
  /** How many there are in all, and with which the next part begins. The command says it. */
  total: number;
  next: number;
  /** The places of fields that have expired. The first part finds them, and they are kept for the others. */
  skipped: readonly number[] | undefined;
}

export const partFrom = (from: number, limits: Pick<AnswerPart, 'elements' | 'bytes'>): AnswerPart => ({
  from,
  elements: limits.elements,
  bytes: limits.bytes,
  total: 0,
  next: 0,
  skipped: undefined,
});

/** The places that are listed, by default all. */
export interface Places {
  readonly from?: number;
  /** Not included. */
  readonly to?: number;
  /** The last element comes first, and places count from it. */
  readonly isReversed?: boolean;
}

export type Listable = Buffer | readonly Buffer[] | { readonly member: Buffer };

/** So many are read together. */
const RUN = 16;

/** The elements with which a command answers, in their order. Without `part` all of them. */
export function listed<Item extends Listable>(
  items: Items<Item>,
  part: AnswerPart | undefined,
  { from = 0, to = items.length, isReversed = false }: Places = {},
): readonly Item[] {
  const { length } = items;
  const some = (first: number, last: number): readonly Item[] =>
    isReversed
      ? items.slice(length - from - last, length - from - first).toReversed()
      : items.slice(from + first, from + last);
  const total = Math.max(0, to - from);
  if (part === undefined) return some(0, total);
  const found: Item[] = [];
  const end = Math.min(total, part.from + part.elements);
  let left = part.bytes;
  let next = part.from;
  while (next < end && left > 0) {
    for (const item of some(next, Math.min(end, next + RUN))) {
      if (left <= 0) break;
      found.push(item);
      left -= bytesOfItem(item);
      next += 1;
    }
  }
  part.total = total;
  part.next = next;
  return found;
}

export function bytesOfItem(item: Listable): number {
  if (Buffer.isBuffer(item)) return item.length;
  if ('member' in item) return item.member.length;
  return item.reduce((sum, { length }) => sum + length, 0);
}
