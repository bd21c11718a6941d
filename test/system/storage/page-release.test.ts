/** A store gives the unused pages of its file back to the disk, and none that anybody needs (I20). */
import fs, { mkdtempSync, rmSync, statSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { mock } from 'node:test';

import { expect } from 'chai';

import type { Change } from '../../../src/common/store/ordered-store.ts';
import { FullDisk } from '../../../src/storage/full-disk.ts';
import { platformIn } from '../../../src/storage/io/node-platform.ts';
import { promiseOf } from '../../../src/storage/io/promises.ts';
import { openLmdb } from '../../../src/storage/lmdb/io/open-lmdb.ts';
import type { Lmdb, MappedTree } from '../../../src/storage/lmdb/lmdb.ts';
import { NO_CHANGE } from '../../../src/storage/lmdb/page-release.ts';

const MIB = 1 << 20;
const KEYS = Array.from({ length: 600 }, (_, number) => Buffer.from(`k${number}`));
const isKept = (_: Buffer, number: number): boolean => number % 10 === 0;
const valueOf = (key: Buffer): Buffer => Buffer.alloc(key.at(-1) === 0x31 ? 100 : 10_000, key);
const hasAll = (tree: Pick<MappedTree, 'get'>, keys: readonly Buffer[]): boolean =>
  keys.every((key) => tree.get(key)?.equals(valueOf(key)));

describe('the release of unused pages', () => {
  let dir: string;
  let lmdb: Lmdb;

  const open = (): Lmdb => openLmdb(dir, undefined, new FullDisk(platformIn(dir)), {});
  const heldBytes = (): number => statSync(join(dir, 'data.mdb')).blocks * 512;
  const putAll = (): Promise<void> => write(KEYS.map((key) => ({ kind: 'put', key, value: valueOf(key) })));

  async function write(changes: readonly Change[]): Promise<void> {
    await promiseOf(lmdb.tree.write(changes));
    lmdb.file.refresh();
  }

  async function deleteMostAndRelease(): Promise<void> {
    await write(KEYS.filter((key, at) => !isKept(key, at)).map((key) => ({ kind: 'delete', key })));
    await write(NO_CHANGE);
    Array.from(lmdb.releasePages?.() ?? []);
  }

  beforeEach(async function () {
    dir = mkdtempSync(join(tmpdir(), 'piazza-release-'));
    lmdb = open();
    if (lmdb.releasePages === undefined) this.skip();
    await putAll();
  });

  afterEach(async () => {
    await promiseOf(lmdb.close());
    rmSync(dir, { recursive: true });
  });

  it('leaves a sound file, whose holes are filled again', async () => {
    const before = heldBytes();
    await deleteMostAndRelease();
    expect(heldBytes()).to.be.below(MIB + before / 4);
    expect(lmdb.file.reusableBytes, 'holes do not count twice').to.be.below(MIB + before / 10);
    expect(lmdb.file.reusableBytes, 'pages are kept for deletes').to.be.at.least(MIB);
    await promiseOf(lmdb.close());
    lmdb = open();
    expect([lmdb.damage, hasAll(lmdb.tree, KEYS.filter(isKept))]).to.deep.equal([undefined, true]);
    await putAll();
    expect(hasAll(lmdb.tree, KEYS)).to.equal(true);
  });

  it('opens no file, which could fail', async () => {
    const refusal = mock.method(fs, 'openSync', () => expect.fail('a file is opened'));
    syncBuiltinESMExports();
    try {
      await deleteMostAndRelease();
    } finally {
      refusal.mock.restore();
      syncBuiltinESMExports();
    }
  });

  it('spares the pages of a snapshot', async () => {
    const view = lmdb.tree.view();
    await deleteMostAndRelease();
    expect(hasAll(view, KEYS)).to.equal(true);
    view.close();
  });
});
