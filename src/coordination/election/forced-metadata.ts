/** How the metadata log skips what the abandoned voters may have written, after a `force-quorum` (J13). */
import { epoch } from '../../common/ids.ts';
import { traits } from '../../common/replication.ts';
import { forcedEpochAfter } from '../../common/view.ts';
import { linesOf, openUsers } from '../../redis/acl/users.ts';
import type { ClusterMetadata, UsersRecord } from '../metadata-log.ts';

/**
 * Raises the version of the ACL users above any version that was lost. Servers adopt the highest version, so they would
 * otherwise bring back the lost users (S2).
 */
export function beyondAllVersions(known: UsersRecord | undefined, wallMs: number): UsersRecord {
  const users = known ?? { version: 0, lines: linesOf(openUsers) };
  return { ...users, version: Math.max(users.version + 1, Math.floor(wallMs)) };
}

/**
 * Skips the epochs that the lost servers may have assigned. This is not needed with `raft`, where each partition's
 * replicas choose their own epochs.
 */
export function beyondLostEpochs(metadata: ClusterMetadata, wallMs: number): ClusterMetadata {
  if (traits[metadata.settings.replication].isSelfGoverned) return metadata;
  const after = metadata.lastNumber;
  const before = epoch(forcedEpochAfter(after, wallMs));
  return { ...metadata, lastNumber: before, lostEpochs: [...(metadata.lostEpochs ?? []), { after, before }] };
}
