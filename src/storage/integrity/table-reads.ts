/**
 * Reads of the tables, none of which takes damage for absence (I13).
 *
 *      sound, with an index     LMDB's map, held against the index (`key-index.ts`)
 *      too large for an index   LMDB's map; a miss is repeated in the file, and the records beside it are checked
 *      damaged, or unchecked    only the file, since LMDB may crash
 *
 * A record that is found is checked by the caller.
 */
import { Bug } from '../../common/invariant.ts';
import type { Change, RangeLimit, StoredRecord } from '../../common/store/ordered-store.ts';
import { BrokenStore } from '../../common/store/sealed.ts';
import { checkBounds, takeRecords, takeStored } from '../checks.ts';
import type { CheckedFile, CheckedTree, MappedTree } from '../lmdb/lmdb.ts';
import { damage } from '../lmdb/meta.ts';
import type { Job, SalvagedRange } from '../table-store.ts';
import { nameOf } from '../wal/records.ts';
import type { KeyHeadReader } from './key-heads.ts';
import { HEAD_BYTES, headOf, type KeyIndex } from './key-index.ts';

/** `MDB_PAGE_NOTFOUND` and `MDB_CORRUPTED`. A page that is twice in the free list has no code of its own. */
const DAMAGE_CODES: readonly unknown[] = [-30_797, -30_796];

/** How many bytes of a key an error message shows. */
const SHOWN_BYTES = 64;

export const saysDamaged = (error: unknown): error is Error =>
  error instanceof Error &&
  'code' in error &&
  (DAMAGE_CODES.includes(error.code) || /^MDB_BAD_TXN.*freelist/.test(error.message));

export interface Sources {
  readonly tree: Pick<MappedTree, 'get' | 'entries'>;
  readonly file: Pick<CheckedFile, 'tables'>;
  readonly index: KeyIndex;
  /** Whether a record matches its checksum. */
  readonly isIntact: (record: StoredRecord) => boolean;
}

/** Each read throws `BrokenStore` for damage. */
export class TableReads {
  /** Whether reads avoid LMDB's map, because the tables are damaged or unchecked. */
  isSuspect = false;
  #sources: Sources;
  /** The changes of the transaction under way. A read may see them, or not yet. */
  #changes: readonly Change[] = [];
  #changed: ReadonlySet<string> | undefined;
  #jobs: readonly Job[] = [];

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** The deferred check has found all pages sound, or was given up. */
  trust(index = this.#sources.index): void {
    this.isSuspect = false;
    this.#sources = { ...this.#sources, index };
  }

  get(key: Buffer): Buffer | undefined {
    const { tree, index } = this.#sources;
    let value = this.isSuspect ? undefined : this.#mapped(tree, key);
    if (value === undefined && (this.isSuspect || index.isDropped)) value = this.#unmapped(this.#reader, key);
    this.#hold(key, value);
    return value;
  }

  /** Must not be called for a key that the transaction under way changes. */
  has(key: Buffer): boolean {
    const { index } = this.#sources;
    return this.isSuspect || index.isDropped ? this.get(key) !== undefined : !index.agrees(key, undefined);
  }

  get hasIndex(): boolean {
    return !this.#sources.index.isDropped;
  }

  /**
   * Reads a key in a snapshot of the map. Its old pages were checked when they were changed, and it shares the others
   * with the file.
   */
  getIn(view: Pick<MappedTree, 'get'>, key: Buffer): Buffer | undefined {
    if (this.isSuspect) this.#reader.lookup(key, 0);
    return this.#mapped(view, key) ?? this.#missOfSnapshot(key);
  }

  /** Like `getIn`, for a range. */
  rangeIn(
    view: Pick<MappedTree, 'entries'>,
    from: Buffer,
    to: Buffer,
    limit: RangeLimit,
  ): readonly StoredRecord[] {
    if (this.isSuspect) this.checkedRange(from, to, limit);
    return mappedRange(view, { from, to }, limit, this.#reader);
  }

  /** Reads a key in a snapshot of the file. */
  getOfVersion(reader: CheckedTree, key: Buffer): Buffer | undefined {
    return this.#unmapped(reader, key) ?? this.#missOfSnapshot(key);
  }

  range(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[] {
    if (this.isSuspect) return this.checkedRange(from, to, limit);
    const records = mappedRange(this.#sources.tree, { from, to }, limit, this.#reader);
    for (const { key, value } of records) this.#hold(key, value);
    return records;
  }

  checkedRange(from: Buffer, to: Buffer, limit: RangeLimit): readonly StoredRecord[] {
    checkBounds(from, to);
    const records = takeStored(this.#reader.records({ from, to }), limit);
    for (const { key, value } of records) this.#hold(key, value);
    this.#checkBound(from);
    this.#checkBound(to);
    return records;
  }

  /**
   * Checks the records around a bound. A key that damage has moved out of a range, but not out of order, lies right
   * beside it.
   */
  #checkBound(bound: Buffer): void {
    const { index } = this.#sources;
    if (index.isDropped) return void this.#unmapped(this.#reader, bound);
    const { value, neighbours } = this.#reader.lookup(bound, HEAD_BYTES);
    for (const one of [{ key: bound, value }, ...neighbours]) this.#hold(one.key, one.value);
  }

  salvageRange(from: Buffer, to: Buffer, limit: RangeLimit): SalvagedRange {
    checkBounds(from, to);
    let isComplete = true;
    const records = takeStored(
      this.#reader.records({ from, to, onDamage: () => (isComplete = false) }),
      limit,
    );
    return { records, isComplete };
  }

  /** A transaction begins. */
  expect(changes: readonly Change[], jobs: readonly Job[] = []): void {
    this.#jobs = jobs;
    this.#changes = changes;
    this.#changed = undefined;
  }

  /** Checks a job's read against the index. */
  checkRead({ bytes, head, from, to }: KeyHeadReader): void {
    if (!this.#sources.index.agreesAt(bytes, head, from, to))
      throw unexpected(bytes.subarray(from, to), head !== undefined);
  }

  /** Enters a job's write into the index. */
  noteWritten(written: KeyHeadReader): void {
    this.#sources.index.note(written);
  }

  /** Enters the changes of a finished transaction into the index. */
  settle(): void {
    const { index } = this.#sources;
    for (const change of this.#changes) {
      if (change.kind === 'put') index.set(change.key, headOf(change.value));
      else if (change.kind === 'delete') index.delete(change.key);
    }
    this.expect([]);
  }

  get #reader(): CheckedTree {
    return this.#sources.file.tables;
  }

  #mapped(tree: Pick<MappedTree, 'get'>, key: Buffer): Buffer | undefined {
    return mappedGet(tree, key, this.#reader);
  }

  #unmapped(reader: CheckedTree, key: Buffer): Buffer | undefined {
    const { index, isIntact } = this.#sources;
    return index.isDropped ? checkedMiss(reader, key, isIntact) : reader.lookup(key).value;
  }

  /** Checks a miss in a snapshot. The index is newer, so if it has the key, the present version must have it, too. */
  #missOfSnapshot(key: Buffer): Buffer | undefined {
    const { index } = this.#sources;
    if (index.isDropped || !index.agrees(key, undefined)) this.get(key);
    return undefined;
  }

  #hold(key: Buffer, value: Buffer | undefined): void {
    if (this.#sources.index.agrees(key, value)) return;
    this.#changed ??= new Set(this.#changes.flatMap((change) => ('key' in change ? nameOf(change.key) : [])));
    if (this.#changed.has(nameOf(key)) || this.#jobs.some((job) => job.mayChange(key))) return;
    throw unexpected(key, value !== undefined);
  }
}

/** Reads a key through LMDB's map. `reader` finds out whether an error of LMDB comes from damage. */
export function mappedGet(
  tree: Pick<MappedTree, 'get'>,
  key: Buffer,
  reader: CheckedTree,
): Buffer | undefined {
  try {
    return tree.get(key);
  } catch (error) {
    throw explained(error, () => reader.lookup(key));
  }
}

/** A read without an index. In a page that is in order, a damaged key stands beside the place of the right one. */
export function checkedMiss(
  reader: CheckedTree,
  key: Buffer,
  isIntact: Sources['isIntact'],
): Buffer | undefined {
  const { value, neighbours } = reader.lookup(key);
  if (neighbours.every(isIntact)) return value;
  throw damage(`a record beside ${key.toString('hex', 0, SHOWN_BYTES)} does not match its checksum`);
}

const unexpected = (key: Buffer, isThere: boolean): BrokenStore =>
  damage(
    `the record ${key.toString('hex', 0, SHOWN_BYTES)} ${isThere ? 'was not written so' : 'is missing'}`,
  );

/** Reads a range through LMDB's map. `reader` finds out whether an error of LMDB comes from damage. */
export function mappedRange(
  tree: Pick<MappedTree, 'entries'>,
  { from, to }: { readonly from: Buffer; readonly to: Buffer },
  limit: RangeLimit,
  reader: CheckedTree,
): readonly StoredRecord[] {
  checkBounds(from, to);
  try {
    return from.compare(to) >= 0 ? [] : takeRecords(tree.entries(from, to), limit);
  } catch (error) {
    throw explained(error, () => takeStored(reader.records({ from, to }), limit));
  }
}

/** What to throw for an error of LMDB. `repeat` does the same read in the file, and throws if it meets damage. */
function explained(error: unknown, repeat: () => unknown): unknown {
  if (error instanceof Bug || error instanceof BrokenStore) return error;
  repeat();
  return saysDamaged(error) ? damage(error.message) : error;
}
