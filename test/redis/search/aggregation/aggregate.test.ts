import { expect } from 'chai';
import fc from 'fast-check';

import { prng } from '../../../../src/common/util/prng.ts';
import type { Reply } from '../../../../src/common/reply.ts';
import { decodeReply } from '../../../../src/redis/resp/scanner.ts';
import { encodeReply } from '../../../../src/redis/resp/writer.ts';
import { aggregate, parseAggregate } from '../../../../src/redis/search/aggregation/aggregate.ts';
import { parseSchema } from '../../../../src/redis/search/schema/parser.ts';
import { FieldIndexes } from '../../../../src/redis/search/fields/field-indexes.ts';
import type { Snapshot } from '../../../../src/redis/search/index/snapshot.ts';
import { argsOf, textOf } from '../../datatypes/model.ts';
import { searchModel } from '../model.ts';
import { accountOf, finished, scopeOf, upTo } from '../structures/scopes.ts';

const FRUIT = `
  FT.CREATE i SCHEMA kind TAG SORTABLE price NUMERIC SORTABLE stock NUMERIC note TEXT v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2
  HSET a kind Pear price 3 stock 16 note sweet,green v \\x00\\x00\\x00\\x40
  HSET b kind Fig price 8.0 note sweet
  HSET c kind pear price 5 stock 2 note hard v \\x00\\x00\\x80\\x3f
  FT.CREATE j ON JSON FILTER @n<9 SCHEMA $.n AS n NUMERIC $.tags[*] AS tag TAG
  JSON.SET d $ {"n":2,"tags":["x","y"],"none":null}
  JSON.SET e $ {"n":9}`;

const linesOf = (text: string): string[] => text.trim().split('\n');

const shown = (reply: Reply): string => textOf(decodeReply(encodeReply(reply, 2))).replaceAll('"', '');

function expectAggregations(lines: string): void {
  const model = searchModel();
  for (const line of linesOf(FRUIT)) model.answer(argsOf(line));
  for (const [words, reply] of linesOf(lines).map((line) => line.split(' → ')))
    expect(shown(model.answer(argsOf(`FT.AGGREGATE ${words}`))), words).to.equal(reply);
}

/** Aggregates hashes whose field `n` has these numbers. */
function aggregated(numbers: readonly number[], steps: string, bytesMax = Infinity) {
  const schema = parseSchema(argsOf('FT.CREATE i SCHEMA t TAG'));
  const snapshot: Snapshot = {
    ...scopeOf(numbers.length),
    schema,
    fields: new FieldIndexes(schema, accountOf()),
    memory: accountOf(bytesMax),
    totalLength: 0,
    keyOf: (docId) => Buffer.from(String(docId)),
    docIdOf: Number,
    documentOf: (docId) => ({ kind: 'HASH', get: () => Buffer.from(String(numbers[docId])), all: () => [] }),
  };
  const request = parseAggregate(
    argsOf(`FT.AGGREGATE i * LOAD 1 n APPLY @n+0 AS n ${steps}`),
    schema,
    snapshot.settings,
  );
  let pauses = 0;
  const results = finished(aggregate(request, snapshot, prng(1)), () => (pauses += 1));
  return {
    pauses,
    memory: snapshot.memory,
    page: (from = 0, to = Infinity) => finished(results.page(from, to)),
  };
}

describe('FT.AGGREGATE', () => {
  it('loads from hashes, and has sortable fields without LOAD', () => {
    expectAggregations(`
      i hard LOAD 5 @__key stock AS left nothing → [1 [__key c left 2]]
      i @kind:{fig} LOAD * APPLY upper(@note) AS note → [1 [note SWEET kind Fig price 8.0]]
      i * FILTER @kind=="fig" → [2 [kind fig]]
      i * FILTER @kind=="fig" LOAD 1 kind → [2 [kind Fig]]
    `);
  });

  it('loads from JSON', () => {
    expectAggregations(`
      j * LOAD 4 tag $.none AS none → [1 [tag x none nil]]
      j * LOAD 1 n APPLY @n*2 DIALECT 3 → [1 [n [2] @n*2 4]]
    `);
  });

  it('groups and reduces', () => {
    expectAggregations(`
      i * GROUPBY 1 @kind REDUCE AVG 1 @price → [2 [kind pear __generated_aliasavgprice 4] [kind fig __generated_aliasavgprice 8]]
      i * GROUPBY 1 @stock → [3 [stock 16] [stock nil] [stock 2]]
      i * GROUPBY 0 REDUCE MIN 1 stock AS a REDUCE MAX 1 stock AS b REDUCE STDDEV 1 price AS c → [1 [a 2 b 16 c 2.51661147842]]
      i * GROUPBY 0 REDUCE FIRST_VALUE 1 price AS a REDUCE FIRST_VALUE 4 price BY price DESC AS b → [1 [a 3 b 8]]
      i * GROUPBY 0 REDUCE TOLIST 1 kind AS a REDUCE RANDOM_SAMPLE 2 kind 5 AS b → [1 [a [pear fig] b [pear fig pear]]]
      i * GROUPBY 1 @kind REDUCE TOLIST 1 price AS a GROUPBY 0 REDUCE TOLIST 1 a AS b → [1 [b [3 5 8]]]
      i sweet LOAD 1 note APPLY split(@note) AS w GROUPBY 1 @w REDUCE COUNT 0 AS n → [2 [w sweet n 2] [w green n 1]]
      i sour GROUPBY 0 REDUCE COUNT 0 → [0]
    `);
  });

  it('sorts results without a value last, and limits', () => {
    expectAggregations(`
      i * SORTBY 1 @stock → [3 [stock 2] [stock 16] []]
      i * SORTBY 4 @kind DESC @price ASC MAX 1 → [3 [kind pear price 3]]
      i * LIMIT 1 1 SORTBY 1 @price → [3 [price 5]]
      i * LOAD * SORTBY 1 @stock MAX 1 GROUPBY 1 @stock → [1 [stock 2]]
      i * LIMIT 0 0 → [3]
    `);
  });

  it('has scores, matched terms and distances', () => {
    expectAggregations(`
      i hard|sour ADDSCORES SCORER DOCSCORE APPLY matched_terms() AS t → [1 [__score 1 t [hard]]]
      i *=>[KNN\\x202\\x20@v\\x20$q] PARAMS 2 q \\x00\\x00\\x00\\x00 DIALECT 2 → [1 [__v_score 1] [__v_score 4]]
    `);
  });

  it('names the mistakes in a pipeline', () => {
    expectAggregations(`
      i * APPLY @stock → Property \`stock\` not loaded nor in pipeline
      i * GROUPBY 1 @kind SORTBY 1 @price → Property \`price\` not loaded nor in schema
      i * GROUPBY 1 @kind REDUCE COUNT 0 AS kind → Property \`kind\` specified more than once
      i * GROUPBY 0 LOAD * → LOAD cannot be applied after projectors or reducers
      i * GROUPBY 0 REDUCE HLL 1 kind → ERR REDUCE HLL is not supported
      i * APPLY @kind+1 → Could not convert value to a number
      i * ${'FILTER 1 '.repeat(9000)} → LIMIT the steps of FT.AGGREGATE have at most 16384 arguments; nothing was done
    `);
  });

  it('ends with a warning when an expression fails after the first result', () => {
    const reply = aggregated([1, 2, 1], 'FILTER @n==1||"x"+1').page();
    expect(shown(reply)).to.equal('[1 [n 1]]');
    expect(encodeReply(reply, 3).toString()).to.include('+Could not convert value to a number');
  });

  const numbers = fc.array(fc.nat(40), { minLength: 1, maxLength: 200, size: 'max' });

  it('sorts like an array', () => {
    const sortsAlike = (all: number[], offset: number, count: number): void => {
      const sorted = upTo(all.length).sort((a, b) => (all[b] ?? 0) - (all[a] ?? 0) || b - a);
      const results = sorted
        .slice(offset, offset + count)
        .map((docId) => ` [n ${all[docId]} __key ${docId}]`);
      expect(
        shown(aggregated(all, `SORTBY 2 @n DESC LIMIT ${offset} ${count} LOAD 1 __key`).page()),
      ).to.equal(`[${all.length}${results.join('')}]`);
    };
    fc.assert(fc.property(numbers, fc.nat(9), fc.nat(20), sortsAlike), { numRuns: 40 });
  });

  it('groups like a plain computation', () => {
    const steps =
      'APPLY @n%2 AS a APPLY @n%3 AS b GROUPBY 2 @a @b REDUCE SUM 1 n AS s REDUCE COUNT_DISTINCT 1 n AS d REDUCE QUANTILE 2 n 0.5 AS m';
    const groupsAlike = (all: number[]): void => {
      const results = [...new Set(all.map((n) => n % 6))].map((rest) => {
        const group = all.filter((n) => n % 6 === rest).sort((a, b) => a - b);
        return `[a ${rest % 2} b ${rest % 3} s ${group.reduce((a, b) => a + b)} d ${new Set(group).size} m ${group[(group.length - 1) >> 1]}]`;
      });
      expect(shown(aggregated(all, steps).page())).to.equal(`[${results.length} ${results.join(' ')}]`);
    };
    fc.assert(fc.property(numbers, groupsAlike), { numRuns: 40 });
  });

  it('tells long values apart', () => {
    const steps = `APPLY case(@n,format("${'x'.repeat(2000)}%s",@n),0) AS k GROUPBY 0 REDUCE COUNT_DISTINCT 1 k AS d`;
    expect(shown(aggregated([1, 0, 2, 1, 0], steps).page())).to.equal('[1 [d 3]]');
  });

  it('pauses, and keeps only the groups or the best results', () => {
    for (const steps of ['GROUPBY 0 REDUCE AVG 1 n', 'SORTBY 2 @n DESC'])
      expect(aggregated(upTo(5000), steps, 100_000).pauses).to.be.above(20);
  });

  it('pays for the results, groups, values and strings that it keeps', () => {
    const doubling = `${'APPLY format("%s%s",@n,@n) AS n '.repeat(18)} LIMIT 0 0`;
    for (const steps of ['', 'GROUPBY 1 @n LIMIT 0 1', 'GROUPBY 0 REDUCE COUNT_DISTINCT 1 n', doubling])
      expect(() => aggregated(upTo(5000), steps, 300_000), steps).to.throw('LIMIT');
  });

  it('gives the memory of a page back', () => {
    const { page, memory } = aggregated(upTo(5), 'WITHCURSOR');
    const { bytes } = memory;
    expect([shown(page(2, 4)), memory.bytes]).to.deep.equal(['[1 [n 2] [n 3]]', bytes]);
  });
});

describe('as in Redis 8, an aggregation', () => {
  it('binds && more tightly than ||, and ^ than *, and reads fractions and exponents', () => {
    expectAggregations(`
      i * FILTER @price==3||@price>4&&@price<6 → [1 [price 3] [price 5]]
      i * LIMIT 0 1 APPLY 2*3^2 AS a APPLY 2^3^2 AS b APPLY .5+1e2 AS c → [1 [a 18 b 512 c 100.5]]`);
  });

  it('counts all results that pass its filters, if it has WITHCOUNT', () => {
    expectAggregations(`
      i * WITHCOUNT LOAD 1 @price LIMIT 0 1 → [3 [price 3]]
      i * WITHCOUNT FILTER @price>3 LIMIT 0 1 → [2 [price 8]]
      i * WITHCOUNT FILTER @price>3 LIMIT 0 0 DIALECT 4 → [2]
      i * WITHCOUNT GROUPBY 1 @price FILTER @price<8 SORTBY 1 @price LIMIT 0 1 → [2 [price 3]]`);
  });
});
