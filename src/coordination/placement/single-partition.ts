/**
 * The placement of a cluster with one partition. There is no load to balance, and each change of owner disconnects
 * Sentinel clients. So existing members stay, and the ring only fills vacancies. The order of preference is:
 *
 *     members ─► the previous placement ─► the ring's choice ─► the rest        (live slaves first in each group)
 *
 * Invariants
 *   1. The result has as many slaves as the ring's placement, and covers as many machines and zones.
 *   2. The owner stays the owner while it is alive and among the slaves.
 *   3. A live member loses its place only to a slave of a machine or zone with fewer, or if there are too many.
 */
import type { SlaveId } from '../../common/ids.ts';
import { chooseApart, type Locations } from './failure-distance.ts';

export interface SinglePartition {
  /** The slaves that may hold a replica, including dead slaves that are still within their grace period to rejoin. */
  readonly slaves: readonly SlaveId[];
  readonly dead: ReadonlySet<SlaveId>;
  readonly locations: Locations;
  /** The present members, the owner first. */
  readonly members: readonly SlaveId[];
  /** The slaves of the previous placement, including learners, and members that are expected back. */
  readonly placed: readonly SlaveId[];
  /** The ring's placement. */
  readonly ring: readonly SlaveId[];
}

/** Which slaves should hold the partition, the owner first. */
export function singlePlacementOf(partition: SinglePartition): readonly SlaveId[] {
  const { slaves, dead, locations, members, placed, ring } = partition;
  const liveFirst = (group: readonly SlaveId[]): readonly SlaveId[] =>
    [...group].sort((a, b) => Number(dead.has(a)) - Number(dead.has(b)));
  const ranked = new Set([members, placed, [...ring, ...slaves]].flatMap(liveFirst));
  const eligible = [...ranked].filter((slave) => slaves.includes(slave));
  const chosen = chooseApart(eligible, ring.length, locations);
  return eligible.filter((slave) => chosen.includes(slave));
}
