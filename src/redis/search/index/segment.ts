/**
 * A segment holds the data of an index: its keys, its docs (one per version of a document), and the indexes of its
 * fields.
 *
 *     a commit ─► the key is stale ─► its document is read ─┬► the same indexed values: the doc stays
 *                                                           └► the old doc dies, and a new one is appended
 *
 * Nothing is ever removed, so a paused query stays correct. Dead docs and deleted keys are reclaimed only when the
 * index is compacted into a new `Segment`.
 *
 * Invariants
 *   1. Once `isFilled` is set, every committed document of the index either is stale (queued for indexing, or being
 *      added), or has exactly one live doc, with its current values, or is in `omissions`.
 *   2. Stale keys get new docs in the order of their last writes, after all existing docs (protocol, Q14).
 *   3. Any error other than one document's indexing failure sets `broken`, after which no query is answered.
 */
import { apart, OutOfMemory } from '../../../common/memory/drawing.ts';
import type { Key } from '../../../common/ids.ts';
import type { Entry } from '../../keyspace/entry.ts';
import { isTimed } from '../../keyspace/field-times.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import type { ReadView } from '../../keyspace/write-set.ts';
import type { IndexSchema } from '../schema/index-schema.ts';
import { filterOf } from '../expressions/index-filter.ts';
import { DocumentReader } from '../fields/document-reader.ts';
import { FieldIndexes } from '../fields/field-indexes.ts';
import {
  digestOf,
  failureAfter,
  type IndexedValues,
  type IndexingFailure,
} from '../fields/indexed-values.ts';
import { MemoryAccount, type MemoryPool } from '../../../common/memory/account.ts';
import type { ImageReader, ImageWriter } from '../structures/image.ts';
import { DocTable } from './doc-table.ts';
import { type Addition, DocWriter } from './doc-writer.ts';
import { documentOf, entryAt, isOfKeyType } from './documents.ts';
import { Expiries, type ExpiryTimes, expiryTimesOf } from './expiries.ts';
import type { GuardedView } from './guarded-view.ts';
import { type KeyState, KeyTable } from './key-table.ts';
import { LiveDocs } from './live-docs.ts';
import { Omissions } from './omissions.ts';
import { PartitionDocs, type PartitionOf } from './partition-docs.ts';
import { ProvisionalDocs, versionOf } from './provisional-docs.ts';
import type { Work } from '../work.ts';

/** Weights estimate the memory used by keys and docs. They determine what fraction of the index is garbage. */
const KEY_WEIGHT = 32;

const ABSENT: KeyState = { docId: undefined, digest: 0, weight: 0 };

/** A document as a query sees it. The parts are valid until the query pauses. */
type SeenDocument = () => { readonly entry: Entry; readonly view: ReadView };

/** Why a document has no doc. Undefined if the index's FILTER rejects it. */
export type Rejection = IndexingFailure | undefined;

export class Segment {
  readonly schema: IndexSchema;
  readonly memory: MemoryAccount;
  readonly keys: KeyTable;
  readonly docs: DocTable;
  readonly fields: FieldIndexes;
  readonly live = new LiveDocs();
  /** Set in a ring. */
  readonly partitions: PartitionDocs | undefined;
  readonly expiries: Expiries;
  /** By key id: the hashes that have no doc, but may pass the FILTER or fit the schema once a field has expired. */
  readonly rejectedExpiries: Expiries;
  readonly omissions: Omissions;
  /**
   * Whether `keys` holds every key under the index's prefixes, of any type, so that the KEYS command can use it (Q17).
   * False if a prefix is empty: that matches all keys, so every SET would have to update the index.
   */
  readonly listsKeys: boolean;
  /** Whether the initial build is complete: `fill` has been called for every key that existed beforehand. */
  isFilled = false;
  /** The keys that were written again while their docs were being added, until their next turn. */
  readonly overtaken = new Set<Key>();
  /** Whether the unfinished doc is of a key that was in `overtaken`. */
  isRepeating = false;
  broken: { readonly error: unknown } | undefined;
  onFailure: ((name: Key, failure: IndexingFailure) => void) | undefined;
  liveWeight = 0;
  #keysWeight = 0;
  readonly #pool: MemoryPool;
  readonly #filter: ReturnType<typeof filterOf>;
  readonly #reader: DocumentReader;
  readonly #writer: DocWriter;
  readonly #provisional: ProvisionalDocs;

  constructor(schema: IndexSchema, pool: MemoryPool, partitionOf?: PartitionOf) {
    const memory = (this.memory = new MemoryAccount(pool));
    this.schema = schema;
    this.listsKeys = !schema.prefixes.includes('');
    this.#pool = pool;
    this.#filter = filterOf(schema);
    this.#reader = new DocumentReader(schema);
    this.keys = new KeyTable(memory);
    this.docs = new DocTable(memory);
    this.fields = new FieldIndexes(schema, memory);
    this.expiries = new Expiries(memory);
    this.rejectedExpiries = new Expiries(memory);
    this.omissions = new Omissions(memory);
    this.#writer = new DocWriter(schema, this.fields, this.docs, memory);
    this.#provisional = new ProvisionalDocs(memory);
    this.partitions = partitionOf && new PartitionDocs(partitionOf, this);
  }

  /** The number of docs, dead ones included. */
  get end(): number {
    return this.docs.end;
  }

  get totalWeight(): number {
    return this.#keysWeight + this.#writer.weight + this.#provisional.bytes;
  }

  get backlog(): number {
    return this.keys.staleCount + Number(this.isAdding);
  }

  /** While this is true, `refreshNext` goes on with a large document, and `fill` must not be called. */
  get isAdding(): boolean {
    return this.#writer.unfinished !== undefined;
  }

  /** The stale keys, in the order of their writes. */
  *staleNames(): Iterable<Key> {
    const { unfinished } = this.#writer;
    if (unfinished !== undefined) yield this.keys.nameOf(unfinished.keyId);
    for (const id of this.keys.staleIds) yield this.keys.nameOf(id);
  }

  nameOfDoc(docId: number): Key {
    return this.keys.nameOf(this.docs.keyIdOf(docId));
  }

  liveDocIdOf(name: string): number | undefined {
    const id = this.keys.names.idOf(name);
    return id === undefined ? undefined : this.keys.docIdOf(id);
  }

  /** The doc that a key has in a snapshot. */
  docIdAmong(visible: LiveDocs, name: string): number | undefined {
    const id = this.keys.names.idOf(name);
    return id === undefined ? undefined : this.docs.docIdAmong(visible, id);
  }

  /** Whether the key existed when it was last read, or is stale. */
  mayExist(id: number): boolean {
    return this.keys.weightOf(id) > 0 || this.keys.isStale(id) || this.#writer.unfinished?.keyId === id;
  }

  /**
   * Marks a key as stale after a committed write. `isCollection`: the key may now hold a document. Returns false if the
   * write does not concern this segment.
   */
  mark(name: Key, isCollection: boolean): boolean {
    const isMarked = this.#change(() => {
      const id = isCollection || this.listsKeys ? this.#idOf(name) : this.keys.names.idOf(name);
      if (id !== undefined) this.keys.mark(id);
      return id !== undefined;
    });
    return isMarked !== false;
  }

  /** Indexes a key that existed before this segment was created, unless it is already indexed or marked stale. */
  fill(name: Key, committed: GuardedView): void {
    this.#change(() => {
      const id = this.#idOf(name);
      if (!this.mayExist(id)) this.#refresh(id, name, committed);
    });
    committed.guard?.end();
  }

  /** Takes the next step with a large document, or else reindexes the oldest stale key. */
  refreshNext(committed: GuardedView): void {
    this.#change(() => {
      const { unfinished } = this.#writer;
      if (unfinished !== undefined) {
        committed.guard?.begin(this.keys.nameOf(unfinished.keyId));
        return this.#writer.step();
      }
      const id = this.keys.takeStale();
      if (id !== undefined) this.#refresh(id, this.keys.nameOf(id), committed);
    });
    committed.guard?.end();
  }

  /** Returns a provisional (not live) doc for a document as one query sees it, or else why the index has none. */
  *provisionalDocIdOf(name: Key, seen: SeenDocument): Work<number | Rejection> {
    const known = this.#provisional.find(name, seen().entry);
    if (known !== undefined) return known.docId;
    yield* this.#complete(this.#writer.unfinished);
    const docId = this.#change(() => {
      // Another large document may have begun during the pause. Waiting for each could take for ever.
      this.#writer.finish();
      return this.#beginProvisional(name, seen());
    });
    yield* this.#complete(this.#writer.unfinished);
    return docId;
  }

  /** Must not be called while a large document is being added. */
  save(image: ImageWriter): void {
    for (const weight of [this.liveWeight, this.#keysWeight, this.#writer.weight]) image.number(weight);
    for (const part of this.#parts) part.save(image);
  }

  /** Fills a new segment. The keys that have changed since the image was taken must be marked afterwards. */
  load(image: ImageReader): void {
    this.#change(() => {
      this.liveWeight = image.number();
      this.#keysWeight = image.number();
      this.#writer.weight = image.number();
      for (const part of this.#parts) part.load(image);
      for (let id = 0; this.partitions !== undefined && id < this.keys.size; id += 1)
        this.partitions.addKey(this.keys.nameOf(id));
      this.isFilled = true;
    });
  }

  /** A paused query may still read the segment afterwards, but its graphs are gone. */
  close(): void {
    this.dropGraphs();
    this.memory.close();
  }

  dropGraphs(): void {
    for (const graphs of this.fields.graphs) graphs.drop();
  }

  get #parts(): readonly Pick<KeyTable, 'save' | 'load'>[] {
    return [this.keys, this.docs, this.live, this.expiries, this.rejectedExpiries, this.fields];
  }

  *#complete(addition: Addition | undefined): Work {
    const isUnfinished = (): boolean =>
      addition !== undefined && this.#writer.unfinished === addition && this.broken === undefined;
    while (isUnfinished()) {
      yield;
      if (isUnfinished()) this.#change(() => this.#writer.step());
    }
  }

  #beginProvisional(name: Key, { entry, view }: ReturnType<SeenDocument>): number | Rejection {
    const values = this.#read(name, entry, view);
    if (values === undefined || 'message' in values) return values;
    const { end } = this;
    const version = versionOf(entry);
    const digest = digestOf(values);
    const onAdded = (docId: number): void => {
      if (version !== undefined) this.#provisional.set(name, { docId, digest, version });
    };
    this.#writer.begin({ keyId: this.#idOf(name), onAdded }, values, view);
    return end;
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
    const id = this.keys.names.add(name);
    if (id < size) return id;
    this.#keysWeight += KEY_WEIGHT + name.length;
    this.partitions?.addKey(name);
    return id;
  }

  #refresh(id: number, name: Key, committed: GuardedView): void {
    const entry = entryAt(name, committed);
    const wasOvertaken = this.overtaken.size > 0 && this.overtaken.delete(name);
    this.rejectedExpiries.delete(id);
    this.omissions.delete(id);
    this.keys.noteFailure(id, false);
    if (entry === undefined) this.#setKey(id, ABSENT);
    else if (isOfKeyType(entry, this.schema)) this.#refreshDocument(id, name, entry, committed);
    else this.#setKey(id, withoutDoc(name));
    this.#provisional.delete(name);
    this.isRepeating = wasOvertaken && this.isAdding;
  }

  #refreshDocument(id: number, name: Key, entry: Entry, committed: GuardedView): void {
    committed.guard?.begin(name);
    const times = expiryTimesOf(entry);
    const known = this.#provisional.find(name, entry);
    if (known !== undefined) return this.#setDoc(id, name, known, times);
    const values = this.#read(name, entry, committed);
    const failure = values === undefined || 'message' in values ? values : values.warning;
    if (failure !== undefined) this.onFailure?.(name, failure);
    this.keys.noteFailure(id, failure !== undefined);
    if (values === undefined || 'message' in values) return this.#reject(id, name, entry, values);
    const digest = digestOf(values);
    const old = this.keys.docIdOf(id);
    if (old !== undefined && digest === this.keys.digestOf(id)) return this.expiries.set(old, times);
    const onAdded = (docId: number): void => {
      this.isRepeating = false;
      if (this.keys.isStale(id)) this.overtaken.add(name);
      this.#setDoc(id, name, { docId, digest }, times);
    };
    this.#writer.begin({ keyId: id, onAdded }, values, committed);
  }

  #reject(id: number, name: Key, entry: Entry, rejection: Rejection): void {
    const times = expiryTimesOf(entry);
    if (rejection?.isOmission === true) this.omissions.add(id, { times, message: rejection.message });
    if (isTimed(entry)) this.rejectedExpiries.set(id, times);
    this.#setKey(id, withoutDoc(name));
  }

  #setDoc(id: number, name: Key, { docId, digest }: Doc, times: ExpiryTimes): void {
    this.#setKey(id, { docId, digest, weight: KEY_WEIGHT + name.length + this.docs.weightOf(docId) });
    this.live.add(docId, this.fields.lengthOf(docId));
    this.partitions?.add(docId, this.fields.lengthOf(docId));
    this.expiries.set(docId, times);
  }

  #setKey(id: number, state: KeyState): void {
    const old = this.keys.docIdOf(id);
    if (old !== undefined) {
      this.live.delete(old, this.fields.lengthOf(old));
      this.partitions?.delete(old, this.fields.lengthOf(old));
    }
    this.liveWeight += state.weight - this.keys.weightOf(id);
    this.keys.set(id, state);
  }

  #read(name: Key, entry: Entry, view: ReadView): IndexedValues | Rejection {
    try {
      const document = documentOf(name, entry, view);
      return this.#filter?.(name, document) === false ? undefined : this.#reader.read(document);
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      return failureAfter(error);
    }
  }
}

interface Doc {
  readonly docId: number;
  readonly digest: number;
}

const withoutDoc = (name: Key): KeyState => ({ ...ABSENT, weight: KEY_WEIGHT + name.length });
