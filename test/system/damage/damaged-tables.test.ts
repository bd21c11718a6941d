/** LMDB's file with damage: no start and no read crashes, and none takes a damaged key for absent (I12 to I14). */
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import fc from 'fast-check';

import type { DiskStore, DiskStoreOptions } from '../../../src/storage/io/disk-store.ts';
import { BrokenStore } from '../../../src/common/store/sealed.ts';
import {
  commit,
  EVERYTHING,
  flipAt,
  isIntact,
  openAt,
  overwrite,
  placeOf,
  put,
} from '../../support/damaged-stores.ts';
import { makeOriginal, tryDamage, trySoundFiles } from '../../support/file-damage.ts';
import { until } from '../../support/processes/program.ts';

const PAGE_BYTES = 4_096;
const NAMES = Array.from({ length: 400 }, (_, index) => `key-${1_000 + 2 * index}`);
const VICTIM = Buffer.from('key-1300');

describe('the file of the tables', () => {
  let dir: string;
  let path: string;
  let store: DiskStore | undefined;
  let told: string[];

  async function reopened(options: Partial<DiskStoreOptions> = {}): Promise<DiskStore> {
    await store?.close();
    store = openAt(dir, { onDamage: (why) => told.push(why), ...options });
    return store;
  }

  async function filled(options: Partial<DiskStoreOptions> = {}): Promise<DiskStore> {
    const opened = await reopened(options);
    await commit(
      opened.tables,
      NAMES.map((name) => put(name, 'v'.repeat(40))),
    );
    return opened;
  }

  /** The key of a record, and not its copy in a branch. */
  const victimAt = (): number =>
    readFileSync(path).lastIndexOf(Buffer.concat([VICTIM, put(VICTIM.toString(), 'v'.repeat(40)).value]));
  const pageAt = (): number => victimAt() - (victimAt() % PAGE_BYTES);

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-damaged-tables-'));
    path = join(dir, 'data.mdb');
    [store, told] = [undefined, []];
  });

  afterEach(async () => {
    await store?.close();
    rmSync(dir, { recursive: true });
  });

  const hidings: Readonly<Record<string, () => void>> = {
    'a bit in its name that leaves it in order': () => flipAt(path, victimAt() + VICTIM.length - 1),
    'a bit in its name that puts it out of order': () => flipAt(path, victimAt(), 4),
    'too low a number of records in its page': () => overwrite(path, pageAt() + 20, Buffer.from([2])),
  };
  for (const [how, indexBytesMax] of [
    ['with', undefined],
    ['without', 0],
  ] as const) {
    for (const [what, damage] of Object.entries(hidings)) {
      it(`does not call a key absent after ${what}, ${how} an index`, async () => {
        const { tables } = await filled(indexBytesMax === undefined ? {} : { indexBytesMax });
        expect(tables.get(Buffer.from('key-1301'))).to.equal(undefined);
        damage();
        expect(() => tables.get(VICTIM)).to.throw(BrokenStore);
      });

      it(`does not list keys without one after ${what}, ${how} an index`, async () => {
        const { tables } = await filled(indexBytesMax === undefined ? {} : { indexBytesMax });
        damage();
        // The bit at the end of its name moves it just out of this range.
        const [from, to] = [Buffer.from('key-1'), Buffer.from('key-1300a')];
        expect(() => tables.checkedRange(from, to, EVERYTHING)).to.throw(BrokenStore);
      });
    }
  }

  for (const [what, offset, bit] of [
    ['name', 0, 0],
    ['value', 'layout'.length, 2],
  ] as const) {
    it(`takes a wrong ${what} of the layout's record for damage, and not for another version`, async () => {
      await (await filled()).close();
      store = undefined;
      rmSync(join(dir, 'flushed'));
      const bytes = readFileSync(path);
      for (let at = bytes.indexOf('layout3'); at >= 0; at = bytes.indexOf('layout3', at + 1))
        flipAt(path, at + offset, bit);
      expect(() => openAt(dir)).to.throw(/layout of data.mdb is damaged/);
    });
  }

  for (const step of [-4, 4]) {
    it(`calls no key absent after a key in a branch has moved by ${step}, without an index`, async () => {
      const { tables } = await filled({ indexBytesMax: 0 });
      const bytes = readFileSync(path);
      const twice = NAMES.find((name) => bytes.indexOf(name) !== bytes.lastIndexOf(name)) ?? '';
      const inBranch = [bytes.indexOf(twice), bytes.lastIndexOf(twice)].find(
        (at) => bytes[at - (at % PAGE_BYTES) + 18] === 1,
      );
      const number = Number(twice.slice(4));
      overwrite(path, inBranch ?? 0, Buffer.from(`key-${number + step}`));
      expect(() => tables.get(Buffer.from(`key-${number + step / 2}`))).to.throw(BrokenStore, 'out of order');
    });
  }

  it('is missed long before the next scrub if the directory is deleted', async () => {
    await filled({ checkEveryMs: 3_600_000 });
    rmSync(dir, { recursive: true });
    await until('noticed', () => told.length > 0);
    expect(told).to.deep.equal(['data.mdb is damaged: it was deleted or replaced']);
    mkdirSync(dir);
  });

  it('does not give an old value, or a deleted key, from an old version of a page', async () => {
    const { tables } = await filled();
    const old = readFileSync(path).subarray(pageAt(), pageAt() + PAGE_BYTES);
    const next = Buffer.from('key-1302');
    await commit(tables, [put('key-1300', 'fresh'), { kind: 'delete', key: next }]);
    const [, fresh] = placeOf(dir, 'data.mdb', 'fresh');
    overwrite(path, fresh - (fresh % PAGE_BYTES) + 16, old.subarray(16));
    for (const key of [VICTIM, next])
      expect(() => tables.get(key)).to.throw(BrokenStore, 'differs from what was written');
  });

  it('does not call a key absent in a snapshot', async () => {
    const snapshot = (await filled()).tables.snapshot();
    flipAt(path, victimAt(), 4);
    expect(() => snapshot.get(VICTIM)).to.throw(BrokenStore);
  });

  it('says so once, gives what is intact, drops commits, and closes', async () => {
    const opened = await filled();
    const { tables } = opened;
    overwrite(path, pageAt(), Buffer.alloc(PAGE_BYTES));
    expect(() => tables.checkedRange(...EVERYTHING)).to.throw(BrokenStore);
    expect(() => tables.get(VICTIM)).to.throw(BrokenStore);
    expect(tables.get(Buffer.from('key-1000'))).to.have.length(44);
    expect(tables.snapshot().get(Buffer.from('key-1798'))).to.have.length(44);
    tables.commit([put('key-1000', 'new')], () => told.push('done'));
    await commit(opened, [put('l1', 'the log goes on')]);
    await opened.close();
    expect(told).to.deep.equal([opened.tablesDamage]);
  });

  it('is opened with a zeroed page, and salvaged without it', async () => {
    await (await filled()).close();
    overwrite(path, pageAt(), Buffer.alloc(PAGE_BYTES));
    const { tables, tablesDamage } = await reopened();
    expect(tablesDamage).to.contain('has a wrong header');
    const { records, isComplete } = tables.salvageRange(...EVERYTHING);
    expect(isComplete).to.equal(false);
    expect(records.length).to.be.within(NAMES.length - 70, NAMES.length - 1);
  });

  it('loses only one record to a key that is out of order, when it is salvaged', async () => {
    const { tables } = await filled();
    flipAt(path, victimAt(), 4);
    expect(tables.salvageRange(...EVERYTHING).records.filter(isIntact)).to.have.length(NAMES.length - 1);
  });

  it('is damaged if an older version is put back', async () => {
    await filled();
    copyFileSync(path, `${path}.old`);
    await commit((await reopened()).tables, [put('later', '')]);
    await store?.close();
    copyFileSync(`${path}.old`, path);
    for (const start of ['first', 'second'])
      expect((await reopened()).tablesDamage, start).to.contain('was on disk');
  });

  it('is opened whatever lock.mdb holds', async () => {
    for (const bytes of [Buffer.alloc(3, 0xff), Buffer.alloc(8_300, 0xff), Buffer.alloc(100_000, 1)]) {
      await (await filled()).close();
      writeFileSync(join(dir, 'lock.mdb'), bytes);
      expect((await reopened()).tables.get(VICTIM)).to.have.length(44);
    }
  });

  const unread: Readonly<Record<string, () => void>> = {
    deleted: () => rmSync(path),
    'cut off': () => truncateSync(path, statSync(path).size - PAGE_BYTES),
    'damaged in a meta page': () => flipAt(path, 152, 4),
  };
  for (const [what, damage] of Object.entries(unread)) {
    it(`is found ${what} while it is in use`, async () => {
      const opened = await filled();
      await opened.checkFiles();
      expect(opened.tablesDamage).to.equal(undefined);
      damage();
      await opened.checkFiles();
      expect(opened.tablesDamage).to.contain('data.mdb is damaged');
    });
  }

  it('is never called damaged when only LMDB has written it', async () => {
    for (const seed of [1, 2, 3])
      expect(await trySoundFiles(join(dir, `${seed}`), seed, 25), `seed ${seed}`).to.equal(undefined);
  });

  it('gives what was written or an error, whichever file is flipped, zeroed, cut or deleted', async () => {
    const original = await makeOriginal(join(dir, 'original'));
    await fc.assert(
      fc.asyncProperty(fc.noShrink(fc.nat()), async (seed) => {
        expect(await tryDamage(original, seed)).to.equal(undefined);
      }),
    );
  });
});
