/** Gives search commands access to the slave's indexes and data, through one read view. */
import { keepsExpired } from '../../../common/move.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import type { Changed } from '../../../redis/keyspace/entry.ts';
import type { ReadView, WriteSet } from '../../../redis/keyspace/write-set.ts';
import type { SearchHost } from '../../../redis/search/commands/call.ts';
import type { SearchState } from '../../../redis/search/commands/search-state.ts';
import type { IndexManager } from '../../../redis/search/index/index-manager.ts';
import type { Replica } from '../../replication/replica.ts';
import type { State } from '../../state.ts';
import { freezeTable } from '../../tables/frozen-table.ts';
import { databaseMapOf } from '../../tables/tables.ts';
import { searchStateOf } from './index-source.ts';
import { indexesOf } from './indexing.ts';

export class SlaveSearchHost implements SearchHost {
  readonly state: SearchState;
  readonly #slave: State;
  readonly #replica: Replica;
  readonly #view: ReadView;
  /** Whether the view shows only what is committed. */
  readonly #isCommitted: boolean;

  constructor(slave: State, replica: Replica, view: ReadView, isCommitted: boolean) {
    this.state = searchStateOf(slave);
    this.#slave = slave;
    this.#replica = replica;
    this.#view = view;
    this.#isCommitted = isCommitted;
  }

  indexesFor({ databaseMap, holdsAll }: WriteSet): IndexManager | undefined {
    const { prepared, table } = this.#replica;
    const isFlushed = !this.#isCommitted && prepared.hasFlush;
    const isSwapped = databaseMap.stored(0) !== databaseMapOf(table).stored(0);
    return isFlushed || isSwapped || holdsAll !== true ? undefined : indexesOf(this.#slave, this.#replica);
  }

  /**
   * Whether the reply may be discarded and the read evaluated again, because the read must first wait for a commit or
   * another member (`readHere` returns `later`). Also true on a follower, which may lag behind and so never serves a
   * long search that pauses and resumes.
   */
  isTentative({ lapsedAt }: WriteSet): boolean {
    const { host, move } = this.#slave;
    const { role, table } = this.#replica;
    if (!this.#isCommitted) return false;
    return (
      role.kind !== 'owner' ||
      host.protocol.strongReads !== undefined ||
      (lapsedAt > table.stamp && !keepsExpired(move))
    );
  }

  freeze(): ReturnType<SearchHost['freeze']> {
    const view = this.#view;
    const { now, aheadMs, random, databaseMap, encodingLimits, recordBytes, layouts } = view;
    const changed: Changed = new KeyMap();
    view.below?.(changed);
    const table = freezeTable(this.#slave.host.tables, this.#replica.table);
    return {
      find: (key) => (changed.has(key) ? changed.get(key) : table.lookup(key)),
      close: () => table.close(),
      timer: () => view.timer?.() ?? (() => false),
      typeOfRecord: view.typeOfRecord,
      now,
      aheadMs,
      random,
      databaseMap,
      encodingLimits,
      recordBytes,
      layouts,
    };
  }
}
