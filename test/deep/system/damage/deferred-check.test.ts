/** Starts of a large store, whose tables a thread checks while they are in use (I16). */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

import { expect } from 'chai';

import { key, type Key, keyIn } from '../../../../src/common/ids.ts';
import type { DiskStore } from '../../../../src/storage/io/disk-store.ts';
import type { Effect } from '../../../../src/redis/keyspace/write-set.ts';
import { dataKey } from '../../../../src/slave/log/store-layout.ts';
import { ReadCache } from '../../../../src/slave/tables/read-cache.ts';
import type { AllCounted } from '../../../../src/slave/tables/audit.ts';
import { Checkpoint } from '../../../../src/slave/tables/checkpoint.ts';
import { isIntactRecord } from '../../../../src/slave/tables/record.ts';
import { confirmTable, recoverTable } from '../../../../src/slave/tables/table-recovery.ts';
import { apply, emptyTable, lookup, type Table } from '../../../../src/slave/tables/tables.ts';
import { flipAt, openAt, placeOf } from '../../../support/damaged-stores.ts';
import { entry, put, remove } from '../../../support/entries.ts';
import { P } from '../../../support/fakes/slave-bench.ts';
import { until } from '../../../support/processes/program.ts';

const jobProgram = pathToFileURL(resolve('dist/slave/io/store/checkpoint-worker.js'));

const nameAt = (index: number): Key => keyIn(index % 7 === 0 ? 3 : 0, key(Buffer.from(`key-${index}!`)));
const NAMES = Array.from({ length: 9_000 }, (_, index) => nameAt(index));

const totalsOf = ({ count, digest, expiring, bytes, elsewhere }: Table): unknown => [
  [count, digest, expiring, bytes],
  elsewhere.list,
];

describe('the deferred check of a large store', () => {
  let dir: string;
  let store: DiskStore;
  let table: Table;
  let told: string[];
  const cache = new ReadCache(8_192);

  function open(checkedBytesMax = 0): void {
    told = [];
    store = openAt(dir, {
      jobProgram,
      checkedBytesMax,
      isIntact: isIntactRecord,
      onDamage: () => void told.push('damaged'),
      onChecked: (trouble) => void told.push(trouble ?? 'checked'),
    });
  }

  async function restart(meanwhile = (): void => undefined, checkedBytesMax = 0): Promise<void> {
    await store.close();
    meanwhile();
    open(checkedBytesMax);
    table = recoverTable(store.tables, P, 0);
  }

  async function write(effects: readonly Effect[]): Promise<void> {
    apply(table, entry(table.applied.seq + 1, 1, 1, effects), cache);
    const checkpoint = new Checkpoint(store.tables, table);
    while (!checkpoint.advance());
    store.tables.commit(checkpoint.changes, () => checkpoint.finish());
    await until('stored', () => table.checkpointing === undefined);
  }

  async function confirm(): Promise<void> {
    await until('over', () => told.length > 0);
    confirmTable(table, store.tables.deferredCheck?.takeAudit() as AllCounted);
  }

  function flip(text: string, offset: number): void {
    const [path, position] = placeOf(dir, 'data.mdb', text);
    flipAt(path, position + offset);
  }

  const valueAt = (index: number): string | undefined =>
    lookup(store.tables, table, nameAt(index))?.value.toString();

  beforeEach(async () => {
    dir = mkdtempSync(join(tmpdir(), 'piazza-deferred-check-'));
    open();
    table = emptyTable(P);
    await write([put(nameAt(0), 'makes it large')]);
    await write(NAMES.map((name, index) => put(name, `first-${index}!`, index % 3)));
  });

  afterEach(async () => {
    await store.close();
    rmSync(dir, { recursive: true });
  });

  it('lets the store serve at once, and ends with an index that has the writes since', async () => {
    const before = totalsOf(table);
    await restart();
    expect([totalsOf(table), table.assumed?.count]).to.deep.equal([before, NAMES.length]);
    expect([valueAt(5), valueAt(9_000)]).to.deep.equal(['first-5!', undefined]);
    await write([remove(nameAt(5)), put(nameAt(6), 'second'), put(nameAt(9_000), 'new')]);
    await write(NAMES.slice(1_000).map((name) => put(name, 'third')));
    await confirm();
    expect([4, 5, 6, 1_000, 9_000].map(valueAt)).to.deep.equal([
      'first-4!',
      undefined,
      'second',
      'third',
      'new',
    ]);
    expect([told, existsSync(join(dir, 'unchecked'))]).to.deep.equal([['checked'], false]);

    const written = totalsOf(table);
    await restart(undefined, Infinity);
    expect(totalsOf(table), 'as counted').to.deep.equal(written);
  });

  it('counts the records at the start if the totals are older than the sum', async () => {
    await restart(undefined, Infinity);
    await write([remove(nameAt(7))]);
    const written = totalsOf(table);
    await restart();
    expect([totalsOf(table), table.assumed]).to.deep.equal([written, undefined]);
  });

  for (const [what, text] of [
    ['key', 'key-4321!'],
    ['value', 'first-4321!'],
  ] as const) {
    it(`never takes a damaged ${what} for absent or right before it is found`, async () => {
      await restart(() => flip(text, 7));
      expect(() => valueAt(4_321)).to.throw();
    });

    it(`finds a damaged ${what} that nobody reads`, async () => {
      await restart(() => flip(text, 7));
      const thrown = await confirm().catch(String);
      expect(`${told[0]}: ${thrown}`).to.match(/^damaged|^checked: .*but its checkpoint record says/);
    });
  }

  it('finds a record that is lost without a trace in its page', async () => {
    await new Promise<void>((done) =>
      store.tables.commit([{ kind: 'delete', key: dataKey(P, nameAt(4_321)) }], done),
    );
    await restart();
    expect(await confirm().catch(String)).to.include('holds 8999 records');
  });

  it('is not deferred after a damaged record was found, even if a transaction ends later', async () => {
    await restart();
    store.rememberDamage();
    await write([put(nameAt(1), 'second')]);
    await restart();
    expect(store.tables.deferredCheck).to.equal(undefined);
  });

  it('is deferred again if a stop is cut short in a transaction on unchecked tables', async () => {
    await restart();
    const isMarked = (): boolean => existsSync(join(dir, 'unchecked'));
    const [key, value] = [Buffer.from('other'), Buffer.from('value')];
    store.tables.commit([{ kind: 'put', key, value }], () => undefined);
    while (!isMarked()) await new Promise(setImmediate);
    store.tables.commit([{ kind: 'delete', key }], () => undefined);
    let isClosed = false;
    const closed = store.close().finally(() => (isClosed = true));
    for (; !isClosed; await new Promise(setImmediate)) expect(isMarked()).to.equal(false);
    await closed;
  });

  it('is not deferred after a crash in a transaction on unchecked tables', async () => {
    await restart();
    const stored = write([put(nameAt(1), 'second')]);
    let wasMarked = false;
    while (table.checkpointing !== undefined) {
      wasMarked ||= existsSync(join(dir, 'unchecked'));
      await new Promise(setImmediate);
    }
    await stored;
    expect(wasMarked).to.equal(true);
    await restart(() => writeFileSync(join(dir, 'unchecked'), ''));
    expect(existsSync(join(dir, 'unchecked')), 'until the records are checked, too').to.equal(true);
    store.confirmSound();
    expect([store.tables.deferredCheck, existsSync(join(dir, 'unchecked'))]).to.deep.equal([
      undefined,
      false,
    ]);
  });
});
