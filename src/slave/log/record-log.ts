/**
 * The write-ahead log on disk, with group commit. An *entry* belongs to one partition's replicated log. A *record* is
 * the unit written to disk: it holds the entries of all partitions from one event-loop tick (turn).
 *
 * This file tracks the records. The oldest record is dropped once all its entries are durable in the tables, and the
 * log exceeds the size retained for returning replicas. `recovery.ts` reads the records back.
 *
 * Invariants
 *   1. Records are dropped oldest first, and never one with an entry that is not in its table yet.
 */
import { addAll } from '../../common/util/add-to.ts';
import type { Partition } from '../../common/ids.ts';
import { Deque } from '../../common/util/deque.ts';
import { EMPTY } from '../../common/util/empty.ts';
import { joined } from '../../common/util/slices.ts';
import type { Change } from '../../common/store/ordered-store.ts';
import { placesOf } from './entry.ts';
import { logKey } from './store-layout.ts';

interface LogRecord {
  readonly index: number;
  readonly bytes: number;
  /** The entries in the record: `partition, seq, partition, seq, …`. */
  readonly places: readonly number[];
}

export interface RecordLog {
  nextIndex: number;
  bytes: number;
  /** Records below this index may be damaged on disk, and are dropped as soon as they are checkpointed. */
  soundFrom: number;
  readonly records: Deque<LogRecord>;
}

export const emptyRecordLog = (): RecordLog => ({
  nextIndex: 1,
  bytes: 0,
  soundFrom: 0,
  records: new Deque(),
});

/** Adds the record of a turn, unless the turn logged nothing. */
export function addRecord(log: RecordLog, items: readonly Buffer[], changes: Change[]): void {
  const [first] = items;
  if (first === undefined) return;
  const value = items.length === 1 ? first : joined(items);
  const index = log.nextIndex;
  changes.push({ kind: 'put', key: logKey(index), value });
  noteRecord(log, index, value);
}

/** Counts a record that is on disk, or on its way there. */
export function noteRecord(log: RecordLog, index: number, value: Buffer): void {
  log.records.push({ index, bytes: value.length, places: placesOf(value) });
  log.bytes += value.length;
  log.nextIndex = index + 1;
}

/**
 * Marks all existing records for deletion. The last record always stays, so this turn logs a new one, even if it is
 * empty.
 */
export function outdateRecords(log: RecordLog, items: Buffer[]): void {
  log.soundFrom = log.nextIndex;
  items.push(EMPTY);
}

export const hasOutdated = ({ records, soundFrom }: RecordLog): boolean =>
  (records.at(0)?.index ?? soundFrom) < soundFrom;

export interface Droppable {
  readonly partition: Partition;
  readonly seq: number;
}

/**
 * Drops the oldest records while the log exceeds `keepBytes` or has outdated records, but only those whose entries are
 * all checkpointed. Returns the dropped entries. The last record always stays, so that record numbering continues after
 * a restart.
 */
export function trimRecords(
  log: RecordLog,
  keepBytes: number,
  isCheckpointed: (partition: Partition, seq: number) => boolean,
  changes: Change[],
): readonly Droppable[] {
  const dropped: Droppable[] = [];
  const oldest = log.records.at(0);
  for (
    let record = oldest;
    record !== undefined && log.records.length > 1 && (log.bytes > keepBytes || hasOutdated(log));
    record = log.records.at(0)
  ) {
    const entries: Droppable[] = [];
    for (let at = 0; at < record.places.length; at += 2) {
      // `places` holds pairs of partition and sequence number.
      entries.push({ partition: record.places[at] as Partition, seq: record.places[at + 1] ?? 0 });
    }
    if (!entries.every(({ partition, seq }) => isCheckpointed(partition, seq))) break;
    log.records.shift();
    log.bytes -= record.bytes;
    addAll(dropped, entries);
  }
  const first = log.records.at(0)?.index ?? log.nextIndex;
  if (oldest !== undefined && first > oldest.index) {
    changes.push({ kind: 'delete-range', from: logKey(oldest.index), to: logKey(first) });
  }
  return dropped;
}
