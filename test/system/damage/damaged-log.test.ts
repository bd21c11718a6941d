/** A store's write-ahead log on real files: what is damage, and what is only a crash (I10, I11, I14). */
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import type { SlaveConfig } from '../../../src/common/config/schema.ts';
import type { DiskStore, DiskStoreOptions } from '../../../src/storage/io/disk-store.ts';
import { StoreFailure } from '../../../src/common/store/ordered-store.ts';
import { takeIdentity } from '../../../src/slave/io/store-identity.ts';
import { commit, EVERYTHING, flipAt, openAt, placeOf, put } from '../../support/damaged-stores.ts';
import { closeInFormat2 } from '../../support/format-2.ts';

describe('a write-ahead log', () => {
  let place: string;
  let dir: string;
  const open: DiskStore[] = [];

  const opened = (at: string, options: Partial<DiskStoreOptions> = {}): DiskStore => {
    const store = openAt(at, options);
    open.push(store);
    return store;
  };
  const namesIn = (store: DiskStore): string =>
    store
      .range(...EVERYTHING)
      .map(({ key }) => key.toString())
      .join();

  /** Three commits, each with a flush of its own. */
  async function running(options: Partial<DiskStoreOptions> = {}): Promise<DiskStore> {
    const store = opened(dir, options);
    for (const [index, text] of ['first', 'second', 'third'].entries())
      await commit(store, [put(`l${index}`, text)]);
    return store;
  }

  /** The files as a kill would leave them. */
  function killed(): string {
    const left = mkdtempSync(join(place, 'left-'));
    cpSync(dir, left, { recursive: true });
    return left;
  }

  beforeEach(() => {
    place = mkdtempSync(join(tmpdir(), 'piazza-damaged-log-'));
    dir = join(place, 'store');
  });

  afterEach(async () => {
    for (const store of open.splice(0)) await store.close();
    rmSync(place, { recursive: true });
  });

  const damages: Readonly<Record<string, (left: string) => void>> = {
    'a bit in its head': (left) => flipAt(...placeOf(left, 'log.0', 'head')),
    'a bit in the middle': (left) => flipAt(...placeOf(left, 'log.0', 'second')),
    'a bit in its last commit': (left) => flipAt(...placeOf(left, 'log.0', 'third')),
    'its end cut off': (left) => truncateSync(...placeOf(left, 'log.0', 'third')),
    'its file deleted': (left) => rmSync(join(left, 'log.0')),
    'its file and its mark deleted': (left) =>
      ['log.0', 'flushed'].forEach((name) => rmSync(join(left, name))),
  };
  const withoutTree = (left: string): void => rmSync(join(left, 'data.mdb'));
  for (const [what, damage] of Object.entries({ ...damages, 'data.mdb deleted': withoutTree })) {
    it(`is refused with ${what}`, async () => {
      await running();
      const left = killed();
      damage(left);
      expect(() => opened(left)).to.throw(StoreFailure, 'write-ahead log');
    });
  }

  it('is refused without its mark, if a commit of a later flush lies behind the damage', async () => {
    await running();
    const left = killed();
    rmSync(join(left, 'flushed'));
    flipAt(...placeOf(left, 'log.0', 'second'));
    expect(() => opened(left)).to.throw(StoreFailure, 'was on disk');
  });

  it('ends at a torn commit, although a later one of the same flush has survived', async () => {
    const store = await running();
    const mark = readFileSync(join(dir, 'flushed'));
    await Promise.all([commit(store, [put('l3', 'torn')]), commit(store, [put('l4', 'later')])]);
    const left = killed();
    writeFileSync(join(left, 'flushed'), mark);
    flipAt(...placeOf(left, 'log.0', 'torn'));
    expect(namesIn(opened(left))).to.equal('l0,l1,l2');
  });

  it('has the count of a start on disk before the slave may register, also with --durability os', async () => {
    const store = opened(dir, { durability: 'os' });
    const mark = readFileSync(join(dir, 'flushed'));
    // It needs no other setting.
    await takeIdentity(store, { id: 'a', dir } as SlaveConfig, false);
    expect(readFileSync(join(dir, 'flushed'))).not.to.deep.equal(mark);
  });

  it('is opened with a damaged mark', async () => {
    await running();
    const left = killed();
    flipAt(join(left, 'flushed'), 12, 6);
    expect(namesIn(opened(left))).to.equal('l0,l1,l2');
  });

  it('is opened after an earlier version has counted its commits anew, and left the mark as it was', async () => {
    const store = await running({ logLetter: undefined });
    const mark = readFileSync(join(dir, 'flushed'));
    await closeInFormat2(store, dir);
    rmSync(join(dir, 'flushed'));
    opened(dir, { logLetter: undefined });
    const left = killed();
    writeFileSync(join(left, 'flushed'), mark);
    expect(namesIn(opened(left, { logLetter: undefined }))).to.equal('l0,l1,l2');
  });

  it('is read as far as it goes when it is salvaged', async () => {
    await running();
    const left = killed();
    flipAt(...placeOf(left, 'log.0', 'third'));
    expect(namesIn(opened(left, { isSalvaging: true }))).to.equal('l0,l1');
  });

  for (const name of ['data.mdb', 'log.0']) {
    it(`that was left in format 2 outlives a damaged key in ${name}, since both files have them`, async () => {
      const store = await running({ logLetter: undefined });
      await commit(store, [put('vote', 'given')]);
      await closeInFormat2(store, dir);
      flipAt(...placeOf(dir, name, 'vote'));
      expect(namesIn(opened(dir, { logLetter: undefined }))).to.equal('l0,l1,l2,vote');
    });
  }

  describe('that is checked while it is in use', () => {
    const told = async (
      options: Partial<DiskStoreOptions>,
      damage: () => void,
      meanwhile?: (store: DiskStore) => Promise<void>,
    ): Promise<readonly string[]> => {
      const whys: string[] = [];
      const store = await running({ onDamage: (why) => whys.push(why), ...options });
      damage();
      await store.checkFiles();
      await meanwhile?.(store);
      await store.checkFiles();
      await new Promise(setImmediate);
      return whys;
    };

    it('is left alone if it is sound', async () => {
      expect(await told({}, () => undefined)).to.deep.equal([]);
      expect(readdirSync(dir).filter((name) => name.startsWith('log.'))).to.have.length(1);
    });

    it('is sound with a commit that is larger than one read', async () => {
      const whys: string[] = [];
      const store = await running({ onDamage: (why) => whys.push(why) });
      await commit(store, [put('l3', 'x'.repeat(300_000))]);
      await store.checkFiles();
      await new Promise(setImmediate);
      expect(whys).to.deep.equal([]);
    });

    for (const [what, damage] of Object.entries(damages)) {
      it(`reports ${what}`, async () => {
        expect((await told({}, () => damage(dir))).join()).to.contain('write-ahead log');
      });

      it(`outlives ${what}, if the records are deleted before the next check`, async () => {
        let asked = 0;
        const trim = (store: DiskStore): Promise<void> =>
          commit(store, [
            { kind: 'put', key: Buffer.from('l3'), value: Buffer.alloc(0) },
            { kind: 'delete-range', from: Buffer.from('l0'), to: Buffer.from('l3') },
          ]);
        const whys = await told({ onLogDamage: () => (asked += 1) }, () => damage(dir), trim);
        expect([whys, asked, namesIn(opened(killed()))]).to.deep.equal([[], 1, 'l3']);
      });

      it(`mends ${what}, if it has only small records`, async () => {
        expect(await told({ logLetter: undefined }, () => damage(dir))).to.deep.equal([]);
        expect(namesIn(opened(killed(), { logLetter: undefined }))).to.equal('l0,l1,l2');
      });
    }
  });
});
