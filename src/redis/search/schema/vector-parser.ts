/** Parses what follows VECTOR in a schema. */
import { searchError, searchLimit } from '../errors.ts';
import type { Arguments } from '../results/arguments.ts';
import { HNSW_PRESET, type NumericField, VAMANA_PRESET, type VectorField } from './index-schema.ts';
import { accepted, expected } from './keywords.ts';

/** Dimensions are limited because a vector is indexed without yielding. Real embeddings have a few thousand. */
export const DIMENSIONS_MAX = 32_768;

type Parameters = Omit<VectorField, keyof NumericField>;
type Algorithm = VectorField['algorithm'];

const SHARED = ['TYPE', 'DIM', 'DISTANCE_METRIC', 'INITIAL_CAP'] as const;
const NAMES = {
  FLAT: [...SHARED, 'BLOCK_SIZE'],
  HNSW: [...SHARED, 'M', 'EF_CONSTRUCTION', 'EF_RUNTIME', 'EPSILON', 'COMPRESSION', 'TRAINING_THRESHOLD'],
  'SVS-VAMANA': [
    ...SHARED,
    'GRAPH_MAX_DEGREE',
    'CONSTRUCTION_WINDOW_SIZE',
    'SEARCH_WINDOW_SIZE',
    'EPSILON',
    'COMPRESSION',
    'REDUCE',
    'TRAINING_THRESHOLD',
  ],
} as const;

const TYPES = ['FLOAT32', 'FLOAT64', 'FLOAT16', 'BFLOAT16', 'INT8', 'UINT8'] as const;
const HNSW_COMPRESSIONS = ['SQ8'];
const VAMANA_COMPRESSIONS = ['LVQ4', 'LVQ8', 'LVQ4X4', 'LVQ4X8', 'LEANVEC4X8', 'LEANVEC8X8'];

/** The parameters that are counts. Those without a member only tell RediSearch how to allocate or compress. */
const COUNTS: Readonly<Record<string, keyof Parameters | undefined>> = {
  DIM: 'dimensions',
  M: 'm',
  GRAPH_MAX_DEGREE: 'm',
  EF_CONSTRUCTION: 'efConstruction',
  CONSTRUCTION_WINDOW_SIZE: 'efConstruction',
  EF_RUNTIME: 'efRuntime',
  SEARCH_WINDOW_SIZE: 'efRuntime',
};

const EVEN_NUMBER = {
  FLAT: 'even number as algorithm parameters (should be submitted as named arguments)',
  HNSW: 'even number (as algorithm parameters should be submitted as named arguments)',
};

export function parseVector(args: Arguments): Parameters {
  const algorithm = expected(args, 'vector similarity algorithm', ['FLAT', 'HNSW', 'SVS-VAMANA']);
  const { type, dimensions, metric, ...tuning } = parseParameters(args, algorithm);
  const missing = (name: string) =>
    searchError(
      `Missing mandatory parameter: cannot create ${algorithm} index without specifying ${name} argument`,
    );
  if (type === undefined) throw missing('TYPE');
  if (dimensions === undefined) throw missing('DIM');
  if (metric === undefined) throw missing('DISTANCE_METRIC');
  if (dimensions > DIMENSIONS_MAX) throw searchLimit(`a vector has at most ${DIMENSIONS_MAX} dimensions`);
  const isVamana = algorithm === 'SVS-VAMANA';
  if (isVamana && type !== 'FLOAT32' && type !== 'FLOAT16')
    throw searchError('Not supported data type is given. Expected: FLOAT16, FLOAT32');
  return { algorithm, type, dimensions, metric, ...(isVamana ? VAMANA_PRESET : HNSW_PRESET), ...tuning };
}

function parseParameters(args: Arguments, algorithm: Algorithm): Partial<Parameters> {
  const count = args.integer('vector similarity number of parameters', 0);
  if (count % 2 === 1) {
    throw searchError(
      `Bad number of arguments for vector similarity index: got ${count} but expected ${EVEN_NUMBER[algorithm === 'HNSW' ? 'HNSW' : 'FLAT']}`,
    );
  }
  const given: Partial<Parameters> = {};
  for (let read = 0; read < count; read += 2) {
    if (args.remaining === 0) throw searchError(`Expected ${count} parameters but got ${read}`);
    Object.assign(given, parseParameter(args, algorithm));
  }
  return given;
}

function parseParameter(args: Arguments, algorithm: Algorithm): Partial<Parameters> {
  const name = accepted(args, ...NAMES[algorithm]);
  if (name === undefined)
    throw searchError(`Bad arguments for algorithm ${algorithm}: ${args.text(algorithm)}`);
  const subject = `vector similarity ${algorithm} index \`${name}\``;
  if (name === 'TYPE') return { type: expected(args, subject, TYPES) };
  if (name === 'DISTANCE_METRIC') return { metric: expected(args, subject, ['L2', 'IP', 'COSINE']) };
  if (name === 'EPSILON') return { epsilon: parseEpsilon(args, subject) };
  if (name === 'COMPRESSION') {
    expected(args, subject, algorithm === 'HNSW' ? HNSW_COMPRESSIONS : VAMANA_COMPRESSIONS);
    return {};
  }
  const mayBeZero = name === 'INITIAL_CAP' || (name === 'TRAINING_THRESHOLD' && algorithm === 'HNSW');
  const count = args.integer(subject, mayBeZero ? 0 : 1);
  const member = COUNTS[name];
  return member === undefined ? {} : { [member]: count };
}

function parseEpsilon(args: Arguments, subject: string): number {
  const epsilon = args.double(subject);
  if (epsilon < 0) throw searchError(`Bad arguments for ${subject}: Value is outside acceptable bounds`);
  return Math.abs(epsilon);
}
