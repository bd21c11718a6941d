/** The store on a real directory: the contract of all stores, starting again, and being alone in its directory. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { expect } from 'chai';

import { type DiskStore, type DiskStoreOptions, openDiskStore } from '../../../src/storage/io/disk-store.ts';
import { type Change, type OrderedStore, StoreFailure } from '../../../src/common/store/ordered-store.ts';
import { openMemoryStorage } from '../../../src/slave/io/memory-storage.ts';
import { orderedStoreContract, type StoreUnderTest } from '../../contract/ordered-store.ts';
import { storeSnapshotContract } from '../../contract/store-snapshot.ts';
import { closeInFormat2 } from '../../support/format-2.ts';
import { until } from '../../support/processes/program.ts';
import { SmallDisk } from '../../support/processes/small-disk.ts';

const put = (key: string, value: string | Buffer): Change => ({
  kind: 'put',
  key: Buffer.from(key),
  value: Buffer.from(value),
});
const commit = (store: OrderedStore, ...changes: readonly Change[]): Promise<void> =>
  new Promise((resolve) => {
    store.commit(changes, resolve);
  });
const valueOf = (store: OrderedStore, key: string): string | undefined =>
  store.get(Buffer.from(key))?.toString();

const child = new URL('./store-child.ts', import.meta.url).pathname;

let dir: string;

const openStore = (options: Partial<DiskStoreOptions> = {}): DiskStore =>
  openDiskStore({
    dir,
    durability: 'os',
    onFailure: (error) => {
      throw error;
    },
    ...options,
  });

const opened = (options: Partial<DiskStoreOptions>): Promise<StoreUnderTest> => {
  let store = openStore(options);
  return Promise.resolve({
    get store() {
      return store;
    },
    settle: () => commit(store),
    restart: async () => {
      await store.close();
      store = openStore(options);
    },
    close: () => store.close(),
  });
};

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'piazza-store-'));
});

afterEach(() => {
  rmSync(dir, { recursive: true, force: true });
});

describe('a store on disk that answers when the system has it', () => {
  orderedStoreContract(() => opened({ durability: 'os' }));
});

describe('a store on disk that answers when the disk has it', () => {
  orderedStoreContract(() => opened({ durability: 'fsync' }));
});

describe('a store on disk that begins a segment for nearly every commit', () => {
  orderedStoreContract(() => opened({ durability: 'os', segmentBytes: 1 }));
});

describe('the store of the tables', () => {
  orderedStoreContract(async () => {
    const whole = await opened({ durability: 'os' });
    const tables = (): OrderedStore => (whole.store as DiskStore).tables;
    return {
      get store() {
        return tables();
      },
      settle: () => commit(tables()),
      isSlow: true,
      restart: () => whole.restart?.() ?? Promise.resolve(),
      close: () => whole.close(),
    };
  });
});

describe('a snapshot of the tables', () => {
  storeSnapshotContract(() => {
    const store = openStore();
    const { tables } = store;
    return Promise.resolve({ store: tables, settle: () => commit(tables), close: () => store.close() });
  });
});

describe('an open snapshot', () => {
  it('ends with the store at the latest', async () => {
    const store = openStore();
    await commit(store.tables, put('a', '1'));
    const snapshot = store.tables.snapshot();
    await store.close();
    snapshot.close();
    const again = openStore();
    expect(valueOf(again.tables, 'a')).to.equal('1');
    await again.close();
  });
});

describe('a store on disk whose tables are behind', () => {
  it('lets commits wait until they have caught up, and loses none', async () => {
    let isBehind = true;
    const store = openStore({ isBehind: () => isBehind });
    const done: string[] = [];
    store.commit([put('a', '1')], () => done.push('a'));
    await commit(store.tables, put('t', '1'));
    expect(done, 'still behind').to.deep.equal([]);
    isBehind = false;
    await commit(store.tables, put('t', '2'));
    await commit(store, put('b', '1'));
    expect(done).to.deep.equal(['a']);
    expect(valueOf(store, 'a')).to.equal('1');
    await store.close();
  });

  it('goes on by itself when what has piled up is dropped', async () => {
    let looks = 0;
    const store = openStore({ isBehind: () => (looks += 1) < 3 });
    await commit(store, put('a', '1'));
    expect(looks).to.equal(3);
    await store.close();
  });

  it('closes all the same', async () => {
    const store = openStore({ isBehind: () => true });
    store.commit([put('a', '1')], () => undefined);
    await store.close();
    const again = openStore();
    expect(valueOf(again, 'a')).to.equal('1');
    await again.close();
  });
});

describe('memory storage', () => {
  orderedStoreContract(() => {
    const store = openMemoryStorage();
    return Promise.resolve({ store, settle: () => commit(store), close: () => store.close() });
  });
});

describe('a store on disk', () => {
  it('keeps everything when it is closed and opened again', async () => {
    const first = openStore();
    await commit(first, put('a', '1'), put('b', '2'));
    first.commit([put('c', '3')], () => undefined);
    await first.close();
    const second = openStore({ durability: 'fsync' });
    expect(['a', 'b', 'c'].map((key) => valueOf(second, key))).to.deep.equal(['1', '2', '3']);
    await second.close();
  });

  it('begins segments, and finds its way back through them', async () => {
    const value = Buffer.alloc(1_048_576, 'x');
    const store = openStore({ logLetter: 'k' });
    for (let index = 0; index < 70; index += 1)
      await commit(store, put(`k${index + 10}`, value), put('last', String(index)));
    expect(store.sizeBytes).to.be.below(80 * 1_048_576);
    await store.close();
    const again = openStore({ logLetter: 'k' });
    expect(valueOf(again, 'last')).to.equal('69');
    expect(again.range(Buffer.from('k'), Buffer.from('l'), { records: 100, bytes: 1e9 })).to.have.length(70);
    await again.close();
  });

  it('lets commits wait, and loses none, when they come faster than the disk', async () => {
    const store = openStore();
    const value = Buffer.alloc(1_048_576, 'y');
    const done: number[] = [];
    for (let index = 0; index < 120; index += 1)
      store.commit([put(`k${index % 50}`, value)], () => done.push(index));
    await commit(store);
    expect(done).to.deep.equal(Array.from({ length: 120 }, (_, index) => index));
    await store.close();
  });

  it('drops a large range without forgetting what follows', async () => {
    const store = openStore({ segmentBytes: 1 });
    await commit(
      store,
      ...Array.from({ length: 10_000 }, (_, index) => put(`p1/${index}`, 'x')),
      put('p2/0', 'y'),
    );
    await commit(
      store,
      { kind: 'delete-range', from: Buffer.from('p1/'), to: Buffer.from('p10') },
      put('p1/new', 'z'),
    );
    const seen = store.range(Buffer.from('p'), Buffer.from('q'), { records: 9, bytes: 1e6 });
    expect(seen.map(({ key }) => key.toString())).to.deep.equal(['p1/new', 'p2/0']);
    await store.close();
    const again = openStore();
    expect(again.range(Buffer.from('p'), Buffer.from('q'), { records: 9, bytes: 1e6 })).to.deep.equal(seen);
    await again.close();
  });

  it('says how much may still be written, and how large it is', async () => {
    const store = openStore({ mapSizeMax: 100 * 1_048_576 });
    await commit(store, put('a', Buffer.alloc(8 * 1_048_576)));
    expect(store.freeBytes()).to.be.within(1_048_576, 100 * 1_048_576);
    expect(store.sizeBytes).to.be.above(8 * 1_048_576);
    await store.close();
    const again = openStore();
    const before = again.freeBytes();
    expect(before).to.be.above(0);
    await again.close();
  });

  it('counts the pages that an unfinished transaction has appended as free', async () => {
    const store = openStore({ mapSizeMax: 100 * 1_048_576 });
    const before = store.freeBytes();
    appendFileSync(join(dir, 'data.mdb'), Buffer.alloc(1_048_576));
    expect(store.freeBytes()).to.equal(before);
    await store.close();
  });

  it('is refused a directory that another store of this process has open', async () => {
    const store = openStore();
    expect(() => openStore()).to.throw(
      StoreFailure,
      `the data directory ${dir} is in use by process ${process.pid}`,
    );
    await commit(store, put('a', '1'));
    expect(valueOf(store, 'a')).to.equal('1');
    await store.close();
  });

  it('is refused a directory that another process has open, until that is killed', async () => {
    const other = spawn(process.execPath, ['--import', 'tsx', child, dir, 'os', 'hold'], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    await once(other.stdout, 'data');
    expect(() => openStore()).to.throw(StoreFailure, `is in use by process ${other.pid}`);
    other.kill('SIGKILL');
    await once(other, 'exit');
    const store = openStore();
    expect(valueOf(store, 'held')).to.equal('yes');
    await store.close();
  });

  it('refuses a directory that holds something else, or half of itself', async () => {
    const path = join(dir, 'data.mdb');
    await openStore().close();
    const whole = readFileSync(path);
    for (const spoilt of [
      Buffer.from('a letter to my aunt'.repeat(1_000)),
      whole.subarray(0, 100),
      whole.subarray(0, 4_096),
    ]) {
      writeFileSync(path, spoilt);
      expect(() => openStore()).to.throw(StoreFailure, path);
    }
    writeFileSync(path, whole);
    await openStore().close();
  });

  it('takes over small records that were left in the layout of format 2', async () => {
    const store = openStore({ durability: 'fsync' });
    await commit(store, put('m', 'journal'), put('z', 'last'));
    await closeInFormat2(store, dir);
    const again = openStore();
    expect([valueOf(again, 'm'), valueOf(again, 'z')]).to.deep.equal(['journal', 'last']);
    await again.close();
  });

  it('takes over a log that was left in the layout of format 2', async () => {
    const names = Array.from({ length: 40 }, (_, index) => `l${100 + index}`);
    const value = 'x'.repeat(5_000);
    const store = openStore({ durability: 'fsync', logLetter: 'l', segmentBytes: 32_768 });
    for (const name of names) await commit(store, put(name, value), put('i', `up to ${name}`));
    await commit(store, { kind: 'delete-range', from: Buffer.from('l'), to: Buffer.from('l105') });
    await store.close();
    await closeInFormat2(openStore({ logLetter: 'l' }), dir);
    const again = openStore({ logLetter: 'l' });
    expect(names.filter((name) => valueOf(again, name) === value)).to.deep.equal(names.slice(5));
    expect(valueOf(again, 'i')).to.equal('up to l139');
    await again.close();
  });

  it('refuses a directory that cannot be one', () => {
    writeFileSync(join(dir, 'file'), '');
    expect(() => openStore({ dir: join(dir, 'file') })).to.throw(StoreFailure, 'cannot be opened');
  });
});

describe('a store on a disk that others have filled', () => {
  let disk: SmallDisk | undefined;

  beforeEach(function () {
    disk = SmallDisk.mount(join(dir, 'disk'), 32);
    if (disk === undefined) this.skip();
  });

  afterEach(() => disk?.unmount());

  it('lets commits wait, and goes on when there is space', async () => {
    const told: boolean[] = [];
    const options = { dir: disk?.dir ?? '', onFull: (isFull: boolean) => told.push(isFull) };
    const store = openStore({ ...options, durability: 'fsync' });
    await commit(store, put('a', '1'));
    disk?.fill();
    const done: string[] = [];
    store.commit([put('b', Buffer.alloc(100_000, 'b'))], () => done.push('b'));
    store.tables.commit([put('t', Buffer.alloc(100_000, 't'))], () => done.push('t'));
    await until('it waits', () => told.length > 0);
    expect({ done, a: valueOf(store, 'a') }).to.deep.equal({ done: [], a: '1' });
    disk?.free();
    await Promise.all([commit(store, put('c', '3')), commit(store.tables)]);
    expect(done.sort()).to.deep.equal(['b', 't']);
    await store.close();
    expect(told).to.deep.equal([true, false]);
    const again = openStore(options);
    expect([valueOf(again, 'b')?.length, valueOf(again, 'c')]).to.deep.equal([100_000, '3']);
    expect(valueOf(again.tables, 't')?.length).to.equal(100_000);
    await again.close();
  });

  it('takes small commits all the same, and is opened again, if it has a reserve', async () => {
    const options = {
      dir: disk?.dir ?? '',
      segmentBytes: 1_048_576,
      isReserved: true,
      durability: 'fsync',
    } as const;
    const refuse = (): never => expect.fail('it must not wait');
    const store = openStore({ ...options, onFull: refuse });
    disk?.fill();
    for (let index = 0; index < 10_000; index += 1) {
      const done = commit(store, put(`k${index % 500}`, Buffer.alloc(500, 'v')), put('last', String(index)));
      if (index % 20 === 19) await done;
    }
    await store.close();
    const again = openStore({ ...options, onFull: refuse });
    expect(valueOf(again, 'last')).to.equal('9999');
    await again.close();
  });
});
