import { expect } from 'chai';
import fc from 'fast-check';

import { CommandError } from '../../../../src/redis/keyspace/command-error.ts';
import { alteredBy, parseSchema } from '../../../../src/redis/search/schema/parser.ts';
import {
  commandOf,
  NEXT_FIELD,
  portableCommandsOf,
  argsOf,
} from '../../../../src/redis/search/schema/create-command.ts';

const created = (line: string) => parseSchema(commandOf(`FT.CREATE i ${line}`.trim().split(/ +/)));
const alteration = (line: string) => commandOf(`FT.ALTER i ${line}`.trim().split(/ +/));

function errorOf(parse: () => unknown): string | undefined {
  try {
    parse();
    return undefined;
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    return error.failure.text;
  }
}

const many = (count: number, type: string): string =>
  Array.from({ length: count }, (_, at) => `f${at} ${type}`).join(' ');
const someOf = (options: string) => fc.shuffledSubarray(options.split('|')).map((some) => some.join(' '));
const joined = (...parts: fc.Arbitrary<string>[]) => fc.tuple(...parts).map((all) => all.join(' '));

const heads = someOf(
  'ON json|PREFIX 2 a: SCHEMA|FILTER @n>1|LANGUAGE German|LANGUAGE_FIELD l|SCORE 1e-7|SCORE_FIELD s|PAYLOAD_FIELD p|NOHL|NOOFFSETS|NOFREQS|NOFIELDS|MAXTEXTFIELDS|STOPWORDS 0|STOPWORDS 2 Zu \xff',
);
const types = fc.oneof(
  joined(
    fc.constant('TEXT'),
    someOf('NOSTEM|WEIGHT 0.1|WITHSUFFIXTRIE|INDEXEMPTY'),
    someOf('SORTABLE|NOINDEX'),
  ),
  joined(
    fc.constant('TAG'),
    someOf('SEPARATOR ;|CASESENSITIVE|INDEXMISSING'),
    someOf('SORTABLE|SORTABLE UNF'),
  ),
  joined(fc.constantFrom('NUMERIC', 'geo'), someOf('INDEXMISSING'), someOf('SORTABLE')),
  joined(
    fc.constantFrom(
      'VECTOR FLAT 8 BLOCK_SIZE 9',
      'VECTOR hnsw 10 M 4 EPSILON 0.5',
      'VECTOR HNSW 8 EF_RUNTIME 3',
    ),
    fc.constant('TYPE float16 DIM 3 DISTANCE_METRIC ip'),
    someOf('INDEXMISSING'),
  ),
);
const names = fc.constantFrom(
  '$.a AS a',
  'weight',
  'Sortable',
  'unf',
  'as',
  'text',
  'separator AS s',
  'indexmissing',
);
const fields = fc.uniqueArray(joined(names, types), {
  minLength: 1,
  selector: (field) => field.split(' ')[0],
});

describe('the definition of an index', () => {
  it('is the same after it was written as one command, or as commands for RediSearch', () => {
    const law = fc.property(heads, fields, (head, [first, ...added]) => {
      const schema = added
        .map((field) => alteration(`SCHEMA ADD ${field}`))
        .reduce(alteredBy, created(`${head} SCHEMA ${first}`));
      expect(parseSchema(argsOf(schema))).to.deep.equal(schema);
      const [creation, ...alterations] = portableCommandsOf(schema);
      expect(alterations.reduce(alteredBy, parseSchema(creation))).to.deep.equal(schema);
      expect([creation, alterations].join()).not.to.include(NEXT_FIELD);
    });
    fc.assert(law);
  });

  it('is refused or can be stored, whichever word is missing', () => {
    const law = fc.property(heads, fields, fc.nat(), (head, all, gap) => {
      const words = `${head} SCHEMA ${all.join(' ')}`.trim().split(/ +/);
      const line = words.toSpliced(gap % words.length, 1).join(' ');
      if (errorOf(() => created(line)) === undefined)
        expect(parseSchema(argsOf(created(line)))).to.deep.equal(created(line));
    });
    fc.assert(law);
  });

  it('has the defaults of its type of keys', () => {
    const stored = (line: string): string => argsOf(created(line)).slice(2).join(' ');
    expect(stored('SCHEMA t TAG SORTABLE')).to.equal('ON HASH PREFIX 1  SCHEMA t TAG SEPARATOR , SORTABLE');
    expect(stored('ON JSON SCHEMA t TAG SORTABLE')).to.equal('ON JSON PREFIX 1  SCHEMA t TAG SORTABLE UNF');
  });

  for (const [line, error] of [
    ['ON HASH', 'No schema found'],
    ['ON SET SCHEMA t TEXT', 'Invalid rule type: SET'],
    ['PREFIX 9 a SCHEMA t TEXT', 'Bad arguments for PREFIX: Expected an argument, but none provided'],
    ['SCORE 2 SCHEMA t TEXT', 'Invalid score'],
    ['LANGUAGE elvish SCHEMA t TEXT', 'Invalid language'],
    ['FILTER @a> SCHEMA t TEXT', 'Syntax error'],
    ['SCHEMA t TEXT t TAG', 'Duplicate field in schema - t'],
    ['SCHEMA t TEXT SORTABLE NOSTEM', 'Field `NOSTEM` does not have a type'],
    ['ON JSON SCHEMA $.[ AS t TEXT', "Invalid JSONPath '$.[' in attribute 't' in index 'i'"],
    ['SCHEMA v VECTOR FLAT 2 DIM 2', 'cannot create FLAT index without specifying TYPE argument'],
    ['SCHEMA v VECTOR FLAT 2 M 2', 'Bad arguments for algorithm FLAT: M'],
    ['TEMPORARY 9 SCHEMA t TEXT', 'TEMPORARY is not supported'],
    ['LANGUAGE Greek SCHEMA t TEXT', 'LANGUAGE greek is not supported'],
    ['SCHEMA g GEOSHAPE', 'GEOSHAPE is not supported'],
    ['SCHEMA v VECTOR SVS-VAMANA 6 TYPE INT8 DIM 1 DISTANCE_METRIC L2', 'Expected: FLOAT16, FLOAT32'],
    ['SCHEMA v VECTOR FLAT 6 TYPE FLOAT32 DIM 40000 DISTANCE_METRIC L2', 'at most 32768 dimensions'],
    [`SCHEMA ${many(129, 'TEXT')}`, 'Schema is limited to 128 TEXT fields'],
    [`SCHEMA ${many(1025, 'GEO')}`, 'Schema is limited to 1024 fields'],
    [`SCHEMA ${'x'.repeat(300_000)} TAG`, 'at most 256 KiB'],
  ])
    it(`is refused with: ${error}`, () => {
      expect(errorOf(() => created(line))).to.include(error);
    });

  it('cannot grow beyond what can be read again', () => {
    const large = created(`SCHEMA ${'x'.repeat(200_000)} TAG`);
    expect(errorOf(() => alteredBy(large, alteration(`SCHEMA ADD ${'y'.repeat(200_000)} TAG`)))).to.include(
      '256 KiB',
    );
  });
});
