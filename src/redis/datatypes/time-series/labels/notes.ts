/**
 * Each time series with labels has a *label note*: a record in a hidden database, so that a query by labels reads only
 * notes, and the series that match. A slave derives the notes from each write's effects, and indexes them in memory
 * (`label-index.ts`).
 *
 *     key:     {database} │ SHA-256 of the series' key
 *     value:   the series' key as a text │ its labels (`../layout.ts`)
 *
 * The database is the stored one, in decimal. As a hash tag, it keeps that database's notes together in the store.
 */
import { databaseOf, type Key, key, keyBytes, keyElsewhere, LABELS, nameOf } from '../../../../common/ids.ts';
import { slotOf } from '../../../../common/slot.ts';
import { EMPTY } from '../../../../common/util/empty.ts';
import { sha256 } from '../../../../common/util/sha256.ts';
import { roomFor } from '../../../../common/util/short-copy.ts';
import type { Committed, Effect, Entry, WantedLabel } from '../../../keyspace/entry.ts';
import { isLarge, rootsOf } from '../../../keyspace/pages/large.ts';
import { heightOf, PAGE_ID_BYTES } from '../../../keyspace/pages/page.ts';
import { pageKey } from '../../../keyspace/pages/write-set-pages.ts';
import { HEAD_BYTES, putText, textAt, textBytes } from '../../../keyspace/record.ts';
import { RECORD_CODES } from '../../../keyspace/record-codes.ts';
import { labelsIn } from '../layout.ts';

export const isSeriesRecord = (record: Buffer): boolean => record[0] === RECORD_CODES.timeSeries;

export const isSeries = (entry: Entry | undefined): boolean =>
  entry?.isCollection === true && isSeriesRecord(entry.value);

/** The byte with which a page begins, its height. */
const PAGE_HEAD_BYTES = 1;

/**
 * The encoded labels of an entry, which are empty for any other type. They are in a series' first row, which is reached
 * without decoding a page, since every write of a series asks for them.
 */
export function storedLabelsOf(
  entry: Entry | undefined,
  pages: { find(key: Key): Entry | undefined },
): Buffer {
  if (entry === undefined || !isSeries(entry)) return EMPTY;
  if (!isLarge(entry.value)) return labelsInFirstRow(entry.value, HEAD_BYTES);
  for (let [id = ''] = rootsOf(entry.value); ;) {
    const page = pages.find(pageKey(id))?.value ?? EMPTY;
    if (heightOf(page) === 0) return labelsInFirstRow(page, PAGE_HEAD_BYTES);
    id = page.toString('latin1', PAGE_HEAD_BYTES, PAGE_HEAD_BYTES + PAGE_ID_BYTES);
  }
}

function labelsInFirstRow(bytes: Buffer, at: number): Buffer {
  const place = { at };
  const head = textAt(bytes, place) && textAt(bytes, place);
  return head === undefined ? EMPTY : labelsIn(head);
}

const prefixOf = (database: number): Key => key(Buffer.from(`{${database}}`));

/** The write that gives the series at this stored key the note for these labels. */
export function noteFor(series: Key, labels: Buffer): Effect {
  const name = keyBytes(series);
  const note = keyElsewhere(
    LABELS,
    key(Buffer.concat([keyBytes(prefixOf(databaseOf(series))), sha256(name)])),
  );
  if (labels.length === 0) return { kind: 'delete', key: note };
  const value = roomFor(textBytes(name) + labels.length);
  labels.copy(value, putText(value, 0, name));
  return { kind: 'put', key: note, value, isCollection: false, expiresAt: 0 };
}

/** The stored database of a note's series. */
export const databaseOfNote = (note: Key): number => parseInt(nameOf(note).slice(1), 10);

/** The key and the encoded labels of at least those committed series in a stored database that have these labels. */
export function* notesIn(
  committed: Committed,
  database: number,
  wanted: readonly WantedLabel[],
): Iterable<readonly [Buffer, Buffer]> {
  for (const value of committed.notesWith?.(database, wanted) ?? allNotesIn(committed, database)) {
    const place = { at: 0 };
    yield [textAt(value, place) ?? EMPTY, value.subarray(place.at)];
  }
}

function* allNotesIn(committed: Committed, database: number): Iterable<Buffer> {
  const prefix = prefixOf(database);
  for (const [note, { value }] of committed.entriesIn(LABELS, slotOf(prefix), prefix)) {
    if (!nameOf(note).startsWith(prefix)) return;
    yield value;
  }
}
