/** Snapshots for backups on a real store: they stay what they were, and the store reuses its pages meanwhile. */
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';
import fc from 'fast-check';

import type { DiskStore } from '../../../src/storage/io/disk-store.ts';
import { takeStored } from '../../../src/storage/checks.ts';
import type { Change, StoredRecord } from '../../../src/common/store/ordered-store.ts';
import type { MovingSnapshot } from '../../../src/storage/snapshots/moving-snapshot.ts';
import { commit, EVERYTHING, flipAt, openAt, put } from '../../support/damaged-stores.ts';
import { SmallDisk } from '../../support/processes/small-disk.ts';

const nameAt = (index: number): string => `k${`${index}`.padStart(6, '0')}`;
const keyAt = (index: number): Buffer => Buffer.from(nameAt(index));

const puts = (count: number, text: string, step = 1, first = 0): readonly Change[] =>
  Array.from({ length: count }, (_, index) => put(nameAt(first + index * step), text));

const place = fc.nat(60);
const change = fc.oneof(
  { weight: 6, arbitrary: fc.tuple(place, fc.string()).map(([at, text]) => put(nameAt(at), text)) },
  { weight: 3, arbitrary: place.map((at): Change => ({ kind: 'delete', key: keyAt(at) })) },
  place.map((at): Change => ({ kind: 'delete-range', from: keyAt(at), to: keyAt(at + 9) })),
);
const round = fc.record({
  changes: fc.array(change, { maxLength: 20 }),
  waits: fc.boolean(),
  from: place,
  limit: fc.record({ records: fc.nat(30), bytes: fc.nat(400) }),
});

async function caughtUp(snapshot: MovingSnapshot): Promise<void> {
  while (!snapshot.isIdle) await new Promise(setImmediate);
}

describe('a long snapshot', () => {
  let dir: string;
  let disk: SmallDisk | undefined;
  let store: DiskStore;

  const begin = (isNeeded: (key: Buffer) => boolean = () => true): MovingSnapshot =>
    store.tables.longSnapshot(isNeeded) as MovingSnapshot;

  function imagesPath(): string {
    const isImages = (path: string): boolean =>
      existsSync(path) && readlinkSync(path) === `${join(dir, 'before-images')} (deleted)`;
    const paths = readdirSync('/proc/self/fd').map((fd) => `/proc/self/fd/${fd}`);
    return paths.find(isImages) ?? '';
  }

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-long-snapshots-'));
    disk = undefined;
    store = openAt(dir);
  });

  afterEach(async () => {
    disk?.free();
    await store.close();
    disk?.unmount();
    rmSync(dir, { recursive: true });
  });

  it('stays what it was under random commits, beside another one', async () => {
    let earlier: readonly [MovingSnapshot, readonly StoredRecord[]] | undefined;
    const law = fc.asyncProperty(fc.array(round, { maxLength: 6 }), async (rounds) => {
      const own = [begin(), store.tables.range(...EVERYTHING)] as const;
      for (const { changes, waits, from, limit } of rounds) {
        await commit(store.tables, changes);
        for (const [snapshot, records] of earlier === undefined ? [own] : [own, earlier]) {
          if (waits) await caughtUp(snapshot);
          const rest = records.filter(({ key }) => key.compare(keyAt(from)) >= 0);
          expect(snapshot.range(keyAt(from), EVERYTHING[1], limit)).to.deep.equal(takeStored(rest, limit));
          expect(snapshot.range(...EVERYTHING)).to.deep.equal(records);
          expect(snapshot.get(keyAt(from))).to.deep.equal(
            rest.find(({ key }) => key.equals(keyAt(from)))?.value,
          );
        }
      }
      earlier?.[0].close();
      earlier = own;
    });
    await fc.assert(law, { numRuns: 40 });
  });

  for (const text of ['first-77!', nameAt(77)])
    it(`fails without blaming the store if "${text}" is damaged in its images`, async () => {
      await commit(store.tables, [...puts(100, 'first'), put(nameAt(77), 'first-77!')]);
      const snapshot = begin();
      await commit(store.tables, puts(100, 'later'));
      await caughtUp(snapshot);
      const path = imagesPath();
      flipAt(path, readFileSync(path).indexOf(text) + 1);

      expect(snapshot.attempt(() => snapshot.get(keyAt(77)))).to.equal(undefined);
      expect(snapshot.failure).to.match(/^a before-image /);
      expect(snapshot.attempt(() => snapshot.range(...EVERYTHING))).to.equal(undefined);
      expect(store.tables.damage).to.equal(undefined);
    });

  for (const letter of ['a', 'z'])
    it(`hides no deleted key behind an image whose key begins with "${letter}" by damage`, async () => {
      await commit(store.tables, puts(7, 'first'));
      const snapshot = begin();
      await commit(store.tables, [{ kind: 'delete-range', from: keyAt(0), to: keyAt(7) }]);
      await caughtUp(snapshot);
      const bytes = readFileSync(imagesPath());
      bytes.write(letter, bytes.indexOf(nameAt(3)));
      writeFileSync(imagesPath(), bytes, { flag: 'r+' });

      expect(snapshot.attempt(() => snapshot.range(keyAt(1), keyAt(6), EVERYTHING[2]))).to.equal(undefined);
      expect(snapshot.failure).to.match(/^a before-image /);
      expect(store.tables.damage).to.equal(undefined);
    });

  it('lets the store reuse its pages, and leaves no file', async () => {
    await commit(store.tables, puts(10_000, 'first'.repeat(40)));
    const [files, size] = [readdirSync(dir), statSync(join(dir, 'data.mdb')).size];
    const snapshot = begin();
    for (let first = 0; first < 40; first += 1) {
      await commit(store.tables, puts(250, 'later'.repeat(40), 40, first));
      await caughtUp(snapshot);
    }
    expect(statSync(join(dir, 'data.mdb')).size).to.be.below(3 * size);
    expect(snapshot.range(...EVERYTHING).filter(({ value }) => value.includes('first'))).to.have.length(
      10_000,
    );
    expect(readdirSync(dir)).to.deep.equal(files);
  });

  it('keeps nothing of a key that is not needed', async () => {
    await commit(store.tables, puts(2, 'first'));
    const snapshot = begin((key) => key.equals(keyAt(1)));
    await commit(store.tables, puts(2, 'later'));
    await caughtUp(snapshot);
    expect([0, 1].map((at) => snapshot.get(keyAt(at))?.toString('latin1', 4))).to.deep.equal([
      'later',
      'first',
    ]);
  });

  it('passes many new keys in several attempts', async () => {
    await commit(store.tables, puts(2, 'first', 30_001));
    const snapshot = begin();
    await commit(store.tables, puts(30_000, 'later', 1, 1));
    await caughtUp(snapshot);
    const read = (): readonly string[] =>
      [0, 1]
        .flatMap((at) => snapshot.range(keyAt(at), EVERYTHING[1], { records: 2, bytes: 99 }))
        .map(({ key }) => `${key}`);
    const attempts = [snapshot.attempt(read)];
    while (attempts.at(-1) === undefined && attempts.length < 20) attempts.push(snapshot.attempt(read));
    expect(attempts.length).to.be.within(6, 10);
    expect(attempts.at(-1)).to.deep.equal([0, 30_001, 30_001].map(nameAt));
  });

  it('passes large new values in several attempts', async () => {
    const snapshot = begin();
    await commit(store.tables, puts(20, 'v'.repeat(1 << 20)));
    await caughtUp(snapshot);
    const attempts = [1, 2, 3].map(() =>
      snapshot.attempt(() => snapshot.range(EVERYTHING[0], EVERYTHING[1], { records: 1, bytes: 0 })),
    );
    expect(attempts).to.deep.equal([undefined, undefined, []]);
  });

  it('lets the store close while it takes images, and while a commit waits', async () => {
    const snapshot = begin();
    await commit(store.tables, puts(5_000, 'first'));
    store.tables.commit(puts(5_000, 'later'), () => undefined);
    await store.close();
    await caughtUp(snapshot);
    expect(snapshot.failure).to.equal(undefined);
  });

  for (const hasFile of [false, true])
    it(`fails by itself on a full disk, ${hasFile ? 'with' : 'without'} earlier images`, async function () {
      disk = SmallDisk.mount(join(dir, 'disk'), 64);
      if (disk === undefined) return this.skip();
      await store.close();
      store = openAt(disk.dir);
      await commit(store.tables, puts(5_000, 'first'.repeat(40)));
      let fills = false;
      const snapshot = begin(() => {
        if (fills) disk?.fill();
        fills = false;
        return true;
      });
      if (hasFile) await commit(store.tables, puts(1, 'later'));
      await caughtUp(snapshot);
      fills = true;
      await commit(store.tables, puts(5_000, 'later'));
      await caughtUp(snapshot);
      expect(snapshot.failure).to.be.a('string');
      snapshot.close();
      await caughtUp(snapshot);
      disk.free();
      await commit(store.tables, puts(1, 'again'));
      expect(store.tables.get(keyAt(0))?.toString('latin1', 4)).to.equal('again');
    });
});
