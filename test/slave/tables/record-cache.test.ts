/** Collections that were read stay in memory, within one limit for all tables. That they are right is a law of tables. */
import { expect } from 'chai';

import { key, type Key, type Partition, partition } from '../../../src/common/ids.ts';
import { createMemoryStore } from '../../../src/storage/memory/memory-store.ts';
import { ReadCache } from '../../../src/slave/tables/read-cache.ts';
import { RecordCache } from '../../../src/slave/tables/record-cache.ts';
import { afterWipe } from '../../../src/slave/tables/generations.ts';
import { apply, emptyTable, type Table } from '../../../src/slave/tables/tables.ts';
import { Checkpoint } from '../../../src/slave/tables/checkpoint.ts';
import { entry, put } from '../../support/entries.ts';

const NAMES = Array.from({ length: 100 }, (_, index) => key(Buffer.from(`${index}`)));
const [FIRST] = NAMES as [Key];

describe('the cache of records', () => {
  const store = createMemoryStore();
  let gets = 0;
  const counting = {
    get: (storeKey: Buffer) => ((gets += 1), store.get(storeKey)),
    range: store.range.bind(store),
    commit: store.commit.bind(store),
  };

  function tableOf(index: Partition, bytes = 1_000, isCollection = true): Table {
    const table = emptyTable(index);
    const effects = NAMES.map((name) => ({ ...put(name, `${index}`.repeat(bytes)), isCollection }));
    apply(table, entry(1, 1, 1, effects), new ReadCache(8_192));
    const begun = new Checkpoint(store, table);
    begun.advance();
    store.commit(begun.changes, () => begun.finish());
    store.completeNext();
    return table;
  }

  const [one, other] = [tableOf(partition(1)), tableOf(partition(2))];

  it('keeps what is read again and again, and forgets the rest', () => {
    const cache = new RecordCache(20_000);
    gets = 0;
    for (const name of NAMES) for (const read of [name, FIRST]) cache.read(counting, one, read);
    expect(gets).to.equal(NAMES.length);
    for (const name of NAMES.slice(1, 11)) cache.read(counting, one, name);
    expect(gets).to.equal(NAMES.length + 10);
  });

  it('gives the new value of a collection that it had, after the checkpoint of a change', () => {
    const [table, cache] = [tableOf(partition(3)), new ReadCache(65_536)];
    const read = (): string | undefined => cache.records.read(store, table, FIRST)?.value.toString();
    expect(read()).to.equal('3'.repeat(1_000));
    apply(table, entry(2, 1, 1, [{ ...put(FIRST, 'new'), isCollection: true }]), cache);
    const begun = new Checkpoint(store, table);
    begun.advance();
    store.commit(begun.changes, () => begun.finish());
    store.completeNext();
    expect([table.memtables.size, read()]).to.deep.equal([0, 'new']);
  });

  it('reads a long string once until it changes, and keeps the collections beside many such', () => {
    const [table, cache] = [tableOf(partition(4), 5_000, false), new ReadCache(131_072)];
    const last = NAMES.at(-1);
    gets = 0;
    for (const name of NAMES) for (let turn = 0; turn < 3; turn += 1) cache.read(counting, table, name);
    expect(gets).to.equal(NAMES.length);
    cache.read(counting, one, FIRST);
    for (const name of NAMES.slice(1)) cache.read(store, table, name);
    cache.read(counting, one, FIRST);
    expect(gets).to.equal(NAMES.length + 1);
    apply(table, entry(2, 1, 1, [put(last, 'new')]), cache);
    const begun = new Checkpoint(store, table);
    begun.advance();
    store.commit(begun.changes, () => begun.finish());
    store.completeNext();
    expect(cache.read(store, table, last).value.toString()).to.equal('new');
  });

  it('gives nothing of another table, or of one that was wiped', () => {
    const cache = new RecordCache(20_000);
    const read = (table: Table): string | undefined =>
      cache.read(store, table, FIRST)?.value.toString('latin1', 0, 1);
    expect([one, other, one, afterWipe(one, one.applied)].map(read)).to.deep.equal([
      '1',
      '2',
      '1',
      undefined,
    ]);
  });
});
