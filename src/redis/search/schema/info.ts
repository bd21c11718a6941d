/**
 * The reply to FT.INFO. It has the same entries in the same order as RediSearch 2.10, because some clients read them by
 * position.
 */
import { Double, OK, Pairs, PerProtocol, type Reply, Simple } from '../../../common/reply.ts';
import {
  type IndexSchema,
  type Field,
  FIELD_FLAGS,
  INDEX_OPTIONS,
  STOPWORDS_PRESET,
} from './index-schema.ts';
import { LANGUAGE_PRESET } from './languages.ts';

export interface Failures {
  readonly count: number;
  readonly lastMessage: string;
  readonly lastKey: string;
}

export interface IndexStats {
  readonly documents: number;
  /** The number of docs, including those of old document versions. */
  readonly docCount: number;
  readonly terms: number;
  readonly records: number;
  /** The total memory used by the index. */
  readonly bytes: number;
  /** The progress of the index build, from 0 to 1. Undefined if no build is running. */
  readonly progress: number | undefined;
  readonly uses: number;
  /** The dialects that queries have used. */
  readonly dialects: ReadonlySet<number>;
  readonly cursors: { readonly ofIndex: number; readonly ofIndexMax: number; readonly all: number };
  readonly failures: Failures | undefined;
  /** The indexing failures of each field, keyed by `Field.place`. */
  readonly fieldFailures: ReadonlyMap<number, Failures>;
}

/** An entry whose value is undefined is left out. */
type Entries = Readonly<Record<string, Reply>>;

const ZERO = new Double(0);
const NAN = new Double(NaN, 'nan');
const NO_FAILURES: Failures = { count: 0, lastMessage: 'N/A', lastKey: 'N/A' };

/** An index keeps a byte and a bit for each dimension of a vector. */
const DIMENSION_BYTES = 9 / 8;

const GC_STATS: Entries = {
  bytes_collected: ZERO,
  total_ms_run: ZERO,
  total_cycles: ZERO,
  average_cycle_time_ms: NAN,
  last_run_time_ms: ZERO,
  gc_numeric_trees_missed: ZERO,
  gc_blocks_denied: ZERO,
};

export function infoOf(schema: IndexSchema, stats: IndexStats): Reply {
  const { name, options, fields, stopwords } = schema;
  const { failures, progress, cursors, dialects } = stats;
  return mapOf({
    index_name: textOf(name),
    index_options: INDEX_OPTIONS.filter((option) => options.has(option)).map(textOf),
    index_definition: ruleOf(schema),
    attributes: fields.map(attributeOf),
    ...sizesOf(fields, stats),
    hash_indexing_failures: failures?.count ?? 0,
    total_indexing_time: ZERO,
    indexing: progress === undefined ? 0 : 1,
    percent_indexed: new Double(progress ?? 1),
    number_of_uses: stats.uses,
    cleaning: 0,
    gc_stats: mapOf(GC_STATS),
    cursor_stats: mapOf({
      global_idle: cursors.all,
      global_total: cursors.all,
      index_capacity: cursors.ofIndexMax,
      index_total: cursors.ofIndex,
    }),
    stopwords_list: stopwords === STOPWORDS_PRESET ? undefined : [...stopwords].map(bulkOf),
    dialect_stats: new Pairs(
      [1, 2, 3, 4].map((dialect) => [`dialect_${dialect}`, Number(dialects.has(dialect))]),
    ),
    'Index Errors': mapOf({
      ...errorsOf(failures),
      'background indexing status': OK,
    }),
    'field statistics': fields.map((field) =>
      mapOf({ ...namesOf(field), 'Index Errors': mapOf(errorsOf(stats.fieldFailures.get(field.place))) }),
    ),
  });
}

const ruleOf = (schema: IndexSchema): Reply =>
  mapOf({
    key_type: textOf(schema.keyType),
    prefixes: schema.prefixes.map(textOf),
    filter: textOf(schema.filter),
    default_language: schema.language === LANGUAGE_PRESET ? undefined : textOf(schema.language),
    language_field: textOf(schema.languageField),
    default_score: schema.score === 0 ? undefined : new Double(schema.score),
    score_field: textOf(schema.scoreField),
    payload_field: textOf(schema.payloadField),
  });

const namesOf = ({ identifier, name }: Field): Entries => ({
  identifier: textOf(identifier),
  attribute: textOf(name),
});

function attributeOf(field: Field): Reply {
  const entries = { ...namesOf(field), type: textOf(field.kind), ...settingsOf(field) };
  const flags = FIELD_FLAGS.filter((flag) => field.flags.has(flag)).map(textOf);
  const flat = Object.entries(entries).flatMap(([name, value]) => [textOf(name), value]);
  return new PerProtocol([...flat, ...flags], mapOf({ ...entries, flags }));
}

function settingsOf(field: Field): Entries {
  if (field.kind === 'TEXT') return { WEIGHT: new Double(field.weight) };
  if (field.kind === 'TAG') return { SEPARATOR: textOf(field.separator) };
  if (field.kind !== 'VECTOR') return {};
  return {
    algorithm: textOf(field.algorithm),
    data_type: textOf(field.type),
    dim: field.dimensions,
    distance_metric: textOf(field.metric),
    ...(field.algorithm === 'HNSW' && { M: field.m, ef_construction: field.efConstruction }),
    ...(field.algorithm === 'SVS-VAMANA' && {
      graph_max_degree: field.m,
      construction_window_size: field.efConstruction,
      compression: textOf('NO_COMPRESSION'),
    }),
  };
}

/** Only the total memory is known. The share of the vectors is estimated, and the rest counts as inverted index. */
function sizesOf(
  fields: readonly Field[],
  { documents, docCount, terms, records, bytes }: IndexStats,
): Entries {
  const dimensions = fields.reduce((sum, field) => sum + (field.kind === 'VECTOR' ? field.dimensions : 0), 0);
  const vectorBytes = Math.min(bytes, docCount * dimensions * DIMENSION_BYTES);
  return {
    num_docs: documents,
    max_doc_id: docCount,
    num_terms: terms,
    num_records: records,
    inverted_sz_mb: megabytesOf(bytes - vectorBytes),
    vector_index_sz_mb: megabytesOf(vectorBytes),
    total_inverted_index_blocks: terms,
    offset_vectors_sz_mb: ZERO,
    doc_table_size_mb: ZERO,
    sortable_values_size_mb: ZERO,
    key_table_size_mb: ZERO,
    tag_overhead_sz_mb: ZERO,
    text_overhead_sz_mb: ZERO,
    total_index_memory_sz_mb: megabytesOf(bytes),
    geoshapes_sz_mb: ZERO,
    records_per_doc_avg: averageOf(records, documents),
    bytes_per_record_avg: averageOf(bytes - vectorBytes, records),
    offsets_per_term_avg: averageOf(0, records),
    offset_bits_per_record_avg: averageOf(0, records),
  };
}

const errorsOf = ({ count, lastMessage, lastKey } = NO_FAILURES): Entries => ({
  'indexing failures': count,
  'last indexing error': textOf(lastMessage),
  'last indexing error key': bulkOf(lastKey),
});

const megabytesOf = (bytes: number): Reply => new Double(bytes / 2 ** 20);

const averageOf = (sum: number, count: number): Reply => (count === 0 ? NAN : new Double(sum / count));

const mapOf = (entries: Entries): Reply =>
  new Pairs(Object.entries(entries).filter(([, value]) => value !== undefined));

const bulkOf = (text: string): Reply => Buffer.from(text, 'latin1');

const SIMPLE_LENGTH_MAX = 1_024;

/** Replies with a simple string, as RediSearch does, or with a bulk string if the text is long or not printable ASCII. */
export function textOf(text: string | undefined): Reply {
  if (text === undefined) return undefined;
  return text.length > SIMPLE_LENGTH_MAX || /[^ -~]/.test(text) ? bulkOf(text) : new Simple(text);
}
