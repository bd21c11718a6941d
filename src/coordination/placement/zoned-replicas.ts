/**
 * Chooses the slaves for a partition's replicas if some slaves share a machine or a zone. In this example, a1 is the
 * first slave of machine a, and the slaves are in their order on the hash ring:
 *
 *     owner on a │ walk on:  a1  a2  b1  a3  c1  b2 …      two replicas: b1, c1
 *                │                   └───────┴── the first of each machine that holds nothing yet
 *
 * Each replica goes to a machine with the fewest members so far, and among those to a zone with the fewest. Of such
 * slaves, the next one on the ring that is below its load limit is picked. If all are full, the least loaded is picked,
 * with ties broken by ring order. Loads are rounded to quarters of the limit for this: finer steps would balance
 * better, but a join would move more data.
 */
import type { Location } from '../../common/failure-domains.ts';
import type { SlaveId } from '../../common/ids.ts';
import type { Circle, Load } from './circle.ts';

export type Locations = ReadonlyMap<SlaveId, Location>;

/** The machine and the zone of each slave, all as indices. */
export interface Domains {
  readonly machineOf: Int32Array;
  readonly zoneOf: Int32Array;
}

/** Numbers the slaves' machines and zones. A slave without a location shares neither. */
export function domainsOf(slaves: readonly SlaveId[], locations: Locations): Domains {
  const indicesOf = (level: keyof Location): Int32Array => {
    const names = slaves.map((slave) => locations.get(slave)?.[level]);
    return Int32Array.from(names, (name, index) => (name === undefined ? index : names.indexOf(name)));
  };
  return { machineOf: indicesOf('machine'), zoneOf: indicesOf('zone') };
}

/** Whether the choice of slaves matters. It does not if all are together, or if all are apart. */
export const areUneven = ({ machineOf, zoneOf }: Domains): boolean =>
  [machineOf, zoneOf].some((domains) => ![1, domains.length].includes(new Set(domains).size));

/**
 * Chooses `wanted` slaves that are as far apart as possible, beginning with slave `first`. `pick` decides among the
 * slaves that are equally far from those chosen so far.
 */
export function chooseApart(
  { machineOf, zoneOf }: Domains,
  { first, wanted }: { readonly first: number; readonly wanted: number },
  pick: (isFarthest: (slave: number) => boolean) => number,
): readonly number[] {
  const members = [first];
  // One member on a slave's machine outweighs all members in its zone.
  const closeness = new Float64Array(machineOf.length);
  for (let last = first; members.length < wanted; members.push(last)) {
    closeness[last] = Infinity;
    let least = Infinity;
    for (let slave = 0; slave < closeness.length; slave += 1) {
      const shared =
        (machineOf[slave] === machineOf[last] ? wanted : 0) + (zoneOf[slave] === zoneOf[last] ? 1 : 0);
      least = Math.min(least, (closeness[slave] = (closeness[slave] ?? 0) + shared));
    }
    last = pick((slave) => closeness[slave] === least);
  }
  return members;
}

export function replicasAcross(
  circle: Circle,
  load: Load,
  { start, wanted, domains }: { readonly start: number; readonly wanted: number; readonly domains: Domains },
): readonly number[] {
  const first = circle.vnodeSlaves[start] ?? 0;
  return chooseApart(domains, { first, wanted }, (isFarthest) =>
    leastLoaded(slavesAfter(circle, load, start), load, isFarthest),
  ).slice(1);
}

/** The first eligible slave that is below its load limit, or else the least loaded. */
function leastLoaded(slaves: Iterable<number>, load: Load, isEligible: (slave: number) => boolean): number {
  const quarter = Math.max(1, load.replicasMax / 4);
  let best = { slave: 0, quarters: Infinity };
  for (const slave of slaves) {
    if (!isEligible(slave)) continue;
    const followed = load.followed[slave] ?? 0;
    if (followed < load.replicasMax) return slave;
    const quarters = Math.floor(followed / quarter);
    if (quarters < best.quarters) best = { slave, quarters };
  }
  return best.slave;
}

/** Every slave once, in the order of the walk from this virtual node. */
function* slavesAfter({ vnodeSlaves, slaves }: Circle, load: Load, start: number): Generator<number> {
  const mark = (load.walks += 1);
  for (let step = 0, met = 0; met < slaves; step += 1) {
    const slave = vnodeSlaves[(start + step) % vnodeSlaves.length] ?? 0;
    if (load.met[slave] === mark) continue;
    load.met[slave] = mark;
    met += 1;
    yield slave;
  }
}
