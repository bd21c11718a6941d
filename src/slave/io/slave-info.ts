/** The INFO sections that are specific to a slave. */
import { evictionSections, type InfoSection, keyspaceSection } from '../../redis/frontend/info/info.ts';
import { IS_MASTER } from '../../redis/frontend/info/merged-info.ts';
import { wallNow } from '../../common/io/clock.ts';
import { dataBytesOf, KeyspaceStats } from '../serving/scans/keyspace-stats.ts';
import { ownOf } from '../own-and-previous.ts';
import type { State } from '../state.ts';
import { leftoverRecordsOf } from '../replication/leftovers.ts';
import { indexSummaryOf } from '../../common/message/index-summary.ts';
import { searchSections } from '../../redis/frontend/info/search-sections.ts';
import { indexReportsOf } from '../serving/indexes/reports.ts';

/** The figures that come from `ClientServer`. */
export interface ClientStats {
  /** Commands that are not answered yet. */
  readonly pending: number;
  readonly readsAsFollower: number;
  readonly readPort: number;
}

export class SlaveInfo {
  readonly #state: State;
  readonly #keyspace: KeyspaceStats;

  constructor(state: State) {
    this.#state = state;
    this.#keyspace = new KeyspaceStats(state);
  }

  sections({ pending, readsAsFollower, readPort }: ClientStats): readonly InfoSection[] {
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
    ];
  }

  /** The Keyspace section for the partitions that this slave owns. */
  get keyspace(): InfoSection {
    return keyspaceSection(this.#keyspace.of(ownOf(this.#state), wallNow()));
  }

  /**
   * The sections for a cluster that acts as one Redis. A follower reports the key counts of its own replica, as a
   * fallback for when the master does not respond.
   */
  get ofOneRedis(): readonly InfoSection[] {
    const { replicas, view, config } = this.#state;
    const [replica] = replicas;
    const isMember = view?.configurations[0]?.members.some(({ slave }) => slave === config.self.slave);
    const keys =
      replica === undefined || isMember !== true
        ? []
        : [keyspaceSection(this.#keyspace.of([replica], wallNow()))];
    return [['Piazza', [[IS_MASTER, ownOf(this.#state).length]]], ...keys];
  }

  /** The sections with this slave's share of `maxmemory` and its key counters. */
  get eviction(): readonly InfoSection[] {
    const { maxmemory, share, host, replicas } = this.#state;
    // A slave that owns nothing shows the whole limit, because 0 would mean unlimited.
    const bytes = share === undefined || share.bytes === 0 ? maxmemory.bytes : share.bytes;
    const sections = evictionSections({ ...maxmemory, bytes }, share?.usedBytes, (count) =>
      count === 'leftoverRecords' ? leftoverRecordsOf(replicas) : host[count],
    );
    return [['Memory', [['used_memory_dataset', dataBytesOf(ownOf(this.#state))]]], ...sections];
  }

  /** The sections about this slave's own search indexes. */
  get search(): readonly InfoSection[] {
    return searchSections([indexSummaryOf(indexReportsOf(this.#state))]);
  }
}
