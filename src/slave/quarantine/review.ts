/** Keeps a slave's quarantine up to date with its links, its data and the time. */
import { unlessBroken } from '../replication/table-damage.ts';
import type { State } from '../state.ts';
import { databaseMapOf, lookup } from '../tables/tables.ts';

export function reviewQuarantine(state: State): void {
  const { quarantine, links, replicas } = state;
  quarantine.review((slave) => links.has(slave), replicas[0]?.table.search?.indexManager.isBuilding === true);
  if (quarantine.documents.size > 0 && !quarantine.isLoading) releaseDeleted(state);
}

/** A document's quarantine ends with its key, so that its indexes return, and a corrected document may take its name. */
function releaseDeleted({ quarantine, replicas: [replica], host }: State): void {
  // A learner has not got all keys yet.
  if (replica?.role.kind !== 'owner' && replica?.role.kind !== 'follower') return;
  const { table, log, committed } = replica;
  quarantine.recoveredSeq = Math.min(quarantine.recoveredSeq ?? Infinity, log.end.seq);
  if (committed < quarantine.recoveredSeq || table.isDamaged) return;
  unlessBroken(host, table, () => {
    for (const name of quarantine.documents) {
      if (lookup(host.tables, table, databaseMapOf(table).storedKey(name)) !== undefined) continue;
      quarantine.release(name);
      table.search?.indexManager.release(name);
    }
  });
}
