/**
 * The inverted index of all TEXT fields. For each term it has a list of doc ids, and a parallel list of
 * postings, which say where the term occurs in each document (`occurrences.ts`). Word positions continue from one field
 * to the next, and stop words take no position.
 */
import { type IndexSchema, type TextField, isIndexedText, isPhonetic } from '../schema/index-schema.ts';
import { isVisible, type DocIdList } from '../index/visible-docs.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Column } from '../structures/column.ts';
import type { ImageReader, ImageWriter } from '../structures/image.ts';
import { PostingLists } from '../structures/posting-lists.ts';
import { VALUES_PER_STEP, type Work } from '../work.ts';
import { DocumentFrequencies } from './document-frequencies.ts';
import {
  type ByField,
  fieldOf,
  FREQUENCY_MAX,
  isStored,
  occurrenceOf,
  Occurrences,
  singlePostingOf,
} from './occurrences.ts';
import { tokenizerOf } from './chinese.ts';
import { isSound, SOUNDED_LENGTH_MIN, soundOf } from './sounds.ts';
import type { Words } from './tokenizer.ts';
import { type Stems, Vocabulary } from './vocabulary.ts';

export interface FieldText {
  readonly field: TextField;
  readonly values: readonly Buffer[];
}

/** The gap in positions between the values of a JSON array, so that no phrase spans two values. */
const VALUE_GAP = 99;

const STEM_WEIGHT = 0.2;

const TOKENS_PER_STEP = 512;

const wholeWeightOf = (weight: number): number =>
  Math.min(Math.max(1, Math.floor(Math.fround(weight))), FREQUENCY_MAX) | 0;

export class TextIndex {
  terms = 0;
  records = 0;
  readonly fields: ByField<TextField>;
  readonly vocabulary: Vocabulary;
  readonly occurrences: Occurrences;
  readonly documentFrequencies: DocumentFrequencies;
  readonly hasSounds: boolean;
  readonly #wordWeights: ByField<number>;
  readonly #stemWeights: ByField<number>;
  readonly #docIds: PostingLists;
  readonly #postings: PostingLists;
  /** For each term, a bitmask of the fields in which it occurs. Field n uses bit n mod 32. */
  readonly #fieldBits: Column<Uint32Array>;
  readonly #lengths: Column<Uint32Array>;
  readonly #topFrequencies: Column<Uint32Array>;

  /** The tokens of the doc being added, as alternating term ids and occurrences. */
  readonly #tokens: Column<Uint32Array>;
  #tokensEnd = 0;
  #position = 0;
  /**
   * Scratch space per term while a doc is added. It holds 2 × the term's count during tokenizing, and the term's
   * posting afterwards. All entries are zero between docs.
   */
  readonly #pending: Column<Uint32Array>;

  constructor(schema: IndexSchema, memory: MemoryAccount) {
    this.fields = schema.fields.filter(isIndexedText);
    this.hasSounds = this.fields.some(isPhonetic);
    this.vocabulary = new Vocabulary(schema.stopwords, memory);
    this.occurrences = new Occurrences(memory);
    this.documentFrequencies = new DocumentFrequencies(memory);
    this.#wordWeights = this.fields.map(({ weight }) => wholeWeightOf(weight));
    this.#stemWeights = this.fields.map(({ weight }) => wholeWeightOf(weight * STEM_WEIGHT));
    this.#docIds = new PostingLists(memory);
    this.#postings = new PostingLists(memory);
    this.#fieldBits = new Column(Uint32Array, memory);
    this.#lengths = new Column(Uint32Array, memory);
    this.#topFrequencies = new Column(Uint32Array, memory);
    this.#tokens = new Column(Uint32Array, memory);
    this.#pending = new Column(Uint32Array, memory);
  }

  /** Docs must be added in ascending order, and `texts` must be in schema order. */
  *add(docId: number, texts: readonly FieldText[], language: string): Work {
    this.#tokensEnd = 0;
    this.#position = 0;
    let length = 0;
    for (const text of texts) length += yield* this.#readField(text, language);
    if (length === 0) return;
    this.#lengths.set(docId, Math.min(length, FREQUENCY_MAX));
    this.#topFrequencies.set(docId, yield* this.#writeTokens(docId));
  }

  /** The document length: the number of words, each weighted by its field. */
  lengthOf(docId: number): number {
    return this.#lengths.values[docId] ?? 0;
  }

  /** The frequency of the doc's most frequent term. */
  topFrequencyOf(docId: number): number {
    return this.#topFrequencies.values[docId] ?? 0;
  }

  docIdsOf(term: number): DocIdList {
    return this.#docIds.of(term);
  }

  postingsOf(term: number): Uint32Array {
    return this.#postings.of(term);
  }

  isSound(term: number): boolean {
    return this.hasSounds && isSound(this.vocabulary.dictionary.textOf(term));
  }

  weightsOf(term: number): ByField<number> {
    return this.vocabulary.isStem(term) ? this.#stemWeights : this.#wordWeights;
  }

  /** Whether the term may occur in a field other than `fields`. If not, its postings need no filtering by field. */
  mayOccurOutside(term: number, fields: ByField<boolean>): boolean {
    const bits = this.#fieldBits.at(term);
    return fields.some((isWanted, field) => !isWanted && ((bits >>> field) & 1) === 1);
  }

  /**
   * Whether a doc that the query may see (`visible`) has the term in one of the fields. Searches backwards, since older
   * docs are more likely to have been replaced or deleted.
   */
  occursIn(term: number, fields: ByField<boolean>, visible: Uint32Array): boolean {
    const bits = this.#fieldBits.at(term);
    if (!fields.some((isWanted, field) => isWanted && ((bits >>> field) & 1) === 1)) return false;
    const docIds = this.docIdsOf(term);
    const postings = this.postingsOf(term);
    for (let at = docIds.length - 1; at >= 0; at--) {
      if (isVisible(visible, docIds[at] ?? 0) && this.occurrences.isInFields(postings[at] ?? 0, fields))
        return true;
    }
    return false;
  }

  save(image: ImageWriter): void {
    image.number(this.terms);
    image.number(this.records);
    for (const part of [this.vocabulary, this.occurrences, this.#docIds, this.#postings]) part.save(image);
    this.#fieldBits.copy(image);
    this.#lengths.share(image);
    this.#topFrequencies.share(image);
  }

  load(image: ImageReader): void {
    this.terms = image.number();
    this.records = image.number();
    for (const part of [this.vocabulary, this.occurrences, this.#docIds, this.#postings]) part.load(image);
    for (const column of [this.#fieldBits, this.#lengths, this.#topFrequencies]) column.load(image);
  }

  /** Tokenizes a field, and returns its weighted word count. */
  *#readField({ field, values }: FieldText, language: string): Work<number> {
    const number = this.fields.findIndex(({ place }) => place === field.place);
    if (number < 0) return 0;
    const stems = field.flags.has('NOSTEM') ? undefined : this.vocabulary.stemsIn(language);
    let words = 0;
    for (const [index, value] of values.entries()) {
      if (index > 0) this.#position += VALUE_GAP;
      if (index % VALUES_PER_STEP === VALUES_PER_STEP - 1) yield;
      if (value.length === 0) words += this.#readEmpty(field, number);
      const start = this.#position;
      for (const tokenizer = tokenizerOf(value, language); this.#readWords(tokenizer, number, stems);) yield;
      words += this.#position - start;
    }
    return words * (this.#wordWeights[number] ?? 1);
  }

  /** Reads the words of one step. Returns false at the end of the text. */
  #readWords(tokenizer: Words, field: number, stems: Stems | undefined): boolean {
    const { vocabulary } = this;
    const hasSounds = this.fields[field]?.isPhonetic === true;
    for (let words = 0; words < VALUES_PER_STEP; words += 1) {
      if (!tokenizer.next()) return false;
      const { text, normalized, from, to } = tokenizer;
      const word =
        normalized === undefined ? vocabulary.addBytes(text, from, to) : vocabulary.add(normalized);
      if (vocabulary.isStopword(word)) continue;
      const occurrence = occurrenceOf(++this.#position, field);
      this.#addToken(word, occurrence);
      const stem = stems === undefined ? word : vocabulary.addStemOf(word, stems);
      if (stem !== word) this.#addToken(stem, occurrence);
      if (hasSounds) this.#addSound(tokenizer.word, occurrence);
    }
    return true;
  }

  #addSound(word: string, occurrence: number): void {
    const sound = word.length < SOUNDED_LENGTH_MIN ? undefined : soundOf(word);
    if (sound !== undefined) this.#addToken(this.vocabulary.add(sound), occurrence);
  }

  /** An empty value takes a position even if it is not indexed. */
  #readEmpty({ flags }: TextField, field: number): number {
    this.#position++;
    if (!flags.has('INDEXEMPTY')) return 0;
    this.#addToken(this.vocabulary.add(''), occurrenceOf(this.#position, field));
    return 1;
  }

  #addToken(term: number, occurrence: number): void {
    this.#tokens.set(this.#tokensEnd++, term);
    this.#tokens.set(this.#tokensEnd++, occurrence);
    this.#pending.set(term, this.#pending.at(term) + 2);
    const bits = this.#fieldBits.at(term);
    if (bits === 0) this.terms++;
    this.#fieldBits.set(term, bits | (1 << fieldOf(occurrence)));
  }

  /** Writes the doc's postings, and returns the frequency of its most frequent term. */
  *#writeTokens(docId: number): Work<number> {
    const tokens = this.#tokens.values;
    let top = 0;
    for (let at = 0; at < this.#tokensEnd; at += 2) {
      if (at > 0 && at % (2 * TOKENS_PER_STEP) === 0) yield;
      top = Math.max(top, this.#writeToken(docId, tokens[at] ?? 0, tokens[at + 1] ?? 0));
    }
    for (let at = 0; at < this.#tokensEnd; at += 2) this.#pending.values[tokens[at] ?? 0] = 0;
    return top;
  }

  /** Returns the term's frequency so far. */
  #writeToken(docId: number, term: number, occurrence: number): number {
    const pending = this.#pending.values;
    let posting = pending[term] ?? 0;
    if (!isStored(posting)) {
      const count = posting >>> 1;
      posting = count === 1 ? singlePostingOf(occurrence) : this.occurrences.reserve(count);
      pending[term] = posting;
      this.#docIds.push(term, docId);
      this.#postings.push(term, posting);
      this.records++;
    }
    const weights = this.weightsOf(term);
    if (isStored(posting)) this.occurrences.append(posting, occurrence, weights[fieldOf(occurrence)] ?? 1);
    return this.occurrences.frequencyOf(posting, weights);
  }
}
