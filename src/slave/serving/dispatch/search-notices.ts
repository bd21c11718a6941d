/** What a slave tells gateways about search indexes, unasked: that the catalog has changed, or that a build has ended. */
import { partition } from '../../../common/ids.ts';
import type { Instant } from '../../../common/time.ts';
import type { View } from '../../../common/view.ts';
import { encodeNotice } from '../../../redis/frontend/blocking/link-messages.ts';
import type { Dispatcher } from '../../../redis/frontend/session/dispatcher.ts';
import type { SlaveClient } from './piazza-commands.ts';
import type { State } from '../../state.ts';
import type { Table } from '../../tables/tables.ts';
import { isOfRing } from '../indexes/indexing.ts';
import { CATALOG_PARTITION } from '../search/catalog-commands.ts';

const NOTICE = encodeNotice({ kind: 'catalog', partition: CATALOG_PARTITION });

/** The owner of the catalog reports a change at most this often. */
const PAUSE_MS = 500;

/** Notices and catalogs may be lost, so they are repeated. */
const REPEAT_MS = 10_000;

/**
 * Asks a gateway to send the catalog to all slaves (protocol, Q21). No search depends on this: it only lets slaves build
 * an index before its first search, and free the memory of one that is dropped.
 */
export class CatalogNotices {
  #sentAt = -Infinity;
  #turns = 0;
  #told: { readonly table: Table; readonly writes: number; readonly view: View | undefined } | undefined;

  review(state: State, clients: Iterable<SlaveClient>, now: Instant): void {
    if (!isOfRing(state) || now < this.#sentAt + PAUSE_MS || !this.#isDue(state, now)) return;
    const links = [...clients].filter(({ order }) => order !== undefined);
    const link = links[(this.#turns += 1) % links.length];
    if (link === undefined) return;
    link.connection.notify(NOTICE);
    const table = state.replicas[CATALOG_PARTITION]?.table;
    this.#told = table && { table, writes: table.catalogWrites, view: state.view };
    this.#sentAt = now;
  }

  #isDue({ replicas, ringIndexes, view }: State, now: Instant): boolean {
    const replica = replicas[CATALOG_PARTITION];
    const hasIndexes = ringIndexes !== undefined && ringIndexes.manager.byName.size > 0;
    const isOld = now >= this.#sentAt + REPEAT_MS;
    if (replica?.role.kind !== 'owner')
      return hasIndexes && isOld && now >= ringIndexes.heardAt + 2 * REPEAT_MS;
    const { table } = replica;
    const told = this.#told;
    const isChanged = told?.table !== table || told.writes !== table.catalogWrites || told.view !== view;
    return (table.hasCatalog || hasIndexes) && (isChanged || isOld);
  }
}

/** The notice wakes all waiting commands, whatever their partitions are. */
const INDEXED = encodeNotice({ kind: 'indexed', partition: partition(0) });

/** Wakes the commands that wait for a search index, at this slave and at all gateways (protocol, Q10). */
export function wakeIndexWaiters({ indexWaiters, clients }: Dispatcher<SlaveClient>): void {
  indexWaiters.wakeAll();
  for (const { connection, order } of clients) if (order !== undefined) connection.notify(INDEXED);
}
