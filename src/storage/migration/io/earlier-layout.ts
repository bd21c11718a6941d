/**
 * Reads and removes the layout before format 3, for `../log-migration.ts`. That layout keeps the log's records in a
 * tree of LMDB, and the commits that the tree does not have yet in the files `journal.0` and `journal.1`.
 *
 * The *signposts* mark a migrated directory. They replace the records that programs of formats 1 and 2 read first, and
 * announce a newer format, so that such a program refuses to start.
 */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';

import { decodeCommits, GENERATION_BYTES, type StoredCommit } from '../../../common/store/commit-record.ts';
import { keyAbove, StoreFailure } from '../../../common/store/ordered-store.ts';
import { seal } from '../../../common/store/sealed.ts';
import { checksum } from '../../../common/util/checksum.ts';
import { checkFormat } from '../../format.ts';
import { storageLimits } from '../../limits.ts';
import { keyOf, ResidentRecords } from '../../wal/records.ts';
import type { EarlierRecords } from '../../lmdb/lmdb.ts';
import { keysInSteps } from '../../lmdb/steps.ts';
import type { LmdbEnvironment } from '../../lmdb/io/lmdb-environment.ts';

/** The format of a directory whose log is in segments. */
const LAYOUT = 3;

const LAYOUT_KEY = Buffer.from('layout');
const MARK_KEY = Buffer.from('mark');
const MARK_BYTES = 13 + GENERATION_BYTES;
const JOURNALS = ['journal.0', 'journal.1'];

/** The keys of a slave's identity record, and of the head record of a metadata log. */
const SIGNPOSTS = ['i', 'm'].map((name) => Buffer.from(name));

/** Bounds that enclose all keys. */
const LOWEST = Buffer.from([0]);
const HIGHEST = Buffer.alloc(9, 0xff);

export class EarlierLayout implements EarlierRecords {
  readonly #dir: string;
  readonly #lmdb: LmdbEnvironment;

  constructor(dir: string, lmdb: LmdbEnvironment) {
    this.#dir = dir;
    this.#lmdb = lmdb;
  }

  /** All records in the order of their keys; undefined if they have been migrated already. */
  records(): ResidentRecords | undefined {
    const { data, meta } = this.#lmdb.earlier;
    const layout = meta.get(LAYOUT_KEY);
    // The layout record has no checksum, so verify it against the signposts, which do. A newer layout would change
    // both.
    const isSignposted = SIGNPOSTS.some((key) => data.get(key)?.equals(seal({ format: LAYOUT })));
    if (isSignposted && layout?.toString() !== `${LAYOUT}`)
      throw new StoreFailure('the record that names the layout of data.mdb is damaged');
    if (layout !== undefined) {
      checkFormat(Number(layout.toString()), LAYOUT);
      return undefined;
    }
    const records = new ResidentRecords(undefined);
    for (const [name, value] of data.entries(LOWEST, HIGHEST))
      records.apply([{ kind: 'put', key: keyOf(name), value }]);
    for (const { changes } of this.#laterCommits()) records.apply(changes);
    return records;
  }

  /** To be called when all records are on disk in the log's segments. */
  writeSignposts(): void {
    const { data, meta } = this.#lmdb.earlier;
    this.#lmdb.writeNow(() => {
      for (const key of SIGNPOSTS) data.put(key, seal({ format: LAYOUT }));
      meta.remove(MARK_KEY);
      meta.put(LAYOUT_KEY, Buffer.from(`${LAYOUT}`));
    });
  }

  /** Whether an earlier version has run since `clear`. */
  get hasJournals(): boolean {
    return JOURNALS.some((name) => existsSync(join(this.#dir, name)));
  }

  /** Frees the space of the earlier layout. To be called when the signposts are on disk. */
  clear(): void {
    for (const name of JOURNALS) rmSync(join(this.#dir, name), { force: true });
    const { data } = this.#lmdb.earlier;
    const [first, second] = SIGNPOSTS as [Buffer, Buffer];
    const spans = [
      [LOWEST, first],
      [keyAbove(first), second],
      [keyAbove(second), HIGHEST],
    ] as const;
    for (const [from, to] of spans)
      for (const keys of keysInSteps(() => data.keys(from, to, storageLimits().transactionChanges)))
        this.#lmdb.writeNow(() => {
          for (const key of keys) data.remove(key);
        });
  }

  /** The commits in the journal files that the tree does not have yet. */
  #laterCommits(): readonly StoredCommit[] {
    const mark = this.#mark();
    if (mark === undefined) return [];
    const runs = JOURNALS.map((name) => decodeCommits(this.#read(name), mark.generation));
    const later: StoredCommit[] = [];
    for (const commit of runs.sort((one, other) => firstOf(one) - firstOf(other)).flat()) {
      const wanted = mark.applied + later.length + 1;
      if (commit.sequence === wanted) later.push(commit);
      // A journal that was written without fsync (`--durability os`) may have gaps after a power failure. It then ends
      // at the first gap.
      if (commit.sequence <= wanted || !mark.isFlushed) continue;
      throw new StoreFailure(
        `commit ${wanted} is missing from the write-ahead log, although later ones are there`,
      );
    }
    return later;
  }

  #read(name: string): Buffer {
    const path = join(this.#dir, name);
    return existsSync(path) ? readFileSync(path) : Buffer.alloc(0);
  }

  /** Reads the *mark*: the record that says which journal commits are already applied to the LMDB tree. */
  #mark():
    | { readonly generation: Buffer; readonly applied: number; readonly isFlushed: boolean }
    | undefined {
    const bytes = this.#lmdb.earlier.meta.get(MARK_KEY);
    if (bytes === undefined) return undefined;
    if (bytes.length !== MARK_BYTES || checksum(bytes.subarray(4)) !== bytes.readUInt32BE(0))
      throw new StoreFailure('the record that ties the database to its write-ahead log is damaged');
    return { isFlushed: bytes[4] === 1, applied: bytes.readDoubleBE(5), generation: bytes.subarray(13) };
  }
}

const firstOf = ([first]: readonly StoredCommit[]): number => first?.sequence ?? 0;
