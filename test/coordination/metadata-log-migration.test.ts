import { expect } from 'chai';

import { LaterFormat, seal } from '../../src/common/store/sealed.ts';
import { formatIn, headChange, readMetadata } from '../../src/coordination/metadata-log.ts';
import { FORMAT } from '../../src/storage/format.ts';
import { createMemoryStore } from '../../src/storage/memory/memory-store.ts';

const SETTINGS = {
  partitions: 1,
  replicas: 2,
  minCopies: 1,
  tokens: 8,
  replication: 'primary',
  heartbeatMs: 100,
  windowMs: 700,
  promiseMs: 400,
  requestTimeoutMs: 3_000,
};

function stored(format: number | undefined, settings: object = {}) {
  const store = createMemoryStore(() => store.completeNext());
  const head = { format, clusterId: 'c', lastNumber: 7, failedStores: [], start: 5 };
  const value = seal({ ...head, settings: { ...SETTINGS, ...settings } });
  store.commit([{ kind: 'put', key: Buffer.from('m'), value }], () => undefined);
  return store;
}

const settingsOf = (format: number | undefined, settings: object, given = {}) =>
  readMetadata(stored(format, settings), given)?.settings;

describe('a metadata log of an earlier format', () => {
  it('keeps its format until its head is written, and then reads the same whatever the options', () => {
    const store = stored(undefined, { manyDatabases: 300 });
    const migrated = readMetadata(store, { scriptErrors: 'undo' });
    expect(formatIn(store)).to.equal('earlier');
    store.commit([headChange(migrated)], () => undefined);
    expect(formatIn(store)).to.equal('current');
    expect(readMetadata(store)).to.deep.equal(migrated);
  });

  it('has its failure timeout and lease under their present names', () => {
    expect(settingsOf(16, {}))
      .to.include({ failureTimeoutMs: 700, leaseMs: 400 })
      .and.not.have.any.keys('windowMs', 'promiseMs');
  });

  it('has one number of databases', () => {
    const forms = [{}, { databases: 4 }, { databases: 256, manyDatabases: 300 }];
    expect(forms.map((form) => settingsOf(16, form).databases)).to.deep.equal([16, 4, 300]);
  });

  it('takes --script-errors from the options if it has stored none', () => {
    const after = (scriptErrors?: string, given?: string) =>
      settingsOf(16, { scriptErrors }, { scriptErrors: given }).scriptErrors;
    expect([after(), after(undefined, 'undo')]).to.deep.equal(['keep', 'undo']);
    expect([after('undo'), after('keep', 'undo')]).to.deep.equal(['undo', 'keep']);
  });

  it('drops the time limit of scripts that was the default, unless an option asks for it', () => {
    const limit = { scriptTimeLimitMs: 5_000 };
    const limits = [settingsOf(9, limit), settingsOf(9, limit, limit), settingsOf(10, limit)];
    expect(limits.map(({ scriptTimeLimitMs }) => scriptTimeLimitMs)).to.deep.equal([undefined, 5_000, 5_000]);
  });
});

describe('a metadata log of a later format', () => {
  it('is refused', () => {
    expect(() => readMetadata(stored(FORMAT + 2))).to.throw(LaterFormat);
  });
});
