/**
 * Removes a range of ranks from a large sorted set, which has two B+ trees. The range is contiguous in the tree that is
 * ordered by score, but scattered in the tree that is keyed by member. In the second tree the members are deleted one
 * by one, unless fewer members remain than are removed: then that tree is rebuilt.
 */
import { packedIn } from '../../keyspace/collection-storage.ts';
import { type Large, listedTreeOf } from '../../keyspace/pages/large.ts';
import { namedKey } from '../../keyspace/pages/names.ts';
import { memberIn } from './ranks.ts';
import type { Tree } from '../../keyspace/pages/tree.ts';
import { asRecord } from '../../keyspace/pages/whole-collection.ts';

/**
 * Limits for a rebuild, which collects the remaining members in memory and writes them again. A rebuild is not
 * worthwhile for long members, which have pages of their own that deletions would not rewrite.
 */
const KEPT_MAX = 1 << 22;
const KEPT_BYTES_MAX = 128 << 20;
const MEMBER_BYTES_MAX = 512;

export function removeRanks(large: Large, from: number, to: number): void {
  const { elements } = large;
  const ranks = listedTreeOf(large);
  if (areFewKept(ranks, from, to)) {
    ranks.cut(from, to);
    const kept = packedIn(large.type, asRecord(large, 0, ranks.size));
    elements.cut(0, elements.size);
    return elements.append(large.type.pages.elements.elementsOf(kept));
  }
  ranks.visit({ from, to }, (page, first, last) => {
    for (let place = first; place < last; place += 1) elements.delete(namedKey(memberIn(page.textAt(place))));
    return true;
  });
  ranks.cut(from, to);
}

function areFewKept(ranks: Tree, from: number, to: number): boolean {
  const kept = ranks.size - (to - from);
  if (kept >= to - from || kept > KEPT_MAX) return false;
  let bytesLeft = Math.min(KEPT_BYTES_MAX, kept * MEMBER_BYTES_MAX + (1 << 20));
  for (const span of [
    { from: 0, to: from },
    { from: to, to: ranks.size },
  ])
    ranks.visit(span, (page, first, last) => (bytesLeft -= page.startOf(last) - page.startOf(first)) >= 0);
  return bytesLeft >= 0;
}
