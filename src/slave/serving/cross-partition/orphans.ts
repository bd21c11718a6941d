/** Finds the locks and decisions that their gateway should have removed by now (protocol, Y7). */
import type { Partition } from '../../../common/ids.ts';
import type { Instant, Stamp } from '../../../common/time.ts';
import { attemptOf } from '../../../redis/keyspace/locks/records.ts';
import type { Orphan } from '../../../redis/keyspace/locks/steps.ts';
import { isOpen } from '../../replication/replica.ts';
import type { State } from '../../state.ts';
import { ownersTime } from '../reads/committed-reads.ts';

/** A decision is kept for this many request timeouts, which is longer than its gateway asks for it. */
const DECISION_TIMEOUTS = 4;

/** A lock lives for this many times its `ttlMs` while its gateway is connected, and so may only be slow. */
const CONNECTED_TTLS = 2;

/** `isConnected` says whether an attempt's gateway has a link to this slave. */
export function orphansOf(
  { replicas, host }: State,
  at: { readonly now: Instant; readonly wall: Stamp },
  isConnected: (attempt: string) => boolean,
): readonly Orphan[] {
  const locked = new Map<string, Orphan & { locked: Partition[] }>();
  const decided: Orphan[] = [];
  for (const replica of replicas) {
    if (replica?.table.transactions === undefined || !isOpen(replica)) continue;
    const { locks, decisions } = replica.table.transactions;
    const now = ownersTime(replica, at);
    for (const lock of [...locks.values()].filter((one) => now >= one.at + one.ttlMs)) {
      const name = attemptOf(lock.record);
      if (now < lock.at + CONNECTED_TTLS * lock.ttlMs && isConnected(name)) continue;
      const orphan = locked.get(name) ?? { name, host: lock.host, locked: [] };
      orphan.locked.push(replica.partition);
      locked.set(name, orphan);
    }
    for (const [record, decision] of decisions)
      if (now >= decision.at + DECISION_TIMEOUTS * host.requestTimeoutMs)
        decided.push({ name: attemptOf(record), host: replica.partition, locked: [] });
  }
  return [...locked.values(), ...decided];
}
