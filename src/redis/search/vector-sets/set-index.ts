/**
 * The index of one vector set: its hints (`keyspace/vector-hints.ts`), in a vector field that has no schema.
 *
 * It follows the set's pages, so it does not matter which command or server has changed them. A commit marks a known page
 * as *stale*. Reading a stale leaf adds its hints, and reading an inner page makes its unknown children known and stale.
 * A new index knows only the root, so building and updating are the same work.
 *
 * Invariant: for each known page that is not stale, the index has all its committed members or children.
 */
import type { Key } from '../../../common/ids.ts';
import { MemoryAccount, type MemoryPool } from '../../../common/memory/account.ts';
import { checksum } from '../../../common/util/checksum.ts';
import { roomFor } from '../../../common/util/short-copy.ts';
import { type Header, ROW, vectorBytesOf } from '../../datatypes/vector-set/layout.ts';
import { directionOf } from '../../datatypes/vector-set/vectors.ts';
import { DAMAGED } from '../../keyspace/command-error.ts';
import type { PackedElements } from '../../keyspace/packed.ts';
import { countIn, idAt, type Page, pageIn } from '../../keyspace/pages/page.ts';
import { pageKey } from '../../keyspace/pages/write-set-pages.ts';
import type { Hint, NearHints, VectorHints } from '../../keyspace/vector-hints.ts';
import { OVER_LIMIT } from '../index/index-manager.ts';
import { HNSW_PRESET, type VectorField } from '../schema/index-schema.ts';
import { Dictionary } from '../structures/dictionary.ts';
import type { FieldGraphs } from '../vectors/field-graphs.ts';
import { VectorIndex } from '../vectors/vector-index.ts';
import { finish } from '../work.ts';

/** The indexes of a table, by the keys of the pages that they know. */
export type IndexedPages = Map<Key, SetIndex>;

type ReadPage = (key: Key) => Buffer | undefined;

/** The heap that a page takes in `IndexedPages` and among the stale ones. */
const PAGE_BYTES = 128;

/** About what a member takes beside its components, with a short name and a page of its own. */
const MEMBER_BYTES = 256;

const CHECKSUM_BYTES = 4;

const NO_BITS = new Uint32Array(0);

export const expectedBytesOf = ({ dimensions }: Header, memberCount: number): number =>
  memberCount * (dimensions + MEMBER_BYTES);

const fieldOf = ({ dimensions, links }: Header): VectorField => ({
  ...HNSW_PRESET,
  kind: 'VECTOR',
  place: 0,
  identifier: '',
  name: '',
  flags: new Set(),
  algorithm: 'HNSW',
  type: 'FLOAT32',
  metric: 'COSINE',
  dimensions,
  m: links,
});

export class SetIndex implements VectorHints {
  /** Whether the index has had all members, so that only later writes can be missing. */
  isEstablished = false;
  readonly #header: Header;
  readonly #root: Key;
  readonly #pages: IndexedPages;
  readonly #memory: MemoryAccount;
  readonly #stale = new Set<Key>();
  /** Each hint as `u32 checksum │ name`. Its id is its doc id in `#vectors`. */
  readonly #hints: Dictionary;
  readonly #vectors: VectorIndex;
  /** The uncommitted pages that have been read, with their unknown children. A page's buffer never changes. */
  readonly #previewed = new WeakMap<Buffer, readonly Key[]>();
  /** The number of rows at the last look at the root. */
  #rowCount = Infinity;

  constructor(header: Header, root: Key, pages: IndexedPages, pool: MemoryPool) {
    this.#header = header;
    this.#root = root;
    this.#pages = pages;
    this.#memory = new MemoryAccount(pool);
    this.#hints = new Dictionary(this.#memory);
    this.#vectors = new VectorIndex(fieldOf(header), this.#memory);
    this.#follow(root);
  }

  get graphs(): FieldGraphs {
    return this.#vectors.graphs as FieldGraphs; // The field is not FLAT.
  }

  get hasWork(): boolean {
    return this.#stale.size > 0;
  }

  /** Whether the set is gone, or half of the hints are. */
  get isOutdated(): boolean {
    return this.#hints.size >= 2 * this.#rowCount;
  }

  mark(page: Key): void {
    this.#stale.add(page);
  }

  /** Reads stale pages from the committed data. After an error, the index must be closed. */
  catchUp(read: ReadPage, isLate: () => boolean): void {
    for (const page of this.#stale) {
      const bytes = read(page);
      this.#stale.delete(page);
      if (page === this.#root) this.#rowCount = bytes === undefined ? 0 : countIn(parsed(bytes));
      if (bytes === undefined) this.#forget(page);
      else for (const child of this.#take(bytes)) this.#follow(child);
      if (isLate()) break;
    }
    this.isEstablished ||= !this.hasWork;
  }

  /** Adds the hints of uncommitted writes to these keys. The index must have caught up. */
  preview(written: readonly Key[], read: ReadPage): void {
    const pages = new Set(written.filter((key) => this.#pages.get(key) === this));
    for (const page of pages) {
      const bytes = read(page);
      if (bytes === undefined) continue;
      const children = this.#previewed.get(bytes) ?? this.#take(bytes);
      this.#previewed.set(bytes, children);
      for (const child of children) pages.add(child);
    }
  }

  near(query: Buffer, count: number, efRuntime: number): NearHints {
    // A search keeps nothing, so only the root of the memory account limits it.
    const memory = new MemoryAccount({ bytes: 0, bytesMax: Infinity, refusal: OVER_LIMIT });
    const { size } = this.#hints;
    const scope = { memory, visible: NO_BITS, end: size, count: size };
    const { docIds, reach } = finish(
      this.#vectors.candidates(this.#directionOf(query), { count, efRuntime }, scope),
    );
    // A vector without a direction is never a candidate, and has the distance 1.
    return {
      length: docIds.length,
      hints: this.#hintsOf(docIds),
      reach: Math.min(1, reach),
    };
  }

  close(): void {
    for (const [page, index] of this.#pages) if (index === this) this.#pages.delete(page);
    this.#stale.clear();
    this.graphs.drop();
    this.#memory.close();
  }

  #follow(page: Key): void {
    this.#memory.take(PAGE_BYTES);
    this.#pages.set(page, this);
    this.#stale.add(page);
  }

  #forget(page: Key): void {
    this.#pages.delete(page);
    this.#memory.release(PAGE_BYTES);
  }

  /** Adds the hints of a leaf, and returns the unknown children of an inner page. */
  #take(bytes: Buffer): readonly Key[] {
    const { height, items } = parsed(bytes);
    const children: Key[] = [];
    for (let place = 0; place < items.size; place += 1)
      if (height > 0) children.push(pageKey(idAt(items, place)));
      else if (bytes[items.textStartAt(place)] === ROW.member) this.#addHint(items, place);
    return children.filter((child) => this.#pages.get(child) !== this);
  }

  #addHint(items: PackedElements, place: number): void {
    const { bytes } = items;
    const from = items.valueStartAt(place);
    const vector = bytes.subarray(from, from + vectorBytesOf(this.#header));
    const name = bytes.subarray(items.textStartAt(place) + 1, items.textEndAt(place));
    const hint = roomFor(CHECKSUM_BYTES + name.length);
    hint.set(name, hint.writeUInt32BE(checksum(vector)));
    const { size } = this.#hints;
    if (this.#hints.addBytes(hint, 0, hint.length) === size)
      finish(this.#vectors.add(size, this.#directionOf(vector)));
  }

  *#hintsOf(ids: Uint32Array): Iterable<Hint> {
    for (const id of ids) {
      const hint = this.#hints.bytesOf(id);
      yield { name: hint.subarray(CHECKSUM_BYTES), checksum: hint.readUInt32BE() };
    }
  }

  #directionOf(vector: Buffer): Float64Array {
    return new Float64Array(directionOf(this.#header, vector));
  }
}

function parsed(bytes: Buffer): Page {
  const page = pageIn('', bytes, 2);
  if (page === undefined) throw DAMAGED;
  return page;
}
