/** Nested transactions on a real LMDB file, against a map and against the check of all its pages. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import fc from 'fast-check';
import { open } from 'lmdb';

import { DATA, environmentOptions } from '../../../src/storage/lmdb/io/lmdb-environment.ts';
import { checkBeforeOpening } from '../../../src/storage/lmdb/io/lmdb-opening.ts';
import { writeNested } from '../../../src/storage/lmdb/nested-writes.ts';

const keyAt = (index) => Buffer.from(`${index % 900}`.padStart(index % 3 === 0 ? 400 : 8, '0'));

/** Runs of keys split and merge pages. Without bytes they are removed. */
const runs = fc.array(
  fc.record({
    start: fc.nat(899),
    step: fc.constantFrom(1, 7, 300),
    count: fc.nat(200),
    bytes: fc.constantFrom(undefined, undefined, 10, 700, 2_500, 9_000),
  }),
  { maxLength: 6 },
);

describe('a transaction that is written in nested ones', () => {
  let dir, root, tree, store;
  const stored = () => new Map(tree.getRange().map(({ key, value }) => [`${key}`, value.toString('latin1')]));

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-nested-'));
    root = open({ ...environmentOptions(dir), noSync: true });
    tree = root.openDB({ name: 'tables', ...DATA });
    store = {
      transact: (write) => root.transactionSync(write),
      change: (key, value) => (value === undefined ? tree.removeSync(key) : tree.putSync(key, value)),
    };
  });

  afterEach(async () => {
    await root.close();
    rmSync(dir, { recursive: true });
  });

  function failingOnceAt(count, error) {
    let left = count;
    const change = (key, value) => {
      if (left-- === 0) throw error;
      store.change(key, value);
    };
    return { ...store, change };
  }

  it('stores all changes or none, and leaves every page in use or free', () => {
    let model = new Map();
    let serial = 0;
    const nestings = fc.record({ changes: fc.integer({ min: 1, max: 60 }), children: fc.nat(30) });
    const property = fc.property(runs, nestings, fc.nat(2_000), (all, nesting, failsAt) => {
      const changes = all.flatMap(({ start, step, count, bytes }) =>
        Array.from({ length: count }, (_, at) => [
          keyAt(start + at * step),
          bytes && Buffer.alloc(bytes, `${(serial += 1)},`),
        ]),
      );
      const write = ({ put, remove }) =>
        changes.forEach(([key, value]) => (value ? put(key, value) : remove(key)));
      const attempt = () => writeNested(failingOnceAt(failsAt, new Error('refused')), write, nesting);
      if (failsAt < changes.length) expect(attempt).to.throw('refused');
      else {
        attempt();
        const texts = changes.map(([key, value]) => [`${key}`, value?.toString('latin1')]);
        model = new Map([...new Map([...model, ...texts])].filter(([, value]) => value !== undefined));
      }
      const found = stored();
      expect(found.size).to.equal(model.size);
      expect([...model].filter(([key, value]) => found.get(key) !== value)).to.deep.equal([]);
      expect(checkBeforeOpening(dir, {}).damage).to.equal(undefined);
    });
    fc.assert(property, { seed: 1, numRuns: 60, endOnFailure: true });
  });

  it('is repeated without children if LMDB has no room for their pages', () => {
    const full = Object.assign(new Error('MDB_TXN_FULL'), { code: -30_788 });
    let transactions = 0;
    const transact = (write) => ((transactions += 1), store.transact(write));
    const keys = Array.from({ length: 50 }, (_, index) => keyAt(index));
    const write = ({ put }) => keys.forEach((key) => put(key, key));
    writeNested({ ...failingOnceAt(25, full), transact }, write, { changes: 10, children: 14 });
    expect(stored().size).to.equal(50);
    expect(transactions, 'the first, its two children, and the second').to.equal(4);
  });
});
