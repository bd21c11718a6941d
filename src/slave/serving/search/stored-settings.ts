/** What FT.CONFIG SET has stored, for CONFIG. It is read from this slave's own replica, so CONFIG never waits for an owner. */
import type { SearchSettings } from '../../../redis/keyspace/configured.ts';
import { SETTINGS_KEY } from '../../../redis/search/catalog.ts';
import { storedSettingsIn } from '../../../redis/search/commands/config.ts';
import { unlessBroken } from '../../replication/table-damage.ts';
import { replicasOf, type State } from '../../state.ts';
import { lookup } from '../../tables/tables.ts';

export function storedSearchSettingsOf(state: State): Partial<SearchSettings> {
  const { host, view } = state;
  const table = view?.settings.partitions === 1 ? replicasOf(state)[0]?.table : undefined;
  return storedSettingsIn(
    table && unlessBroken(host, table, () => lookup(host.tables, table, SETTINGS_KEY)?.value),
  );
}
