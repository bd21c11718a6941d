/**
 * The per-field indexes of one search index. Each document version is identified by a doc id. A document is read
 * and validated in full before any of its fields is added.
 */
import { draw, BUFFER_BYTES } from '../../../common/memory/drawing.ts';
import { invariant, unreachable } from '../../../common/invariant.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import {
  type IndexSchema,
  type Field,
  type GeoField,
  type NumericField,
  type TagField,
  type TextField,
  type VectorField,
  isIndexedText,
} from '../schema/index-schema.ts';
import { languageNamed, isUnsupportedLanguage } from '../schema/languages.ts';
import type { SearchDocument } from '../document.ts';
import type { DocIdList } from '../index/visible-docs.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Column } from '../structures/column.ts';
import { PostingLists } from '../structures/posting-lists.ts';
import { TextIndex } from '../text/text-index.ts';
import { VectorIndex } from '../vectors/vector-index.ts';
import { GeoIndex, pointsOf } from './geo-index.ts';
import { NumericIndex } from './numeric-index.ts';
import { SortValues } from './sort-values.ts';
import { TagIndex } from './tag-index.ts';
import { type ParsedField, ValueReader } from './values.ts';
import type { Work } from '../work.ts';
import { withReadLimit, readRefusably } from './read-limit.ts';

export interface Stemming {
  readonly work: Work;
  /** The size of the copied texts that `work` holds in memory. */
  readonly bytes: number;
}

export interface IndexingFailure {
  readonly field: Field | undefined;
  /** The error message, as a binary (latin1) string. */
  readonly message: string;
}

/** The pending additions for a doc, which are applied only if all its fields are valid. */
interface Draft {
  readonly docId: number;
  readonly document: SearchDocument;
  readonly texts: { field: TextField; values: readonly Buffer[] }[];
  readonly additions: (() => void)[];
  records: number;
  /** The size of the decoded values, which `DOCUMENT_MIB_MAX` limits. */
  bytes: number;
  language: string;
  score: number;
}

/** The heap overhead of one field's index. */
const FIELD_BYTES = 1500;
const RECORD_WEIGHT = 12;
/** An upper bound on the length of a language name. */
const LANGUAGE_BYTES_MAX = 32;

/**
 * The size limit of a document's field values. Every replica indexes a document without yielding, which can take
 * seconds at this size.
 */
const DOCUMENT_MIB_MAX = 16;
/**
 * The overhead charged per value and the fixed size charged per vector, so that the size limit also bounds the number
 * of values and vectors.
 */
const VALUE_BYTES = 8;
const VECTOR_BYTES = 64;

const TOO_LARGE = `LIMIT the indexed values of a document have at most ${DOCUMENT_MIB_MAX} MiB`;

const bytesOf = (values: readonly (number | Buffer)[]): number =>
  values.reduce<number>(
    (sum, value) => sum + VALUE_BYTES + (typeof value === 'number' ? 0 : value.length),
    0,
  );

const firstOf = <Value>(reading: ParsedField<Value>): Value | undefined =>
  typeof reading === 'object' ? reading.first : undefined;

function copyOf(value: Buffer): Buffer {
  draw(value.length, BUFFER_BYTES);
  return Buffer.from(value);
}

export class FieldIndexes {
  readonly text: TextIndex;
  readonly #schema: IndexSchema;
  readonly #memory: MemoryAccount;
  readonly #readers: readonly { field: Field; reader: ValueReader }[];
  readonly #languageReader: ValueReader | undefined;
  readonly #scoreReader: ValueReader | undefined;
  /** The next three members are indexed by `Field.place`. */
  readonly #indexes: readonly (TagIndex | NumericIndex | GeoIndex | VectorIndex | undefined)[];
  readonly #sortValues: readonly (SortValues | undefined)[];
  readonly #missing: PostingLists;
  /** The document score of each doc. Empty without SCORE_FIELD. */
  readonly #scores: Column<Float32Array>;
  #records = 0;
  #valueBytes = 0;
  /**
   * The memory of the field objects is charged when the first document is added, because the constructor must not
   * throw.
   */
  #isEmpty = true;

  constructor(schema: IndexSchema, memory: MemoryAccount) {
    const { fields, languageField, scoreField } = schema;
    this.text = new TextIndex(schema, memory);
    this.#schema = schema;
    this.#memory = memory;
    this.#readers = fields.map((field) => ({ field, reader: new ValueReader(field.identifier) }));
    this.#languageReader = languageField === undefined ? undefined : new ValueReader(languageField);
    this.#scoreReader = scoreField === undefined ? undefined : new ValueReader(scoreField);
    this.#indexes = fields.map((field) => this.#newIndex(field));
    this.#sortValues = fields.map((field) =>
      field.kind === 'NUMERIC' || field.flags.has('SORTABLE') ? new SortValues(field, memory) : undefined,
    );
    this.#missing = new PostingLists(memory);
    this.#scores = new Column<Float32Array>(Float32Array, memory);
  }

  get stats(): { terms: number; records: number } {
    return { terms: this.text.terms, records: this.text.records + this.#records };
  }

  /**
   * An estimate of the memory that the values of all docs take. Unlike the allocated memory, it grows with every doc.
   */
  get weight(): number {
    return RECORD_WEIGHT * (this.text.records + this.#records) + this.#valueBytes;
  }

  /**
   * Indexes a document. Docs must be added in ascending order. If indexing fails, the doc id may be reused.
   * @throws CommandError if the memory is exhausted.
   */
  add(docId: number, document: SearchDocument): IndexingFailure | undefined {
    const draft = readRefusably(() => this.#read(this.#draftOf(docId, document), document));
    if ('message' in draft) return draft;
    if (this.#isEmpty) this.#memory.take(this.#readers.length * FIELD_BYTES);
    this.#isEmpty = false;
    for (const add of draft.additions) add();
    this.text.add(docId, draft.texts, draft.language);
    if (this.#scoreReader !== undefined) this.#scores.set(docId, draft.score);
    this.#records += draft.records;
    this.#valueBytes += draft.bytes;
    return undefined;
  }

  /** The failure to report for a document that is added, but not in the language that it asks for. */
  languageFailureOf(document: SearchDocument): IndexingFailure | undefined {
    const name = this.#languageIn(document);
    if (name === undefined || !isUnsupportedLanguage(name)) return undefined;
    const message = `LANGUAGE ${name} is not supported, so the document is indexed in the default language`;
    return { field: undefined, message };
  }

  /**
   * Returns pausable work that stems a document's words before `add` is called. Undefined if the document has no more
   * text than `bytesMin`, or exceeds `DOCUMENT_MIB_MAX`.
   */
  stemmingOf(document: SearchDocument, bytesMin: number): Stemming | undefined {
    return readRefusably(() => this.#stemmingOf(document, bytesMin));
  }

  #stemmingOf(document: SearchDocument, bytesMin: number): Stemming | undefined {
    const draft = this.#draftOf(0, document);
    for (const { field, reader } of this.#readers) {
      const isStemmed = isIndexedText(field) && !field.flags.has('NOSTEM');
      const reading = isStemmed ? reader.strings(document) : undefined;
      if (!isStemmed || typeof reading !== 'object') continue;
      draft.texts.push({ field, values: reading.all });
      draft.bytes += bytesOf(reading.all);
      if (draft.bytes > DOCUMENT_MIB_MAX << 20) return undefined;
    }
    if (draft.bytes <= bytesMin) return undefined;
    this.#readLanguageAndScore(draft);
    // Copy the values, because the document's buffers are invalid after a yield.
    const texts = draft.texts.flatMap(({ values }) => values.map(copyOf));
    return { work: this.text.vocabulary.learn(texts, draft.language), bytes: draft.bytes };
  }

  #draftOf(docId: number, document: SearchDocument): Draft {
    const { language, score } = this.#schema;
    return {
      docId,
      document: withReadLimit(document),
      texts: [],
      additions: [],
      records: 0,
      bytes: 0,
      language,
      score,
    };
  }

  tags(field: TagField): TagIndex {
    return this.#indexOf(field, TagIndex);
  }

  numbers(field: NumericField): NumericIndex {
    return this.#indexOf(field, NumericIndex);
  }

  geo(field: GeoField): GeoIndex {
    return this.#indexOf(field, GeoIndex);
  }

  vectors(field: VectorField): VectorIndex {
    return this.#indexOf(field, VectorIndex);
  }

  /**
   * The docs that lack this INDEXMISSING field, including docs that a query must not see. A JSON null does not count as
   * missing.
   */
  missing({ place }: Field): DocIdList {
    return this.#missing.of(place);
  }

  lengthOf(docId: number): number {
    return this.text.lengthOf(docId);
  }

  /** RediSearch keeps a document's score in 32 bits. */
  scoreOf(docId: number): number {
    return this.#scoreReader === undefined ? Math.fround(this.#schema.score) : this.#scores.at(docId);
  }

  /** The value by which a doc sorts. The index keeps it only for SORTABLE and NUMERIC fields. */
  sortValueOf({ place }: Field, docId: number): number | string | undefined {
    return this.#sortValues[place]?.of(docId);
  }

  #newIndex(field: Field): TagIndex | NumericIndex | GeoIndex | VectorIndex | undefined {
    if (field.kind === 'TAG') return new TagIndex(field, this.#memory);
    if (field.kind === 'NUMERIC') return new NumericIndex(this.#memory);
    if (field.kind === 'GEO') return new GeoIndex(this.#memory);
    return field.kind === 'VECTOR' ? new VectorIndex(field, this.#memory) : undefined;
  }

  #indexOf<Index>({ place }: Field, type: new (...args: never[]) => Index): Index {
    const index = this.#indexes[place];
    invariant(index instanceof type, 'a field belongs to the definition of its index');
    return index;
  }

  #read(draft: Draft, unlimited: SearchDocument): IndexingFailure | Draft {
    let current: Field | undefined;
    try {
      this.#readLanguageAndScore(draft);
      for (const { field, reader } of this.#readers) {
        current = field;
        const message = this.#readField(draft, field, reader);
        if (message !== undefined) return { field, message };
        if (draft.bytes > DOCUMENT_MIB_MAX << 20) return { field, message: TOO_LARGE };
        if (field.flags.has('INDEXMISSING') && !reader.isIn(unlimited))
          draft.additions.push(() => this.#missing.push(field.place, draft.docId));
      }
      return draft;
    } catch (thrown) {
      // A JSON path that exceeds its limits fails only this document, not the whole index.
      if (thrown instanceof CommandError) return { field: current, message: thrown.failure.text };
      throw thrown;
    }
  }

  #languageIn(document: SearchDocument): string | undefined {
    return firstOf(this.#languageReader?.strings(document))?.toString('latin1', 0, LANGUAGE_BYTES_MAX);
  }

  /** An unknown language or a non-numeric score falls back to the index's default. */
  #readLanguageAndScore(draft: Draft): void {
    const name = this.#languageIn(draft.document);
    if (name !== undefined) draft.language = languageNamed(name) ?? draft.language;
    draft.score = firstOf(this.#scoreReader?.numbers(draft.document)) ?? draft.score;
  }

  /** Returns the indexing error, if any. The methods below do the same. */
  #readField(draft: Draft, field: Field, reader: ValueReader): string | undefined {
    const { docId, document } = draft;
    switch (field.kind) {
      case 'TEXT':
        return this.#plan(draft, field, reader.strings(document), (values) =>
          draft.texts.push({ field, values }),
        );
      case 'TAG':
        return this.#plan(draft, field, reader.tags(document), (values) =>
          this.tags(field).add(docId, values),
        );
      case 'NUMERIC':
        return this.#plan(draft, field, reader.numbers(document), (values) =>
          this.numbers(field).add(docId, values),
        );
      case 'GEO':
        return this.#readPoints(draft, field, reader.strings(document));
      case 'VECTOR':
        return this.#readVectors(draft, field);
      default:
        return unreachable(field);
    }
  }

  #readPoints(draft: Draft, field: GeoField, reading: ParsedField<Buffer>): string | undefined {
    const points = typeof reading === 'object' ? pointsOf(reading.all) : reading;
    if (typeof points !== 'object') return points;
    return this.#plan(draft, field, reading, () => this.geo(field).add(draft.docId, points));
  }

  #readVectors(draft: Draft, field: VectorField): string | undefined {
    const vectors = this.vectors(field).read(draft.document);
    if (typeof vectors !== 'object') return vectors;
    draft.additions.push(() => this.vectors(field).add(draft.docId, vectors));
    draft.records += 1;
    draft.bytes += (VECTOR_BYTES * vectors.length) / field.dimensions;
    return undefined;
  }

  #plan<Value extends number | Buffer>(
    draft: Draft,
    field: Field,
    reading: ParsedField<Value>,
    index: (values: readonly Value[]) => void,
  ): string | undefined {
    if (typeof reading !== 'object') return reading;
    const isIndexed = reading.all.length > 0 && !field.flags.has('NOINDEX');
    draft.bytes += bytesOf(reading.all);
    if (isIndexed && field.kind !== 'TEXT') draft.records += field.kind === 'TAG' ? 1 : reading.all.length;
    draft.additions.push(() => {
      this.#sortValues[field.place]?.add(draft.docId, reading);
      if (isIndexed) index(reading.all);
    });
    return undefined;
  }
}
