/** The per-field indexes of one search index. Each document version is identified by a doc id. */
import { invariant } from '../../../common/invariant.ts';
import type {
  IndexSchema,
  Field,
  GeoField,
  NumericField,
  TagField,
  VectorField,
} from '../schema/index-schema.ts';
import type { DocIdList } from '../index/visible-docs.ts';
import type { MemoryAccount } from '../../../common/memory/account.ts';
import { Column } from '../structures/column.ts';
import type { ImageReader, ImageWriter } from '../structures/image.ts';
import { PostingLists } from '../structures/posting-lists.ts';
import { type FieldText, TextIndex } from '../text/text-index.ts';
import type { FieldGraphs } from '../vectors/field-graphs.ts';
import { VectorIndex } from '../vectors/vector-index.ts';
import { GeoIndex } from './geo-index.ts';
import type { FieldValues, IndexedValues } from './indexed-values.ts';
import { NumericIndex } from './numeric-index.ts';
import { SortValues } from './sort-values.ts';
import { TagIndex } from './tag-index.ts';
import type { Work } from '../work.ts';

/** The heap overhead of one field's index. */
const FIELD_BYTES = 1500;
const RECORD_WEIGHT = 12;

export class FieldIndexes {
  readonly text: TextIndex;
  /** The graphs of each HNSW field. */
  readonly graphs: readonly FieldGraphs[];
  readonly #schema: IndexSchema;
  readonly #memory: MemoryAccount;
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
    const { fields } = schema;
    this.text = new TextIndex(schema, memory);
    this.#schema = schema;
    this.#memory = memory;
    this.#indexes = fields.map((field) => this.#newIndex(field));
    this.graphs = this.#indexes.flatMap((index) => (index instanceof VectorIndex && index.graphs) || []);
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

  /** Docs must be added in ascending order, and one at a time. @throws CommandError if the memory is exhausted. */
  *add(docId: number, { fields, missing, language, score, bytes }: IndexedValues): Work {
    if (this.#isEmpty) this.#chargeFields();
    const texts: FieldText[] = [];
    for (const one of fields) {
      if (one.kind !== 'VECTOR') this.#sortValues[one.field.place]?.add(docId, one.values);
      if (!isIndexed(one)) continue;
      if (one.kind === 'TEXT') texts.push({ field: one.field, values: one.values.all });
      else yield* this.#addField(docId, one);
    }
    if (texts.length > 0) yield* this.text.add(docId, texts, language);
    for (const { place } of missing) this.#missing.push(place, docId);
    if (this.#schema.scoreField !== undefined) this.#scores.set(docId, score);
    this.#valueBytes += bytes;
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
    return this.#schema.scoreField === undefined ? Math.fround(this.#schema.score) : this.#scores.at(docId);
  }

  /** The value by which a doc sorts. The index keeps it only for SORTABLE and NUMERIC fields. */
  sortValueOf({ place }: Field, docId: number): number | string | undefined {
    return this.#sortValues[place]?.of(docId);
  }

  save(image: ImageWriter): void {
    for (const value of [this.#records, this.#valueBytes, Number(this.#isEmpty)]) image.number(value);
    this.#scores.share(image);
    for (const part of this.#parts) part?.save(image);
  }

  load(image: ImageReader): void {
    this.#records = image.number();
    this.#valueBytes = image.number();
    if (image.number() === 0) this.#chargeFields();
    this.#scores.load(image);
    for (const part of this.#parts) part?.load(image);
  }

  get #parts(): readonly (Pick<TextIndex, 'save' | 'load'> | undefined)[] {
    return [this.text, this.#missing, ...this.#indexes, ...this.#sortValues];
  }

  #chargeFields(): void {
    this.#memory.take(this.#indexes.length * FIELD_BYTES);
    this.#isEmpty = false;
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

  #addField(docId: number, one: Exclude<FieldValues, { kind: 'TEXT' }>): Work {
    this.#records += one.kind === 'TAG' || one.kind === 'VECTOR' ? 1 : one.values.all.length;
    if (one.kind === 'TAG') return this.tags(one.field).add(docId, one.values.all);
    if (one.kind === 'NUMERIC') return this.numbers(one.field).add(docId, one.values.all);
    if (one.kind === 'GEO') return this.geo(one.field).add(docId, one.points);
    return this.vectors(one.field).add(docId, one.vectors);
  }
}

const isIndexed = (one: FieldValues): boolean =>
  one.kind === 'VECTOR' || (one.values.all.length > 0 && !one.field.flags.has('NOINDEX'));
