/**
 * The placement: which slaves *should* hold each partition, by consistent hashing with bounded loads.
 *
 *        p                      Partition p lies at p/partitions of the circle. The first slave on
 *     ───┼──s2──s1──s2──s3──►   the way from there is its owner, and the next ones hold its replicas:
 *           own  follow         here s2 and s1 (the second virtual node of s2 is the same slave).
 *
 * Partitions are spaced evenly and in order around the circle, so a slave owns runs of adjacent partitions, which keeps
 * clients' slot tables short. The slaves' virtual nodes (tokens) are spaced unevenly, so a load limit evens things out:
 * a slave that already owns ⌈1.25 × the mean⌉ is skipped, and likewise for follower replicas. Partitions are assigned
 * in a fixed, shuffled order. If they were assigned in ascending order, all partitions that a full slave cannot take
 * would lie at the far end of its arcs and go to the same neighbour, and joins would move more data.
 *
 * With one token for each slave there is no limit. This is the textbook ring: a slave's replicas are of what its
 * predecessor owns, and when a slave dies, its successor takes over the whole arc.
 *
 * Slaves on one machine or in one zone may fail together, so a partition's replicas are spread over as many machines
 * and zones as possible, and evenly if there are more replicas than those. The owner is chosen by the ring alone. Where
 * this conflicts with the load limit, separation wins: an uneven cluster is slower, but loses no key when a machine or
 * a zone fails. See `zoned-replicas.ts`.
 *
 * This is a pure function of ring, settings and locations, so the same ring always gives the same placement.
 *
 * Invariants
 *   1. Every partition has min(replicas, slaves) members, all different; with replicas 0, all slaves.
 *   2. With two tokens or more no slave owns more than `ownMax`.
 *   3. Followers are limited in the same way, but a replica on a full slave is better than none.
 *   4. The members of a partition lie on as many machines as possible, and within that in as many zones.
 *   5. If all slaves are together, or all are apart, the placement is the same as without locations.
 */
import { hash32 } from '../../common/util/hash.ts';
import { SLOTS, type SlaveId } from '../../common/ids.ts';
import { invariant } from '../../common/invariant.ts';
import { type Circle, circleOf, type Load } from './circle.ts';
import { POINTS, type Ring, slavesOf } from './ring.ts';
import { areUneven, type Domains, domainsOf, type Locations, replicasAcross } from './zoned-replicas.ts';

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

/** A slave's largest load, as a multiple of the mean. Closer to 1 is more even, but each join moves more data. */
const LOAD_MAX = 1.25;

/** The largest number of partitions that one slave may own in a cluster of this many slaves. */
export const ownMax = (partitions: number, slaves: number): number =>
  Math.ceil((LOAD_MAX * partitions) / slaves);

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
  const slaves = slavesOf(ring);
  if (slaves.length === 0) return Array.from({ length: partitions }, () => []);

  const wanted = replicas === 0 ? slaves.length : Math.min(replicas, slaves.length);
  const all = domainsOf(slaves, locations);
  // If every slave holds everything, there is nothing to choose.
  const domains = wanted < slaves.length && areUneven(all) ? all : undefined;
  const circle = circleOf(ring, slaves);
  const starts = startsOf(circle, partitions);
  const load = loadOf(slaves.length, wanted, settings);

  const placement: SlaveId[][] = Array.from({ length: partitions }, () => []);
  for (const partition of shuffled(partitions)) {
    const members = place(circle, load, { start: starts[partition] ?? 0, wanted, domains });
    placement[partition] = members.map((index) => slaves[index] as SlaveId); // A valid index into `slaves`.
  }
  return placement;
}

interface Want {
  /** The virtual node at which to begin. */
  readonly start: number;
  readonly wanted: number;
  /** Undefined if machines and zones make no difference. */
  readonly domains: Domains | undefined;
}

/**
 * The index of the first virtual node at or after each partition's point. Points and tokens are both sorted, so one
 * pass is enough.
 */
function startsOf({ tokens }: Circle, partitions: number): Int32Array {
  let vnode = 0;
  return Int32Array.from({ length: partitions }, (_, partition) => {
    const from = pointOf(partition, partitions);
    while (vnode < tokens.length && (tokens[vnode] ?? 0) < from) vnode += 1;
    return vnode % tokens.length;
  });
}

function loadOf(slaves: number, wanted: number, { partitions, tokens }: PlacementSettings): Load {
  const bounded = tokens > 1;
  return {
    own: new Int32Array(slaves),
    followed: new Int32Array(slaves),
    met: new Int32Array(slaves),
    walks: 0,
    ownMax: bounded ? ownMax(partitions, slaves) : Infinity,
    // If every slave holds everything, there is nothing to choose.
    replicasMax: bounded && wanted < slaves ? ownMax(partitions * (wanted - 1), slaves) : Infinity,
  };
}

/** All partitions in a deterministic pseudo-random order, unrelated to their positions on the circle. */
function shuffled(partitions: number): readonly number[] {
  // The hash in the upper bits, the index in the lower ones: 46 bits, which a double holds exactly. A typed array sorts
  // them as numbers.
  const keyed = Float64Array.from({ length: partitions }, (_, index) => hash32(`${index}`) * SLOTS + index);
  return Array.from(keyed.sort(), (both) => both % SLOTS);
}

function place(circle: Circle, load: Load, want: Want): readonly number[] {
  const { vnodeSlaves } = circle;
  const vnode = ownerVnode(circle, load, want.start);
  const owner = vnodeSlaves[vnode] ?? 0;
  load.own[owner] = (load.own[owner] ?? 0) + 1;

  const from = { ...want, start: vnode };
  const replicas =
    want.domains === undefined
      ? replicasAfter(circle, load, from)
      : replicasAcross(circle, load, { ...from, domains: want.domains });
  for (const slave of replicas) load.followed[slave] = (load.followed[slave] ?? 0) + 1;
  return [owner, ...replicas];
}

/**
 * The first virtual node whose slave may own one more partition. There always is one, since the limits add up to more than all
 * partitions.
 */
function ownerVnode({ vnodeSlaves }: Circle, load: Load, start: number): number {
  for (let step = 0; step < vnodeSlaves.length; step += 1) {
    const vnode = (start + step) % vnodeSlaves.length;
    if ((load.own[vnodeSlaves[vnode] ?? 0] ?? 0) < load.ownMax) return vnode;
  }
  invariant(false, 'somebody has room for one more partition');
}

/**
 * The next distinct slaves after the owner's virtual node. Slaves at their load limit are used only as a last resort.
 */
function replicasAfter(
  { vnodeSlaves, slaves }: Circle,
  load: Load,
  { start, wanted }: Want,
): readonly number[] {
  const mark = (load.walks += 1);
  load.met[vnodeSlaves[start] ?? 0] = mark;
  const roomy: number[] = [];
  const full: number[] = [];
  for (let step = 1; roomy.length < wanted - 1 && 1 + roomy.length + full.length < slaves; step += 1) {
    const slave = vnodeSlaves[(start + step) % vnodeSlaves.length] ?? 0;
    if (load.met[slave] === mark) continue;
    load.met[slave] = mark;
    ((load.followed[slave] ?? 0) < load.replicasMax ? roomy : full).push(slave);
  }
  return full.length === 0 ? roomy : [...roomy, ...full].slice(0, wanted - 1);
}
