/** Checkpoints that the store's own thread merges and writes: what readers see meanwhile, damage, and a full disk. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';

import { expect } from 'chai';

import { key, type Key, keyIn, slot } from '../../../../src/common/ids.ts';
import type { Reply } from '../../../../src/common/reply.ts';
import type { DiskStore, DiskStoreOptions } from '../../../../src/storage/io/disk-store.ts';
import type { MovingSnapshot } from '../../../../src/storage/snapshots/moving-snapshot.ts';
import { stamp } from '../../../../src/common/time.ts';
import { timeOf } from '../../../../src/redis/keyspace/time.ts';
import { dataKey, expiryKey } from '../../../../src/slave/log/store-layout.ts';
import { StoredSnapshot } from '../../../../src/slave/serving/backup/stored-snapshot.ts';
import { GONE } from '../../../../src/slave/serving/backup/backup-page.ts';
import type { Effect } from '../../../../src/redis/keyspace/write-set.ts';
import { ReadCache } from '../../../../src/slave/tables/read-cache.ts';
import { Checkpoint } from '../../../../src/slave/tables/checkpoint.ts';
import { clearingJob } from '../../../../src/slave/tables/clearing.ts';
import { isIntactRecord } from '../../../../src/slave/tables/record.ts';
import { snapshotPart } from '../../../../src/slave/tables/snapshot-part.ts';
import { recoverTable } from '../../../../src/slave/tables/table-recovery.ts';
import { TableScrub } from '../../../../src/slave/tables/table-scrub.ts';
import { apply, countKeys, emptyTable, lookup, type Table } from '../../../../src/slave/tables/tables.ts';
import { flipAt, openAt, placeOf } from '../../../support/damaged-stores.ts';
import { entry, put, remove } from '../../../support/entries.ts';
import { P } from '../../../support/fakes/slave-bench.ts';
import { until } from '../../../support/processes/program.ts';
import { SmallDisk } from '../../../support/processes/small-disk.ts';
import { runTool } from '../../../support/processes/tools.ts';
import type { Job } from '../../../../src/storage/table-store.ts';

const jobProgram = pathToFileURL(resolve('dist/slave/io/store/checkpoint-worker.js'));

const nameAt = (index: number): Key =>
  keyIn(
    index % 7 === 0 ? 3 : 0,
    key(Buffer.from(`${index % 500 === 1 ? 'long'.repeat(300) : ''}key-${index}!`)),
  );
const NAMES = Array.from({ length: 9_000 }, (_, index) => nameAt(index));

describe('a checkpoint in the thread of the store', () => {
  let dir: string;
  let disk: SmallDisk | undefined;
  let store: DiskStore;
  let table: Table;
  let told: string[];
  const cache = new ReadCache(8_192);

  function open(options: Partial<DiskStoreOptions> = {}): void {
    const onDamage = (why: string): void => void told.push(why);
    store = openAt(disk?.dir ?? dir, { jobProgram, isIntact: isIntactRecord, onDamage, ...options });
    table = emptyTable(P);
  }

  const write = (effects: readonly Effect[]): void =>
    apply(table, entry(table.applied.seq + 1, 1, 1, effects), cache);

  function begin(): void {
    const checkpoint = new Checkpoint(store.tables, table);
    checkpoint.advance();
    expect(checkpoint.changes.map(({ kind }) => kind)).to.deep.equal(['job']);
    store.tables.commit(checkpoint.changes, () => checkpoint.finish());
  }

  const stored = (): Promise<unknown> => until('stored', () => table.checkpointing === undefined);

  async function fill(value: string): Promise<void> {
    write(NAMES.map((name, index) => put(name, `${value}-${index}`, index % 3)));
    begin();
    await stored();
  }

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-checkpoint-thread-'));
    [disk, told] = [undefined, []];
  });

  afterEach(async () => {
    disk?.free();
    await store.close();
    disk?.unmount();
    rmSync(dir, { recursive: true });
  });

  it('is cleared with the rest of its table, also if both wait for the same transaction', async () => {
    open();
    write(NAMES.slice(0, 3_000).map((name) => put(name, 'old')));
    begin();
    await stored();
    write([put(key(Buffer.from('late')), 'v')]);
    const checkpoint = new Checkpoint(
      { get: () => undefined, runsJobs: false, startJobs: () => true },
      table,
    );
    checkpoint.advance();
    store.tables.commit(checkpoint.changes, () => undefined);
    for (let isLast = false; !isLast;) {
      const job = clearingJob(table.id, (slice) => ({ isLast } = slice));
      await new Promise((resolve) => store.tables.commit([job], resolve));
    }
    expect(store.tables.range(Buffer.from('a'), Buffer.from('z'), { records: 5, bytes: 100 })).to.deep.equal(
      [],
    );
  });

  it('shows its progress to the main thread', async () => {
    open();
    expect(store.tables.jobProgress).to.equal(0);
    await fill('old');
    expect(store.tables.jobProgress).to.be.above(NAMES.length);
  });

  it('excuses no miss of a long key that it does not change', () => {
    open();
    const changed = NAMES.slice(0, 3_000);
    write(changed.map((name) => put(name, 'first')));
    const checkpoint = new Checkpoint(store.tables, table);
    checkpoint.advance();
    const job = checkpoint.changes[0] as Job;
    expect(NAMES.filter((name) => job.mayChange(dataKey(P, name)))).to.deep.equal(changed);
    expect(NAMES.filter((name) => job.mayChange(expiryKey(P, 5, name)))).to.deep.equal(changed);
  });

  it('makes no new data.mdb if that was deleted before its first job', async () => {
    open();
    rmSync(join(dir, 'data.mdb'));
    write(NAMES.map((name) => put(name, 'first')));
    begin();
    await until('damaged', () => told.length > 0);
    expect(told[0]).to.include('deleted or replaced');
    expect(existsSync(join(dir, 'data.mdb'))).to.equal(false);
  });

  for (const [how, options] of [
    ['with an index of keys', {}],
    ['without one', { indexBytesMax: 0 }],
  ] as const) {
    it(`shows the same table at every moment, and leaves sums that fit: ${how}`, async () => {
      open(options);
      await fill('first');
      const scrub = (table.scrub = new TableScrub(P));
      scrub.advance(store.tables, table, 4_000);
      write(
        NAMES.slice(3_000).map((name, index) =>
          index % 2 === 0 ? remove(name) : put(name, 'second', index % 5),
        ),
      );
      begin();
      write([put(nameAt(3_000), 'back'), remove(nameAt(3_001)), put(nameAt(9_000), 'new')]);
      do {
        expect(countKeys(store.tables, table)).to.equal(6_001);
        const { records } = snapshotPart(store.tables, table, undefined, { records: 100, bytes: Infinity });
        for (const one of records) expect(one.stored).to.deep.equal(lookup(store.tables, table, one.key));
        await nextTurn();
      } while (table.checkpointing !== undefined);

      expect(countKeys(store.tables, table)).to.equal(6_001);
      scrub.advance(store.tables, table, 1_000_000);
      expect([scrub.isDone, told]).to.deep.equal([true, []]);
      const { count, digest, expiring, bytes, checkpointed } = table;
      expect(recoverTable(store.tables, P, 0)).to.deep.include({
        count,
        digest,
        expiring,
        bytes,
        checkpointed,
      });
    });

    it(`changes no page of a backup that is under way, even if that is asked for again: ${how}`, async () => {
      open(options);
      await fill('first');
      const { tables } = store;
      const longSnapshot = tables.longSnapshot.bind(tables);
      let moving: MovingSnapshot;
      tables.longSnapshot = (isNeeded) => (moving = longSnapshot(isNeeded) as MovingSnapshot);
      const snapshot = new StoredSnapshot(tables, [{ partition: P, table }]);
      const pageAt = (database: number, after: Key | undefined): Reply =>
        snapshot.pageOf(
          { partition: P, database, time: timeOf(stamp(0), stamp(0)) },
          { slot: slot(0), after, element: 0 },
        );
      const values: string[] = [];
      for (const database of [0, 3]) {
        let after: Key | undefined;
        do {
          const page = pageAt(database, after) as [Buffer | undefined, Reply[]];
          await fill(`later ${values.length}`);
          await moving.settled;
          expect(pageAt(database, after)).to.deep.equal(page);
          values.push(...page[1].filter((_, at) => at % 3 === 1).map(String));
          after = page[0] && key(page[0]);
        } while (after !== undefined);
      }
      expect(values.sort()).to.deep.equal(NAMES.map((_, index) => `first-${index}`).sort());
      expect([pageAt(0, undefined), told]).to.deep.equal([GONE, []]);
    });

    for (const [what, text] of [
      ['key', 'key-4321!'],
      ['value', 'first-4321'],
    ])
      it(`writes nothing over a damaged ${what}: ${how}`, async () => {
        open(options);
        write(NAMES.map((name, index) => put(name, `first-${index}`)));
        begin();
        await stored();
        const [path, position] = placeOf(dir, 'data.mdb', text);
        flipAt(path, position + 8);
        write(NAMES.map((name) => put(name, 'second')));
        begin();
        await until('dropped', () => store.tables.isDroppingCommits && told.length === 1);
        expect(() => placeOf(dir, 'data.mdb', 'second')).to.throw('does not have');
      });
  }

  it('runs in place if an upgrade has replaced the program of the thread', async () => {
    const replaced = join(dir, 'worker.js');
    writeFileSync(replaced, 'one version');
    open({ jobProgram: pathToFileURL(replaced) });
    writeFileSync(replaced, 'another one');
    write(NAMES.map((name) => put(name, 'v')));
    const checkpoint = new Checkpoint(store.tables, table);
    checkpoint.advance();
    store.tables.commit(checkpoint.changes, () => checkpoint.finish());
    await stored();
    expect([recoverTable(store.tables, P, 0).count, store.tables.runsJobs]).to.deep.equal([
      NAMES.length,
      false,
    ]);
  });

  it('lets the process exit in the middle of its transaction, of which all or nothing counts', async () => {
    const child = fileURLToPath(new URL('./checkpoint-child.ts', import.meta.url));
    const { status } = await runTool(process.execPath, ['--import', 'tsx', child, dir, jobProgram.href]);
    open();
    expect(status).to.equal(7);
    expect(recoverTable(store.tables, P, 0).count).to.be.oneOf([0, 100_000]);
  });

  it('waits while the disk is full, and is stored afterwards', async function () {
    disk = SmallDisk.mount(join(dir, 'disk'), 64);
    const changes: boolean[] = [];
    open({ onFull: (isFull) => changes.push(isFull) });
    if (disk === undefined) return this.skip();
    await fill('first');
    disk.fill();
    const second = fill('a longer value than before');
    await until('full', () => changes.length > 0);
    expect(countKeys(store.tables, table)).to.equal(NAMES.length);
    expect(store.tables.jobProgress, 'its attempts are no progress').to.equal(undefined);
    disk.free();
    await second;
    expect(store.tables.jobProgress).to.be.above(0);
    const recovered = recoverTable(store.tables, P, 0);
    expect(lookup(store.tables, recovered, nameAt(8))?.value.toString()).to.equal(
      'a longer value than before-8',
    );
    expect([changes, told]).to.deep.equal([[true, false], []]);
  });
});
