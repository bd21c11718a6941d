/** How the metadata log (journal) skips what the abandoned voters may have written, after a `force-quorum` (J13). */
import { epoch } from '../../common/ids.ts';
import { traits } from '../../common/replication.ts';
import { forcedEpochAfter } from '../../common/view.ts';
import { linesOf, openUsers } from '../../redis/acl/users.ts';
import type { Journal, UsersRecord } from '../journal.ts';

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
export function beyondLostEpochs(journal: Journal, wallMs: number): Journal {
  if (traits[journal.settings.replication].isSelfGoverned) return journal;
  const after = journal.lastNumber;
  const before = epoch(forcedEpochAfter(after, wallMs));
  return { ...journal, lastNumber: before, lostEpochs: [...(journal.lostEpochs ?? []), { after, before }] };
}
