/**
 * The data on which a placement is computed: the ring as flat arrays, and the load of each slave.
 *
 * Nothing is decided here. `placement.ts` chooses owners and limits loads, and `zoned-replicas.ts` chooses replicas where
 * there are zones.
 */
import type { SlaveId } from '../../common/ids.ts';
import type { Ring } from './ring.ts';

/**
 * The ring as flat arrays: virtual nodes in token order, with slaves as indices. Computing a placement walks the ring
 * up to half a million times, so each step must be very cheap.
 */
export interface Circle {
  readonly tokens: Float64Array;
  readonly vnodeSlaves: Int32Array;
  readonly slaves: number;
}

/** How many partitions each slave (by index) has so far, and how many it may have. */
export interface Load {
  readonly own: Int32Array;
  readonly followed: Int32Array;
  /** For each slave, the number of the last ring walk that visited it: a visited set that never needs clearing. */
  readonly met: Int32Array;
  walks: number;
  readonly ownMax: number;
  readonly replicasMax: number;
}

export function circleOf(ring: Ring, slaves: readonly SlaveId[]): Circle {
  const indexOf = new Map(slaves.map((slave, index) => [slave, index]));
  // The tree keeps the virtual nodes in the order of their tokens.
  const vnodes = ring.vnodes.keys;
  return {
    tokens: Float64Array.from(vnodes, ({ token }) => token),
    vnodeSlaves: Int32Array.from(vnodes, ({ slave }) => indexOf.get(slave) ?? 0),
    slaves: slaves.length,
  };
}
