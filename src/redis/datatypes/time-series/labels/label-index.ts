/**
 * An index in memory of a partition's label notes (`notes.ts`), so that a query looks only at the series that have the
 * rarest of its labels.
 *
 *     hash of database, name and value ─► the notes with such a label
 *
 * Labels with the same hash share a list, so the caller must apply its filter to what it gets.
 *
 * Invariant: unless the index is dropped, it holds exactly the notes that it was last told of.
 */
import type { Key } from '../../../../common/ids.ts';
import { noteProgress } from '../../../../common/progress.ts';
import { checksum } from '../../../../common/util/checksum.ts';
import { bytesOfText } from '../../../../common/util/short-copy.ts';
import type { WantedLabel } from '../../../keyspace/entry.ts';
import { textAt } from '../../../keyspace/record.ts';
import { databaseOfNote } from './notes.ts';

/** The approximate memory of a note besides its value, of each place in a list, and of a list itself. */
const BYTES = { note: 200, place: 40, list: 240 };

interface IndexedNote {
  readonly database: number;
  /** The note's value in latin1. A buffer would keep a whole page or log segment alive. */
  readonly value: string;
}

/** The hash has 30 bits, so that V8 need not allocate it. */
const hashOf = (database: number, name: Buffer, value: Buffer): number =>
  checksum(value, checksum(name, database)) >>> 2;

function hashesOf({ database, value }: IndexedNote): ReadonlySet<number> {
  const bytes = bytesOfText(value);
  const place = { at: 0 };
  const hashes = new Set<number>();
  textAt(bytes, place);
  while (place.at < bytes.length) {
    noteProgress();
    const name = textAt(bytes, place);
    const text = name && textAt(bytes, place);
    if (name === undefined || text === undefined) break;
    hashes.add(hashOf(database, name, text));
  }
  return hashes;
}

export class LabelIndex {
  readonly #notes = new Map<Key, IndexedNote>();
  readonly #lists = new Map<number, Set<IndexedNote>>();
  #room: number;
  #isDropped = false;

  /** An index that outgrows `bytesMax` is dropped for good. */
  constructor(bytesMax: number) {
    this.#room = bytesMax;
  }

  get isDropped(): boolean {
    return this.#isDropped;
  }

  /** Takes a write of a note, or its deletion if `value` is undefined. */
  note(key: Key, value: Buffer | undefined): void {
    if (this.#isDropped) return;
    this.#remove(key);
    if (value !== undefined)
      this.#add(key, { database: databaseOfNote(key), value: value.toString('latin1') });
    if (this.#room >= 0) return;
    this.#isDropped = true;
    this.#notes.clear();
    this.#lists.clear();
  }

  /** The values of at least those notes of a stored database that have all of these labels. One may come twice. */
  *notesWith(database: number, wanted: readonly WantedLabel[]): Iterable<Buffer> {
    const sizeOf = (lists: readonly ReadonlySet<IndexedNote>[]): number =>
      lists.reduce((sum, { size }) => sum + size, 0);
    const [shortest = []] = wanted
      .map((label) => this.#listsOf(database, label))
      .sort((one, other) => sizeOf(one) - sizeOf(other));
    for (const list of shortest)
      for (const note of list) if (note.database === database) yield bytesOfText(note.value);
  }

  #listsOf(database: number, { name, values }: WantedLabel): readonly ReadonlySet<IndexedNote>[] {
    const bytes = bytesOfText(name);
    const lists = new Set<ReadonlySet<IndexedNote>>();
    for (const value of values) {
      noteProgress();
      const list = this.#lists.get(hashOf(database, bytes, bytesOfText(value)));
      if (list !== undefined) lists.add(list);
    }
    return [...lists];
  }

  #add(key: Key, note: IndexedNote): void {
    this.#notes.set(key, note);
    this.#room -= BYTES.note + note.value.length;
    for (const hash of hashesOf(note)) {
      const list = this.#lists.get(hash) ?? new Set();
      this.#room -= BYTES.place + (list.size === 0 ? BYTES.list : 0);
      this.#lists.set(hash, list.add(note));
    }
  }

  #remove(key: Key): void {
    const note = this.#notes.get(key);
    if (note === undefined) return;
    this.#notes.delete(key);
    this.#room += BYTES.note + note.value.length;
    for (const hash of hashesOf(note)) {
      const list = this.#lists.get(hash);
      list?.delete(note);
      this.#room += BYTES.place + (list?.size === 0 ? BYTES.list : 0);
      if (list?.size === 0) this.#lists.delete(hash);
    }
  }
}
