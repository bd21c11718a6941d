/** A real store whose file is out of the page cache. */
import { mkdtempSync, rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { native } from '../../../../src/common/io/native.ts';
import type { DiskStore } from '../../../../src/storage/io/disk-store.ts';
import { commit, openAt, put } from '../../../support/damaged-stores.ts';
import { evictFromPageCache, PinnedPages, pinProgram } from '../../../support/processes/page-cache.ts';
import { until } from '../../../support/processes/program.ts';

const TMPFS = 0x01_02_19_94;

const nameAt = (index: number): string => `k${`${index}`.padStart(6, '0')}`;
const textAt = (index: number): string => `${index}`.padEnd(index % 1_000 === 0 ? 300_000 : 500, 'v');

describe('a store that is not in memory', () => {
  let dir: string;
  let store: DiskStore | undefined;
  let pinned: PinnedPages | undefined;

  async function cold(): Promise<DiskStore['tables']> {
    const first = openAt(dir);
    const changes = Array.from({ length: 20_000 }, (_, at) => put(nameAt(at), textAt(at)));
    await commit(first.tables, changes);
    await first.close();
    store = openAt(dir);
    evictFromPageCache(join(dir, 'data.mdb'));
    expect(store.tables.isCold).to.equal(false);
    store.tables.get(Buffer.from(nameAt(1)));
    expect(store.tables.isCold).to.equal(true);
    // The fault has read ahead.
    evictFromPageCache(join(dir, 'data.mdb'));
    pinned = new PinnedPages(join(dir, 'data.mdb'));
    return store.tables;
  }

  /** The system may evict a page at any time, so each is pinned as soon as the store may have seen it. */
  const untilRead = (isRead: () => boolean): Promise<void> =>
    until('read', () => {
      const holds = isRead();
      pinned.pinCached();
      return holds;
    });

  before(function () {
    if (native() === undefined || statfsSync(tmpdir()).type === TMPFS) this.skip();
    // Faults are counted for the whole process.
    pinProgram();
  });

  beforeEach(() => (dir = mkdtempSync(join(tmpdir(), 'piazza-prefetch-'))));

  afterEach(async () => {
    pinned?.release();
    pinned = undefined;
    await store?.close();
    rmSync(dir, { recursive: true });
  });

  it('reads keys without a major page fault once they are prefetched, also large and absent ones', async () => {
    const tables = await cold();
    const places = Array.from({ length: 60 }, (_, at) => 10_000 + 250 * at);
    const keys = places.map((at) => Buffer.from(nameAt(at)));
    const open = keys.flatMap((key) => tables.prefetch(key) ?? []);
    expect(open).to.have.length.above(30);
    await untilRead(() => open.filter((one) => !one.isDone()).length === 0);

    const before = process.resourceUsage().majorPageFault;
    const found = keys.map((key) => tables.get(key)?.subarray(4).toString());
    // The process has other pages, too.
    expect(process.resourceUsage().majorPageFault - before).to.be.below(5);
    expect(found).to.deep.equal(places.map((at) => (at < 20_000 ? textAt(at) : undefined)));
    expect(keys.flatMap((key) => tables.prefetch(key) ?? [])).to.deep.equal([]);
  });

  it('reads a range without a major page fault, also its large values', async () => {
    const tables = await cold();
    const before = process.resourceUsage().majorPageFault;
    const limit = { records: 3_000, bytes: Infinity };
    const found = tables.range(Buffer.from(nameAt(12_500)), Buffer.from('l'), limit);
    // Values on pages of their own may still be on their way.
    expect(process.resourceUsage().majorPageFault - before).to.be.below(20);
    expect(found.at(-1)?.value.subarray(4).toString()).to.equal(textAt(15_499));
    expect(tables.prefetch(Buffer.from(nameAt(19_500))), 'what lies far behind it').not.to.equal(undefined);
  });

  it('says how much of a range is in memory, and has the rest read meanwhile', async () => {
    const tables = await cold();
    const [from, to] = [Buffer.from(nameAt(12_500)), Buffer.from('l')];
    const limit = { records: 1_000, bytes: Infinity };
    expect(tables.prefetchRange(from, to, limit)).to.equal(0);
    await untilRead(() => tables.prefetchRange(from, to, limit) === undefined);
    const cached = tables.prefetchRange(from, to, { records: 7_000, bytes: Infinity });
    expect(cached).to.be.within(1_000, 6_999);
    expect(tables.prefetch(Buffer.from(nameAt(12_500 + cached - 1)))).to.equal(undefined);
  });

  it('lets a scan wait for all of its range, also across commits', async () => {
    const tables = await cold();
    const [from, to] = [Buffer.from(nameAt(12_500)), Buffer.from('l')];
    const limit = { records: 3_000, bytes: Infinity };
    const awaited = tables.prefetchScan(from, to, limit);
    for (const at of [12_501, 12_502, 12_503]) {
      awaited.isDone();
      await new Promise((done) => tables.commit([{ kind: 'delete', key: Buffer.from(nameAt(at)) }], done));
    }
    await untilRead(() => awaited.isDone());
    expect([tables.prefetchRange(from, to, limit), tables.damage]).to.deep.equal([undefined, undefined]);
  });

  it('keeps nobody waiting once it is damaged or closed', async () => {
    const tables = await cold();
    const open = tables.prefetch(Buffer.from(nameAt(15_001)));
    tables.noteDamage('a test');
    expect(tables.prefetch(Buffer.from(nameAt(18_001)))).to.equal(undefined);
    await store?.close();
    store = undefined;
    expect(open?.isDone()).to.equal(true);
  });
});
