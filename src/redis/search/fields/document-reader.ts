/** Reads and validates all values that an index takes from a document, before any of them is indexed. */
import { unreachable } from '../../../common/invariant.ts';
import { CommandError } from '../../keyspace/command-error.ts';
import type { SearchDocument } from '../document.ts';
import { searchLimit } from '../errors.ts';
import type { Field, GeoField, IndexSchema, VectorField } from '../schema/index-schema.ts';
import { isUnsupportedLanguage, languageNamed } from '../schema/languages.ts';
import { checkDividable } from '../text/chinese.ts';
import { VectorReader } from '../vectors/reading.ts';
import { pointsOf } from './geo-index.ts';
import {
  failureAfter,
  type FieldValues,
  type IndexedValues,
  type IndexingFailure,
} from './indexed-values.ts';
import { readRefusably, withReadLimit } from './read-limit.ts';
import { type ParsedField, ValueReader, type Values } from './values.ts';

/** An upper bound on the length of a language name. */
const LANGUAGE_BYTES_MAX = 32;

/** The size limit of a document's field values, which are read without a pause. */
export const DOCUMENT_MIB_MAX = 16;
/**
 * The overhead charged per value and the fixed size charged per vector, so that the size limit also bounds the number
 * of values and vectors.
 */
const VALUE_BYTES = 8;
const VECTOR_BYTES = 64;

const TOO_LARGE = searchLimit(`the indexed values of a document have at most ${DOCUMENT_MIB_MAX} MiB`);

/** A field's values, an error message, or undefined if the document lacks the field. */
type Reading = FieldValues | string | undefined;

export class DocumentReader {
  readonly #schema: IndexSchema;
  readonly #readers: readonly { field: Field; reader: ValueReader }[];
  readonly #languageReader: ValueReader | undefined;
  readonly #scoreReader: ValueReader | undefined;

  constructor(schema: IndexSchema) {
    const { fields, languageField, scoreField } = schema;
    this.#schema = schema;
    this.#readers = fields.map((field) => ({ field, reader: new ValueReader(field.identifier) }));
    this.#languageReader = languageField === undefined ? undefined : new ValueReader(languageField);
    this.#scoreReader = scoreField === undefined ? undefined : new ValueReader(scoreField);
  }

  /** @throws CommandError if the document is too large for this server. */
  read(document: SearchDocument): IndexedValues | IndexingFailure {
    return readRefusably(() => this.#read(document));
  }

  #read(unlimited: SearchDocument): IndexedValues | IndexingFailure {
    const document = withReadLimit(unlimited);
    let current: Field | undefined;
    try {
      const values = this.#languageAndScoreOf(document);
      for (const { field, reader } of this.#readers) {
        current = field;
        const reading = readField(document, field, reader);
        if (typeof reading === 'string') return { field, message: reading };
        if (reading !== undefined) values.fields.push(reading);
        values.bytes += reading === undefined ? 0 : bytesOf(reading);
        if (values.bytes > DOCUMENT_MIB_MAX << 20) throw TOO_LARGE;
        if (reading?.kind === 'TEXT') checkDividable(values.language);
        if (field.flags.has('INDEXMISSING') && !reader.isIn(unlimited)) values.missing.push(field);
      }
      return values;
    } catch (thrown) {
      if (thrown instanceof CommandError) return failureAfter(thrown, current);
      throw thrown;
    }
  }

  /** An unknown language or a non-numeric score falls back to the index's default. */
  #languageAndScoreOf(document: SearchDocument): IndexedValues {
    const name = firstOf(this.#languageReader?.strings(document))?.toString('latin1', 0, LANGUAGE_BYTES_MAX);
    return {
      fields: [],
      missing: [],
      language: (name === undefined ? undefined : languageNamed(name)) ?? this.#schema.language,
      score: firstOf(this.#scoreReader?.numbers(document)) ?? this.#schema.score,
      bytes: 0,
      warning: name !== undefined && isUnsupportedLanguage(name) ? unsupportedLanguage(name) : undefined,
    };
  }
}

const unsupportedLanguage = (name: string): IndexingFailure => ({
  field: undefined,
  message: `LANGUAGE ${name} is not supported, so the document is indexed in the default language`,
});

const firstOf = <Value>(reading: ParsedField<Value>): Value | undefined =>
  typeof reading === 'object' ? reading.first : undefined;

function readField(document: SearchDocument, field: Field, reader: ValueReader): Reading {
  switch (field.kind) {
    case 'TEXT':
      return ifValid(reader.strings(document), (values) => ({ kind: 'TEXT', field, values }));
    case 'TAG':
      return ifValid(reader.tags(document), (values) => ({ kind: 'TAG', field, values }));
    case 'NUMERIC':
      return ifValid(reader.numbers(document), (values) => ({ kind: 'NUMERIC', field, values }));
    case 'GEO':
      return ifValid(reader.strings(document), (values) => readPoints(field, values));
    case 'VECTOR':
      return readVectors(document, field);
    default:
      return unreachable(field);
  }
}

const ifValid = <Value extends object>(
  parsed: Value | string | undefined,
  read: (value: Value) => Reading,
): Reading => (typeof parsed === 'object' ? read(parsed) : parsed);

const readPoints = (field: GeoField, values: Values<Buffer>): Reading =>
  ifValid(pointsOf(values.all), (points) => ({ kind: 'GEO', field, values, points }));

const readVectors = (document: SearchDocument, field: VectorField): Reading =>
  ifValid(new VectorReader(field).read(document), (vectors) => ({ kind: 'VECTOR', field, vectors }));

function bytesOf(one: FieldValues): number {
  if (one.kind === 'VECTOR') return (VECTOR_BYTES * one.vectors.length) / one.field.dimensions;
  let bytes = 0;
  for (const value of one.values.all) bytes += VALUE_BYTES + (typeof value === 'number' ? 0 : value.length);
  return bytes;
}
