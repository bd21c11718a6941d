/** Textbook lookups on the hash ring, with which tests inspect a ring and check a placement. */
import type { SlaveId } from '../../../src/common/ids.ts';
import type { Point, Ring, Vnode } from '../../../src/coordination/placement/ring.ts';

// An empty text sorts before every id, so this marks the place just before the first virtual node at a token. It is used only
// in comparisons and never becomes a virtual node.
const BEFORE_ALL = '' as SlaveId;

/** The first virtual node at or after this point, going round past zero if necessary; undefined on an empty ring. */
export const successor = ({ vnodes }: Ring, at: Point): Vnode | undefined =>
  vnodes.ge({ token: at, slave: BEFORE_ALL }).key ?? vnodes.begin.key;

/** Lazily yields every virtual node once, beginning with the successor of `from`. */
export function* walk({ vnodes }: Ring, from: Point): Generator<Vnode, void, undefined> {
  const here = { token: from, slave: BEFORE_ALL };
  for (const at = vnodes.ge(here); at.key !== undefined; at.next()) yield at.key;
  for (const at = vnodes.begin; at.key !== undefined && at.key.token < from; at.next()) yield at.key;
}
