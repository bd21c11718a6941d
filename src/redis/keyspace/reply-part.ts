/**
 * Long replies are produced in several parts (`slave/serving/reads/long-replies.ts`). With these helpers, a command
 * that lists elements returns only the requested part.
 */
import type { Items } from './pages/items.ts';

/** The requested part of a reply: the elements from index `from` on, up to the limits `elements` and `bytes`. */
export interface ReplyPart {
  readonly from: number;
  readonly elements: number;
  /** A soft limit: the last element of the part may exceed it. */
  readonly bytes: number;
  /** Set by the command: the number of elements in the whole reply, and the index at which the next part begins. */
  total: number;
  next: number;
  /** The positions of expired hash fields. They are found for the first part, and reused for the later parts. */
  skipped: readonly number[] | undefined;
}

export const partFrom = (from: number, limits: Pick<ReplyPart, 'elements' | 'bytes'>): ReplyPart => ({
  from,
  elements: limits.elements,
  bytes: limits.bytes,
  total: 0,
  next: 0,
  skipped: undefined,
});

/** The range of positions to list; by default all. */
export interface Places {
  readonly from?: number;
  /** Exclusive. */
  readonly to?: number;
  /** Whether to list in reverse order. `from` and `to` then count from the last element. */
  readonly isReversed?: boolean;
}

export type Listable = Buffer | readonly Buffer[] | { readonly member: Buffer };

/** The number of elements that are read in one batch. */
const RUN = 16;

/** The elements for a command's reply, in order: those of `part`, or the whole range if `part` is undefined. */
export function listed<Item extends Listable>(
  items: Items<Item>,
  part: ReplyPart | undefined,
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
