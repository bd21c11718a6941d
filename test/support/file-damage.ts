/**
 * Trials of the real store's files, drawn from a seed. Each returns what is wrong, or undefined. For many of them:
 *
 *      node --import tsx test/support/file-damage-trials.ts sound|damaged FIRST_SEED COUNT
 */
import { EventEmitter, once } from 'node:events';
import { cpSync, readdirSync, rmSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';

import type { DiskStore } from '../../src/storage/io/disk-store.ts';
import { type Change, type StoredRecord, StoreFailure } from '../../src/common/store/ordered-store.ts';
import { BrokenStore } from '../../src/common/store/sealed.ts';
import { below, prng, type Prng } from '../../src/common/util/prng.ts';
import { commit, EVERYTHING, flipAt, isIntact, openAt, overwrite, put } from './damaged-stores.ts';
import type { StoreSnapshot } from '../../src/storage/table-store.ts';

const PAGE_BYTES = 4_096;

const pick = <Item>(random: Prng, items: readonly Item[]): Item => items[below(random, items.length)] as Item;

const textOf = (records: readonly StoredRecord[]): string =>
  records.map(({ key, value }) => `${key.toString('latin1')}=${value.toString('latin1')}`).join();

function someChanges(random: Prng, keys: number, padding: number): readonly Change[] {
  const name = (): string => `k${below(random, keys)}`.padEnd(below(random, 4) === 0 ? padding : 0, '.');
  if (below(random, 12) === 0)
    return [{ kind: 'delete-range', from: Buffer.from(name()), to: Buffer.from(name()) }];
  const [deleted, sizes] = [
    pick(random, [0, 1, 5, 9]),
    pick(random, [[0, 20], [100], [10, 2_100], [50, 50, 50, 30_000]]),
  ];
  return Array.from({ length: 1 + below(random, pick(random, [3, 50, 400])) }, (): Change =>
    below(random, 10) < deleted
      ? { kind: 'delete', key: Buffer.from(name()) }
      : put(name(), 'v'.repeat(below(random, pick(random, sizes) + 1))),
  );
}

/** No file that LMDB has written is called damaged, and its own reads give what the checked ones give. */
export async function trySoundFiles(
  dir: string,
  seed: number,
  transactions: number,
): Promise<string | undefined> {
  const random = prng(seed);
  const [keys, padding] = [pick(random, [30, 3_000]), pick(random, [0, 200, 1_900])];
  const snapshots: StoreSnapshot[] = [];
  let store = openAt(dir);
  for (let left = transactions; left > 0 && store.tablesDamage === undefined; left -= 1) {
    if (below(random, 8) === 0) snapshots.push(store.tables.snapshot());
    if (below(random, 6) === 0) snapshots.shift()?.close();
    await commit(store.tables, someChanges(random, keys, padding));
    store.tables.checkFile();
    if (left > 1 && below(random, 15) > 0) continue;
    if (textOf(store.tables.checkedRange(...EVERYTHING)) !== textOf(store.tables.range(...EVERYTHING)))
      return 'the two readers differ';
    await store.close();
    store = openAt(dir);
  }
  await store.close();
  return store.tablesDamage;
}

export interface Original {
  readonly dir: string;
  readonly log: string;
  readonly tables: readonly StoredRecord[];
}

/** A closed store with several segments, and a tree with branches, large values and free pages. */
export async function makeOriginal(dir: string): Promise<Original> {
  const store = openAt(dir, { segmentBytes: 2_048 });
  for (let round = 0; round < 4; round += 1) {
    const numbers = Array.from({ length: 300 }, (_, index) => index).filter(
      (index) => index % (round + 1) === 0,
    );
    await commit(
      store.tables,
      numbers.map((index) => put(`k${index}`, `${round}`.repeat(index % 100 === 0 ? 5_000 : 60))),
    );
    for (let index = 0; index < 5; index += 1)
      await commit(store, [put(`l${round}${index}`, 'e'.repeat(200)), put('i', `${round}`)]);
  }
  const tables = store.tables.range(...EVERYTHING);
  await store.close();
  const copy = `${dir}.copy`;
  cpSync(dir, copy, { recursive: true });
  const again = openAt(copy);
  const log = textOf(again.range(...EVERYTHING));
  await again.close();
  return { dir, log, tables };
}

/** After any damage to one file, a start fails cleanly, or every read gives what was written or a `BrokenStore`. */
export async function tryDamage(original: Original, seed: number): Promise<string | undefined> {
  const random = prng(seed);
  const dir = `${original.dir}.damaged`;
  rmSync(dir, { recursive: true, force: true });
  cpSync(original.dir, dir, { recursive: true });
  const what = damageIn(dir, random);
  let store: DiskStore;
  const found = new EventEmitter();
  const damaged = once(found, 'damage');
  try {
    // Without an index, as with a large table, nothing is learnt from the damaged file itself.
    store = openAt(dir, { indexBytesMax: 0, onDamage: () => found.emit('damage') });
  } catch (error) {
    return error instanceof StoreFailure && error.reason === 'damaged'
      ? undefined
      : `${what}: ${String(error)}`;
  }
  const complaint = complaintAbout(store, original);
  // LMDB must not crash wherever the check has found nothing.
  const changes = original.tables.map(({ key }) => put(key.toString(), 'new'));
  await Promise.race([commit(store.tables, changes), damaged]);
  await store.close();
  return complaint && `${what}: ${complaint}`;
}

function damageIn(dir: string, random: Prng): string {
  const name = below(random, 3) > 0 ? 'data.mdb' : pick(random, readdirSync(dir).sort());
  const path = join(dir, name);
  const { size } = statSync(path);
  const page = PAGE_BYTES * below(random, below(random, 6) === 0 ? 2 : Math.ceil(size / PAGE_BYTES));
  const inPage = pick(random, [
    below(random, 170),
    below(random, PAGE_BYTES),
    PAGE_BYTES - 1 - below(random, 200),
  ]);
  const at = (page + inPage) % size;
  const kind = pick(random, [
    'flip',
    'flip',
    'flip',
    'flip',
    'flip',
    'flip',
    'zero',
    'zero',
    'cut',
    'delete',
  ] as const);
  if (kind === 'flip') flipAt(path, at, below(random, 8));
  else if (kind === 'zero') overwrite(path, at - (at % 512), Buffer.alloc(pick(random, [512, PAGE_BYTES])));
  else if (kind === 'cut') truncateSync(path, pick(random, [at, page % size]));
  else rmSync(path);
  return `${kind} at ${at} of ${name}`;
}

function complaintAbout(store: DiskStore, { log, tables }: Original): string | undefined {
  if (textOf(store.range(...EVERYTHING)) !== log) return 'the log has changed';
  const written = new Set(tables.map((record) => textOf([record])));
  const isWritten = (record: StoredRecord): boolean => written.has(textOf([record]));
  const salvaged = store.tables.salvageRange(...EVERYTHING).records.filter(isIntact);
  if (store.tablesDamage === undefined && !salvaged.every(isWritten))
    return 'it has a record that is outdated';
  const wrong = tables.find(({ key }) => isWrong(store, key, isWritten));
  return wrong && `${wrong.key.toString()} is missing or outdated`;
}

function isWrong(store: DiskStore, key: Buffer, isWritten: (record: StoredRecord) => boolean): boolean {
  try {
    const value = store.tables.get(key);
    const isNoticed = value !== undefined && (!isIntact({ key, value }) || store.tablesDamage !== undefined);
    return !isNoticed && (value === undefined || !isWritten({ key, value }));
  } catch (error) {
    if (error instanceof BrokenStore) return false;
    throw error;
  }
}
