/** `FC_RUNS=100000 FC_SEED=7 npx mocha --config .mocharc.system.json test/fuzz/search.test.ts` goes on for longer. */
import { expect } from 'chai';
import fc from 'fast-check';

import { CommandError } from '../../src/redis/keyspace/command-error.ts';
import { parseAggregate } from '../../src/redis/search/aggregation/aggregate.ts';
import { alteredBy, parseSchema } from '../../src/redis/search/schema/parser.ts';
import { argsOf } from '../../src/redis/search/schema/create-command.ts';
import { parseExpression } from '../../src/redis/search/expressions/parser.ts';
import { parseHybrid } from '../../src/redis/search/hybrid/request.ts';
import { parseQuery } from '../../src/redis/search/query/parser.ts';
import { parseSearch } from '../../src/redis/search/results/search.ts';
import { SEARCH_SETTINGS_PRESET } from '../../src/redis/search/settings.ts';
import { referenceMsOf } from '../support/largest/pace.ts';

interface Target {
  /** Valid inputs, cut into the parts that are changed. */
  readonly samples: readonly string[][];
  parse(parts: readonly string[]): unknown;
}

/** For the longest input, a linear parser needs a small share of this time on the reference machine, and a quadratic one more. */
const PARSE_MS_MAX = 1_000;
const LONG_REPEATS = 50_000;

const ODD_PARTS = [
  '',
  '\r\n',
  ...'\0 \xff \xc3 \\ " \' ( $ @ 0 -1 1.5 1e999 nan 4294967296 9223372036854775807 __proto__ constructor'.split(
    ' ',
  ),
];

const SCHEMA =
  't TEXT WEIGHT 2 NOSTEM SORTABLE g TAG SEPARATOR ; INDEXEMPTY INDEXMISSING n NUMERIC SORTABLE l GEO v VECTOR HNSW 8 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2 M 4';

const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');

const schema = parseSchema(`FT.CREATE i SCHEMA ${SCHEMA}`.split(' ').map(bytesOf));
const params = new Map([
  ['k', bytesOf('3')],
  ['b', bytesOf('12345678')],
]);

const textTarget = (parse: (text: string) => unknown, samples: readonly string[]): Target => ({
  samples: samples.map((sample) => sample.match(/\w+|\W/g) ?? []),
  parse: (parts) => parse(parts.join('')),
});

const commandTarget = (parse: (args: Buffer[]) => unknown, samples: readonly string[]): Target => ({
  samples: samples.map((sample) => sample.split(' ')),
  parse: (parts) => parse(['COMMAND', 'i', ...parts].map(bytesOf)),
});

const queryTarget = (dialect: number, samples: readonly string[]): Target =>
  textTarget(
    (text) => parseQuery(text, { schema, dialect, params, hasStopwords: true }),
    [
      '@t|g:(x|-y) ~"p q" the %%z%% *ab* c\\-d=>{$weight:2;$slop:1}',
      '@g:{x y|z*} @n:[(1.5 +inf] @l:[1 2 3 km]',
      ...samples,
    ],
  );

function parseAndStore(args: Buffer[]): void {
  const words = argsOf(parseSchema(args));
  expect(() => parseSchema(words)).not.to.throw();
}

const TARGETS: Readonly<Record<string, Target>> = {
  'dialect 1': queryTarget(1, []),
  'dialect 2': queryTarget(2, [
    `(@n>=$k ismissing(@g) @g:{""|w'a?'})=>[KNN $k @v $b EF_RUNTIME 5 AS d]`,
    '@v:[VECTOR_RANGE 1 $b]=>{$yield_distance_as:d;$epsilon:1}',
  ]),
  expressions: textTarget(parseExpression, [
    '!(@n+1.5*-2^3>=4%2)&&exists(@t)||@g!=NULL',
    `format("%s\\"",substr(upper('x'),0,1))`,
  ]),
  'FT.CREATE': commandTarget(parseAndStore, [
    `PREFIX 2 a b FILTER @n>1 LANGUAGE german SCORE 0.5 SCORE_FIELD s NOFREQS STOPWORDS 1 x SCHEMA ${SCHEMA}`,
    'SCHEMA v VECTOR SVS-VAMANA 10 TYPE FLOAT16 DIM 2 DISTANCE_METRIC IP COMPRESSION LVQ8 GRAPH_MAX_DEGREE 9',
    'ON JSON SCHEMA $.a[*] AS a TAG CASESENSITIVE $..b AS b TEXT SORTABLE UNF NOINDEX',
  ]),
  'FT.ALTER': commandTarget((args) => alteredBy(schema, args), ['SCHEMA ADD x AS y TEXT WEIGHT 2 z TAG']),
  'FT.SEARCH': commandTarget(
    (args) => parseSearch(args, schema, SEARCH_SETTINGS_PRESET),
    [
      'x VERBATIM WITHSCORES FILTER n 1 2 GEOFILTER l 1 2 3 m INKEYS 1 a INFIELDS 1 t SLOP 1 INORDER SCORER BM25',
      'x RETURN 3 t AS u SUMMARIZE FIELDS 1 t FRAGS 2 LEN 3 SEPARATOR , HIGHLIGHT TAGS < > LANGUAGE french',
      '$p NOCONTENT SORTBY n DESC LIMIT 0 5 TIMEOUT 9 PARAMS 2 p x DIALECT 4',
    ],
  ),
  'FT.HYBRID': commandTarget(
    (args) => parseHybrid(args, schema, SEARCH_SETTINGS_PRESET),
    [
      'SEARCH x SCORER BM25 YIELD_SCORE_AS s VSIM @v $b KNN 4 K 2 EF_RUNTIME 5 FILTER 3 @g:{x} POLICY BATCHES PARAMS 2 b 12345678',
      'SEARCH x VSIM @v $b RANGE 2 RADIUS 1 COMBINE LINEAR 6 ALPHA 1 BETA 2 WINDOW 3 LOAD 1 @__score NOSORT PARAMS 2 b 12345678',
    ],
  ),
  'FT.AGGREGATE': commandTarget(
    (args) => parseAggregate(args, schema, SEARCH_SETTINGS_PRESET),
    [
      '* ADDSCORES LOAD 3 @g AS h APPLY @n*2 AS m FILTER @m>1 SORTBY 2 @m DESC MAX 3 LIMIT 0 2 DIALECT 3',
      '* GROUPBY 1 @t REDUCE QUANTILE 2 @n 0.5 AS q REDUCE FIRST_VALUE 4 @n BY @t ASC REDUCE RANDOM_SAMPLE 2 @n 3',
      'x LOAD * WITHCURSOR COUNT 2 MAXIDLE 5',
    ],
  ),
};

/** A sample in which some parts are missing, added or replaced. */
function damaged({ samples }: Target): fc.Arbitrary<string[]> {
  const part = fc.oneof(fc.constantFrom(...samples.flat()), fc.constantFrom(...ODD_PARTS), fc.string());
  const change = fc.tuple(fc.nat(), fc.constantFrom(0, 1, 1, 2, Infinity), fc.array(part, { maxLength: 2 }));
  return fc
    .tuple(fc.constantFrom(...samples), fc.array(change, { minLength: 1, maxLength: 3 }))
    .map(([sample, changes]) =>
      changes.reduce(
        (parts, [at, count, added]) => parts.toSpliced(at % (parts.length + 1), count, ...added),
        sample,
      ),
    );
}

/** A sample in which a few parts are repeated very often, as many parts or as one. */
function inflated({ samples }: Target): fc.Arbitrary<() => string[]> {
  return fc
    .tuple(fc.constantFrom(...samples), fc.nat(), fc.integer({ min: 1, max: 4 }), fc.boolean())
    .map(([sample, place, count, isOne]) => {
      const at = place % sample.length;
      const run = sample.slice(at, at + count);
      const inflate = (): string[] => {
        const repeated = Array<string[]>(LONG_REPEATS).fill(run).flat();
        return sample.slice(0, at).concat(isOne ? repeated.join('') : repeated, sample.slice(at + count));
      };
      return Object.assign(inflate, { [fc.toStringMethod]: () => JSON.stringify({ run, at, isOne }) });
    });
}

function parseOrRefuse(target: Target, parts: readonly string[]): void {
  try {
    target.parse(parts);
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    expect(error.failure.text).to.match(/^[^\r\n]{1,1024}$/);
  }
}

function expectResultOrRefusal(target: Target, parts: readonly string[]): void {
  expect(referenceMsOf(() => parseOrRefuse(target, parts))).to.be.below(PARSE_MS_MAX);
}

for (const [name, target] of Object.entries(TARGETS)) {
  describe(`search's parser of ${name}`, () => {
    it('accepts or refuses damaged input', () => {
      for (const sample of target.samples) expect(() => target.parse(sample)).not.to.throw();
      fc.assert(fc.property(damaged(target), (parts) => expectResultOrRefusal(target, parts)));
    });

    it('is soon done with long input', () => {
      const numRuns = Math.ceil((fc.readConfigureGlobal().numRuns ?? 100) / 100);
      fc.assert(
        fc.property(inflated(target), (inflate) => expectResultOrRefusal(target, inflate())),
        { numRuns, endOnFailure: true },
      );
    });
  });
}
