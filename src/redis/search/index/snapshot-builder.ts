/**
 * Takes the snapshot of an index that one command sees (protocol, Q9). The index reflects only committed data. The
 * command may also see uncommitted writes, such as those of its own transaction (Q12), and must not see expired
 * documents (Q13).
 *
 *     live docs ─► hide the docs of changed and expired keys ─► add provisional docs for those keys' current values
 *
 * A doc is the index's entry for one version of a document. A provisional doc is visible only in snapshots that add it.
 * The first two stages run in the constructor. The last stage can pause, as can the query that follows.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { databaseOf, type Key, nameOf, keyIn, type Partition } from '../../../common/ids.ts';
import { invariant } from '../../../common/invariant.ts';
import type { SearchSettings } from '../../keyspace/configured.ts';
import type { Changed, Entry } from '../../keyspace/entry.ts';
import { isGone, lifetimeOf } from '../../keyspace/field-times.ts';
import { isPast } from '../../keyspace/time.ts';
import type { ReadView, WriteSet } from '../../keyspace/write-set.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import type { CommandError } from '../../keyspace/command-error.ts';
import { omittedDocument } from '../errors.ts';
import type { Work } from '../work.ts';
import type { Rejection, Segment } from './segment.ts';
import { documentOf, entryAt, isOfKeyType } from './documents.ts';
import { endOf, type ExpiryTimes } from './expiries.ts';
import type { LiveDocs } from './live-docs.ts';
import { covers } from './prefix-tree.ts';
import type { Snapshot } from './snapshot.ts';

const ALL_KEYS = { has: (): boolean => true };

/** The part of a slave's index that a query of a ring sees. */
export interface PartitionScope {
  readonly partitions: readonly Partition[];
  /** Each partition has its own time, and needs its own entry for what has expired. */
  readonly clocks: ReadonlyMap<Partition, Pick<WriteSet, 'expiredUpTo' | 'noteLapse'>>;
  readonly latestTime: number;
}

export class SnapshotBuilder {
  readonly segment: Segment;
  /** Called after each step of work on a key's provisional doc. It may throw to end the query. */
  onStep: ((name: Key) => void) | undefined;
  /** The error for a document that the command sees and the snapshot lacks. It is final once the snapshot is taken. */
  omission: CommandError | undefined;
  /**
   * The view from which documents are read: the command's write set, until a pause replaces it with a frozen view of
   * the same data.
   */
  #view: ReadView;
  readonly #scope: PartitionScope | undefined;
  /** The set whose bitmap `#docIds` has borrowed. */
  readonly #live: LiveDocs;
  readonly #docIds: LiveDocs;
  /** The keys that need provisional docs. */
  readonly #pending: Key[] = [];

  /**
   * `segment` must be up to date. The expiry time of each document that is treated as expired is recorded in the write
   * set. The reply then waits until that time is committed, so that a failover cannot bring the document back (H1).
   */
  constructor(segment: Segment, writeSet: WriteSet, changed: Changed, scope?: PartitionScope) {
    this.segment = segment;
    this.#view = writeSet;
    this.#scope = scope;
    this.#live = (scope && segment.partitions?.liveIn(scope.partitions)) ?? segment.live;
    this.#docIds = this.#live.borrow();
    const database = writeSet.databaseMap.stored(0);
    for (const [key, entry] of changed) {
      noteWork();
      if (databaseOf(key) === database && covers(segment.schema, nameOf(key)))
        this.#replace(nameOf(key), entry, writeSet);
    }
    this.#expire(writeSet);
    this.#reconsiderRejected(writeSet, changed);
    this.omission = this.#committedOmission(writeSet, changed);
  }

  /** Keeps the snapshot valid across a pause. Must be called before any further write is committed. */
  preserveIn(frozen: ReadView): void {
    this.#live.preserve();
    this.#view = frozen;
  }

  *snapshot(settings: SearchSettings, memory: MemoryAccount): Work<Snapshot> {
    const { segment } = this;
    const { schema, fields, keys, docs } = segment;
    for (const name of this.#pending) {
      const docId = yield* this.#provisionalDocIdOf(name);
      if (segment.broken !== undefined) throw segment.broken.error;
      if (typeof docId === 'number') this.#docIds.add(docId, fields.lengthOf(docId));
      else if (docId?.isOmission === true) this.omission ??= omittedDocument(name, docId.message);
      this.onStep?.(name);
      yield;
    }
    const { bits: visible, count, totalLength } = this.#docIds;
    const reserve = memory.peakMeter();
    return {
      schema,
      fields,
      settings,
      memory,
      visible,
      end: segment.end,
      count,
      totalLength,
      keyOf: (docId) => keys.names.bytesOf(docs.keyIdOf(docId)),
      compareKeys: this.#scope && ((a, b) => keys.names.compare(docs.keyIdOf(a), docs.keyIdOf(b))),
      docIdOf: (name) => segment.docIdAmong(this.#docIds, name),
      documentOf: (docId) => {
        const name = segment.nameOfDoc(docId);
        return documentOf(name, this.#entryAt(name), this.#view, reserve);
      },
    };
  }

  *#provisionalDocIdOf(name: Key): Work<number | Rejection> {
    const work = this.segment.provisionalDocIdOf(name, () => ({
      entry: this.#entryAt(name),
      view: this.#view,
    }));
    for (let step = work.next(); ; step = work.next()) {
      if (step.done === true) return step.value;
      this.onStep?.(name);
      yield;
    }
  }

  #entryAt(name: Key): Entry {
    const entry = entryAt(name, this.#view);
    invariant(isOfKeyType(entry, this.segment.schema), 'a visible row has its document');
    return entry;
  }

  #replace(name: Key, entry: Entry | undefined, writeSet: WriteSet): void {
    const docId = this.segment.liveDocIdOf(name);
    if (docId !== undefined) this.#hide(docId);
    if (!isOfKeyType(entry, this.segment.schema)) return;
    const now = writeSet.expiredUpTo;
    if (isGone(entry, now)) return writeSet.noteLapse(endOf(entry));
    if (isPast(lifetimeOf(entry).first, now)) writeSet.noteLapse(now);
    this.#pending.push(name);
  }

  #expire(writeSet: WriteSet): void {
    const { segment } = this;
    const { expiries, docs, live } = segment;
    for (const docId of expiries.dueAt(this.#latestTimeOf(writeSet), live)) {
      const lapse = this.#lapseOf(writeSet, docs.keyIdOf(docId), expiries.timesOf(docId));
      const isShown = this.#docIds.has(docId);
      if (lapse !== undefined) this.#hide(docId);
      if (lapse === 'changed' && isShown) this.#pending.push(segment.nameOfDoc(docId));
    }
  }

  #reconsiderRejected(writeSet: WriteSet, written: Changed): void {
    const { rejectedExpiries, keys } = this.segment;
    for (const id of rejectedExpiries.dueAt(this.#latestTimeOf(writeSet), ALL_KEYS)) {
      if (this.#lapseOf(writeSet, id, rejectedExpiries.timesOf(id)) !== 'changed') continue;
      const name = keys.nameOf(id);
      if (!written.has(keyIn(writeSet.databaseMap.stored(0), name))) this.#pending.push(name);
    }
  }

  /** A document that is written, or has lost fields to expiry, is judged anew with its provisional doc. */
  #committedOmission(writeSet: WriteSet, written: Changed): CommandError | undefined {
    const { omissions, keys, partitions } = this.segment;
    for (const [id, { message, times }] of omissions.byKeyId) {
      if (this.#lapseOf(writeSet, id, times) !== undefined) continue;
      const name = keys.nameOf(id);
      const isCovered = partitions === undefined || this.#scope?.clocks.has(partitions.ofKey(id)) !== false;
      if (isCovered && !written.has(keyIn(writeSet.databaseMap.stored(0), name)))
        return omittedDocument(name, message);
    }
    return undefined;
  }

  #latestTimeOf({ expiredUpTo }: WriteSet): number {
    return this.#scope?.latestTime ?? expiredUpTo;
  }

  /** Whether the whole document has expired, or some of its fields, or nothing that the query sees. Notes the lapse. */
  #lapseOf(writeSet: WriteSet, keyId: number, { first, end }: ExpiryTimes): 'gone' | 'changed' | undefined {
    noteWork();
    const partition = this.segment.partitions?.ofKey(keyId);
    const clock = partition === undefined ? writeSet : this.#scope?.clocks.get(partition);
    if (clock === undefined || !isPast(first, clock.expiredUpTo)) return undefined;
    const isWhole = isPast(end, clock.expiredUpTo);
    clock.noteLapse(isWhole ? end : clock.expiredUpTo);
    return isWhole ? 'gone' : 'changed';
  }

  #hide(docId: number): void {
    noteWork();
    this.#docIds.delete(docId, this.segment.fields.lengthOf(docId));
  }
}
