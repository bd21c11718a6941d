/** What the commands on one time series answer, and what they write. */
import { expect } from 'chai';
import fc from 'fast-check';

import { stamp } from '../../../../src/common/time.ts';
import { AGGREGATORS } from '../../../../src/redis/datatypes/time-series/aggregators.ts';
import { bytesOfEffect } from '../../../../src/redis/keyspace/entry.ts';
import { ModuleModel } from '../module-model.ts';

const withSamples = (): ModuleModel =>
  new ModuleModel().expect(`
    TS.CREATE k → OK
    TS.MADD k 10 1 k 12 3 k 14 nan k 21 8 k 45 2 → [10 12 14 21 45]
  `);

describe('a time series', () => {
  it('keeps its samples in order, with timestamps of 63 bits', () => {
    new ModuleModel({ now: stamp(5_000), aheadMs: 1_000 }).expect(`
      TS.ADD k 9223372036854775807 0.5 → "9223372036854775807"
      TS.ADD k * -1e21 → 4000
      TS.MADD k 7 2.25 none 1 1 k -1 1 k 8 inf → [7 ERR TSDB: the key is not a TSDB key ERR TSDB: invalid timestamp, must be a nonnegative integer ERR TSDB: invalid value]
      TS.RANGE k - + → [[7 2.25] [4000 -1E21] ["9223372036854775807" 5E-1]]
      TS.DEL k 8 + → 2
      TS.GET k → [7 2.25]
      TS.DEL k - + → 1
      TS.GET k → []
      TYPE k → TSDB-TYPE
    `);
  });

  it('takes first and last by time, in both directions', () => {
    new ModuleModel().expect(`
      TS.CREATE a → OK
      TS.MADD a 10 100 a 20 110 → [10 20]
      TS.REVRANGE a 0 99 AGGREGATION last 100 → [[0 110]]
      TS.REVRANGE a 0 99 AGGREGATION first 100 → [[0 100]]
      TS.REVRANGE a 0 99 AGGREGATION last 4 EMPTY → [[20 110] [16 100] [12 100] [8 100]]
      TS.REVRANGE a 0 99 AGGREGATION first,last 5 EMPTY → [[20 110 110] [15 NaN 100] [10 100 100]]
    `);
  });

  it('has empty buckets at the edges of a range, between samples that its filters keep', () => {
    new ModuleModel().expect(`
      TS.CREATE a → OK
      TS.MADD a 10 100 a 20 110 → [10 20]
      TS.RANGE a 11 16 AGGREGATION last 1 EMPTY → [[11 100] [12 100] [13 100] [14 100] [15 100] [16 100]]
      TS.REVRANGE a 8 12 AGGREGATION last,sum 1 EMPTY → [[12 100 0] [11 100 0] [10 100 100]]
      TS.RANGE a 18 + AGGREGATION max 1 EMPTY → [[18 NaN] [19 NaN] [20 110]]
      TS.RANGE a 25 30 AGGREGATION count 1 EMPTY → []
      TS.RANGE a - + FILTER_BY_VALUE 0 100 AGGREGATION last 1 EMPTY → [[10 100]]
      TS.ADD a 12 500 → 12
      TS.RANGE a 14 15 FILTER_BY_VALUE 0 110 AGGREGATION last,twa 2 EMPTY → [[14 100 104.5]]
      TS.REVRANGE a 14 15 FILTER_BY_TS 10 20 AGGREGATION last 1 EMPTY → [[15 100] [14 100]]
    `);
  });

  it('has the same buckets in both directions', () => {
    const time = fc.nat(40);
    const samples = fc.uniqueArray(fc.tuple(time, fc.constantFrom('1', '2', '4', 'nan')), {
      selector: ([at]) => at,
    });
    const options = fc.subarray(['FILTER_BY_VALUE 1 2', 'FILTER_BY_TS 3 5 8 13 21 34', 'ALIGN 3']);
    const aggregator = fc.constantFrom(...AGGREGATORS.filter((name) => name !== 'twa'));
    const query = fc
      .tuple(time, time, options, aggregator, fc.integer({ min: 1, max: 9 }), fc.constantFrom('', 'EMPTY'))
      .map(([from, to, some, ...rest]) => [from, to, ...some, 'AGGREGATION', ...rest].join(' ').trim());
    const property = fc.property(samples, query, (all, text) => {
      const model = new ModuleModel().expect('TS.CREATE k → OK');
      for (const sample of all) model.say(`TS.ADD k ${sample.join(' ')}`);
      const bucketsOf = (name: string): string[] =>
        model.say(`${name} k ${text}`).match(/\[[^[\]]+\]/g) ?? [];
      expect(bucketsOf('TS.REVRANGE').reverse()).to.deep.equal(bucketsOf('TS.RANGE'));
    });
    fc.assert(property);
  });

  it('applies its duplicate policy, IGNORE and its retention', () => {
    new ModuleModel().expect(`
      TS.ADD k 100 1 RETENTION 50 DUPLICATE_POLICY sum → 100
      TS.ADD k 100 2 → 100
      TS.ADD k 100 9 ON_DUPLICATE min → 100
      TS.ADD k 49 1 → ERR TSDB: Timestamp is older than retention
      TS.INCRBY k 2 TIMESTAMP 101 → 101
      TS.DECRBY k 1 TIMESTAMP 100 → TSDB: timestamp must be equal to or higher than the maximum existing timestamp
      TS.RANGE k - + → [[100 3] [101 5]]
      TS.ALTER k DUPLICATE_POLICY last IGNORE 5 0.5 → OK
      TS.MADD k 106 5.5 k 151 5.5 → [101 151]
      TS.RANGE k - + → [[101 5] [151 5.5]]
    `);
    expect(withSamples().say('TS.ADD k 10 1')).to.include('DUPLICATE_POLICY is set to BLOCK');
  });

  it('is filtered and aggregated in both directions', () => {
    withSamples().expect(`
      TS.REVRANGE k 11 44 COUNT 2 → [[21 8] [14 NaN]]
      TS.RANGE k - + FILTER_BY_TS 45 10 11 21 FILTER_BY_VALUE 1 2 → [[10 1] [45 2]]
      TS.RANGE k - 19 AGGREGATION min,max,sum,avg,first,last,range 10 → [[10 1 3 4 2 1 3 2]]
      TS.RANGE k - 19 AGGREGATION count,countnan,countall,var.p,var.s,std.p 10 → [[10 2 1 3 1 2 1]]
      TS.RANGE k - + AGGREGATION count 10 COUNT 2 → [[10 2] [20 1]]
      TS.RANGE k 20 + AGGREGATION sum,last,max 10 EMPTY → [[20 8 8 8] [30 0 8 NaN] [40 2 2 2]]
      TS.REVRANGE k 1 + ALIGN start AGGREGATION sum 20 BUCKETTIMESTAMP mid → [[51 2] [31 8] [11 4]]
      TS.RANGE k 21 + AGGREGATION twa 12 EMPTY → [[12 7.625] [24 5.75] [36 3.125]]
      TS.REVRANGE k 21 + AGGREGATION twa 12 EMPTY → [[36 3.125] [24 5.75] [12 7.625]]
    `);
  });

  it('answers with doubles and maps in RESP3', () => {
    const model = new ModuleModel().expect('TS.ADD k 1 0.5 LABELS a b → 1');
    expect(model.wireOf('TS.RANGE k - +', 3)).to.equal('*1 *2 :1 ,0.5');
    expect(model.wireOf('TS.INFO k', 3)).to.match(
      /^%14 .* labels %1 \$1 a \$1 b \$9 sourceKey _ \$5 rules %0 /,
    );
    expect(model.wireOf('TS.INFO k DEBUG', 2)).to.match(/^\*32 \+totalSamples :1 .* \+samples :1 /);
  });

  it('refuses bad and oversized input, and changes nothing', () => {
    const model = withSamples().expect(`
      TS.CREATE k → ERR TSDB: key already exists
      TS.ADD new 1 1 LABELS a b,c → ERR TSDB: Couldn't parse LABELS
      TS.INCRBY new 1 CHUNK_SIZE 50 → ERR TSDB: CHUNK_SIZE value must be a multiple of 8 in the range [48 .. 1048576]
      TS.GET new → ERR TSDB: the key does not exist
      TS.RANGE k - + AGGREGATION avg 0 → ERR TSDB: bucketDuration must be greater than zero
      TS.RANGE k - + ALIGN start AGGREGATION avg 1 → ERR TSDB: start alignment can only be used with explicit start timestamp
      TS._RESTORE new \\x01 source → ERR Bad data format
      TS.ADD k 1000000000000 1 → 1000000000000
    `);
    expect(model.say('TS.RANGE k - + AGGREGATION sum 1 EMPTY')).to.match(/^LIMIT/);
    expect(model.say(`TS.CREATE new LABELS a ${'b'.repeat(70_000)}`)).to.match(/^LIMIT/);
  });

  it('writes a few pages for a sample, however long it is', () => {
    const model = new ModuleModel().expect('TS.CREATE k RETENTION 9000 → OK');
    model.ask('TS.MADD', ...Array.from({ length: 10_000 }, (_, at) => ['k', at, at]).flat());
    model.ask('TS.ADD', 'k', 10_000, 1);
    expect(model.data.effects.reduce((sum, effect) => sum + bytesOfEffect(effect), 0)).to.be.below(6_000);
    model.expect('TS.RANGE k - + COUNT 1 → [[1000 1000]]');
  });
});
