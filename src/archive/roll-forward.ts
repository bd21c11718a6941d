/**
 * Finishes what is decided in a scratch store that is of no cut: the seals of rounds, and the locks of 0.5.0 (A14).
 * Without a decision, neither has changed anything. The store is only dumped afterwards, so hidden records are not
 * cleaned up.
 */
import { INDEXES, type Key, TRANSACTIONS } from '../common/ids.ts';
import { keyAbove } from '../common/store/ordered-store.ts';
import { decoded, type Layout } from '../common/wire/layout.ts';
import { FLUSH_KEY } from '../redis/keyspace/database-map.ts';
import type { Effect } from '../redis/keyspace/entry.ts';
import {
  attemptOf,
  DECISION,
  decisionKeyOf,
  isLockKey,
  LOCK,
  PREPARED,
} from '../redis/keyspace/locks/records.ts';
import {
  databaseOfData,
  databaseSpan,
  dataKey,
  dataSpan,
  firstIdOf,
  partitionOfTable,
  restOfName,
  type TableId,
} from '../slave/log/store-layout.ts';
import { encodeRecord, keyOfRecord, valueIn } from '../slave/tables/record.ts';
import { ArchiveError } from './error.ts';
import type { Scratch } from './replay.ts';
import { CONDUCTING, LEDGER, LEDGER_KEY, SEAL, SEAL_KEY } from '../redis/rounds/records.ts';
import { shiftedEntry } from '../redis/rounds/clocks.ts';

const FLUSHED_AT_ONCE = { records: 4_096, bytes: 4 << 20 };

interface Table {
  readonly id: TableId;
  readonly aheadMs: number;
}

export function rollForward(store: Scratch, tables: readonly Table[]): void {
  for (const table of tables) {
    const { from, to } = databaseSpan(table.id, TRANSACTIONS);
    const locks = store
      .range(from, to, { records: Infinity, bytes: Infinity })
      .map(keyOfRecord)
      .filter(isLockKey);
    for (const effect of [
      ...locks.flatMap((key) => decidedEffects(store, table, key)),
      ...sealedEffects(store, table.id),
    ]) {
      const place = dataKey(table.id, effect.key);
      if (effect.key === FLUSH_KEY) flush(store, table.id);
      else if (effect.kind === 'delete') store.remove(place);
      else store.put(place, encodeRecord(place, effect, restOfName(effect.key)));
    }
  }
}

/** A ring's flush keeps the search catalog, and the records of rounds. */
function flush(store: Scratch, id: TableId): void {
  const { from: start, to } = dataSpan(id);
  for (let from = start; ;) {
    const keys = store.range(from, to, FLUSHED_AT_ONCE).map(({ key }) => key);
    for (const key of keys) if (![INDEXES, TRANSACTIONS].includes(databaseOfData(key))) store.remove(key);
    const last = keys.at(-1);
    if (last === undefined) return;
    from = keyAbove(last);
  }
}

function sealedEffects(store: Scratch, id: TableId): readonly Effect[] {
  const seal = recordAt(store, dataKey(id, SEAL_KEY), SEAL);
  if (seal === undefined) return [];
  const ledger = recordAt(store, dataKey(firstIdOf(CONDUCTING), LEDGER_KEY), LEDGER) ?? [];
  const line = ledger.find(({ partitions }) => partitions.includes(partitionOfTable(id)));
  return line?.round === seal.round ? seal.effects : [];
}

function decidedEffects(store: Scratch, { id, aheadMs }: Table, lockKey: Key): readonly Effect[] {
  const lock = recordAt(store, dataKey(id, lockKey), LOCK);
  if (lock === undefined) return [];
  const decision = recordAt(
    store,
    dataKey(firstIdOf(lock.host), decisionKeyOf(attemptOf(lockKey))),
    DECISION,
  );
  if (decision === undefined) return [];
  const copied = decision.writes.find(({ partition }) => partition === partitionOfTable(id))?.effects ?? [];
  return [
    ...checked(PREPARED, lock.prepared).effects,
    ...copied.map((effect) =>
      effect.kind === 'put' ? { ...effect, ...shiftedEntry(effect, aheadMs) } : effect,
    ),
  ];
}

function recordAt<Value>(store: Scratch, place: Buffer, layout: Layout<Value>): Value | undefined {
  const record = store.get(place);
  return record && checked(layout, valueIn(place, record).value);
}

function checked<Value>(layout: Layout<Value>, bytes: Buffer): Value {
  const value = decoded(layout, bytes);
  if (value === undefined) throw new ArchiveError('a record of a transaction is damaged');
  return value;
}
