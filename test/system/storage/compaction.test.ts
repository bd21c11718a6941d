/** Shrinking the file of a closed store. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { compact, isQuickToCompact, removeUnfinishedCopy } from '../../../src/storage/lmdb/io/compaction.ts';
import type { DiskStore } from '../../../src/storage/io/disk-store.ts';
import type { Change } from '../../../src/common/store/ordered-store.ts';
import { openAt } from '../../support/damaged-stores.ts';

const keyAt = (index: number): Buffer => Buffer.from(`d${`${index}`.padStart(6, '0')}`);
const valueAt = (index: number): Buffer => Buffer.alloc(index % 100 === 0 ? 20_000 : 500, index);
const ALL = { records: Infinity, bytes: Infinity };

describe('compaction', () => {
  let [dir, path] = ['', ''];

  const commit = (store: DiskStore, changes: readonly Change[]): Promise<void> =>
    new Promise((done) => store.tables.commit(changes, done));

  /** Returns the records afterwards. */
  async function change(changes: readonly Change[]): Promise<unknown> {
    const store = openAt(dir);
    await commit(store, changes);
    const records = store.tables.checkedRange(keyAt(0), keyAt(999_999), ALL);
    expect(store.tablesDamage).to.equal(undefined);
    await store.close();
    return records;
  }

  const emptyMost = (): Promise<unknown> =>
    change([{ kind: 'delete-range', from: keyAt(500), to: keyAt(9_500) }]);

  beforeEach(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-compaction-'));
    path = join(dir, 'data.mdb');
    await change(
      Array.from({ length: 10_000 }, (_, at) => ({ kind: 'put', key: keyAt(at), value: valueAt(at) })),
    );
  });

  afterEach(() => rmSync(dir, { recursive: true }));

  it('shrinks only a file that is mostly unused, which then opens with the same records and takes more', async () => {
    expect(await compact(dir)).to.include('is left as it is');
    const [records, { size }] = [await emptyMost(), statSync(path)];
    expect(await compact(dir)).to.include('has shrunk');
    expect(statSync(path).size).to.be.below(size / 5);
    expect(await change([])).to.deep.equal(records);
    expect(await change([{ kind: 'put', key: keyAt(600), value: valueAt(600) }])).to.have.length(1_001);
  });

  it('is due by default once a small file is mostly unused', async () => {
    expect(isQuickToCompact(dir)).to.equal(false);
    await emptyMost();
    expect(isQuickToCompact(dir)).to.equal(true);
  });

  it('leaves a file whose first transaction may free many pages', async () => {
    await change([{ kind: 'delete-range', from: keyAt(3_000), to: keyAt(10_000) }]);
    expect(await compact(dir)).to.include('has shrunk');
    const puts = Array.from({ length: 1_000 }, (_, at): Change => ({
      kind: 'put',
      key: keyAt(3 * at),
      value: valueAt(1),
    }));
    expect(await change(puts)).to.have.length(3_000);
  });

  it('does not hide that the file is an old copy', async () => {
    await emptyMost();
    const old = readFileSync(path);
    await change([{ kind: 'delete', key: keyAt(1) }]);
    writeFileSync(path, old);
    expect(await compact(dir).catch(String)).to.include('may lack transactions');
  });

  it('leaves a damaged file alone', async () => {
    await emptyMost();
    const bytes = readFileSync(path).fill(0, 8 * 4_096, 200 * 4_096);
    writeFileSync(path, bytes);
    expect(await compact(dir).catch((error: unknown) => error)).to.be.an('error');
    expect(readFileSync(path).equals(bytes)).to.equal(true);
  });

  it('leaves nothing behind after a crash', () => {
    mkdirSync(join(dir, 'compacted'));
    writeFileSync(join(dir, 'compacted', 'data.mdb'), 'half');
    removeUnfinishedCopy(dir);
    expect(existsSync(join(dir, 'compacted'))).to.equal(false);
  });
});
