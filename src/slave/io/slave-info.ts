/** What INFO says about a slave, besides what it says about every process. */
import { evictionSections, type InfoSection, keyspaceSection } from '../../redis/session/info/info.ts';
import { now } from '../../common/io/clock.ts';
import type { Keyspace } from '../../common/database-counts.ts';
import { ownedKeys } from '../serving/scan.ts';
import type { State } from '../state.ts';
import { leftoverRecordsOf } from '../replication/leftovers.ts';

/** Each key that is not in the tables' store yet must be looked up. If they are many, a count is good for some time. */
const UNSTORED_KEYS_MAX = 1_000;
const COUNTED_EVERY_MS = 100;

/** What the client server knows. */
export interface ClientFigures {
  /** Commands that are not answered yet. */
  readonly pending: number;
  readonly readsAsFollower: number;
  readonly readPort: number;
}

export class SlaveInfo {
  readonly #state: State;
  #keyspace: { readonly counts: Keyspace; readonly at: number } = { counts: [], at: -Infinity };

  constructor(state: State) {
    this.#state = state;
  }

  sections({ pending, readsAsFollower, readPort }: ClientFigures): readonly InfoSection[] {
    const { view, isRegistered, host, config } = this.#state;
    return [
      [
        'Piazza',
        [
          ['slave_id', config.self.slave],
          ['registered', isRegistered ? 1 : 0],
          ['view_epoch', view?.epoch ?? 0],
          ['commands_pending', pending],
          ['read_port', readPort],
          ['reads_as_copy', readsAsFollower],
          ['low_on_space', host.isLowOnSpace ? 1 : 0],
          ['vetoes_writes', host.isVetoing ? 1 : 0],
        ],
      ],
      keyspaceSection(this.#countKeys()),
    ];
  }

  /** Its own share of `maxmemory`, and what it has counted of keys. */
  get eviction(): readonly InfoSection[] {
    const { maxmemory, share, host, replicas } = this.#state;
    // Of one that owns nothing, 0 would say that there is no bound.
    const bytes = share === undefined || share.bytes === 0 ? maxmemory.bytes : share.bytes;
    return evictionSections({ ...maxmemory, bytes }, share?.usedBytes, (count) =>
      count === 'leftoverRecords' ? leftoverRecordsOf(replicas) : host[count],
    );
  }

  #countKeys(): Keyspace {
    const at = now();
    const unstored = this.#state.replicas.reduce(
      (sum, one) => sum + (one?.table.memtables.uncounted ?? 0),
      0,
    );
    if (unstored <= UNSTORED_KEYS_MAX || at - this.#keyspace.at >= COUNTED_EVERY_MS)
      this.#keyspace = { counts: ownedKeys(this.#state), at };
    return this.#keyspace.counts;
  }
}
