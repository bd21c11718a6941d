/** What a simulated slave reads of a damaged record. */
import { expect } from 'chai';

import { BrokenStore } from '../../../src/common/store/sealed.ts';
import { takeStored } from '../../../src/storage/checks.ts';
import { createMemoryStore } from '../../../src/storage/memory/memory-store.ts';
import { type DamagedRecord, recordsAsRead, valueAsRead } from './damaged-record.ts';
import { allOf } from './records.ts';

const bytes = (text: string): Buffer => Buffer.from(text);

/** The records a, b and c, of which b is damaged. */
function damaged(how: DamagedRecord['how']) {
  const store = createMemoryStore();
  const put = (name: string): void => {
    store.commit([{ kind: 'put', key: bytes(name), value: bytes(name) }], () => undefined);
    store.completeNext();
  };
  ['a', 'b', 'c'].forEach(put);
  const record = { how, key: bytes('b'), value: store.get(bytes('b')) ?? bytes(''), wrong: bytes('?') };
  const tables = { get: (key: Buffer) => valueAsRead(store.get(key), record) };
  const first = (records: number): string =>
    takeStored(recordsAsRead(allOf(store), record), { records, bytes: 100 })
      .map(({ value }) => value.toString())
      .join('');
  return { tables, first, put };
}

describe('a damaged record in the simulation', () => {
  it('that is lost fails a point read, and a range has the next one in its place', () => {
    const { tables, first } = damaged('lost');
    expect(() => tables.get(bytes('b'))).to.throw(BrokenStore);
    expect(first(2)).to.equal('ac');
  });

  it('that is changed is read without a complaint', () => {
    const { tables, first } = damaged('changed');
    expect([tables.get(bytes('b'))?.toString(), first(3)]).to.deep.equal(['?', 'a?c']);
  });

  it('that is unreadable fails the ranges that get there, until it is replaced', () => {
    const { first, put } = damaged('unreadable');
    expect(first(1)).to.equal('a');
    expect(() => first(2)).to.throw(BrokenStore);
    put('b');
    expect(first(3)).to.equal('abc');
  });
});
