/**
 * A segment holds the data of an index: its keys, its docs (one per version of a document), and the indexes of its
 * fields.
 *
 *     a commit ─► the key is stale ─► its document is read ─► the old doc dies, and a new one is appended
 *
 * Nothing is ever removed, so a paused query stays correct. Dead docs and deleted keys are reclaimed only when the
 * index is compacted into a new `Segment`.
 *
 * Invariants
 *   1. Once `isFilled` is set, every committed document of the index either is stale (queued for indexing) or has
 *      exactly one live doc, for its current version.
 *   2. Stale keys get their docs in the order of their last writes, after all existing docs (protocol, Q14).
 *   3. Any error other than one document's indexing failure sets `broken`, after which no query is answered.
 */
import { apart, OutOfMemory } from '../../../common/memory/drawing.ts';
import type { Key } from '../../../common/ids.ts';
import { Deque } from '../../../common/util/deque.ts';
import { KeyMap } from '../../../common/util/key-map.ts';
import type { Entry } from '../../keyspace/entry.ts';
import { isTimed } from '../../keyspace/field-times.ts';
import { isLarge } from '../../keyspace/pages/large.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import type { ReadView } from '../../keyspace/write-set.ts';
import type { IndexSchema } from '../schema/index-schema.ts';
import { filterOf } from '../expressions/index-filter.ts';
import { FieldIndexes, type IndexingFailure, type Stemming } from '../fields/field-indexes.ts';
import { MemoryAccount, type MemoryPool } from '../../../common/memory/account.ts';
import { Column } from '../structures/column.ts';
import { Dictionary } from '../structures/dictionary.ts';
import { documentOf, entryAt, isOfKeyType } from './documents.ts';
import { Expiries } from './expiries.ts';
import type { GuardedView } from './guarded-view.ts';
import { LiveDocs } from './live-docs.ts';
import type { Work } from '../work.ts';
import { RECORD_BYTES_MAX } from '../../../common/limits.ts';

/** A doc for a version that is not committed yet. Only the queries that see this version see the doc. */
interface Provisional {
  readonly docId: number;
  /**
   * Identifies which uncommitted version of the document the doc indexes. Normally this is a copy of the key's stored
   * bytes. A large document's content is stored in separate pages, so those bytes do not identify it; the keyspace
   * `Entry` that the write produced is then kept instead, and compared by reference.
   */
  readonly version: Buffer | Entry;
}

/** Weights estimate the memory used by keys and docs. They determine what fraction of the index is garbage. */
const KEY_WEIGHT = 32;
const DOC_WEIGHT = 32;

/** A document whose text exceeds this multiple of the maximum record size is stemmed incrementally. */
const LONG_TEXT_RECORDS = 4;

const STALE_BYTES = 16;
const PROVISIONAL_BYTES = 200;

export class Segment {
  readonly schema: IndexSchema;
  readonly memory: MemoryAccount;
  readonly keys: Dictionary;
  readonly fields: FieldIndexes;
  readonly live = new LiveDocs();
  readonly expiries: Expiries;
  /** By key id: the hashes that have no doc, but may pass the FILTER or fit the schema once a field has expired. */
  readonly rejectedExpiries: Expiries;
  /**
   * Whether `keys` holds every key under the index's prefixes, of any type, so that the KEYS command can use it (Q17).
   * False if a prefix is empty: that matches all keys, so every SET would have to update the index.
   */
  readonly listsKeys: boolean;
  /** Whether the initial build is complete: `fill` has been called for every key that existed beforehand. */
  isFilled = false;
  broken: { readonly error: unknown } | undefined;
  onFailure: ((name: Key, failure: IndexingFailure) => void) | undefined;
  liveWeight = 0;
  totalWeight = 0;
  readonly #pool: MemoryPool;
  readonly #filter: ReturnType<typeof filterOf>;
  readonly #docWeight: number;
  /** The key id and the weight of each doc. */
  readonly #keyIds: Column<Uint32Array>;
  readonly #docWeights: Column<Uint32Array>;
  /**
   * Linked lists of each key's docs: the previous doc for each doc, and the last doc for each key. Stored as doc id +
   * 1; 0 means none.
   */
  readonly #earlierDocIds: Column<Uint32Array>;
  readonly #lastDocIds: Column<Uint32Array>;
  /**
   * Three columns indexed by key id: the key's live doc id + 1, its share of `liveWeight`, and the number of times it
   * is queued in `#stale`.
   */
  readonly #docIds: Column<Uint32Array>;
  readonly #weights: Column<Uint32Array>;
  readonly #marks: Column<Uint32Array>;
  readonly #stale = new Deque<number>();
  readonly #provisional = new KeyMap<Provisional>();
  /** The key whose long text is being stemmed. It counts as stale, and no other key is indexed before it. */
  #stemming: (Stemming & { readonly id: number }) | undefined;
  /** The keys that were written again while being stemmed. From then on they are indexed in one step, or searches could starve. */
  readonly #oftenWritten = new Set<number>();

  constructor(schema: IndexSchema, pool: MemoryPool) {
    const memory = (this.memory = new MemoryAccount(pool));
    this.schema = schema;
    this.listsKeys = !schema.prefixes.includes('');
    this.#pool = pool;
    this.#filter = filterOf(schema);
    this.#docWeight = schema.fields.reduce(
      (sum, field) => sum + (field.kind === 'VECTOR' ? field.dimensions : 0),
      DOC_WEIGHT,
    );
    this.keys = new Dictionary(memory);
    this.fields = new FieldIndexes(schema, memory);
    this.expiries = new Expiries(memory);
    this.rejectedExpiries = new Expiries(memory);
    this.#keyIds = new Column(Uint32Array, memory);
    this.#docWeights = new Column(Uint32Array, memory);
    this.#earlierDocIds = new Column(Uint32Array, memory);
    this.#lastDocIds = new Column(Uint32Array, memory);
    this.#docIds = new Column(Uint32Array, memory);
    this.#weights = new Column(Uint32Array, memory);
    this.#marks = new Column(Uint32Array, memory);
  }

  /** The number of docs, dead ones included. */
  get end(): number {
    return this.#keyIds.length;
  }

  get backlog(): number {
    return this.#stale.length + Number(this.isStemming);
  }

  /** While this is true, `refreshNext` continues stemming the current key, and `fill` must not be called. */
  get isStemming(): boolean {
    return this.#stemming !== undefined;
  }

  /** The stale keys, in the order of their writes. */
  *staleNames(): Iterable<Key> {
    if (this.#stemming !== undefined) yield this.nameOf(this.#stemming.id);
    for (const id of this.#stale) yield this.nameOf(id);
  }

  keyIdOf(docId: number): number {
    return this.#keyIds.at(docId);
  }

  nameOf(id: number): Key {
    return this.keys.textOf(id) as Key; // The dictionary contains nothing but key names.
  }

  liveDocIdOf(name: string): number | undefined {
    const id = this.keys.idOf(name);
    return id === undefined || this.#docIds.at(id) === 0 ? undefined : this.#docIds.at(id) - 1;
  }

  /** The doc that a key has in a snapshot. */
  docIdAmong(visible: LiveDocs, name: string): number | undefined {
    const id = this.keys.idOf(name);
    let docId = id === undefined ? -1 : this.#lastDocIds.at(id) - 1;
    while (docId >= 0 && !visible.has(docId)) docId = this.#earlierDocIds.at(docId) - 1;
    return docId < 0 ? undefined : docId;
  }

  /** Whether the key existed when it was last read, or is stale. */
  mayExist(id: number): boolean {
    return this.#weights.at(id) > 0 || this.#marks.at(id) > 0 || this.#stemming?.id === id;
  }

  /** Marks a key as stale after a committed write. `isCollection`: the key may now hold a document. */
  mark(name: Key, isCollection: boolean): void {
    this.#change(() => {
      const id = isCollection || this.listsKeys ? this.#idOf(name) : this.keys.idOf(name);
      if (id === undefined) return;
      this.memory.take(STALE_BYTES);
      this.#marks.set(id, this.#marks.at(id) + 1);
      this.#stale.push(id);
    });
  }

  /** Indexes a key that existed before this segment was created, unless it is already indexed or marked stale. */
  fill(name: Key, committed: GuardedView): void {
    this.#change(() => {
      const id = this.#idOf(name);
      if (!this.mayExist(id)) this.#refresh(id, name, committed);
    });
    committed.guard?.end();
  }

  /** Dequeues the oldest stale key and reindexes it, unless it is queued again further back. */
  refreshNext(committed: GuardedView): void {
    this.#change(() => {
      if (this.#stemming !== undefined) return this.#goOnStemming(this.#stemming, committed);
      const id = this.#stale.shift();
      if (id === undefined) return;
      this.memory.release(STALE_BYTES);
      this.#marks.set(id, this.#marks.at(id) - 1);
      if (this.#marks.at(id) === 0) this.#refresh(id, this.nameOf(id), committed);
    });
    committed.guard?.end();
  }

  /**
   * Returns a provisional (not live) doc for a document as one query sees it. The doc becomes live if that version is
   * committed.
   */
  provisionalDocIdOf(name: Key, entry: Entry, view: ReadView): number | undefined {
    const known = this.#provisional.get(name);
    if (isOfVersion(known, entry)) return known.docId;
    return this.#change(() => {
      const docId = this.#append(this.#idOf(name), name, entry, view);
      if (typeof docId !== 'number') return undefined;
      // Do not cache the doc of a hash with field TTLs: which fields have expired depends on the time of the query.
      if (!isTimed(entry))
        this.#remember(name, { docId, version: isLarge(entry.value) ? entry : Buffer.from(entry.value) });
      return docId;
    });
  }

  /** Stems a long text in steps, so that `provisionalDocIdOf` is quick. */
  *stemAhead(name: Key, entry: Entry, view: ReadView, queryMemory: MemoryAccount): Work {
    const stemming = this.#change(() => this.#stemmingOf(name, entry, view));
    if (stemming === undefined) return;
    queryMemory.take(stemming.bytes);
    while (this.#change(() => stemming.work.next().done) === false) yield;
    queryMemory.release(stemming.bytes);
  }

  #remember(name: Key, provisional: Provisional | undefined): void {
    const bytesOf = (one: Provisional | undefined): number =>
      one === undefined
        ? 0
        : PROVISIONAL_BYTES + name.length + (Buffer.isBuffer(one.version) ? one.version.length : 0);
    const more = bytesOf(provisional) - bytesOf(this.#provisional.get(name));
    if (more > 0) this.memory.take(more);
    else this.memory.release(-more);
    this.totalWeight += more;
    if (provisional === undefined) this.#provisional.delete(name);
    else this.#provisional.set(name, provisional);
  }

  /**
   * Runs a change, and records any error in `broken` instead of throwing. The owner of the segment checks `broken`
   * afterwards. A command that runs out of memory is not aborted within a change, since all commands share the index.
   */
  #change<Result>(change: () => Result): Result | undefined {
    try {
      return this.broken === undefined ? apart(false, change) : undefined;
    } catch (error) {
      this.broken = { error: error instanceof OutOfMemory ? this.#pool.refusal : error };
      return undefined;
    }
  }

  #idOf(name: Key): number {
    const { size } = this.keys;
    const id = this.keys.add(name);
    if (id === size) this.totalWeight += KEY_WEIGHT + name.length;
    return id;
  }

  #refresh(id: number, name: Key, committed: GuardedView): void {
    const entry = entryAt(name, committed);
    if (isOfKeyType(entry, this.schema)) committed.guard?.begin(name);
    const stemming = this.#oftenWritten.has(id) ? undefined : this.#stemmingOf(name, entry, committed);
    if (stemming === undefined) return this.#replaceDoc(id, name, entry, committed);
    this.memory.take(stemming.bytes);
    this.#stemming = { id, ...stemming };
    this.#goOnStemming(this.#stemming, committed);
  }

  #goOnStemming({ id, work, bytes }: Stemming & { readonly id: number }, committed: GuardedView): void {
    const name = this.nameOf(id);
    committed.guard?.begin(name);
    if (work.next().done !== true) return;
    this.#stemming = undefined;
    this.memory.release(bytes);
    const { end } = this;
    if (this.#marks.at(id) > 0) this.#oftenWritten.add(id);
    else this.#replaceDoc(id, name, entryAt(name, committed), committed);
    if (this.end > end) return;
    // No doc was added, so charge the stemmed words to the key. They become garbage when the key is next indexed.
    this.#weights.set(id, this.#weights.at(id) + bytes);
    this.liveWeight += bytes;
    this.totalWeight += bytes;
  }

  #stemmingOf(name: Key, entry: Entry | undefined, view: ReadView): Stemming | undefined {
    if (this.fields.text.fields.length === 0 || !isOfKeyType(entry, this.schema)) return undefined;
    if (isOfVersion(this.#provisional.get(name), entry)) return undefined;
    const bytesMin = LONG_TEXT_RECORDS * Math.min(view.recordBytes ?? Infinity, RECORD_BYTES_MAX);
    if (!isLarge(entry.value) && entry.value.length <= bytesMin) return undefined;
    try {
      const document = documentOf(name, entry, view);
      return this.#filter?.(name, document) === false
        ? undefined
        : this.fields.stemmingOf(document, bytesMin);
    } catch (error) {
      // `#append` will hit the same error, and report it.
      if (error instanceof CommandError) return undefined;
      throw error;
    }
  }

  #replaceDoc(id: number, name: Key, entry: Entry | undefined, committed: ReadView): void {
    const old = this.#docIds.at(id) - 1;
    if (old >= 0) this.live.delete(old, this.fields.lengthOf(old));
    this.rejectedExpiries.delete(id);
    const docId = isOfKeyType(entry, this.schema) ? this.#addLive(id, name, entry, committed) : undefined;
    if (this.#provisional.size > 0) this.#remember(name, undefined);
    this.#docIds.set(id, docId === undefined ? 0 : docId + 1);
    const weight =
      entry === undefined
        ? 0
        : KEY_WEIGHT + name.length + (docId === undefined ? 0 : this.#docWeights.at(docId));
    this.liveWeight += weight - this.#weights.at(id);
    this.#weights.set(id, weight);
  }

  #addLive(id: number, name: Key, entry: Entry, committed: ReadView): number | undefined {
    const known = this.#provisional.get(name);
    const docId = isOfVersion(known, entry) ? known.docId : this.#append(id, name, entry, committed);
    if (typeof docId === 'object') this.onFailure?.(name, docId);
    if (typeof docId !== 'number') {
      if (isTimed(entry)) this.rejectedExpiries.add(id, entry);
      return undefined;
    }
    this.live.add(docId, this.fields.lengthOf(docId));
    this.expiries.add(docId, entry);
    return docId;
  }

  /** Returns undefined if the index's FILTER rejects the document. */
  #append(id: number, name: Key, entry: Entry, view: ReadView): number | IndexingFailure | undefined {
    const docId = this.end;
    const weightBefore = this.fields.weight;
    try {
      const document = documentOf(name, entry, view);
      if (this.#filter?.(name, document) === false) return undefined;
      const languageFailure = this.fields.languageFailureOf(document);
      const failure = this.fields.add(docId, document);
      if (failure !== undefined) return failure;
      if (languageFailure !== undefined) this.onFailure?.(name, languageFailure);
    } catch (error) {
      const { refusal, shortage } = this.#pool;
      if (!(error instanceof CommandError) || error === refusal || error === shortage) throw error;
      return { field: undefined, message: error.message };
    }
    const weight = this.#docWeight + this.fields.weight - weightBefore;
    this.#keyIds.push(id);
    this.#earlierDocIds.push(this.#lastDocIds.at(id));
    this.#lastDocIds.set(id, docId + 1);
    this.#docWeights.push(weight);
    this.totalWeight += weight;
    return docId;
  }
}

const isOfVersion = (known: Provisional | undefined, entry: Entry): known is Provisional =>
  Buffer.isBuffer(known?.version) ? known.version.equals(entry.value) : known?.version === entry;
