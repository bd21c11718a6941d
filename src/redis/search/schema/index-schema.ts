/**
 * The schema of an index, as set by FT.CREATE and FT.ALTER. All strings in the search code are binary (latin1): one
 * character per byte.
 */
import type { CommandError } from '../../keyspace/command-error.ts';
import type { Synonyms } from './synonyms.ts';

export interface IndexSchema {
  readonly name: string;
  readonly keyType: 'HASH' | 'JSON';
  /** The prefixes of the keys to index. An index over all keys has the empty string as its prefix. */
  readonly prefixes: readonly string[];
  /** An expression that selects the documents to index, with the syntax of FT.AGGREGATE's FILTER. */
  readonly filter: string | undefined;
  /** The default stemming language, in lower case. */
  readonly language: string;
  readonly languageField: string | undefined;
  readonly score: number;
  readonly scoreField: string | undefined;
  readonly payloadField: string | undefined;
  readonly options: ReadonlySet<IndexOption>;
  /** The words that are not indexed, in lower case. Without STOPWORDS, this is the default list. */
  readonly stopwords: ReadonlySet<string>;
  readonly fields: readonly Field[];
  readonly synonyms?: Synonyms | undefined;
  /**
   * Set if the index was created with SKIPINITIALSCAN. With `skipped`, the commit that creates it starts no build. With
   * `unwanted`, it needs a build all the same.
   */
  readonly initialScan?: 'skipped' | 'unwanted' | undefined;
  /** The error that searches get if the stored schema does not parse. Only `name` and `prefixes` are valid then. */
  readonly parseError?: CommandError;
}

/** The index options, in the order in which FT.INFO lists them. */
export const INDEX_OPTIONS = ['NOFREQS', 'NOFIELDS', 'NOOFFSETS', 'NOHL', 'MAXTEXTFIELDS'] as const;

export type IndexOption = (typeof INDEX_OPTIONS)[number];

/** The field flags, in the order in which FT.INFO lists them. */
export const FIELD_FLAGS = [
  'CASESENSITIVE',
  'SORTABLE',
  'UNF',
  'NOSTEM',
  'NOINDEX',
  'WITHSUFFIXTRIE',
  'INDEXEMPTY',
  'INDEXMISSING',
] as const;

export type FieldFlag = (typeof FIELD_FLAGS)[number];

interface FieldOf<Kind extends string> {
  readonly kind: Kind;
  /** The field's position in `IndexSchema.fields`. */
  readonly place: number;
  /** The field of a hash, or a JSON path. */
  readonly identifier: string;
  /** The name that queries use. */
  readonly name: string;
  readonly flags: ReadonlySet<FieldFlag>;
}

export interface TextField extends FieldOf<'TEXT'> {
  readonly weight: number;
  readonly isPhonetic?: boolean;
}

export interface TagField extends FieldOf<'TAG'> {
  /** The character that separates tags. Empty if values are not split, which is the default for JSON. */
  readonly separator: string;
}

export type NumericField = FieldOf<'NUMERIC'>;

export type GeoField = FieldOf<'GEO'>;

export interface VectorField extends FieldOf<'VECTOR'> {
  readonly algorithm: 'FLAT' | 'HNSW' | 'SVS-VAMANA';
  readonly type: 'FLOAT32' | 'FLOAT64' | 'FLOAT16' | 'BFLOAT16' | 'INT8' | 'UINT8';
  readonly dimensions: number;
  readonly metric: 'L2' | 'IP' | 'COSINE';
  /**
   * This and the following members shape the graph. A FLAT field has HNSW's defaults. For SVS-VAMANA they are its
   * GRAPH_MAX_DEGREE, CONSTRUCTION_WINDOW_SIZE and SEARCH_WINDOW_SIZE.
   */
  readonly m: number;
  readonly efConstruction: number;
  readonly efRuntime: number;
  readonly epsilon: number;
}

export type Field = TextField | TagField | NumericField | GeoField | VectorField;

export const fieldNamed = ({ fields }: IndexSchema, name: string): Field | undefined =>
  fields.find((field) => field.name === name);

export const isIndexedText = (field: Field | undefined): field is TextField =>
  field?.kind === 'TEXT' && !field.flags.has('NOINDEX');

export const isPhonetic = (field: Field): boolean => field.kind === 'TEXT' && field.isPhonetic === true;

/** The default stopwords. A schema without STOPWORDS refers to this object, so it can be compared by identity. */
export const STOPWORDS_PRESET: ReadonlySet<string> = new Set(
  [
    'a an and are as at be but by for if in into is it no not of on or such',
    'that the their then there these they this to was will with',
  ].flatMap((line) => line.split(' ')),
);

export const HNSW_PRESET = { m: 16, efConstruction: 200, efRuntime: 10, epsilon: 0.01 } as const;

export const VAMANA_PRESET = { ...HNSW_PRESET, m: 32 } as const;

export const isIntegerType = (type: VectorField['type']): boolean => type === 'INT8' || type === 'UINT8';
