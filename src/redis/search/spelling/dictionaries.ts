/**
 * The dictionaries of FT.DICTADD, as records of the catalog. A word's checksum assigns it to one of 64 *parts*, each of
 * which is one record, with its words in byte order. So a change rewrites only the parts of its words.
 */
import type { Key } from '../../../common/ids.ts';
import { noteWork } from '../../../common/memory/drawing.ts';
import { checksum } from '../../../common/util/checksum.ts';
import { bytesOfText } from '../../../common/util/short-copy.ts';
import type { WriteSet } from '../../keyspace/write-set.ts';
import { commandIn, dictionaryKeyOf, NAME_BYTES_MAX, store } from '../catalog.ts';
import { searchLimit } from '../errors.ts';

export const PARTS = 64;

/** A part is read and written without a pause, and is one field of a dump. */
export const PART_BYTES_MAX = 64 << 10;
export const WORD_BYTES_MAX = 1_000;
/** The framing of a word in its record. */
const WORD_OVERHEAD_BYTES = 7;

const FULL = searchLimit(`a dictionary has at most about ${(PARTS * PART_BYTES_MAX) >> 20} MiB`);
const LONG_WORD = searchLimit(`a word of a dictionary has at most ${WORD_BYTES_MAX} bytes`);
const LONG_NAME = searchLimit(`the name of a dictionary has at most ${NAME_BYTES_MAX} bytes`);

type ValueOf = (key: Key) => Buffer | undefined;

interface Part {
  readonly words: Set<string>;
  bytes: number;
  isChanged: boolean;
}

export const partNumberOf = (word: Buffer): number => checksum(word) % PARTS;

/** Copies of the records of a dictionary. A dictionary without words has none, and does not exist. */
export function partsOf(name: string, valueOf: ValueOf): readonly Buffer[] {
  if (name.length > NAME_BYTES_MAX) return [];
  return Array.from({ length: PARTS }, (_, part) => valueOf(dictionaryKeyOf(name, part)))
    .filter((record) => record !== undefined)
    .map((record) => Buffer.from(record));
}

export function wordsIn(record: Buffer): string[] {
  return commandIn(record)
    .slice(2)
    .map((word) => {
      noteWork();
      return word.toString('latin1');
    });
}

/** Changes the words of one dictionary in memory, until they are stored. */
export class DictionaryEditor {
  readonly #name: string;
  readonly #valueOf: ValueOf;
  readonly #parts = new Map<Key, Part>();

  constructor(name: string, valueOf: ValueOf) {
    if (name.length > NAME_BYTES_MAX) throw LONG_NAME;
    this.#name = name;
    this.#valueOf = valueOf;
  }

  /** Returns whether the word is new. As in RediSearch, the empty word is passed over. */
  add(word: Buffer): boolean {
    if (word.length > WORD_BYTES_MAX) throw LONG_WORD;
    const part = this.#partOf(word);
    const text = word.toString('latin1');
    if (text === '' || part.words.has(text)) return false;
    part.bytes += text.length + WORD_OVERHEAD_BYTES;
    if (part.bytes > PART_BYTES_MAX) throw FULL;
    part.words.add(text);
    part.isChanged = true;
    return true;
  }

  /** Returns whether the word was there. */
  delete(word: Buffer): boolean {
    if (word.length > WORD_BYTES_MAX) return false;
    const part = this.#partOf(word);
    if (!part.words.delete(word.toString('latin1'))) return false;
    part.bytes -= word.length + WORD_OVERHEAD_BYTES;
    part.isChanged = true;
    return true;
  }

  storeIn(writeSet: WriteSet): void {
    for (const [key, { words, isChanged }] of this.#parts) {
      noteWork();
      if (!isChanged) continue;
      const command = ['FT.DICTADD', this.#name, ...[...words].sort()].map(bytesOfText);
      store(writeSet, key, words.size === 0 ? undefined : command);
    }
  }

  #partOf(word: Buffer): Part {
    noteWork();
    const key = dictionaryKeyOf(this.#name, partNumberOf(word));
    const known = this.#parts.get(key);
    if (known !== undefined) return known;
    const record = this.#valueOf(key);
    const words = record === undefined ? [] : wordsIn(record);
    const bytes = words.reduce((sum, { length }) => sum + length + WORD_OVERHEAD_BYTES, 0);
    const part = { words: new Set(words), bytes, isChanged: false };
    this.#parts.set(key, part);
    return part;
  }
}
