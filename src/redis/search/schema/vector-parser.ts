/** Parses what follows VECTOR in a schema. */
import { searchError, searchLimit, unsupported } from '../errors.ts';
import type { Arguments } from '../results/arguments.ts';
import { HNSW_PRESET, type NumericField, type VectorField } from './index-schema.ts';
import { accepted, expected } from './keywords.ts';

/** Dimensions are limited because a vector is indexed without yielding. Real embeddings have a few thousand. */
const DIMENSIONS_MAX = 32_768;

type Parameters = Omit<VectorField, keyof NumericField>;
type Algorithm = VectorField['algorithm'];

const SHARED = ['TYPE', 'DIM', 'DISTANCE_METRIC', 'INITIAL_CAP'] as const;
const NAMES = {
  FLAT: [...SHARED, 'BLOCK_SIZE'],
  HNSW: [...SHARED, 'M', 'EF_CONSTRUCTION', 'EF_RUNTIME', 'EPSILON'],
} as const;

const EVEN_NUMBER = {
  FLAT: 'even number as algorithm parameters (should be submitted as named arguments)',
  HNSW: 'even number (as algorithm parameters should be submitted as named arguments)',
};

export function parseVector(args: Arguments): Parameters {
  if (args.accept('SVS-VAMANA')) throw unsupported('SVS-VAMANA');
  const algorithm = expected(args, 'vector similarity algorithm', ['FLAT', 'HNSW']);
  const { type, dimensions, metric, ...tuning } = parseParameters(args, algorithm);
  const missing = (name: string) =>
    searchError(
      `Missing mandatory parameter: cannot create ${algorithm} index without specifying ${name} argument`,
    );
  if (type === undefined) throw missing('TYPE');
  if (dimensions === undefined) throw missing('DIM');
  if (metric === undefined) throw missing('DISTANCE_METRIC');
  if (dimensions > DIMENSIONS_MAX) throw searchLimit(`a vector has at most ${DIMENSIONS_MAX} dimensions`);
  return { algorithm, type, dimensions, metric, ...HNSW_PRESET, ...tuning };
}

function parseParameters(args: Arguments, algorithm: Algorithm): Partial<Parameters> {
  const count = args.integer('vector similarity number of parameters', 0);
  if (count % 2 === 1) {
    throw searchError(
      `Bad number of arguments for vector similarity index: got ${count} but expected ${EVEN_NUMBER[algorithm]}`,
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
  switch (name) {
    case 'TYPE':
      return { type: parseType(args, subject) };
    case 'DIM':
      return { dimensions: args.integer(subject, 1) };
    case 'DISTANCE_METRIC':
      return { metric: expected(args, subject, ['L2', 'IP', 'COSINE']) };
    case 'M':
      return { m: args.integer(subject, 1) };
    case 'EF_CONSTRUCTION':
      return { efConstruction: args.integer(subject, 1) };
    case 'EF_RUNTIME':
      return { efRuntime: args.integer(subject, 1) };
    case 'EPSILON':
      return { epsilon: parseEpsilon(args, subject) };
    // INITIAL_CAP and BLOCK_SIZE are ignored: they are only memory allocation hints for RediSearch.
    case 'INITIAL_CAP':
    case 'BLOCK_SIZE':
      args.integer(subject, name === 'BLOCK_SIZE' ? 1 : 0);
      return {};
  }
}

function parseType(args: Arguments, subject: string): VectorField['type'] {
  const refused = accepted(args, 'INT8', 'UINT8');
  if (refused !== undefined) throw unsupported(`TYPE ${refused}`);
  return expected(args, subject, ['FLOAT32', 'FLOAT64', 'FLOAT16', 'BFLOAT16']);
}

function parseEpsilon(args: Arguments, subject: string): number {
  const epsilon = args.double(subject);
  if (epsilon < 0) throw searchError(`Bad arguments for ${subject}: Value is outside acceptable bounds`);
  return Math.abs(epsilon);
}
