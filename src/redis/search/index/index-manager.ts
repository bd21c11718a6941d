/**
 * All search indexes of one table, or in a ring of all tables of a slave.
 * Every replica derives them in memory from committed data (protocol, Q5 to Q8).
 *
 *     a commit ─► `mark`, `define` ─► `work`, a slice in each tick ─► `catchUp`, before each search
 *
 * A commit only marks keys as stale (`mark`), or changes a schema (`define`). Stale keys are indexed in the
 * background (`work`), and at the latest before a search (`catchUp`). An index that fails, does not fit in memory, or
 * covers a quarantined document is *unloaded*: it loses its segment, and refuses searches until it is rebuilt.
 *
 * Table scans build the unbuilt indexes (`backfill-scheduler.ts`). Only a storage error may stop the slave or fail a
 * write. Any other error would recur on the same data, and so would stop every replica.
 */
import { fault } from '../../../common/fault.ts';
import type { Key } from '../../../common/ids.ts';
import { noteProgress } from '../../../common/progress.ts';
import { Failure } from '../../../common/reply.ts';
import { bytesOfText } from '../../../common/util/short-copy.ts';
import type { Entry } from '../../keyspace/entry.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import { commandIn } from '../catalog.ts';
import { parseStoredSchema } from '../schema/parser.ts';
import { type GuardedView, QuarantinedDocument, refusalWithout } from './guarded-view.ts';
import { IndexMemory } from './index-memory.ts';
import type { BackfillScan } from './backfill-scan.ts';
import { isOfKeyType } from './documents.ts';
import type { PartitionOf } from './partition-docs.ts';
import { covers, PrefixTree } from './prefix-tree.ts';
import type { Segment } from './segment.ts';
import { SearchIndex } from './search-index.ts';
import { BackfillScheduler } from './backfill-scheduler.ts';

export interface IndexSource {
  /** A live view of the committed data, which ignores expiry times. */
  readonly committed: GuardedView;
  /** The keys of database 0 in the order of their slots. A key that is written meanwhile may be left out. */
  scan(): Iterable<readonly [Key, Entry]>;
  /** A clock in milliseconds that keeps running during a step of the slave's state machine. */
  clock(): number;
  /** Set in a ring. */
  readonly partitionOf?: PartitionOf | undefined;
  readonly bytesMax: number;
  /** The minimum amount of garbage that justifies a compaction. */
  readonly garbageMin: number;
  /** Called with an error that has broken an index. Rethrows errors that concern the whole slave. */
  onError(error: unknown): void;
  /** Called when an index is unloaded for lack of memory, and when an unloaded index is complete again. */
  readonly onLoadChange?: ((name: string, isLoaded: boolean) => void) | undefined;
}

export const OVER_LIMIT = new CommandError(
  fault(
    'LIMIT',
    'the index does not fit in --index-memory: raise the limit, drop an index without DD, or delete documents by key, then wait for the index to be rebuilt',
  ),
);
const FAILED = new CommandError(
  new Failure("ERR the index failed with an internal error, see the slave's log"),
);

/**
 * When more keys than this await indexing, or a search is waiting, indexing keeps pace with the writers (Q6). The next
 * two constants limit that work per event-loop turn.
 */
const BACKLOG_MAX = 10_000;
const PACED_MARKS_MAX = 2_048;
const PACED_MS_MAX = 50;

/** How often `reload` looks at all indexes, unless a build has ended or an index has given up its memory. */
const REVIEW_MS = 1_000;

/**
 * Choosing what to unload takes a look at all indexes. So within one commit or one key of a build, it waits until the
 * memory limit is exceeded by this fraction.
 */
const OVERDRAFT_SHARE = 1 / 8;

/** The backlog of a build is paced too. Steady writes could otherwise keep the index from being established. */
const isPaced = (index: SearchIndex): boolean =>
  index.isAwaited || !index.isEstablished || index.segment.backlog > BACKLOG_MAX;

function checkLoaded({ unloaded }: SearchIndex): void {
  if (unloaded !== undefined) throw unloaded;
}

export class IndexManager {
  readonly byName = new Map<string, SearchIndex>();
  readonly #source: IndexSource;
  readonly #memory: IndexMemory;
  readonly #tree = new PrefixTree<SearchIndex>();
  readonly #busy = new Set<SearchIndex>();
  readonly #unbuilt: BackfillScheduler;
  readonly #unloaded = new Set<SearchIndex>();
  /** For each former index, the one that replaces it. Former indexes are in `#tree` and `#busy`, but not in `byName`. */
  readonly #replacements = new Map<SearchIndex, SearchIndex>();
  #reviewAt = -Infinity;

  constructor(source: IndexSource) {
    this.#source = source;
    this.#unbuilt = new BackfillScheduler(() => source.scan());
    this.#memory = new IndexMemory(this.byName, source.bytesMax, OVER_LIMIT);
  }

  get hasWork(): boolean {
    return this.#busy.size > 0 || !this.#unbuilt.isEmpty;
  }

  get isBuilding(): boolean {
    return !this.#unbuilt.isEmpty;
  }

  get freeBytes(): number {
    return this.#memory.freeBytes;
  }

  /** Whether an index is unloaded for lack of memory. */
  get isShortOfMemory(): boolean {
    return [...this.#unloaded].some(({ unloaded }) => unloaded === OVER_LIMIT);
  }

  get oldestFirst(): readonly SearchIndex[] {
    return this.#memory.byAge;
  }

  /** The indexes by name, and the former ones. */
  get all(): readonly SearchIndex[] {
    return [...this.byName.values(), ...this.#replacements.keys()];
  }

  /** Creates or replaces an index from its stored schema. Drops the index if `record` is undefined. */
  define(name: string, record: Buffer | undefined, isNew = false): void {
    if (record !== undefined && this.byName.get(name)?.takesSynonymsOf(record) === true) return;
    this.#replace(name, record, isNew);
  }

  /**
   * Cancels the build of an index with SKIPINITIALSCAN. Must be called only at the commit that creates the index, so
   * that all later writes are marked.
   */
  skipScanIfAsked(name: string): void {
    const index = this.byName.get(name);
    if (index?.schema.initialScan !== 'skipped') return;
    index.isPartial = true;
    this.#endScan({ filling: new Set([index]) });
  }

  /** Sets or deletes the serial number of an index, before or after its schema. */
  noteSerial(name: string, serial: number | undefined): void {
    this.#memory.noteSerial(name, serial);
  }

  /** Marks a written key of database 0 as stale in the indexes that cover it. The key's name is `bytes[from..to)`. */
  mark(bytes: Buffer, from: number, to: number, isCollection: boolean): void {
    const candidates = this.#tree.candidatesFor(bytes, from, to);
    if (candidates.length === 0) return;
    const name = bytes.toString('latin1', from, to) as Key; // Any bytes can be a key.
    for (const index of candidates) if (covers(index.schema, name)) this.markIn(index, name, isCollection);
  }

  markIn(index: SearchIndex, name: Key, isCollection: boolean): void {
    if (this.#isKept(index)) index.mark(name, isCollection);
    this.#noteChange(index);
  }

  /** Indexes a key of a partition that has just been added to the source. */
  add(name: Key, entry: Entry): void {
    for (const index of this.covering(name)) {
      if (this.#isKept(index) && isOfKeyType(entry, index.schema)) index.add(name, this.#source.committed);
      this.#noteChange(index);
    }
  }

  /** The indexes that cover every key that starts with `name`. */
  covering(name: string): readonly SearchIndex[] {
    return this.#tree
      .candidatesFor(bytesOfText(name), 0, name.length)
      .filter(({ schema }) => covers(schema, name));
  }

  /** Spends one time slice on stale keys and compactions, and a second on builds, so that neither starves the other. */
  work(sliceTimer: () => () => boolean): void {
    const isLate = sliceTimer();
    const pacedUntil = this.#source.clock() + PACED_MS_MAX;
    for (const index of [...this.#busy]) {
      if (this.#source.clock() > pacedUntil) break;
      this.#workOn(index, () => !index.hasWork, isLate, pacedUntil);
      // Move the index to the back of the queue, so that the next slice begins with a different index.
      this.#busy.delete(index);
      if (index.hasWork) this.#busy.add(index);
    }
    const isBuildLate = sliceTimer();
    while (!this.#unbuilt.isEmpty && !isBuildLate()) this.#build();
    this.#unbuilt.endTurn();
  }

  /**
   * Brings the index up to date, stopping once `isLate` returns true. Returns whether the index now reflects all
   * committed writes.
   * @throws CommandError if the index is unloaded.
   */
  catchUp(index: SearchIndex, isLate: () => boolean): boolean {
    this.#check(index);
    checkLoaded(index);
    // The backlog may overflow the memory, and so cause another build.
    do {
      while (this.#unbuilt.has(index) && !isLate()) this.#build(index);
      this.#workOn(
        index,
        () => index.isCurrent || !index.hasWork,
        isLate,
        this.#source.clock() + PACED_MS_MAX,
      );
    } while (this.#unbuilt.has(index) && !isLate());
    if (index.hasWork) this.#busy.add(index);
    checkLoaded(index);
    index.isAwaited = !index.isCurrent;
    return index.isCurrent;
  }

  /** Ends the build of an index with a loaded segment, in which all keys are marked that have changed since. */
  adopt(index: SearchIndex, loaded: Segment): void {
    this.#unbuilt.delete(index);
    index.adopt(loaded);
    this.#reviewAt = -Infinity;
    this.resume(index);
  }

  /** Must be called when the graphs of an index have changed, since its compaction may be waiting for that. */
  resume(index: SearchIndex): void {
    if (index.segment.isFilled) this.#busy.add(index);
  }

  /** Must be called when the indexes are no longer used, since the garbage collector does not see the size of graphs. */
  dropGraphs(): void {
    for (const index of this.all) this.#dropGraphsOf(index);
  }

  /** The progress of the index's build, from 0 to 1. Undefined if the index is not being built. */
  progressOf(index: SearchIndex): number | undefined {
    if (!this.#unbuilt.has(index) || index.unloaded !== undefined) return undefined;
    return this.#unbuilt.scanOf(index)?.progress ?? 0;
  }

  /** Schedules a rebuild of unloaded indexes that might now fit in memory. Must be called periodically. */
  reload(nowMs: number): void {
    // Marks, and the docs that queries add for uncommitted documents, are not followed by `#check`.
    this.#makeRoom();
    if (this.#unloaded.size === 0 || nowMs < this.#reviewAt) return;
    for (const index of this.#memory.wasteful) this.#reclaim(index);
    const due = this.#memory.dueRetry(nowMs);
    if (due !== undefined) this.#unbuilt.add((this.#memory.retried = due));
    this.#reviewAt = nowMs + REVIEW_MS;
  }

  /** Rebuilds the indexes that were unloaded because this document was in quarantine. */
  release(name: Key): void {
    for (const index of [...this.#unloaded]) if (index.quarantinedKey === name) this.#reset(index, undefined);
  }

  #replace(name: string, record: Buffer | undefined, isNew: boolean): void {
    const old = this.byName.get(name);
    const { pool } = this.#memory;
    const index =
      record &&
      new SearchIndex(parseStoredSchema(name, commandIn(record)), record, pool, this.#source.partitionOf);
    const former = index && old?.formerFor(index.schema);
    for (const one of [old?.former, old]) if (one !== undefined && one !== former) this.#drop(one);
    this.byName.delete(name);
    this.#memory.noteSchema();
    if (index === undefined) return;
    if (former !== undefined) this.#replacements.set(former, index);
    index.former = former;
    index.isNew = isNew;
    this.byName.set(name, index);
    // An index whose schema does not parse stays unloaded, and no write or build concerns it.
    index.unloaded = index.schema.parseError;
    if (index.unloaded !== undefined) return;
    this.#tree.add(index);
    this.#unbuilt.add(index);
  }

  #isKept(index: SearchIndex): boolean {
    return !index.isDropped && (index.unloaded === undefined || index === this.#memory.retried);
  }

  #noteChange(index: SearchIndex): void {
    if (index.hasWork || index.broken !== undefined) this.#busy.add(index);
    this.#makeRoom(OVERDRAFT_SHARE);
  }

  /** Without room for a compaction, only an index that is mostly garbage is worth making its searches wait. */
  #reclaim(index: SearchIndex): void {
    if (index.isCompacting || this.isBuilding) return;
    if (index.liveBytes < this.#memory.freeBytes) {
      index.beginCompaction();
      this.#busy.add(index);
    } else if (2 * index.liveBytes < index.bytes) this.#reset(index, undefined);
  }

  #workOn(index: SearchIndex, isDone: () => boolean, isLate: () => boolean, pacedUntil: number): void {
    let owed = isPaced(index) ? Math.min(index.newMarks, PACED_MARKS_MAX) : 0;
    const finishesKeys = owed > 0;
    index.newMarks = 0;
    // `owed` counts the keys marked stale since the last call. Index one key more, so that the backlog shrinks.
    // A large document that changes faster than it is added in slices would starve the searches that wait for it.
    const isUrgent = (): boolean => index.isAwaited && index.segment.isRepeating;
    while (!isDone() && (owed >= 0 || isUrgent() || !isLate())) {
      noteProgress();
      index.work(this.#source.committed);
      this.#check(index);
      if (!finishesKeys || !index.segment.isAdding) owed -= 1;
      if (owed >= 0 && this.#source.clock() > pacedUntil) owed = -1;
    }
    this.#check(index);
    if (index.isCurrent) this.#establish(index);
    index.compactIfDue(this.#source.garbageMin, this.#memory.freeBytes);
  }

  #establish(index: SearchIndex): void {
    index.isEstablished = true;
    if (index.former !== undefined) this.#drop(index.former);
    if (index.retry === undefined) return;
    if (index === this.#memory.retried) this.#memory.retried = undefined;
    this.#unloaded.delete(index);
    index.unloaded = undefined;
    index.retry = undefined;
    this.#reviewAt = -Infinity;
    this.#source.onLoadChange?.(index.schema.name, true);
  }

  /** Indexes the next key of a table scan, if possible of the one that fills `wanted`. */
  #build(wanted?: SearchIndex): void {
    noteProgress();
    const scan = this.#unbuilt.nextScan(wanted);
    if (scan === undefined) return;
    const { adding } = scan;
    if (adding !== undefined) {
      adding.segment.refreshNext(this.#source.committed);
      return this.#check(adding);
    }
    const name = this.#unbuilt.advance(scan);
    if (name === undefined) return this.#endScan(scan);
    scan.covering = this.covering(name);
    for (const index of scan.covering) {
      scan.offerTo(index, this.#source.committed);
      this.#makeRoom(OVERDRAFT_SHARE);
    }
    for (const index of scan.covering) this.#check(index);
  }

  #endScan({ filling }: Pick<BackfillScan, 'filling'>): void {
    this.#reviewAt = -Infinity;
    for (const index of filling) {
      index.segment.isFilled = true;
      this.#unbuilt.delete(index);
      this.#busy.add(index);
    }
  }

  /** Resets a broken index, and enforces the memory limit. Must be called after each change to an index. */
  #check(index: SearchIndex): void {
    const error = index.broken?.error;
    if (error instanceof QuarantinedDocument) {
      this.#unload(index, refusalWithout(error.key));
      index.quarantinedKey = error.key;
      return;
    }
    if (error !== undefined && error !== OVER_LIMIT) {
      this.#unload(index, FAILED);
      return this.#source.onError(error);
    }
    if (error === OVER_LIMIT) this.#shrink(index);
    this.#makeRoom();
  }

  #makeRoom(overdraftShare = 0): void {
    if (this.#memory.pool.bytes <= (1 + overdraftShare) * this.#source.bytesMax) return;
    this.#dropSpares();
    if (this.freeBytes >= 0) return;
    if (this.#memory.isOutgrown) for (const index of this.#memory.wasteful) this.#reset(index, undefined);
    for (const victim of this.#memory.victims()) this.#shrink(victim);
  }

  /** Gives up what no search needs, until the indexes fit. */
  #dropSpares(): void {
    const newestFirst = this.#memory.byAge.toReversed();
    // An image that is being loaded takes memory beside the build of the same index.
    for (const index of newestFirst) if (this.freeBytes < 0) index.endLoad();
    for (const index of newestFirst) if (this.freeBytes < 0) this.#dropGraphsOf(index);
    for (const spare of [this.#memory.retried, ...this.#replacements.keys()])
      if (spare !== undefined && this.freeBytes < 0) this.#shrink(spare);
  }

  #dropGraphsOf(index: SearchIndex): void {
    index.dropGraphs();
    if (index.isCompacting) this.resume(index);
  }

  /** Only a build shows that an index does not fit: one that was in use may be large only by its garbage or backlog. */
  #shrink(index: SearchIndex): void {
    if (index.isEstablished) return this.#reset(index, undefined);
    if (index.retry === undefined) this.#source.onLoadChange?.(index.schema.name, false);
    this.#unload(index, OVER_LIMIT);
  }

  #unload(index: SearchIndex, refusal: CommandError): void {
    this.#memory.noteUnloading(index);
    this.#reset(index, refusal);
  }

  #reset(index: SearchIndex, unloaded: CommandError | undefined): void {
    if (this.#replacements.has(index)) return this.#drop(index);
    if (index.former !== undefined) this.#drop(index.former);
    this.#forget(index);
    index.reset();
    index.unloaded = unloaded;
    (unloaded === undefined ? this.#unbuilt : this.#unloaded).add(index);
  }

  #drop(index: SearchIndex): void {
    this.#forget(index);
    index.drop();
    this.#tree.delete(index);
    const replacement = this.#replacements.get(index);
    if (replacement !== undefined) replacement.former = undefined;
    replacement?.answeredByFormer.clear();
    this.#replacements.delete(index);
  }

  #forget(index: SearchIndex): void {
    this.#busy.delete(index);
    this.#unbuilt.delete(index);
    this.#unloaded.delete(index);
    if (index === this.#memory.retried) this.#memory.retried = undefined;
    this.#reviewAt = -Infinity;
  }
}
