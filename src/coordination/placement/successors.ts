/**
 * Each slave's followers: its successors on the ring. An owner has one list for all its partitions, so a slave's
 * `previous` is its predecessor's `own`, and all writes of a turn reach a follower in one frame.
 *
 * Slaves stand in the order of their first tokens. Slaves of one machine or zone may fail together, so they take turns
 * with the others, and are skipped as followers while there is a slave farther away. With a1 a slave of machine a:
 *
 *     by token:  a1 a2 b1 c1 c2 b2      in turns:  a1 b1 c1 a2 b2 c2      a1's followers:  b1 c1
 *
 * Without the turns, b1 would hold the replicas of a1 and a2, and b2 none of theirs.
 */
import type { SlaveId } from '../../common/ids.ts';
import { chooseApart, type Locations } from './failure-distance.ts';
import { inRingOrder, type Ring } from './ring.ts';

/** The members of each slave's partitions: that slave, and then its followers. `wanted` is at most the number of slaves. */
export function membersByOwner(
  ring: Ring,
  wanted: number,
  locations: Locations,
): ReadonlyMap<SlaveId, readonly SlaveId[]> {
  const byMachine = inTurns(inRingOrder(ring), (slave) => locations.get(slave)?.machine);
  const order = inTurns(byMachine, (slave) => locations.get(slave)?.zone);
  return new Map(
    order.map((owner, at) => [
      owner,
      chooseApart([...order.slice(at), ...order.slice(0, at)], wanted, locations),
    ]),
  );
}

/**
 * Spreads the slaves of each domain evenly around the ring, in their order. Nothing moves if all slaves are together,
 * or all are apart.
 */
function inTurns(
  slaves: readonly SlaveId[],
  domainOf: (slave: SlaveId) => string | undefined,
): readonly SlaveId[] {
  const domains = new Map<string | number, SlaveId[]>();
  slaves.forEach((slave, index) => {
    const name = domainOf(slave) ?? index;
    domains.set(name, [...(domains.get(name) ?? []), slave]);
  });
  const places = [...domains.values()].flatMap((members, turn) =>
    members.map((slave, rank) => ({ slave, at: (rank + turn / domains.size) / members.length })),
  );
  return places.sort((a, b) => a.at - b.at).map(({ slave }) => slave);
}
