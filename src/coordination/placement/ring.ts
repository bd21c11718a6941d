/**
 * The consistent hash ring: the positions (tokens) of each slave's virtual nodes on a circle.
 *
 *            0
 *       s3 ·   · s1        Each slave has several tokens. On the way round from a point
 *     s2 ·       · s2      its virtual nodes come in the order of their tokens, and the first
 *       s1 ·   · s3        follows after the last.
 *
 * A ring is an immutable value. A join returns a new ring and leaves the old one as it was, so that a planner can
 * compare the two. They share all but O(log n) nodes for each token.
 *
 * Partitions, replicas and loads are not known here; see `placement.ts`.
 *
 * Invariants
 *   1. The ring depends on which slaves sit on it, not on the order in which they joined.
 *   2. A slave has at most one virtual node at a token. (The tree would silently keep both.)
 *   3. If two slaves' tokens collide, both virtual nodes are kept, ordered by slave id. So removing either slave
 *      leaves the other's virtual node in place.
 */
import createTree from 'functional-red-black-tree';

import { hash32 } from '../../common/util/hash.ts';
import type { Brand, SlaveId } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';

/** A point on the circle: an integer with 0 ≤ point < POINTS. */
export type Point = Brand<number, 'Point'>;

export interface Vnode {
  readonly token: Point;
  readonly slave: SlaveId;
}

export interface Ring {
  /** Ordered by token, then by id. The key is the virtual node itself; the value is only its slave again. */
  readonly vnodes: createTree.Tree<Vnode, SlaveId>;
  /** Each slave's number of tokens, which is needed to remove its virtual nodes. */
  readonly tokensOf: ReadonlyMap<SlaveId, number>;
}

/** The number of points on the circle. */
export const POINTS = 2 ** 32;

export function point(at: number): Point {
  invariant(Number.isInteger(at) && at >= 0 && at < POINTS, () => `a point lies on the circle: ${at}`);
  return at as Point;
}

/** The token of a slave's `counter`-th virtual node. */
export const tokenOf = (slave: SlaveId, counter: number): Point => point(hash32(`${slave}#${counter}`));

export const emptyRing: Ring = { vnodes: createTree<Vnode, SlaveId>(compareVnodes), tokensOf: new Map() };

/** The ring of these slaves. */
export const ringOf = (slaves: Iterable<SlaveId>, tokens: number): Ring =>
  [...slaves].reduce((ring, slave) => join(ring, slave, tokens), emptyRing);

/** Adds and removes slaves so that the ring has exactly `slaves`. Returns the same object if nothing changes. */
export function updatedRing(ring: Ring, slaves: ReadonlySet<SlaveId>, tokens: number): Ring {
  let next = ring;
  for (const slave of ring.tokensOf.keys()) if (!slaves.has(slave)) next = leave(next, slave);
  for (const slave of slaves) if (!ring.tokensOf.has(slave)) next = join(next, slave, tokens);
  return next;
}

export function join(ring: Ring, slave: SlaveId, tokens: number): Ring {
  invariant(Number.isInteger(tokens) && tokens >= 1, () => `a slave sits at one token or more: ${tokens}`);
  invariant(!ring.tokensOf.has(slave), () => `${slave} sits on the ring already`);
  let { vnodes } = ring;
  for (const vnode of vnodesOf(slave, tokens)) vnodes = vnodes.insert(vnode, slave);
  return { vnodes, tokensOf: new Map(ring.tokensOf).set(slave, tokens) };
}

export function leave(ring: Ring, slave: SlaveId): Ring {
  const tokens = ring.tokensOf.get(slave);
  invariant(tokens !== undefined, () => `${slave} does not sit on the ring`);
  let { vnodes } = ring;
  for (const vnode of vnodesOf(slave, tokens)) vnodes = vnodes.remove(vnode);
  const tokensOf = new Map(ring.tokensOf);
  tokensOf.delete(slave);
  return { vnodes, tokensOf };
}

/** All slaves on the ring, in the order of their first tokens. */
export const inRingOrder = (ring: Ring): readonly SlaveId[] =>
  [...ring.tokensOf.keys()]
    .map((slave) => ({ token: tokenOf(slave, 0), slave }))
    .sort(compareVnodes)
    .map(({ slave }) => slave);

/** A slave's virtual nodes. If two of its tokens collide, they count once. */
function vnodesOf(slave: SlaveId, tokens: number): readonly Vnode[] {
  const drawn = Array.from({ length: tokens }, (_, counter) => tokenOf(slave, counter));
  return [...new Set(drawn)].map((token) => ({ token, slave }));
}

function compareVnodes(a: Vnode, b: Vnode): number {
  return a.token - b.token || compareIds(a.slave, b.slave);
}

/** Compares by code unit, so that the order does not depend on the host's locale. */
function compareIds(a: SlaveId, b: SlaveId): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}
