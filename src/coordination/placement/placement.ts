/**
 * The placement: which slaves *should* hold each partition, by consistent hashing with bounded loads.
 *
 *        p                      Partition p lies at p/partitions of the circle. The first slave on the
 *     ───┼──s2──s1──s2──s3──►   way from there that has room is its owner. The owner's successors hold
 *           own                 its replicas (`successors.ts`).
 *
 * Each slave has room for its even share of the partitions. Partitions are assigned in a fixed, shuffled order. In
 * ascending order, all partitions that a full slave cannot take would lie at the far end of its arcs and go to the same
 * neighbour, and joins would move more data. With one token for each slave there is no limit, and a slave owns the
 * whole arc before its token.
 *
 * This is a pure function of ring, settings and locations, so the same ring always gives the same placement.
 *
 * Invariants
 *   1. Every partition has min(replicas, slaves) members, all different; with replicas 0, all slaves.
 *   2. With two tokens or more, no slave owns two partitions more than another.
 *   3. Partitions with the same owner have the same members.
 *   4. The members of a partition lie on as many machines as possible, and within that in as many zones.
 *   5. If all slaves are together, or all are apart, the placement is the same as without locations.
 */
import { hash32 } from '../../common/util/hash.ts';
import { SLOTS, type SlaveId } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import type { Locations } from './failure-distance.ts';
import { POINTS, type Ring, type Vnode } from './ring.ts';
import { membersByOwner } from './successors.ts';

/** The settings of the cluster on which the placement depends. */
export interface PlacementSettings {
  readonly partitions: number;
  /** How many slaves hold each partition, including its owner. 0: all. */
  readonly replicas: number;
  /** Virtual nodes of each slave on the ring. With one virtual node there is no limit on the load. */
  readonly tokens: number;
}

/** Each partition's members, owner first, indexed by partition. The lists are empty if the ring is empty. */
export type Placement = readonly (readonly SlaveId[])[];

/** Where a partition lies on the circle: `floor(partition × 2^32 / partitions)`. */
export const pointOf = (partition: number, partitions: number): number =>
  Math.floor((partition * POINTS) / partitions);

export function placementOf(
  ring: Ring,
  settings: PlacementSettings,
  locations: Locations = new Map(),
): Placement {
  const { partitions, replicas } = settings;
  invariant(
    Number.isInteger(partitions) && partitions >= 1 && partitions <= SLOTS,
    () => `no such ring: ${partitions}`,
  );
  invariant(
    Number.isInteger(replicas) && replicas >= 0,
    () => `replicas count, and 0 means all: ${replicas}`,
  );
  const slaves = ring.tokensOf.size;
  if (slaves === 0) return Array.from({ length: partitions }, () => []);
  const members = membersByOwner(ring, replicas === 0 ? slaves : Math.min(replicas, slaves), locations);
  return ownersOf(ring, settings).map((owner) => members.get(owner) ?? []);
}

/** Each partition's owner. The ring must not be empty. */
function ownersOf(ring: Ring, { partitions, tokens }: PlacementSettings): readonly SlaveId[] {
  // The tree keeps the virtual nodes in the order of their tokens.
  const vnodes = ring.vnodes.keys;
  const starts = startsOf(vnodes, partitions);
  const takes = tokens > 1 ? evenShares(partitions, ring.tokensOf.size) : () => true;
  const owners = new Array<SlaveId>(partitions);
  for (const partition of shuffled(partitions)) {
    // The walk ends, since the shares add up to all partitions.
    for (let at = starts[partition] ?? 0; owners[partition] === undefined; at += 1) {
      const { slave } = vnodes[at % vnodes.length] as Vnode; // In bounds.
      if (takes(slave)) owners[partition] = slave;
    }
  }
  return owners;
}

/**
 * Returns a function that gives a slave one more partition, unless it has its share. The partitions that remain after
 * an even division go to the first slaves that ask.
 */
function evenShares(partitions: number, slaves: number): (slave: SlaveId) => boolean {
  const share = Math.floor(partitions / slaves);
  const owned = new Map<SlaveId, number>();
  let remainder = partitions % slaves;
  return (slave) => {
    const count = owned.get(slave) ?? 0;
    if (count >= (remainder > 0 ? share + 1 : share)) return false;
    if (count === share) remainder -= 1;
    owned.set(slave, count + 1);
    return true;
  };
}

/**
 * The index of the first virtual node at or after each partition's point. Points and tokens are both sorted, so one
 * pass is enough.
 */
function startsOf(vnodes: readonly Vnode[], partitions: number): Int32Array {
  let vnode = 0;
  return Int32Array.from({ length: partitions }, (_, partition) => {
    const from = pointOf(partition, partitions);
    while ((vnodes[vnode]?.token ?? from) < from) vnode += 1;
    return vnode;
  });
}

/** All partitions in a deterministic pseudo-random order, unrelated to their positions on the circle. */
function shuffled(partitions: number): readonly number[] {
  // The hash in the upper bits, the index in the lower ones: 46 bits, which a double holds exactly. A typed array sorts
  // them as numbers.
  const keyed = Float64Array.from({ length: partitions }, (_, index) => hash32(`${index}`) * SLOTS + index);
  return Array.from(keyed.sort(), (both) => both % SLOTS);
}
