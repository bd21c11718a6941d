import { expect } from 'chai';

import { partition } from '../../../../src/common/ids.ts';
import { instant, stamp } from '../../../../src/common/time.ts';
import { EMPTY } from '../../../../src/common/util/empty.ts';
import { encoded } from '../../../../src/common/wire/layout.ts';
import { decisionKeyOf, LOCK, lockKeyOf } from '../../../../src/redis/keyspace/locks/records.ts';
import { LockTable } from '../../../../src/slave/log/lock-table.ts';
import { lockUsageOf } from '../../../../src/slave/serving/cross-partition/lock-usage.ts';
import { replicasOf } from '../../../../src/slave/state.ts';
import { cluster, configuration, WALL_AT_START } from '../../../support/fakes/slave-bench.ts';

const host = partition(1);

/** The reports of an owner and its follower, which both have a lock and a decision of this age. */
const reportsAfter = (ageMs: number) =>
  cluster(configuration(3, 'ab'), {}, 'ab').map(({ state, now }) => {
    const at = WALL_AT_START + now;
    const records = new LockTable();
    records.note(lockKeyOf('g.1'), encoded(LOCK, { host, at, ttlMs: 2_000, keys: [], prepared: EMPTY }));
    records.decisions.set(decisionKeyOf('g.2'), { at, others: [host] });
    for (const { table } of replicasOf(state)) table.transactions = records;
    return lockUsageOf(state, { now: instant(now), wall: stamp(at + ageMs) });
  });

describe("a slave's report of its locks", () => {
  const none = { partitions: 1, old: 0, oldestMs: 0, awaited: [] };
  const awaited = [{ partition: 1, locks: 1, decisions: 1 }];

  it('leaves out running transactions, and calls no lock old before its time', () => {
    expect(reportsAfter(999)[0]).to.deep.equal(none);
    expect(reportsAfter(1_999)[0]).to.deep.equal({ ...none, awaited });
  });

  it('counts an old lock only at the owner', () => {
    expect(reportsAfter(2_000)).to.deep.equal([
      { partitions: 1, old: 1, oldestMs: 2_000, awaited },
      { ...none, partitions: 0 },
    ]);
  });
});
