/**
 * Finishes the cross-partition transactions that are decided in a scratch store, as FINISH would (Y9). A lock without a
 * decision has changed nothing. The store is only dumped afterwards, so hidden records are not cleaned up.
 */
import { type Key, TRANSACTIONS } from '../common/ids.ts';
import { decoded, type Layout } from '../common/wire/layout.ts';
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
  databaseSpan,
  dataKey,
  firstIdOf,
  partitionOfTable,
  restOfName,
  type TableId,
} from '../slave/log/store-layout.ts';
import { encodeRecord, keyOfRecord, valueIn } from '../slave/tables/record.ts';
import { ArchiveError } from './error.ts';
import type { Scratch } from './replay.ts';
import { shiftedEntry } from '../slave/serving/cross-partition/copies.ts';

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
    for (const effect of locks.flatMap((key) => decidedEffects(store, table, key))) {
      const place = dataKey(table.id, effect.key);
      if (effect.kind === 'delete') store.remove(place);
      else store.put(place, encodeRecord(place, effect, restOfName(effect.key)));
    }
  }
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
