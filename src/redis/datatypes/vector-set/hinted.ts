/**
 * Finds the nearest members of a large set through its index (`keyspace/vector-hints.ts`). Each hint is looked up in the
 * set, so a result is always a member, with its true distance. The index is asked for ever more hints until enough of
 * them are left, or comparing every member would be quicker.
 */
import type { Key } from '../../../common/ids.ts';
import { noteWork } from '../../../common/memory/drawing.ts';
import { checksum } from '../../../common/util/checksum.ts';
import { viewOf } from '../../../common/util/short-copy.ts';
import type { Data } from '../../keyspace/data.ts';
import { ResultBudget } from '../../keyspace/result-budget.ts';
import type { NearHints } from '../../keyspace/vector-hints.ts';
import { distanceFrom } from './distances.ts';
import { encodeHeader, vectorBytesOf } from './layout.ts';
import type { Neighbour, Search } from './nearest.ts';
import type { VectorSet } from './vector-set.ts';

/** A smaller set gets no index. */
export const INDEXED_MEMBERS_MIN = 1_000;

/** Looking up a member takes as long as comparing this many in their order. */
const LOOKUP_COST = 8;

const WIDENING = 4;

/** Returns the nearest member first, or undefined if every member must be compared. */
export function nearestByHints(
  name: Key,
  data: Data,
  set: VectorSet,
  search: Search & { readonly effort: number },
): readonly Neighbour[] | undefined {
  const { root, memberCount } = set;
  const { query, count, distanceMax, effort } = search;
  const hintsMax = memberCount / LOOKUP_COST;
  if (root === undefined || memberCount < INDEXED_MEMBERS_MIN || count > hintsMax) return undefined;
  const index = data.vectorHints(name, { root, header: encodeHeader(set.header), memberCount });
  for (let asked = count; index !== undefined && asked <= hintsMax; asked *= WIDENING) {
    const near = index.near(query, asked, effort);
    if (near.length > hintsMax) break;
    const found = membersAmong(near, set, search).slice(0, count);
    if ((found[count - 1]?.distance ?? distanceMax) <= near.reach) return found;
  }
  return undefined;
}

/** Sorted by distance, and then by name. */
function membersAmong(
  { hints }: NearHints,
  set: VectorSet,
  { query, distanceMax, passes }: Search,
): Neighbour[] {
  const distanceAt = distanceFrom(set.header, query);
  const end = vectorBytesOf(set.header);
  const budget = new ResultBudget();
  const found: Neighbour[] = [];
  for (const hint of hints) {
    noteWork();
    const value = set.get(hint.name);
    if (value === undefined || checksum(value.subarray(0, end)) !== hint.checksum) continue;
    const distance = distanceAt(viewOf(value), 0);
    if (
      distance > distanceMax ||
      (passes !== undefined && !(end < value.length && passes(value, end, value.length)))
    )
      continue;
    budget.add(hint.name.length, 1);
    found.push({ name: hint.name, distance });
  }
  return found.sort((one, other) => one.distance - other.distance || one.name.compare(other.name));
}
