/** Tables: fills, copies of them, and what is noticed when the disk lies. The laws are next door. */
import { expect } from 'chai';

import { epoch, key, type Key, keyIn, partition } from '../../../src/common/ids.ts';
import { Bug } from '../../../src/common/invariant.ts';
import { createMemoryStore, type MemoryStore } from '../../../src/storage/memory/memory-store.ts';
import type { Change } from '../../../src/common/store/ordered-store.ts';
import { BrokenStore } from '../../../src/common/store/sealed.ts';
import { stamp } from '../../../src/common/time.ts';
import type { Effect } from '../../../src/redis/keyspace/write-set.ts';
import { ReadCache } from '../../../src/slave/tables/read-cache.ts';
import { expiredKeys } from '../../../src/slave/tables/expired.ts';
import { encodeRecord } from '../../../src/slave/tables/record.ts';
import { dataKey, sumKey } from '../../../src/slave/log/store-layout.ts';
import {
  apply,
  countKeys,
  emptyTable,
  isDirty,
  lookup,
  type Table,
  type Taken,
  takeIn,
} from '../../../src/slave/tables/tables.ts';
import { afterWipe } from '../../../src/slave/tables/generations.ts';
import { deletionsOf } from '../../../src/slave/tables/clearing.ts';
import { recoverTable } from '../../../src/slave/tables/table-recovery.ts';
import { snapshotPart } from '../../../src/slave/tables/snapshot-part.ts';
import { Checkpoint } from '../../../src/slave/tables/checkpoint.ts';
import { encodeSum } from '../../../src/slave/tables/table-sum.ts';
import { entry, put, remove } from '../../support/entries.ts';
import { K1, K2, K3, P } from '../../support/fakes/slave-bench.ts';

const LIMIT = { records: 100, bytes: 1 << 20 };

/** A table and its store; `write` is one entry. */
class TablesBench {
  readonly store: MemoryStore = createMemoryStore();
  readonly table: Table = emptyTable(P);
  readonly cache = new ReadCache(8_192);

  write(...effects: readonly Effect[]): void {
    const seq = this.table.applied.seq + 1;
    apply(this.table, entry(seq, 3, 3, effects), this.cache);
  }

  begin(): Checkpoint {
    const begun = new Checkpoint(this.store, this.table);
    begun.advance();
    this.store.commit(begun.changes, () => {
      begun.finish();
    });
    return begun;
  }

  fill(): void {
    this.begin();
    this.store.completeNext();
  }

  commit(...changes: readonly Change[]): void {
    this.store.commit(changes, () => undefined);
    this.store.completeNext();
  }

  read(name: Key): string | undefined {
    return lookup(this.store, this.table, name)?.value.toString();
  }
}

/** A part of a snapshot. */
const partOf = (...records: readonly Effect[]): Taken => ({
  records,
  dedupEntries: Buffer.alloc(0),
  stamp: stamp(7),
});

/** One with all three keys on the disk. */
function stored(): TablesBench {
  const bench = new TablesBench();
  bench.write(put(K1, 'one'), put(K2, 'two'), put(K3, 'three', 500));
  bench.fill();
  return bench;
}

function recordOf(index: Table['partition'], name: Key, value: string): Change {
  const storeKey = dataKey(index, name);
  return {
    kind: 'put',
    key: storeKey,
    value: encodeRecord(storeKey, { value: Buffer.from(value), isCollection: false, expiresAt: 0 }),
  };
}

const namesIn = (bench: TablesBench, after?: Buffer, limit = LIMIT): readonly string[] =>
  snapshotPart(bench.store, bench.table, after, limit).records.map(({ key }) => key);

describe('a table', () => {
  it('gives the later of two writes before either is stored, and stores it once', () => {
    const bench = new TablesBench();
    bench.write(put(K1, 'old'));
    bench.write(put(K1, 'new'));
    expect(bench.read(K1)).to.equal('new');
    bench.fill();
    expect(bench.read(K1)).to.equal('new');
    expect(countKeys(bench.store, bench.table)).to.equal(1);
  });

  it('takes its entries in order and only once', () => {
    const bench = new TablesBench();
    bench.write(put(K1, 'one'));
    expect(() => {
      apply(bench.table, entry(1, 3, 3), bench.cache);
    }).to.throw(Bug, 'entry 1 is applied after 1');
  });

  it('remembers the highest stamp, whatever the last one was', () => {
    const { table, cache } = new TablesBench();
    apply(table, { ...entry(1, 3, 3), stamp: stamp(90) }, cache);
    apply(table, { ...entry(2, 3, 3), stamp: stamp(80) }, cache);
    expect(table.stamp).to.equal(90);
  });

  it('hides a deleted key while the disk still holds it', () => {
    const bench = stored();
    bench.write(remove(K1));
    bench.begin();
    expect(bench.read(K1)).to.equal(undefined);
    expect(namesIn(bench)).to.not.include(K1);
  });

  it('keeps, behind a checkpoint under way, what was written since it began', () => {
    const bench = new TablesBench();
    bench.write(put(K1, 'first'), put(K2, 'two'));
    bench.begin();
    bench.write(put(K1, 'second'));
    bench.store.completeNext();
    expect([...bench.table.memtables.values()].map((held) => held.key)).to.deep.equal([K1]);
    expect(bench.read(K1)).to.equal('second');
    expect(bench.table.checkpointed.seq).to.equal(1);
    expect(isDirty(bench.table)).to.equal(true);
  });

  it('has one checkpoint under way at a time', () => {
    const bench = new TablesBench();
    bench.write(put(K1, 'one'));
    bench.begin();
    expect(() => bench.begin()).to.throw(Bug);
  });

  it('is clean when all that was applied is stored, also when an entry changed nothing', () => {
    const bench = stored();
    expect(isDirty(bench.table)).to.equal(false);
    bench.write();
    expect(isDirty(bench.table)).to.equal(true);
    bench.fill();
    expect(recoverTable(bench.store, P, 0).applied).to.deep.equal({ epoch: 3, seq: 2 });
  });

  it('takes in the records of a snapshot without moving its place in the log', () => {
    const table = emptyTable(P, { epoch: epoch(3), seq: 40 });
    takeIn(table, partOf(put(K1, 'one')), new TablesBench().cache);
    expect(table.applied).to.deep.equal({ epoch: 3, seq: 40 });
    expect(lookup(createMemoryStore(), table, K1)?.value.toString()).to.equal('one');
  });

  it('knows what it holds in memory to the byte, also when a key was written again during a checkpoint', () => {
    const bench = new TablesBench();
    bench.write(put(K1, 'one'), put(K2, 'two'));
    bench.begin();
    bench.write(put(K1, 'longer'));
    bench.store.completeNext();
    const { bytes } = bench.table.memtables;
    const fresh = new TablesBench();
    fresh.write(put(K1, 'longer'));
    expect(bytes).to.equal(fresh.table.memtables.bytes);
    bench.fill();
    expect(bench.table.memtables.bytes).to.equal(0);
  });

  it('stores what it held when a checkpoint began, although keys change between its slices', () => {
    const bench = new TablesBench();
    bench.write(put(K1, 'one'), put(K2, 'two'));
    const begun = new Checkpoint(bench.store, bench.table);
    begun.advance(1);
    expect(begun.isComplete).to.equal(false);
    bench.write(put(K1, 'later'), remove(K2), put(K3, 'new'));
    begun.advance();
    bench.commit(...begun.changes);
    const recovered = recoverTable(bench.store, P, 0);
    const values = [K1, K2, K3].map((name) => lookup(bench.store, recovered, name)?.value.toString());
    expect([recovered.checkpointed.seq, ...values]).to.deep.equal([1, 'one', 'two', undefined]);
  });

  it('keeps its count while keys that it has counted come and go', () => {
    const bench = stored();
    const counts = [[remove(K1)], [put(K1, 'back')], [remove(K1), remove(K2)], [remove(K2)]].map(
      (effects) => {
        bench.write(...effects);
        return countKeys(bench.store, bench.table);
      },
    );
    expect(counts).to.deep.equal([2, 3, 1, 1]);
  });

  it('counts its keys also while a checkpoint is already visible and not yet reported', () => {
    const bench = new TablesBench();
    bench.write(put(K1, 'one'), put(K2, 'two'));
    const begun = new Checkpoint(bench.store, bench.table);
    begun.advance();
    bench.commit(...begun.changes);
    expect(countKeys(bench.store, bench.table)).to.equal(2);
    begun.finish();
    expect(countKeys(bench.store, bench.table)).to.equal(2);
  });

  it('is gone from the store when it was wiped, and others are not', () => {
    const bench = stored();
    const other = partition(1);
    bench.commit(recordOf(other, K1, 'x'));
    bench.commit(...deletionsOf(bench.table.id));
    expect(recoverTable(bench.store, P, 0)).to.deep.equal(emptyTable(P));
    expect(expiredKeys(bench.store, emptyTable(P), stamp(1_000), 10)).to.deep.equal([]);
    expect(bench.store.get(dataKey(other, K1))).to.not.equal(undefined);
  });
});

describe('the index of what expires', () => {
  it('tells the keys whose time is over, the longest over first, up to so many', () => {
    const bench = new TablesBench();
    bench.write(put(K1, 'one', 300), put(K2, 'two', 100), put(K3, 'three', 200));
    bench.fill();
    expect(expiredKeys(bench.store, bench.table, stamp(250), 10)).to.deep.equal([K2, K3]);
    expect(expiredKeys(bench.store, bench.table, stamp(250), 1)).to.deep.equal([K2]);
  });

  it('hears of a key that is on its way to the store while nothing was to come', () => {
    const bench = new TablesBench();
    bench.write(put(K1, 'for good'));
    bench.fill();
    expect(expiredKeys(bench.store, bench.table, stamp(50), 10)).to.deep.equal([]);
    bench.write(put(K2, 'not for long', 100));
    bench.begin();
    expect(expiredKeys(bench.store, bench.table, stamp(150), 10)).to.deep.equal([K2]);
    bench.store.completeNext();
    expect(expiredKeys(bench.store, bench.table, stamp(150), 10)).to.deep.equal([K2]);
  });

  it('forgets the time of a key that was written again', () => {
    const bench = stored();
    bench.write(put(K3, 'for good'));
    bench.fill();
    expect(expiredKeys(bench.store, bench.table, stamp(10_000), 10)).to.deep.equal([]);
  });
});

describe('a part of a snapshot', () => {
  it('has the keys of both memtables in the order of the store, over many slots and databases', () => {
    const bench = new TablesBench();
    const nameAt = (at: number): Key =>
      keyIn([0, 0, 1, 300][at % 4], key(Buffer.from(at % 5 ? `k${at}` : `{a}${at}`)));
    const names = Array.from({ length: 1_500 }, (_, at) => nameAt(at));
    bench.write(...names.slice(0, 1_000).map((name) => put(name, 'frozen')));
    bench.begin();
    bench.write(...names.slice(500).map((name) => put(name, 'active')));
    const found: Key[] = [];
    for (let after: Buffer | undefined; found.length === 0 || after !== undefined;) {
      const part = snapshotPart(bench.store, bench.table, after, LIMIT);
      found.push(...part.records.map((record) => record.key));
      after = part.next;
    }
    expect(found).to.deep.equal(names.sort((a, b) => Buffer.compare(dataKey(P, a), dataKey(P, b))));
  });

  it('merges what is stored with what is not yet, in the order of the store', () => {
    const bench = new TablesBench();
    const names = ['f', 'j', 'g', 'n', 'b'].map((text) => key(Buffer.from(text)));
    bench.write(...names.slice(0, 3).map((name) => put(name, 'stored')));
    bench.fill();
    bench.write(...names.slice(3).map((name) => put(name, 'fresh')));
    const { records, next } = snapshotPart(bench.store, bench.table, undefined, LIMIT);
    const inOrder = [...names].sort((a, b) => Buffer.compare(dataKey(P, a), dataKey(P, b)));
    expect(records.map(({ key }) => key)).to.deep.equal(inOrder);
    expect(next).to.equal(undefined);
  });

  it('goes on behind the last stored record of the one before', () => {
    const bench = stored();
    const first = snapshotPart(bench.store, bench.table, undefined, { records: 2, bytes: 1 << 20 });
    expect(first.records).to.have.length(2);
    const rest = snapshotPart(bench.store, bench.table, first.next, LIMIT);
    expect(rest.records).to.have.length(1);
    expect(rest.next).to.equal(undefined);
  });

  it('ends early when its bytes are enough', () => {
    const bench = stored();
    expect(
      snapshotPart(bench.store, bench.table, undefined, { records: 100, bytes: 1 }).records,
    ).to.have.length(1);
  });
});

describe('a table that was wiped and has the id of an old table', () => {
  /** The other ids are taken by larger leftovers, and the oldest of all has the id of the wiped table. */
  function wiped(table, at) {
    let next = afterWipe(table, at);
    while (next.id !== table.id) next = afterWipe({ ...next, isStored: true, count: 1_000 }, at);
    return next;
  }

  it('shows nothing of the one before, whatever of that still lies in the store', () => {
    const { store, table: before } = stored();
    const table = wiped(before, { epoch: epoch(5), seq: 9 });
    expect(lookup(store, table, K1)).to.equal(undefined);
    expect(countKeys(store, table)).to.equal(0);
    expect(snapshotPart(store, table, undefined, LIMIT).records).to.deep.equal([]);
    expect(expiredKeys(store, table, stamp(10_000), 10)).to.deep.equal([]);
    takeIn(table, partOf(put(K1, 'new')), new TablesBench().cache);
    expect(lookup(store, table, K1)?.value.toString()).to.equal('new');
    expect(countKeys(store, table)).to.equal(1);
  });

  it('is not filled before what the one before left is cleared', () => {
    const { store, table: before } = stored();
    const table = wiped(before, { epoch: epoch(5), seq: 9 });
    takeIn(table, partOf(put(K1, 'new')), new TablesBench().cache);
    expect(() => new Checkpoint(store, table)).to.throw(Bug);
  });

  it('leaves nothing to clear if nothing was ever stored', () => {
    const table = afterWipe(afterWipe(emptyTable(P), { epoch: epoch(5), seq: 9 }), {
      epoch: epoch(5),
      seq: 9,
    });
    expect(table.hasLeftovers).to.equal(false);
    expect(table.incarnation).to.equal(2);
  });

  it('is empty after a restart, and what lies there is not believed, cleared in part or not at all', () => {
    for (const gone of [[], [K1], [K1, K2, K3]]) {
      const bench = stored();
      bench.commit(...gone.map((name) => ({ kind: 'delete', key: dataKey(P, name) }) as const));
      const table = recoverTable(bench.store, P, 1);
      expect(table).to.deep.include({ count: 0, hasLeftovers: true, isStored: false, incarnation: 1 });
      expect(lookup(bench.store, table, K1)).to.equal(undefined);
    }
  });
});

describe('a table that was down', () => {
  const broken: readonly (readonly [string, (bench: TablesBench) => Change])[] = [
    ['a record is missing', () => ({ kind: 'delete', key: dataKey(P, K1) })],
    ['a record is one too many', () => recordOf(P, key(Buffer.from('n')), 'x')],
    ['a record is an old one', () => recordOf(P, K1, 'old')],
    ['a record was damaged', () => ({ kind: 'put', key: dataKey(P, K1), value: Buffer.alloc(20) })],
    [
      'a record lies under a foreign key',
      ({ store }) => ({
        kind: 'put',
        key: dataKey(P, K1),
        value: store.get(dataKey(P, K2)) ?? Buffer.alloc(0),
      }),
    ],
    ['its sum is missing', () => ({ kind: 'delete', key: sumKey(P) })],
    ['its sum was damaged', () => ({ kind: 'put', key: sumKey(P), value: Buffer.alloc(34) })],
  ];
  for (const [what, damage] of broken) {
    it(`is broken when ${what} (I5)`, () => {
      const bench = stored();
      bench.commit(damage(bench));
      expect(() => recoverTable(bench.store, P, 0)).to.throw(BrokenStore);
    });
  }

  it('is broken when nobody swore to it (I5)', () => {
    const bench = stored();
    bench.commit({
      kind: 'put',
      key: sumKey(P),
      value: encodeSum({ ...bench.table, incarnation: 1 }),
    });
    expect(() => recoverTable(bench.store, P, 0)).to.throw(BrokenStore, 'never recorded');
  });

  it('is empty and at its start when nothing was ever stored', () => {
    expect(recoverTable(createMemoryStore(), P, 0)).to.deep.equal(emptyTable(P));
  });

  it('goes on with the stamp that it had', () => {
    const { store, table } = stored();
    expect(recoverTable(store, P, 0).stamp).to.equal(table.stamp);
  });
});
