/** The state of a slave's disk and link probes (`probing.ts`). */
import type { SlaveId } from '../../common/ids.ts';
import { type Instant, LONG_AGO } from '../../common/time.ts';
import { DiskProbes } from './disk-probes.ts';
import type { LinkProbes } from './link-probes.ts';

export interface Health {
  readonly disk: DiskProbes;
  readonly links: Map<SlaveId, LinkProbes>;
  /** When this slave last logged an entry, as owner or as follower. */
  loggedAt: Instant;
  probedAt: Instant;
  reportedAt: Instant;
  /** Whether the cluster's metadata marks any live slave as sick (with a bad disk, network or clock). */
  isAnySick: boolean;
  /** When the first and the last symptom of the latest failover were seen (`deadlines.ts`). */
  troubleSince: Instant;
  troubleAt: Instant;
}

export const newHealth = (): Health => ({
  disk: new DiskProbes(),
  links: new Map(),
  loggedAt: LONG_AGO,
  probedAt: LONG_AGO,
  reportedAt: LONG_AGO,
  isAnySick: false,
  troubleSince: LONG_AGO,
  troubleAt: LONG_AGO,
});
