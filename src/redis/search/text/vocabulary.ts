/**
 * The terms of a text index. A *term* is a word, or a stem prefixed with `+`. Stemming is slow, so each word's stem is
 * cached per language. Stop words have ids too, which saves a second lookup for each word of a document.
 */
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Column } from '../structures/column.ts';
import type { ImageReader, ImageWriter } from '../structures/image.ts';
import { Dictionary } from '../structures/dictionary.ts';
import { STEMMED_LENGTH_MIN, type Stemmer, stemmerOf } from './stemmer.ts';

export const STEM_PREFIX = '+';

/** The kinds of terms. */
const WORD = 0;
const SHORT_WORD = 1;
const STOP_WORD = 2;
const STEM = 3;

export interface Stems {
  readonly stemmer: Stemmer;
  /** For each word id: the id of its stem + 1, or its own id + 1 if the word is its own stem. 0: not stemmed yet. */
  readonly ids: Column<Uint32Array>;
}

export class Vocabulary {
  readonly dictionary: Dictionary;
  readonly #kinds: Column<Uint8Array>;
  readonly #stems = new Map<string, Stems>();
  readonly #stopwords: ReadonlySet<string>;
  readonly #memory: MemoryAccount;

  constructor(stopwords: ReadonlySet<string>, memory: MemoryAccount) {
    this.dictionary = new Dictionary(memory);
    this.#kinds = new Column(Uint8Array, memory);
    this.#stopwords = stopwords;
    this.#memory = memory;
  }

  add(text: string): number {
    return this.#classified(this.dictionary.add(text));
  }

  addBytes(bytes: Buffer, from: number, to: number): number {
    return this.#classified(this.dictionary.addBytes(bytes, from, to));
  }

  isStopword(term: number): boolean {
    return this.#kinds.values[term] === STOP_WORD;
  }

  isStem(term: number): boolean {
    return this.#kinds.values[term] === STEM;
  }

  stemsIn(language: string): Stems {
    const known = this.#stems.get(language);
    if (known !== undefined) return known;
    const stems = { stemmer: stemmerOf(language), ids: new Column(Uint32Array, this.#memory) };
    this.#stems.set(language, stems);
    return stems;
  }

  /** Returns the id of the word's stem, or the word's own id if it has no separate stem. */
  addStemOf(word: number, { stemmer, ids }: Stems): number {
    if (this.#kinds.values[word] !== WORD) return word;
    const known = ids.values[word] ?? 0;
    if (known > 0) return known - 1;
    const text = this.dictionary.textOf(word);
    const stem = stemmer(text);
    const id = stem === text ? word : this.add(STEM_PREFIX + stem);
    ids.set(word, id + 1);
    return id;
  }

  /** The stem of a query's word, without the plus sign. */
  stemOf(text: string, language: string): string {
    const stems = this.#stems.get(language);
    if (stems === undefined) return stemmerOf(language)(text);
    const word = this.dictionary.idOf(text);
    const stem = word === undefined ? -1 : stems.ids.at(word) - 1;
    if (stem < 0) return stems.stemmer(text);
    return stem === word ? text : this.dictionary.textOf(stem).slice(STEM_PREFIX.length);
  }

  save(image: ImageWriter): void {
    this.dictionary.save(image);
    this.#kinds.share(image);
    image.list([...this.#stems], ([language, { ids }]) => {
      image.text(language);
      ids.copy(image);
    });
  }

  load(image: ImageReader): void {
    this.dictionary.load(image);
    this.#kinds.load(image);
    image.list(() => this.stemsIn(image.text()).ids.load(image));
  }

  #classified(term: number): number {
    if (term === this.#kinds.length) this.#kinds.push(this.#kindOf(this.dictionary.textOf(term)));
    return term;
  }

  #kindOf(text: string): number {
    if (this.#stopwords.has(text)) return STOP_WORD;
    if (text.startsWith(STEM_PREFIX)) return STEM;
    return text.length < STEMMED_LENGTH_MIN ? SHORT_WORD : WORD;
  }
}
