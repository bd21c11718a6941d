/**
 * Reads LMDB's file with system calls instead of its memory map, so that damage throws `BrokenStore` rather than
 * crashing the process (I12).
 *
 * An `LmdbFile` reads the version left by the last finished transaction. The next transaction overwrites none of that
 * version's pages, so no read transaction is needed, provided that `refresh` is called after every transaction.
 */
import { closeSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { noteProgress } from '../../../common/progress.ts';
import { roomFor } from '../../../common/util/short-copy.ts';
import { SLICE_BYTES } from '../../../common/util/slices.ts';
import { codeOf } from '../../../common/util/thrown.ts';
import { FileCheck, type OnRecord } from '../../integrity/file-check.ts';
import type { CheckedFile } from '../lmdb.ts';
import { damage, EMPTY_TREE, type Meta, META_PAGES, pagesOf, readMeta, type Tree } from '../meta.ts';
import { TreeReader, type UnreadRecord, valueOf, type Version } from '../tree-reader.ts';
import { type Extent, joinedExtents, takesHoles } from './holes.ts';

/** The unit of `st_blocks`. */
const BLOCK_BYTES = 512;

export const TREE_NAMES = ['tables', 'data', 'meta'] as const;

/** A free list with more pages than this is checked only at startup, since the check would block clients. */
const FREE_LIST_PAGES_MAX = 64;
/** The limits for only checksumming the free list, which is quicker than checking it. */
const SUMMED_PAGES_MAX = 1_024;
const SUMMED_RECORDS_MAX = 1_024;

interface Current extends Version {
  readonly fileBytes: number;
  readonly trees: ReadonlyMap<string, Tree>;
  readonly tables: TreeReader;
}

/** Each method throws `BrokenStore` for damage. */
export class LmdbFile implements CheckedFile {
  readonly #path: string;
  readonly fd: number;
  #current: Current;
  #hasHoles: boolean | undefined;
  #freeList: { readonly transaction: number; readonly checksum: number } | undefined;

  /**
   * `shared` is a file descriptor that another thread owns and closes. `meta` selects an earlier version of the file,
   * which that thread must keep pinned with a read transaction.
   */
  constructor(dir: string, shared?: number, meta?: Meta) {
    this.#path = join(dir, 'data.mdb');
    this.fd = shared ?? openSync(this.#path, 'r');
    try {
      this.#current = this.#readCurrent(meta);
    } catch (error) {
      if (shared === undefined) this.close();
      throw error;
    }
  }

  get tables(): TreeReader {
    return this.#current.tables;
  }

  get meta(): Meta {
    return this.#current.meta;
  }

  get transaction(): number {
    return this.#current.meta.transaction;
  }

  get tablesBytes(): number {
    const { trees, meta } = this.#current;
    return pagesOf(trees.get('tables') ?? EMPTY_TREE) * meta.pageSize;
  }

  /**
   * The size of the pages that the last finished transaction left unused. Those that a running one has appended count
   * too, since its data is still accounted for as waiting to be written. Holes do not count: they are free on the disk.
   */
  get reusableBytes(): number {
    const { trees, meta } = this.#current;
    const used = [meta.main, meta.free, ...trees.values()].reduce(
      (sum, tree) => sum + pagesOf(tree),
      META_PAGES,
    );
    const { size, blocks } = fstatSync(this.fd);
    const bytes = Math.max((meta.lastPage + 1) * meta.pageSize, size);
    this.#hasHoles ??= takesHoles(dirname(this.#path));
    return Math.max(0, Math.min(bytes, this.#hasHoles ? blocks * BLOCK_BYTES : bytes) - used * meta.pageSize);
  }

  /**
   * The parts of the file that a transaction could overwrite while nobody reads a version before `oldest`, in order.
   * All pages are checked first, so that a damaged free list never costs a record.
   */
  unusedExtents(oldest: number): readonly Extent[] {
    const { meta, fileBytes } = this.#current;
    this.checkTables(this.checkRoots(), () => undefined);
    const runs = new FileCheck(this.#current, fileBytes).freedBefore(Math.min(oldest, meta.transaction));
    const tail = { from: (meta.lastPage + 1) * meta.pageSize, to: fileBytes };
    const freed = runs.map(({ number, pages }) => ({
      from: number * meta.pageSize,
      to: (number + pages) * meta.pageSize,
    }));
    return joinedExtents([...freed, tail]);
  }

  /** To be called after each transaction, before the next one begins. */
  refresh(): void {
    this.#current = this.#readCurrent();
  }

  /** Whether a transaction has committed since the last `refresh`. */
  get isOutdated(): boolean {
    return readMeta(this.#current.read).transaction !== this.transaction;
  }

  /** Checks the pages that LMDB reads when it opens the file. Pass the result to `checkTables` to check the rest. */
  checkRoots(): FileCheck {
    const check = new FileCheck(this.#current, fstatSync(this.fd).size);
    const trees = check.namedTrees();
    check.checkTree(trees.get('data'));
    check.checkTree(trees.get('meta'));
    return check;
  }

  checkTables(check: FileCheck, onRecord: OnRecord): void {
    check.checkTree(this.#current.trees.get('tables'), onRecord);
    check.checkFreeList();
  }

  /**
   * Detects corruption of the free list. The first call after a transaction records the list's checksum, and later
   * calls compare it. LMDB trusts the list, so a damaged list makes it overwrite records or loop forever.
   */
  guardFreeList(): void {
    const { meta, fileBytes } = this.#current;
    if (pagesOf(meta.free) > SUMMED_PAGES_MAX || meta.free.records > SUMMED_RECORDS_MAX) return;
    const checksum = new FileCheck(this.#current, fileBytes).checksumOfFreeList();
    if (this.#freeList?.transaction === meta.transaction && this.#freeList.checksum !== checksum)
      throw damage('its free list has changed by itself');
    this.#freeList = { transaction: meta.transaction, checksum };
  }

  valueAt(found: UnreadRecord): Buffer {
    return valueOf(this.#current, found);
  }

  checkName(): void {
    if (statSync(this.#path, { throwIfNoEntry: false })?.ino !== fstatSync(this.fd).ino)
      throw damage('it was deleted or replaced');
  }

  /** Checks the parts of the file that no read of the tables touches. No transaction may be under way. */
  checkRest(): void {
    this.checkName();
    const found = this.#readCurrent();
    if (found.fileBytes < this.#current.fileBytes) throw damage('it has become shorter');
    if (textOf(found) !== textOf(this.#current)) throw damage('its roots have changed by themselves');
    const check = this.checkRoots();
    if (pagesOf(found.meta.free) <= FREE_LIST_PAGES_MAX) check.checkFreeList();
  }

  close(): void {
    closeSync(this.fd);
  }

  #readCurrent(meta?: Meta): Current {
    const read = (position: number, length: number): Buffer => this.#read(position, length);
    const version = { read, meta: meta ?? readMeta(read) };
    const { size: fileBytes } = fstatSync(this.fd);
    const trees = new FileCheck(version, fileBytes).namedTrees();
    // Tolerate fewer trees, since a new file gets them one by one, and extra trees, which a later version may add.
    if (trees.size >= TREE_NAMES.length && !TREE_NAMES.every((name) => trees.has(name)))
      throw damage('it has a tree with a wrong name');
    return {
      fileBytes,
      trees,
      tables: new TreeReader(version, trees.get('tables') ?? EMPTY_TREE),
      ...version,
    };
  }

  #read(position: number, length: number): Buffer {
    const bytes = roomFor(length);
    for (let at = 0; at < length;) {
      const count = this.#readSome(bytes.subarray(at), position + at);
      if (count === 0) throw damage(`it ends before byte ${position + length}`);
      at += count;
      noteProgress();
    }
    return bytes;
  }

  #readSome(into: Buffer, position: number): number {
    try {
      return readSync(this.fd, into, 0, Math.min(into.length, SLICE_BYTES), position);
    } catch (error) {
      // EIO means a bad sector, or a checksum failure in the file system.
      if (codeOf(error) === 'EIO') throw damage(`byte ${position} cannot be read (EIO)`);
      throw error;
    }
  }
}

const textOf = ({ meta, trees }: Current): string => JSON.stringify([meta, ...trees]);
