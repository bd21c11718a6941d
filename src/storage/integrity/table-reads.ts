/**
 * Reads the tables so that damage is never mistaken for a missing key (I13). A read uses either LMDB's memory map, or
 * our own validating reader of the file, depending on the state of the tables:
 *
 *      sound, with an index     LMDB's map, verified against the key index (`key-index.ts`)
 *      too large for an index   LMDB's map; a miss is retried in the file, and the neighbouring records are checked
 *      damaged, or unchecked    only the file, since LMDB may crash
 *
 * The caller verifies the checksum of a record that is found.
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

/**
 * `MDB_PAGE_NOTFOUND` and `MDB_CORRUPTED`. A duplicate page in the free list has no error code, and is recognised by
 * its message.
 */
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

  /** Lets reads use LMDB's map. Called when the background check has found all pages intact, or was abandoned. */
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
   * Reads a key in an LMDB snapshot. If the tables are suspect, validating the key's current pages is enough: the
   * snapshot either shares those pages, or has older ones that were validated when they were replaced.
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

  /** Reads a key in an older version of the file, without LMDB's map. */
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
   * Checks the records next to a range bound. If damage has changed a key so that it falls outside the range but still
   * sorts correctly, it is one of these.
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

  /**
   * Registers the changes of a transaction that is starting. Until `settle`, their keys may disagree with the index.
   */
  expect(changes: readonly Change[], jobs: readonly Job[] = []): void {
    this.#jobs = jobs;
    this.#changes = changes;
    this.#changed = undefined;
  }

  /** Checks a read by the store's worker thread (a `Job`) against the index. */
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

  /**
   * Verifies a miss in a snapshot. The index describes only the current version, so if it has the key, the key is read
   * there to expose any damage.
   */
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

/**
 * Reads a key without the key index. A miss is verified by checksumming the neighbouring records: in a correctly sorted
 * page, a damaged version of the key would be one of them.
 */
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
    `the record ${key.toString('hex', 0, SHOWN_BYTES)} ${isThere ? 'differs from what was written' : 'is missing'}`,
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
