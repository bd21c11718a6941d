/** Compaction rules, and the links between their series. */
import { expect } from 'chai';
import fc from 'fast-check';

import { AGGREGATORS } from '../../../../src/redis/datatypes/time-series/aggregators.ts';
import { ModuleModel } from '../module-model.ts';

const withRule = (aggregation = 'sum 10', model = new ModuleModel()): ModuleModel =>
  model.expect(`
    TS.CREATE a → OK
    TS.CREATE {a}b → OK
    TS.CREATERULE a {a}b AGGREGATION ${aggregation} → OK
  `);

describe('a compaction rule', () => {
  it('writes a bucket when the next one begins, even if its samples have left the retention', () => {
    withRule().expect(`
      TS.ALTER a RETENTION 2 → OK
      TS.MADD a 1 1 a 5 2 a 9 4 → [1 5 9]
      TS.GET {a}b → []
      TS.GET {a}b LATEST → [0 7]
      TS.ADD a 25 8 → 25
      TS.REVRANGE {a}b - + LATEST → [[20 8] [0 7]]
      TS.DEL a 24 25 → ERR TSDB: When a series has compactions, deleting samples or compaction buckets beyond the series retention period is not possible
    `);
  });

  it('gives what a query gives, after any additions, updates and deletions', () => {
    const time = fc.nat(40);
    const change = fc.oneof(
      {
        weight: 4,
        arbitrary: fc
          .tuple(time, fc.nat(9))
          .map(([at, value]) => `TS.ADD a ${at} ${value} ON_DUPLICATE last`),
      },
      fc.tuple(time, fc.nat(15)).map(([from, span]) => `TS.DEL a ${from} ${from + span}`),
    );
    const aggregator = fc.constantFrom('min', 'sum', 'count', 'first', 'last', 'range');
    const property = fc.property(
      aggregator,
      fc.nat(9),
      fc.array(change, { maxLength: 20 }),
      (name, alignment, lines) => {
        const model = withRule(`${name} 7 ${alignment}`);
        for (const line of lines) model.say(line);
        const queried = model.say(`TS.RANGE a - + ALIGN ${alignment} AGGREGATION ${name} 7`);
        expect(model.say('TS.RANGE {a}b - + LATEST')).to.equal(queried);
      },
    );
    fc.assert(property);
  });

  for (const aggregator of AGGREGATORS)
    it(`keeps the open bucket of ${aggregator} in a dump`, () => {
      const model = withRule(`${aggregator} 10`).expect(
        'TS.MADD a 4 1 a 12 2 a 13 nan a 14 6 → [4 12 13 14]',
      );
      const other = new ModuleModel();
      for (const name of ['{a}b', 'a']) other.ask('RESTORE', name, 0, model.dump(name));
      for (const one of [model, other]) one.expect('TS.MADD a 16 4 a 24 8 → [16 24]');
      expect(other.say('TS.GET {a}b'))
        .to.equal(model.say('TS.GET {a}b'))
        .and.to.match(/^\[10 /);
    });

  it('follows RENAME, and does not hold for a copy or a new key of the same name', () => {
    withRule().expect(`
      TS.CREATERULE {a}b a AGGREGATION sum 10 → ERR TSDB: the source key already has a source rule
      COPY a copy → 1
      TS.MADD copy 1 5 copy 11 5 → [1 11]
      RENAME a c → OK
      RENAME {a}b d → OK
      TS.MADD c 1 1 c 11 2 → [1 11]
      TS.RANGE d - + → [[0 1]]
      DEL d → 1
      TS.CREATE d → OK
      TS.ADD c 21 3 → 21
      TS.RANGE d - + → []
      TS.DELETERULE c d → ERR TSDB: compaction rule does not exist
    `);
  });

  it('refuses only the samples that close a bucket, if its destination is out of reach', () => {
    const model = withRule();
    Object.assign(model.data, { holds: (name: string) => name !== '{a}b' });
    model.expect('TS.ADD a 1 1 → 1');
    expect(model.say('TS.ADD a 11 1')).to.match(/^CROSSSLOT .* send the command to a gateway/);
    model.expect('TS.GET a → [1 1]');
  });
});
