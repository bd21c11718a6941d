/**
 * Takes the snapshot of an index that one command sees (protocol, Q9). The index reflects only committed data. The
 * command may also see uncommitted writes, such as those of its own transaction (Q12), and must not see expired
 * documents (Q13).
 *
 *     live rows ─► hide the rows of changed and expired keys ─► add provisional rows for those keys' current values
 *
 * A row is the index's entry for one document. A provisional row is visible only in snapshots that add it. The first
 * two stages run in the constructor. The last stage can pause, as can the query that follows.
 */
import { noteWork } from '../../../common/memory/drawing.ts';
import { databaseOf, type Key, nameOf, keyIn } from '../../../common/ids.ts';
import { invariant } from '../../../common/invariant.ts';
import type { SearchSettings } from '../../keyspace/configured.ts';
import type { Changed, Entry } from '../../keyspace/entry.ts';
import { isGone, lifetimeOf } from '../../keyspace/field-times.ts';
import { isPast } from '../../keyspace/time.ts';
import type { ReadView, WriteSet } from '../../keyspace/write-set.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import type { Work } from '../work.ts';
import type { Contents } from './contents.ts';
import { documentOf, entryAt, isOfKeyType } from './documents.ts';
import { endOf } from './expiries.ts';
import type { LiveRows } from './live-rows.ts';
import { covers } from './prefix-tree.ts';
import type { Snapshot } from './snapshot.ts';

const ALL_KEYS = { has: (): boolean => true };

export class Moment {
  readonly contents: Contents;
  /** Called after each step of work on a key's provisional row. It may throw to end the query. */
  onStep: ((name: Key) => void) | undefined;
  /**
   * The view from which documents are read: the command's write set, until a pause replaces it with a frozen view of
   * the same data.
   */
  #view: ReadView;
  readonly #rows: LiveRows;
  /** The keys that need provisional rows. */
  readonly #pending: Key[] = [];

  /**
   * `contents` must be up to date. The expiry time of each document that is treated as expired is recorded in the write
   * set. The reply then waits until that time is committed, so that a failover cannot bring the document back (H1).
   */
  constructor(contents: Contents, writeSet: WriteSet, changed: Changed) {
    this.contents = contents;
    this.#view = writeSet;
    this.#rows = contents.live.borrow();
    const database = writeSet.databaseMap.stored(0);
    for (const [key, entry] of changed) {
      noteWork();
      if (databaseOf(key) === database && covers(contents.definition, nameOf(key)))
        this.#replace(nameOf(key), entry, writeSet);
    }
    this.#expire(writeSet);
    this.#reconsiderRejected(writeSet, changed);
  }

  /** Keeps the snapshot valid across a pause. Must be called before any further write is committed. */
  preserveIn(frozen: ReadView): void {
    this.contents.live.preserve();
    this.#view = frozen;
  }

  *snapshot(settings: SearchSettings, memory: MemoryAccount): Work<Snapshot> {
    const { contents } = this;
    const { definition, fields } = contents;
    for (const name of this.#pending) {
      for (const pause of contents.stemAhead(name, this.#entryAt(name), this.#view, memory)) {
        this.onStep?.(name);
        yield pause;
      }
      const row = contents.provisionalRowOf(name, this.#entryAt(name), this.#view);
      if (contents.broken !== undefined) throw contents.broken.error;
      if (row !== undefined) this.#rows.add(row, fields.lengthOf(row));
      this.onStep?.(name);
      yield;
    }
    const { bits: visible, count, totalLength } = this.#rows;
    const reserve = memory.peakMeter();
    return {
      definition,
      fields,
      settings,
      memory,
      visible,
      end: contents.end,
      count,
      totalLength,
      keyOf: (row) => contents.keys.bytesOf(contents.keyIdOf(row)),
      rowOf: (name) => contents.rowAmong(this.#rows, name),
      documentOf: (row) => {
        const name = contents.nameOf(contents.keyIdOf(row));
        return documentOf(name, this.#entryAt(name), this.#view, reserve);
      },
    };
  }

  #entryAt(name: Key): Entry {
    const entry = entryAt(name, this.#view);
    invariant(isOfKeyType(entry, this.contents.definition), 'a visible row has its document');
    return entry;
  }

  #replace(name: Key, entry: Entry | undefined, writeSet: WriteSet): void {
    const row = this.contents.liveRowOf(name);
    if (row !== undefined) this.#hide(row);
    if (!isOfKeyType(entry, this.contents.definition)) return;
    const now = writeSet.expiredUpTo;
    if (isGone(entry, now)) return writeSet.noteLapse(endOf(entry));
    if (isPast(lifetimeOf(entry).first, now)) writeSet.noteLapse(now);
    this.#pending.push(name);
  }

  #expire(writeSet: WriteSet): void {
    const { contents } = this;
    const { gone, changed } = contents.expiries.dueAt(writeSet.expiredUpTo, contents.live);
    for (const row of gone) {
      this.#hide(row);
      writeSet.noteLapse(contents.expiries.endOf(row));
    }
    for (const row of changed) {
      if (!this.#rows.has(row)) continue;
      this.#hide(row);
      writeSet.noteLapse(writeSet.expiredUpTo);
      this.#pending.push(contents.nameOf(contents.keyIdOf(row)));
    }
  }

  #reconsiderRejected(writeSet: WriteSet, written: Changed): void {
    const { contents } = this;
    const { gone, changed } = contents.rejectedExpiries.dueAt(writeSet.expiredUpTo, ALL_KEYS);
    for (const id of gone) writeSet.noteLapse(contents.rejectedExpiries.endOf(id));
    for (const id of changed) {
      noteWork();
      const name = contents.nameOf(id);
      if (written.has(keyIn(writeSet.databaseMap.stored(0), name))) continue;
      writeSet.noteLapse(writeSet.expiredUpTo);
      this.#pending.push(name);
    }
  }

  #hide(row: number): void {
    noteWork();
    this.#rows.delete(row, this.contents.fields.lengthOf(row));
  }
}
