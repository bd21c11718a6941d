/**
 * An attack on the real store, drawn from a seed: commits of all sizes, a disk that is full now and then, and power
 * failures and kills at any moment. Then the store is opened again on what is left.
 *
 * What must hold after each life: the store has the first commits up to some point, without a gap. Those that were called
 * durable are among them, and the tables are not ahead of the log.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { below, prng, type Prng } from '../../src/common/util/prng.ts';
import { type DiskStore, openDiskStore } from '../../src/storage/io/disk-store.ts';
import type { Change, OrderedStore } from '../../src/common/store/ordered-store.ts';
import { ForgetfulDisk } from './fakes/forgetful-disk.ts';
import type { Durability } from '../../src/storage/wal/group-commit.ts';

const LIVES = 4;
const COMMITS_MAX = 120;

/** So small that segments begin again and again. */
const SEGMENT_BYTES = [8_192, 32_768, 131_072];

/** After the last commit of a life, some more turns pass, in which much is on its way. */
const TURNS_MAX = 60;

/** Many lives end in the middle of a write, some of them while the store is opened. */
const WRITES_MAX = [Infinity, 8, 100];

const LAST = 'last';
/** The log begins with this commit. */
const FIRST = 'first';

const keyOf = (number: number): string => `k${String(number).padStart(6, '0')}`;

const put = (key: string, value: string): Change => ({
  kind: 'put',
  key: Buffer.from(key),
  value: Buffer.from(value),
});

const deleted = (from: number, to: number): Change => ({
  kind: 'delete-range',
  from: Buffer.from(keyOf(from)),
  to: Buffer.from(keyOf(to)),
});

const numberAt = (store: OrderedStore, key: string): number => {
  const value = store.get(Buffer.from(key));
  return value === undefined ? -1 : Number.parseInt(value.toString(), 10);
};

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** What a life was told. */
interface Told {
  /** The last commit that was called done, and the last that the tables have. */
  log: number;
  tables: number;
}

/** What is wrong with the store; undefined if nothing is. */
export async function attackStore(seed: number): Promise<string | undefined> {
  const random = prng(seed);
  const disk = new ForgetfulDisk(random);
  const place = mkdtempSync(join(tmpdir(), 'piazza-attack-'));
  disk.begin();
  try {
    let next = 0;
    for (let life = 0; life < LIVES; life += 1) {
      const durability = below(random, 2) === 0 ? 'fsync' : 'os';
      const dir = join(place, `${life}`);
      const left = join(place, `${life + 1}`);
      const isPowerLost = below(random, 4) > 0;
      const told = await live({ random, disk, dir, durability, next }, () =>
        disk.copyTo(left, dir, isPowerLost),
      );
      const isSafe = durability === 'fsync' || !isPowerLost;
      const found = await complaintAbout(left, isSafe ? told : { ...told, log: next - 1 });
      if (typeof found === 'string')
        return `life ${life}, ${durability}, ${isPowerLost ? 'power' : 'kill'}: ${found}`;
      next = found + 1;
    }
    return undefined;
  } catch (error) {
    return String(error);
  } finally {
    disk.end();
    rmSync(place, { recursive: true, force: true });
  }
}

interface Life {
  readonly random: Prng;
  readonly disk: ForgetfulDisk;
  readonly dir: string;
  readonly durability: Durability;
  /** The number of the first commit. */
  readonly next: number;
}

/** Lets a store work until `die` is called, in the middle of everything. Returns what was told until then. */
async function live({ random, disk, dir, durability, next }: Life, die: () => void): Promise<Told> {
  const failures: Error[] = [];
  const pick = (sizes: readonly number[]): number => sizes[below(random, sizes.length)] ?? 0;
  const told = { log: next - 1, tables: -1 };
  let before: Told | undefined;
  const end = (): void => {
    if (before !== undefined) return;
    before = { ...told };
    die();
  };
  const most = pick(WRITES_MAX);
  let writes = most === Infinity ? most : below(random, most);
  disk.onWrite = () => {
    if ((writes -= 1) < 0) end();
  };
  const store = openDiskStore({
    dir,
    durability,
    isDirect: below(random, 2) === 0,
    logLetter: 'k',
    segmentBytes: pick(SEGMENT_BYTES),
    onFailure: (error) => failures.push(error),
  });
  let first = Math.max(0, numberAt(store, FIRST));
  const last = next + below(random, COMMITS_MAX);
  for (let number = next; number < last; number += 1) {
    if (below(random, 10) === 0) disk.fullPercent = below(random, 2) * below(random, 80);
    const value = `${number} `.padEnd(below(random, 6_000));
    store.commit([put(keyOf(number), value), put(LAST, `${number}`)], () => (told.log = number));
    if (below(random, 5) === 0) commitTables(store, told);
    if (below(random, 20) === 0) {
      const to = first + below(random, number - first + 1);
      store.commit([deleted(first, to), put(FIRST, `${to}`)], () => undefined);
      first = to;
    }
    for (let turns = below(random, 4); turns > 0; turns -= 1) await turn();
  }
  for (let turns = below(random, TURNS_MAX); turns > 0; turns -= 1) await turn();
  end();
  disk.onWrite = () => undefined;
  disk.fullPercent = 0;
  await store.close();
  if (failures[0] !== undefined) throw failures[0];
  return before ?? told;
}

/** As a slave does: the tables get what the log's store has called done. */
function commitTables(store: DiskStore, told: Told): void {
  const { log } = told;
  store.tables.commit([put(LAST, `${log}`)], () => (told.tables = log));
}

/** Or the last commit that is there. */
async function complaintAbout(dir: string, told: Told): Promise<string | number> {
  const store = openDiskStore({
    dir,
    durability: 'fsync',
    logLetter: 'k',
    onFailure: (error) => {
      throw error;
    },
  });
  const last = numberAt(store, LAST);
  const tables = numberAt(store.tables, LAST);
  const first = Math.max(0, numberAt(store, FIRST));
  const missing = Array.from({ length: last + 1 }, (_, number) => number).filter(
    (number) => number >= first && numberAt(store, keyOf(number)) !== number,
  );
  const later = numberAt(store, keyOf(last + 1));
  await store.close();
  if (missing.length > 0) return `commit ${missing[0]} is missing, and ${last} is there`;
  if (later !== -1) return `a part of commit ${later} is there`;
  if (last < told.log) return `commit ${told.log} was called done, and the last one is ${last}`;
  if (tables < told.tables) return `the tables were told to have ${told.tables}, and have ${tables}`;
  return tables > last ? `the tables have ${tables}, and the log ends with ${last}` : last;
}
