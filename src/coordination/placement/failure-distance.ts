/** Chooses slaves that are unlikely to fail together: on as many machines as possible, and then in as many zones. */
import type { Location } from '../../common/failure-domains.ts';
import type { SlaveId } from '../../common/ids.ts';

export type Locations = ReadonlyMap<SlaveId, Location>;

/**
 * Chooses `wanted` of the candidates, beginning with the first. Each further one is on a machine with the fewest chosen
 * slaves so far, and among those in a zone with the fewest; of equals, the earliest wins. A slave without a location
 * shares neither.
 */
export function chooseApart(
  candidates: readonly SlaveId[],
  wanted: number,
  locations: Locations,
): readonly SlaveId[] {
  if (wanted >= candidates.length) return candidates;
  const left = candidates.map((slave) => ({ slave, location: locations.get(slave), closeness: 0 }));
  const chosen: SlaveId[] = [];
  while (chosen.length < wanted) {
    const farthest = left.reduce((best, other) => (other.closeness < best.closeness ? other : best));
    left.splice(left.indexOf(farthest), 1);
    chosen.push(farthest.slave);
    for (const other of left) other.closeness += closenessOf(farthest.location, other.location, wanted);
  }
  return chosen;
}

/** One slave on the same machine outweighs all `wanted` slaves in the same zone. */
function closenessOf(one: Location | undefined, other: Location | undefined, wanted: number): number {
  if (one === undefined || other === undefined) return 0;
  return (one.machine === other.machine ? wanted : 0) + (one.zone === other.zone ? 1 : 0);
}
