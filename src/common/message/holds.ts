/**
 * A "hold" in the cluster status: a failover that is waiting for missing replicas, although a live replica has the data
 * (protocol F9, F10).
 */
import { integer, list, optional, record, text, type TypeOf } from '../wire/shape.ts';

export const HOLDS_MAX = 16;

const count = integer(0, Number.MAX_SAFE_INTEGER);
const slaves = list(text(256), 1_024);

const hold = record({
  /**
   * `too-few`: the present members could not acknowledge a write, and no slave can be added. `rebooted`: the only
   * present member has lost power. `damaged`: all present members have damaged data. Later versions may add reasons.
   */
  reason: text(64),
  partitions: count,
  missing: slaves,
  present: slaves,
  /** The time until the wait ends. Omitted if it has no time limit. */
  leftMs: optional(count),
});
export type Hold = TypeOf<typeof hold>;

export const holds = list(hold, HOLDS_MAX);
