/** Reads the data directory of a stopped slave, without adding any data, or recording this as a start of the slave. */
import { now, wallNow } from '../../../common/io/clock.ts';
import { BrokenStore } from '../../../common/store/sealed.ts';
import { Interpreter } from '../../../redis/frontend/scripting/interpreter.ts';
import { openDiskStore } from '../../../storage/io/disk-store.ts';
import type { TableStore } from '../../../storage/table-store.ts';
import { LOG_LETTER } from '../../log/store-layout.ts';
import { advance } from '../../replication/history.ts';
import { recover } from '../../persistence/recovery.ts';
import { canResume, isMember } from '../../replication/replica.ts';
import { init, replicasOf } from '../../state.ts';
import { isIntactRecord } from '../../tables/record.ts';
import type { Table } from '../../tables/tables.ts';
import { hasLaterFormat, readIdentity } from '../store-identity.ts';

/**
 * Calls `use` with the tables of the partitions that the slave is a member of, or was until it stepped down. Their logs
 * are applied in full, since the last entries may have been acknowledged without this slave knowing. `former` is the
 * number of those partitions that it has left.
 * @throws BrokenStore or StoreFailure if the directory is damaged or in use.
 */
export async function readOffline<Result>(
  dir: string,
  use: (store: TableStore, tables: readonly Table[], former: number) => Result,
): Promise<Result> {
  const options = { dir, durability: 'fsync', logLetter: LOG_LETTER, isIntact: isIntactRecord } as const;
  // No failure handler is needed: every read of a failed store throws.
  const store = openDiskStore({ ...options, onFailure: () => undefined });
  try {
    const identity = readIdentity(store);
    if (identity === undefined) throw new BrokenStore('it has no data of a slave');
    if (hasLaterFormat(identity)) throw new BrokenStore('it was written by a later version of Piazza');
    const scripts = new Interpreter({ clock: now, log: () => undefined });
    const config = { self: identity, nonce: '', logKeepBytes: 0, copyRate: 0, scripts };
    const state = init(config, store.tables, { now: now(), wall: wallNow() });
    recover(state, store);
    const members = replicasOf(state).filter((replica) => isMember(replica) || canResume(replica));
    if (members.length === 0) throw new BrokenStore('it has no complete replica of any partition');
    for (const replica of members) advance(replica, replica.log.end.seq, state.host);
    const tables = members.map(({ table }) => table);
    return use(store.tables, tables, members.filter((replica) => !isMember(replica)).length);
  } finally {
    await store.close();
  }
}
