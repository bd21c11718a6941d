/** Ends a seal: applies its effects if its round is decided, and drops it otherwise (protocol, Y5 and Y7). */
import { isHidden } from '../../../common/ids.ts';
import { INHERITED, type KeyChange } from '../../../common/key-change.ts';
import { encoded } from '../../../common/wire/layout.ts';
import { DATABASE_MAP_KEY, DatabaseMap, FLUSH_KEY, isSwap } from '../../../redis/keyspace/database-map.ts';
import type { Effect } from '../../../redis/keyspace/entry.ts';
import { abandonment } from '../../../redis/keyspace/pages/write-set-pages.ts';
import type { WriteSet } from '../../../redis/keyspace/write-set.ts';
import { SEAL, SEAL_KEY, type SealRecord } from '../../../redis/rounds/records.ts';
import { sealOf } from '../../replication/locks.ts';
import type { Replica } from '../../replication/replica.ts';
import { waitersOf } from '../../replication/role.ts';
import { flushAllBut, keptInRing } from '../writes/flush.ts';

/** Whether the seal gives its partition a new table. It then takes two calls of `finishSeal`. */
export const replacesTable = ({ effects }: SealRecord): boolean => effects[0]?.key === FLUSH_KEY;

/** The write set may be dropped, and the finish be done again (W15). So the hold ends only when the write is logged. */
export function finishSeal(replica: Replica, base: WriteSet, isDecided: boolean): void {
  const { hold } = replica.prepared;
  const record = hold?.seal ?? sealOf(replica)?.record;
  if (record === undefined) return;
  base.writeWhole();
  if (isDecided && replacesTable(record)) return replaceTable(replica, base, record);
  if (isDecided) apply(replica, base, record, hold?.changes);
  else base.replay({ effects: record.staged.map(abandonment) });
  // Uncommitted effects are told apart by identity, so this one cannot be a constant.
  base.replay({ effects: [{ kind: 'delete', key: SEAL_KEY }] });
}

function apply(replica: Replica, base: WriteSet, record: SealRecord, known?: readonly KeyChange[]): void {
  const { effects, planted, staged } = record;
  if (record.hasAllKeys) adoptMap(base, effects);
  const isHeard = base.wantsChanges || waitersOf(replica) !== undefined;
  const changes = isHeard ? toldOf(known ?? base.databaseMap.selectedChanges(changesIn(record))) : [];
  base.replay({ effects, planted: [...planted, ...staged], changes });
}

/** Watches and waiters need the map of databases that the effects leave. */
function adoptMap(base: WriteSet, effects: readonly Effect[]): void {
  const effect = effects.find(({ key }) => key === DATABASE_MAP_KEY);
  if (effect !== undefined)
    base.databaseMap = new DatabaseMap(effect.kind === 'put' ? effect.value : undefined);
}

/** The new table begins with the rest of the seal, so that its keys stay locked until that is applied too. */
function replaceTable(replica: Replica, base: WriteSet, record: SealRecord): void {
  const rest = { ...record, effects: record.effects.slice(1) };
  flushAllBut(base, keptInRing(replica, base.partitionKeys()));
  base.set(SEAL_KEY, encoded(SEAL, rest));
  // The round's events tell of the flush.
  base.replay({ changes: [] });
  // Only the log tells whether this write has been kept.
  if (replica.prepared.hold !== undefined) replica.prepared.hold.seal = undefined;
}

const toldOf = (changes: readonly KeyChange[]): readonly KeyChange[] =>
  changes.map(({ key, events }) => ({ key, events, isTold: true }));

/** Only the owner that has made the seal knows its events (M12). */
const changesIn = ({ effects }: SealRecord): readonly KeyChange[] =>
  effects
    .filter(({ key }) => !isHidden(key) || isSwap({ key }))
    .map(({ key }) => ({ key, events: INHERITED }));
