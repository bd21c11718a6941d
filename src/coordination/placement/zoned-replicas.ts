/**
 * Chooses the slaves for a partition's replicas if some slaves share an availability zone. In this example, a1 is the
 * first slave of zone a, and the slaves are in their order on the hash ring:
 *
 *     owner in a │ walk on:  a1  a2  b1  a3  c1  b2 …      two replicas: b1, c1
 *                │                   └───────┴── the first of each zone that holds nothing yet
 *
 * Replicas are chosen in rounds: a zone gets a second member only when every zone has one, and so on. Each round walks
 * the ring, and picks the next slave below its load limit from each eligible zone. If a zone has only full slaves, the
 * least loaded is picked, with ties broken by ring order. Loads are rounded to quarters of the limit for this: finer
 * steps would balance better, but a join would move more data.
 */
import type { SlaveId } from '../../common/ids.ts';
import type { SlaveRecord } from '../../common/view.ts';
import type { Circle, Load } from './circle.ts';

/** Slaves and zones as indices. */
export interface Zones {
  /** The zone of each slave. */
  readonly zoneOf: Int32Array;
  /** The number of slaves in each zone. */
  readonly sizes: Int32Array;
}

/** Each slave's zone name. Slaves without a zone are omitted. */
export const zoneNames = (slaves: Iterable<SlaveRecord>): ReadonlyMap<SlaveId, string> =>
  new Map([...slaves].flatMap(({ id, zone }) => (zone === undefined ? [] : [[id, zone] as const])));

/** Numbers the slaves' zones. Returns undefined if no two slaves share a zone. */
export function zonesOf(slaves: readonly SlaveId[], names: ReadonlyMap<SlaveId, string>): Zones | undefined {
  const indices = new Map<string, number>();
  const zoneOf = Int32Array.from(slaves, (slave) => {
    const name = names.get(slave);
    // A slave without a zone gets a zone of its own. The leading space avoids a clash with real zone names.
    const own = name ?? ` ${slave}`;
    const index = indices.get(own) ?? indices.size;
    indices.set(own, index);
    return index;
  });
  if (indices.size === slaves.length) return undefined;
  const sizes = new Int32Array(indices.size);
  for (const zone of zoneOf) sizes[zone] = (sizes[zone] ?? 0) + 1;
  return { zoneOf, sizes };
}

/** The members of a partition so far, and how many of them are in each zone. */
interface Choice {
  readonly members: number[];
  readonly byZone: Int32Array;
  readonly wanted: number;
}

export function replicasAcross(
  circle: Circle,
  load: Load,
  { start, wanted, zones }: { readonly start: number; readonly wanted: number; readonly zones: Zones },
): readonly number[] {
  const choice: Choice = { members: [], byZone: new Int32Array(zones.sizes.length), wanted };
  choose(choice, zones, circle.vnodeSlaves[start] ?? 0);
  for (let round = 0; choice.members.length < wanted; round += 1) {
    const at = { choice, zones, start, round };
    chooseCrowded(load, at, walkRound(circle, load, at));
  }
  return choice.members.slice(1);
}

interface Round {
  readonly choice: Choice;
  readonly zones: Zones;
  readonly start: number;
  /** Only zones with exactly this many members may get another in this round. */
  readonly round: number;
}

function choose({ members, byZone }: Choice, { zoneOf }: Zones, slave: number): void {
  members.push(slave);
  const zone = zoneOf[slave] ?? 0;
  byZone[zone] = (byZone[zone] ?? 0) + 1;
}

const isDue = ({ choice, round }: Round, zone: number): boolean => choice.byZone[zone] === round;

/**
 * Picks the next slave with spare capacity from each zone that is due in this round. If some zone has no such slave,
 * returns the full slaves that were skipped.
 */
function walkRound(circle: Circle, load: Load, at: Round): readonly number[] {
  const { choice, zones, round } = at;
  const crowded: number[] = [];
  let due = zones.sizes.reduce((count, size, zone) => count + Number(size > round && isDue(at, zone)), 0);
  for (const slave of slavesAfter(circle, load, at.start)) {
    if (!isDue(at, zones.zoneOf[slave] ?? 0) || choice.members.includes(slave)) continue;
    if ((load.followed[slave] ?? 0) >= load.replicasMax) {
      crowded.push(slave);
      continue;
    }
    choose(choice, zones, slave);
    due -= 1;
    if (due === 0 || choice.members.length === choice.wanted) return [];
  }
  return crowded;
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

function chooseCrowded(load: Load, at: Round, crowded: readonly number[]): void {
  const { choice, zones } = at;
  const quarter = Math.max(1, load.replicasMax / 4);
  const crowd = (slave: number): number => Math.floor((load.followed[slave] ?? 0) / quarter);
  // The sort is stable, so equal slaves stay in the order of the walk.
  for (const slave of [...crowded].sort((a, b) => crowd(a) - crowd(b))) {
    if (choice.members.length === choice.wanted) return;
    if (isDue(at, zones.zoneOf[slave] ?? 0)) choose(choice, zones, slave);
  }
}
