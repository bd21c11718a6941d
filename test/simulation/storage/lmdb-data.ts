/**
 * What a simulated LMDB keeps on disk. Its pages are a store in memory, and count as durable, since LMDB flushes them before it
 * writes a root. The two roots are sectors of a simulated file, so a power loss may undo the last transaction.
 *
 * As in LMDB, a transaction may overwrite all but the version before it. A read of an older version fails an invariant.
 */
import { invariant } from '../../../src/common/invariant.ts';
import { bytesOfRecords, type Change, type StoredRecord } from '../../../src/common/store/ordered-store.ts';
import { PAGE_SIZE_AT } from '../../../src/storage/lmdb/meta.ts';
import type { MemoryStore } from '../../../src/storage/memory/memory-store.ts';
import type { StoreSnapshot } from '../../../src/storage/table-store.ts';
import type { Inode } from './inode.ts';
import { changeOf, commitNow, type Reader, storeWith } from './records.ts';

const PAGE_BYTES = 512;

const bytesOfRecord = (key: Buffer, value: Buffer | undefined): number =>
  value === undefined ? 0 : key.length + value.length;

export class LmdbData {
  readonly records: MemoryStore;
  bytes: number;
  transaction = 0;
  /** The log in the layout before format 3, as in a new directory. Undefined: it was brought over to segments. */
  earlier: readonly StoredRecord[] | undefined;
  /** The present version, and the one before. */
  #versions: StoreSnapshot[];
  #undo: (() => void) | undefined;

  constructor(tables: readonly StoredRecord[], log: readonly StoredRecord[]) {
    this.records = storeWith(tables);
    this.bytes = bytesOfRecords(tables);
    this.earlier = log;
    this.#versions = [this.records.snapshot()];
  }

  get version(): Reader {
    return this.#versions[0];
  }

  /** Goes back to the latest root that the file has. */
  recover(file: Inode): void {
    if (file.size === 0) this.#create(file);
    const roots = Buffer.alloc(2 * PAGE_BYTES);
    file.read(roots, 0);
    const found = Math.max(roots.readUInt32LE(0), roots.readUInt32LE(PAGE_BYTES));
    if (found === this.transaction) return;
    invariant(
      found === this.transaction - 1 && this.#undo !== undefined,
      `LMDB has the root of transaction ${found}, whose pages ${this.transaction} has overwritten`,
    );
    this.#undo();
    this.#undo = undefined;
    this.transaction = found;
  }

  /** Writes a root, and does not flush it. */
  commit(file: Inode, changes: readonly Change[]): void {
    const { earlier, records } = this;
    const before = changes.map(({ key }) => changeOf(key, records.get(key)));
    this.#undo = () => {
      this.#apply(before);
      this.earlier = earlier;
    };
    this.#apply(changes);
    this.transaction += 1;
    const root = Buffer.alloc(4);
    root.writeUInt32LE(this.transaction);
    file.write(root, (this.transaction % 2) * PAGE_BYTES);
  }

  #apply(changes: readonly Change[]): void {
    this.#versions[1]?.close();
    for (const change of changes) {
      const { key, value } = change;
      this.bytes += bytesOfRecord(key, value) - bytesOfRecord(key, this.records.get(key));
      commitNow(this.records, [change]);
    }
    this.#versions = [this.records.snapshot(), this.#versions[0]];
  }

  #create(file: Inode): void {
    const roots = Buffer.alloc(2 * PAGE_BYTES);
    roots.writeUInt32LE(PAGE_BYTES, PAGE_SIZE_AT);
    file.flush(file.write(roots, 0), roots.length);
  }
}
