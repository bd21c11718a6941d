/**
 * How a collection that a command has opened is stored: packed into one value (a record, `keyspace/record.ts`), or as a
 * B+ tree of pages.
 *
 *     record ── grows too long ──► pages
 *
 * A collection never goes back to a record.
 */
import {
  encodeContents,
  hasKnownForm,
  hasTimes,
  HEAD_BYTES,
  isOutgrown,
  isTable,
  markTable,
  putHead,
} from './record.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { invariant } from '../../common/invariant.ts';
import { roomFor } from '../../common/util/short-copy.ts';
import { RECORD_BYTES_MAX } from '../../common/limits.ts';
import type { EncodingLimits } from './encoding-limits.ts';
import { PackedElements } from './packed.ts';
import { addArrival, ARRIVALS, arrivalRows } from './pages/insertion-order.ts';
import { arrivalsOf, isLarge, type Large, largeIn, planted, rootsOf, save } from './pages/large.ts';
import type { Pages } from './pages/open-pages.ts';
import type { PageId } from './pages/page.ts';
import { DAMAGED } from './command-error.ts';
import type { TypeOfRecord, StoredType } from './stored-type.ts';
import { NEVER } from './time.ts';
import { Tree } from './pages/tree.ts';

/** The settings that decide how collections are stored. */
export interface Rules {
  /** The size above which a collection is kept on pages. */
  readonly recordBytes: number;
  readonly encodingLimits: EncodingLimits;
  readonly typeOfRecord: TypeOfRecord;
}

/** The storage context of open collections. */
export interface StorageContext {
  readonly rules: Rules;
  readonly pages: Pages;
  /** Reports the roots of newly created trees of pages. */
  notePlanted(roots: readonly PageId[]): void;
}

/** A collection with more elements than this is kept on pages, however short they are. */
const RECORD_ELEMENTS_MAX = 1_024;

/**
 * Each lookup or change scans the whole record. After this many of them, a long record is converted to pages at once,
 * rather than at `save`.
 */
const USES_MAX = 16;

/** The approximate memory of an unsaved change, not counting its texts. */
const CHANGE_BYTES = 128;

export class CollectionStorage {
  type: StoredType;
  /** A counter that grows with each change, by about the size of the change in bytes. */
  changes = 0;
  /** What the collection's type has derived from the elements, and keeps up to date while the collection is open. */
  derived: object | undefined = undefined;
  readonly #context: StorageContext;
  readonly #wasStored: boolean;
  #form: PackedElements | Large;
  /** Whether the collection has stored pages, as opposed to none or pages only in memory. */
  #hasPages = false;
  #uses = 0;
  /** Whether anything differs from what was last read or saved, even if only the encoding. */
  #isAltered = false;

  /** Without a record, the collection is empty. @throws CommandError if the record is damaged. */
  constructor(type: StoredType, record: Buffer | undefined, context: StorageContext) {
    this.type =
      record !== undefined && hasTimes(record) ? (context.rules.typeOfRecord(record) ?? type) : type;
    this.#context = context;
    this.#wasStored = record !== undefined;
    this.#hasPages = record !== undefined && isLarge(record);
    this.#form =
      record && this.#hasPages ? largeIn(this.type, record, context.pages) : packedIn(this.type, record);
  }

  /** The record or the pages, for reading by position. Searches and changes go through `use`. */
  get form(): PackedElements | Large {
    return this.#form;
  }

  get size(): number {
    return (this.#form instanceof PackedElements ? this.#form : this.#form.elements).size;
  }

  get limits(): EncodingLimits {
    return this.#context.rules.encodingLimits;
  }

  get isOutgrown(): boolean {
    return this.#form instanceof PackedElements ? isOutgrown(this.#form.bytes) : this.#form.isOutgrown;
  }

  get isTable(): boolean {
    return this.#form instanceof PackedElements ? isTable(this.#form.bytes) : this.#form.isTable;
  }

  /** Whether the collection's key should exist. */
  get exists(): boolean {
    return this.size > 0 || (this.type.keepsEmpty && (this.#wasStored || this.changes > 0));
  }

  /** Whether the collection is on stored pages, and is exactly as they and its record say. */
  get isSavedOnPages(): boolean {
    const form = this.#form;
    if (form instanceof PackedElements || !this.#hasPages || this.#isAltered) return false;
    return form.elements.isSaved && form.index?.isSaved !== false;
  }

  /** The record or the pages, for a search or a change. May first move the collection to pages. */
  use(): PackedElements | Large {
    this.#uses += 1;
    if (this.#uses > USES_MAX) this.#plantAbove(RECORD_BYTES_MAX);
    return this.#form;
  }

  /** Must be called after each change. `bytes` is the length of the texts that were added. */
  noteChange(bytes = 0): void {
    this.changes += CHANGE_BYTES + bytes;
    this.#isAltered = true;
  }

  /** Marks that the collection has outgrown its compact encoding in Redis. */
  outgrow(): void {
    this.#isAltered = true;
    const form = this.#form;
    if (!(form instanceof PackedElements)) form.isOutgrown = true;
    else if (!isOutgrown(form.bytes)) putHead(form.writable(), this.type, true);
    this.#forgetArrivals();
  }

  /** Marks that Redis would keep this set as a hash table from now on, however small it becomes. */
  becomeTable(): void {
    this.outgrow();
    const form = this.#form;
    if (form instanceof PackedElements) markTable(form.writable());
    else form.isTable = true;
  }

  /**
   * Records the insertion order of an element that was just added to a paged collection that Redis would keep as a
   * listpack.
   */
  noteArrival(key: Buffer): void {
    const form = this.#form;
    invariant(!(form instanceof PackedElements), 'a record has its elements in order');
    if (form.index !== undefined) return addArrival(form, form.index, key);
    // Stored collections from earlier releases may lack the insertion order of the other elements.
    const place = form.elements.placeOf(key);
    const others = Array.from({ length: this.size - 1 }, (_, at) => (at < place ? at : at + 1));
    this.keepArrivals([...others, place]);
  }

  /** Creates the index of insertion order. `places` has the positions of the existing elements, in that order. */
  keepArrivals(places: readonly number[]): void {
    const form = this.#form;
    invariant(!(form instanceof PackedElements), 'a record has its elements in order');
    this.#isAltered = true;
    const index = Tree.plant(this.#context.pages, ARRIVALS, arrivalRows(places));
    this.#form = { ...form, index, nextArrival: places.length };
    if (this.#hasPages) this.#context.notePlanted([index.root]);
  }

  #forgetArrivals(): void {
    const form = this.#form;
    if (form instanceof PackedElements || arrivalsOf(form) === undefined) return;
    // The dropped index is still saved, because the background cleanup must read its pages to find and delete them all.
    if (this.#hasPages) form.index?.save();
    this.#form = { ...form, index: undefined };
  }

  /** Converts a hash to `type`, which stores expiry times for its fields. */
  addTimes(type: StoredType): void {
    if (this.type === type) return;
    this.#isAltered = true;
    this.#forgetArrivals();
    const form = this.#form;
    this.type = type;
    if (form instanceof PackedElements) {
      const texts = [...form.elements()].flat();
      const scores = new Array<number>(form.size).fill(NEVER);
      this.#form = packedIn(type, encodeContents(type, true, { texts, scores }));
    } else if (type.pages.index !== undefined) {
      const index = Tree.plant(this.#context.pages, type.pages.index);
      this.#form = { ...form, type, index, isOutgrown: true };
      this.#context.notePlanted([index.root]);
    }
  }

  /**
   * Writes the collection's pages, and returns the value for its key. Stored pages are updated even if the key will no
   * longer exist, because the background cleanup must read them to find and delete them all.
   */
  save(): Buffer {
    if (!this.exists && !this.#hasPages) return EMPTY;
    this.#plantAbove(this.#context.rules.recordBytes);
    const form = this.#form;
    if (form instanceof PackedElements) return form.encoded();
    const record = save(form);
    form.version += 1;
    if (!this.#hasPages) this.#context.notePlanted(rootsOf(record));
    this.#hasPages = true;
    this.#isAltered = false;
    return record;
  }

  /**
   * Moves a record to pages if it has too many elements, or more than `bytesMax` bytes. One length byte per text is not
   * counted.
   */
  #plantAbove(bytesMax: number): void {
    const form = this.#form;
    if (!(form instanceof PackedElements) || this.type.staysRecord?.(form) === true) return;
    const bytes = form.length - HEAD_BYTES - form.size * this.type.layout.width;
    if (bytes <= bytesMax && form.size <= RECORD_ELEMENTS_MAX) return;
    const hasIndex = !this.isTable && this.type.keepsArrivals?.(form, this.limits) !== false;
    this.#form = planted(this.type, form, this.#context.pages, hasIndex);
  }
}

/** @throws CommandError if the record is damaged. */
export function packedIn(type: StoredType, record: Buffer | undefined): PackedElements {
  if (record === undefined) {
    const head = roomFor(HEAD_BYTES);
    putHead(head, type, false);
    return PackedElements.empty(head, type.layout);
  }
  invariant(hasKnownForm(record), 'only known collections are stored');
  const packed = PackedElements.of(record, type.layout);
  if (packed === undefined) throw DAMAGED;
  return packed;
}
