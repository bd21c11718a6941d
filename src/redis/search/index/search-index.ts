/**
 * One search index on one replica: its segment, compaction and statistics.
 *
 * When half of the segment is garbage, the live documents are reindexed, in order, into a new segment. The old
 * segment keeps serving queries until the new one has caught up.
 */
import type { Key } from '../../../common/ids.ts';
import type { CommandError } from '../../keyspace/command-error.ts';
import { commandIn, layoutOf } from '../catalog.ts';
import { parseStoredSchema } from '../schema/parser.ts';
import type { IndexSchema } from '../schema/index-schema.ts';
import type { MemoryPool } from '../../../common/memory/account.ts';
import { FailureCounts } from './failure-counts.ts';
import type { PartitionOf } from './partition-docs.ts';
import { Segment } from './segment.ts';
import type { GuardedView } from './guarded-view.ts';
import { isExtension } from '../schema/extension.ts';

/** The number of compaction steps for each changed key that is indexed, so that a compaction outpaces the writers. */
const COMPACTION_STEPS = 3;

/** The maximum number of dead docs or keys that one compaction step skips. */
const SKIPPED_MAX = 256;

/**
 * A compaction does not start while more keys than this are stale (awaiting indexing), because they must all be copied
 * to the new segment at once to keep their order (Q14).
 */
const INHERITED_MARKS_MAX = 32_768;

interface Compaction {
  readonly next: Segment;
  readonly ids: Iterator<number | undefined, void>;
}

/** When an unloaded index is built again. */
interface Retry {
  /** The number of retries that have failed. */
  readonly failures: number;
  /** The memory that the last build took. */
  readonly bytes: number;
  /** Undefined until the pause has begun. */
  at?: number;
}

export class SearchIndex {
  /** Only the synonyms of the schema ever change. */
  schema: IndexSchema;
  /** The schema in its stored form. */
  record: Buffer;
  readonly layout: Buffer;
  segment: Segment;
  /** The index from before FT.ALTER. It is kept up to date until this one is established, if memory allows. */
  former: SearchIndex | undefined;
  /** By the checksum of a transaction's command: whether `former` can answer it. */
  readonly answeredByFormer = new Map<number, boolean>();
  /**
   * The error that searches get while the index is unloaded, after an internal error, for lack of memory, or for its
   * schema's `parseError`. Its segment stays empty then, except during a retry (`index-memory.ts`).
   */
  unloaded: CommandError | undefined;
  /** The document for whose quarantine the index is unloaded, if that is the reason (protocol, B6). */
  quarantinedKey: Key | undefined;
  /**
   * Whether a client has just created the index on this slave. Only then may FT.INFO report the progress of a build,
   * instead of waiting for it (protocol, Q10).
   */
  isNew = false;
  /**
   * `isAwaited`: whether a search has had to wait for the backlog. `newMarks`: the number of keys marked stale since
   * the backlog was last worked on.
   */
  isAwaited = false;
  newMarks = 0;
  /** Counts the writes that concern the index. */
  writes = 0;
  /** Whether the last build has ended, with its backlog, and so has shown that the index fits. */
  isEstablished = false;
  isDropped = false;
  /** Whether the index lacks the keys that are older than it, because of SKIPINITIALSCAN. The next build adds them. */
  isPartial = false;
  /** Set from when the index is unloaded until it is complete again. */
  retry: Retry | undefined;
  uses = 0;
  readonly dialects = new Set<number>();
  readonly failures = new FailureCounts();
  /** Hears of each write that concerns the index, for its saved image. A reset ends that. */
  onChange: ((name: Key, isCollection: boolean) => void) | undefined;
  /** The segment into which a saved image is being read. It replaces `segment`, unless the build ends first. */
  loading: Segment | undefined;
  readonly #pool: MemoryPool;
  readonly #partitionOf: PartitionOf | undefined;
  #compaction: Compaction | undefined;

  constructor(schema: IndexSchema, record: Buffer, pool: MemoryPool, partitionOf?: PartitionOf) {
    this.schema = schema;
    this.record = record;
    this.layout = layoutOf(record);
    this.#pool = pool;
    this.#partitionOf = partitionOf;
    this.segment = this.#counting(this.#newSegment());
  }

  get bytes(): number {
    const next = this.#compaction?.next.memory.bytes ?? 0;
    const loading = this.loading?.memory.bytes ?? 0;
    return this.segment.memory.bytes + next + loading;
  }

  /** An estimate of `bytes` without the garbage. */
  get liveBytes(): number {
    const { memory, liveWeight, totalWeight, isFilled } = this.segment;
    return isFilled ? (memory.bytes * liveWeight) / Math.max(1, totalWeight) : memory.bytes;
  }

  get broken(): Segment['broken'] {
    return this.segment.broken ?? this.#compaction?.next.broken;
  }

  /** Whether the index reflects all committed writes. */
  get isCurrent(): boolean {
    return this.segment.isFilled && this.segment.backlog === 0 && this.broken === undefined;
  }

  get isCompacting(): boolean {
    return this.#compaction !== undefined;
  }

  get hasWork(): boolean {
    return this.segment.isFilled && (this.segment.backlog > 0 || (this.isCompacting && !this.#awaitsGraphs));
  }

  /** The segment that should get graphs. During a compaction that is the new one, once it has all documents. */
  get graphedSegment(): Segment | undefined {
    const segment = this.#compaction?.next ?? this.segment;
    return segment.isFilled && this.isEstablished ? segment : undefined;
  }

  /** The segments that may have graphs. */
  get segments(): readonly Segment[] {
    return this.#compaction === undefined ? [this.segment] : [this.segment, this.#compaction.next];
  }

  get #awaitsGraphs(): boolean {
    const next = this.#compaction?.next;
    return next?.isFilled === true && next.backlog === 0 && this.#lacksGraphs(next);
  }

  /** Whether this index can answer for a stored schema, whose synonyms may differ from its own. */
  serves(record: Buffer): boolean {
    return this.record.equals(record) || this.layout.equals(layoutOf(record));
  }

  /** Takes a stored schema if it differs from the index's own only in its synonyms, and returns whether it does. */
  takesSynonymsOf(record: Buffer): boolean {
    if (this.record.equals(record) || !this.serves(record)) return false;
    this.schema = parseStoredSchema(this.schema.name, commandIn(record));
    this.record = record;
    return true;
  }

  /** The built index that can answer queries while this one is replaced by one of the given schema. */
  formerFor(schema: IndexSchema): SearchIndex | undefined {
    const built = this.former ?? this;
    return built.isEstablished && isExtension(schema, built.schema) ? built : undefined;
  }

  mark(name: Key, isCollection: boolean): void {
    if (this.isDropped) return;
    // An image that is still being loaded may have keys that this segment does not know.
    if (this.segment.mark(name, isCollection) || !this.segment.isFilled) this.onChange?.(name, isCollection);
    this.#compaction?.next.mark(name, isCollection);
    this.newMarks += 1;
    this.writes += 1;
  }

  /** Indexes a document that has come with its partition. That adds no backlog for searches to wait for, if possible. */
  add(name: Key, committed: GuardedView): void {
    if (this.segment.isAdding || !this.segment.isFilled) return this.mark(name, true);
    this.onChange?.(name, true);
    this.writes += 1;
    this.segment.fill(name, committed);
    this.#compaction?.next.mark(name, true);
  }

  /** Indexes one stale key, and advances the compaction if one is running. */
  work(committed: GuardedView): void {
    this.segment.refreshNext(committed);
    // Do not compact while a large document is being added: a finished compaction would discard that work, possibly
    // every time.
    if (this.segment.isAdding) return;
    if (this.segment.backlog === 0) this.isNew = false;
    for (let step = 0; step < COMPACTION_STEPS && this.#compaction !== undefined; step += 1)
      this.#compact(this.#compaction, committed);
  }

  compactIfDue(garbageMin: number, roomBytes: number): void {
    const { liveWeight, totalWeight } = this.segment;
    const isDue = this.isEstablished && totalWeight - liveWeight >= Math.max(liveWeight, garbageMin);
    if (isDue && this.liveBytes < roomBytes) this.beginCompaction();
  }

  beginCompaction(): void {
    if (this.#compaction !== undefined || this.segment.backlog > INHERITED_MARKS_MAX) return;
    const next = this.#newSegment();
    for (const name of this.segment.staleNames()) next.mark(name, true);
    this.#compaction = { next, ids: keyIdsOf(this.segment) };
  }

  dropGraphs(): void {
    for (const segment of this.segments) segment.dropGraphs();
  }

  beginLoad(): Segment {
    this.endLoad();
    return (this.loading = this.#newSegment());
  }

  endLoad(): void {
    this.loading?.close();
    this.loading = undefined;
  }

  /** Replaces the unfinished build by the loaded segment. */
  adopt(loaded: Segment): void {
    this.segment.close();
    this.segment = this.#counting(loaded);
    this.loading = undefined;
    this.failures.clear();
  }

  /** Starts again with an empty segment. */
  reset(): void {
    for (const segment of this.segments) segment.close();
    this.endLoad();
    this.onChange = undefined;
    this.#compaction = undefined;
    this.isNew = false;
    this.isPartial = false;
    this.isEstablished = false;
    this.quarantinedKey = undefined;
    this.failures.clear();
    this.segment = this.#counting(this.#newSegment());
  }

  /** A loop or a command may still hold a former index that is dropped for its memory. It stays empty and unbuilt. */
  drop(): void {
    this.reset();
    this.isDropped = true;
  }

  #compact({ next, ids }: Compaction, committed: GuardedView): void {
    if (next.isAdding) return next.refreshNext(committed);
    const { done, value: id } = ids.next();
    if (done !== true)
      return id === undefined ? undefined : next.fill(this.segment.keys.nameOf(id), committed);
    next.isFilled = true;
    if (next.backlog > this.segment.backlog) return next.refreshNext(committed);
    if (this.broken !== undefined) return;
    if (this.#lacksGraphs(next)) return next.refreshNext(committed);
    for (const name of this.segment.overtaken) next.overtaken.add(name);
    this.segment.close();
    this.segment = this.#counting(next);
    this.#compaction = undefined;
  }

  /** A compaction does not end while queries would have to scan more vectors in the new segment than in the old. */
  #lacksGraphs({ fields }: Segment): boolean {
    return this.segment.fields.graphs.some(
      (old, place) => old.all.length > 0 && (fields.graphs[place]?.uncovered ?? 0) > old.uncovered,
    );
  }

  #newSegment(): Segment {
    return new Segment(this.schema, this.#pool, this.#partitionOf);
  }

  #counting(segment: Segment): Segment {
    segment.onFailure = (name, failure) => this.failures.note(this.#partitionOf?.(name) ?? 0, name, failure);
    return segment;
  }
}

/**
 * Yields the key ids of the live docs in doc id order, then those of all keys that may exist. Yields undefined now and
 * then while skipping, so that the caller can pause.
 */
function* keyIdsOf(segment: Segment): Generator<number | undefined, void> {
  const {
    end,
    keys: { size },
  } = segment;
  for (let docId = 0; docId < end; docId += 1)
    if (segment.live.has(docId)) yield segment.docs.keyIdOf(docId);
    else if (docId % SKIPPED_MAX === 0) yield undefined;
  for (let id = 0; id < size; id += 1)
    if (segment.mayExist(id)) yield id;
    else if (id % SKIPPED_MAX === 0) yield undefined;
}
