/** A snapshot of a table's committed data, for a read that spans many event-loop turns. Creating it copies nothing. */
import type { Key } from '../../common/ids.ts';
import type { StoreSnapshot } from '../../storage/table-store.ts';
import { dataKey } from '../log/store-layout.ts';
import { NO_ROW, storedIn } from './memtable.ts';
import { heldIn } from './memtables.ts';
import { decodeRecord, type StoredValue } from './record.ts';
import { checkComplete, type Table } from './tables.ts';

export interface FrozenTable {
  lookup(key: Key): StoredValue | undefined;
  /** Releases the snapshot. Call it once, after the last read. */
  close(): void;
}

export function freezeTable(
  store: { snapshot(): Pick<StoreSnapshot, 'get' | 'close'> },
  table: Table,
): FrozenTable {
  const { active, frozen } = table.memtables;
  // Ignore the store while it still holds records from before the table was emptied (by FLUSHALL, for example).
  const snapshot = table.hasLeftovers ? undefined : store.snapshot();
  const pin = active.pin();
  return {
    lookup(key) {
      checkComplete(table);
      const row = active.rowOf(key);
      if (row !== NO_ROW && row < pin.size) return storedIn(pin.replaced.get(row) ?? active.at(row));
      const held = heldIn(frozen, key);
      if (held !== undefined) return held.stored;
      const storeKey = dataKey(table.id, key);
      const record = snapshot?.get(storeKey);
      return record && decodeRecord(storeKey, record);
    },
    close() {
      active.unpin(pin);
      snapshot?.close();
    },
  };
}
