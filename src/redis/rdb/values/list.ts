/** Lists in a dump. */
import type { Arrivals, Reading } from '../arrivals.ts';
import { listpack } from '../packed/listpack.ts';
import { ziplist } from '../packed/ziplist.ts';
import { nonsense, readLength } from '../strings.ts';
import { type Encodings, many, packed, text, texts } from './encoding.ts';
import type { Items } from './items.ts';

/** Nodes of Redis 7.0 and later: a large item of its own, or a listpack. */
const nodes = new Map([
  [1, text],
  [2, packed(listpack)],
]);

function* readNode(bytes: Arrivals, items: Items): Reading<void> {
  const read = nodes.get(yield* readLength(bytes));
  if (read === undefined) throw nonsense(bytes);
  yield* read(bytes, items);
}

export const lists: Encodings = [
  [1, texts(1)],
  [10, packed(ziplist)],
  [14, many(packed(ziplist))],
  [18, many(readNode)],
];
